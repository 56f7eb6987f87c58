/** LG13: follows the histories from which an account's notifications are made. */

import { EVENTS_READ, HISTORY_EVERY_MS, type Notification } from "../../../../client/dashboard/notifications.ts";
import { loadJson, usePolled } from "../../../../client/dashboard/use_polled.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { tradeHistoryRoute } from "../../../../types/markets/history_routes.ts";
import { isShownWith } from "../../client/subaccounts.ts";
import { MARGIN_SUBACCOUNT } from "../../client/terms.ts";
import { marginFillsRoute, triggerHistoryRoute } from "../../wire/history_routes.ts";
import type { ScreenProps } from "../screen/props.ts";
import { hasMargin } from "../screen/use_venue.ts";
import { FILLS_READ, readCalls, readCloses, readLiquidations, tradeNotificationsOf } from "./trades.ts";

const TRIGGERS_READ = 20;

type Read<Value> = (json: unknown) => Value | undefined;

export function useTradeNotifications(
  props: Pick<ScreenProps, "node" | "catalog" | "subaccount">,
  owner: AccountId | undefined,
): readonly Notification[] {
  const { node, catalog, subaccount = MARGIN_SUBACCOUNT } = props;
  function useHistory<Value>(path: string | undefined, read: Read<Value>) {
    return usePolled(path, loadJson(node + path, read), HISTORY_EVERY_MS).value;
  }
  const margined = hasMargin(props) ? owner : undefined;
  function useEvents<Event extends { readonly fields: { readonly subaccount: number } }>(name: string, read: Read<readonly Event[]>) {
    const events = useHistory(margined && `/v1/modules/margin/events/${name}?where.owner=${owner}&count=${EVENTS_READ}`, read);
    return events?.filter(({ fields }) => isShownWith(fields.subaccount, subaccount)) ?? [];
  }
  const account = margined && `/v1/margin/accounts/${owner}/${subaccount}`;
  const spot = useHistory(owner && `/v1/accounts/${owner}/trades?subaccount=0&count=${FILLS_READ}`, tradeHistoryRoute.response.read);
  return tradeNotificationsOf(catalog, {
    fills: useHistory(account && `${account}/fills?count=${FILLS_READ}`, marginFillsRoute.response.read)?.fills ?? [],
    spotFills: spot?.trades ?? [],
    triggers: useHistory(account && `${account}/triggers?count=${TRIGGERS_READ}`, triggerHistoryRoute.response.read)?.triggers ?? [],
    calls: useEvents("called", readCalls),
    liquidations: useEvents("liquidating", readLiquidations),
    closes: useEvents("positionClosed", readCloses),
  });
}
