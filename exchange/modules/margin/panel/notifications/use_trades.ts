/** LG13: follows the histories from which an account's notifications are made. */

import { EVENTS_READ, HISTORY_EVERY_MS, type Notification } from "../../../../../client/dashboard/notifications.ts";
import { loadAll, loadJson, usePolled } from "../../../../../client/dashboard/use_polled.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { tradeHistoryRoute } from "../../../../types/markets/history_routes.ts";
import { isolatedIn, isShownWith } from "../../client/subaccounts.ts";
import { MARGIN_SUBACCOUNT } from "../../client/terms.ts";
import { marginFillsRoute, triggerHistoryRoute } from "../../wire/history_routes.ts";
import type { ScreenProps } from "../screen/props.ts";
import { useAccounts } from "../screen/use_accounts.ts";
import { hasMargin } from "../screen/use_venue.ts";
import { FILLS_READ, readCalls, readCloses, readLiquidations, tradeNotificationsOf } from "./trades.ts";

const TRIGGERS_READ = 20;

type Read<Value> = (json: unknown) => Value | undefined;
type OfSubaccount = { readonly fields: { readonly subaccount: number } };

export function useTradeNotifications(
  props: Pick<ScreenProps, "node" | "catalog" | "subaccount">,
  owner: AccountId | undefined,
): readonly Notification[] {
  const { node, catalog, subaccount = MARGIN_SUBACCOUNT } = props;
  function useHistory<Value>(path: string | undefined, read: Read<Value>) {
    return usePolled(path, loadJson(node + path, read), HISTORY_EVERY_MS).value;
  }
  const margined = hasMargin(props) ? owner : undefined;
  function useEvents<Event extends OfSubaccount>(name: string, read: Read<readonly Event[]>) {
    const events = useHistory(margined && `/v1/modules/margin/events/${name}?where.owner=${owner}&count=${EVENTS_READ}`, read);
    return events?.filter(({ fields }) => isShownWith(fields.subaccount, subaccount)) ?? [];
  }
  const pathOf = (number: number, name: "fills" | "triggers"): string =>
    `/v1/margin/accounts/${owner}/${number}/${name}?count=${name === "fills" ? FILLS_READ : TRIGGERS_READ}`;
  const spot = useHistory(owner && `/v1/accounts/${owner}/trades?subaccount=0&count=${FILLS_READ}`, tradeHistoryRoute.response.read);
  // X461: the feed has no topics for the subaccounts of isolated contracts, so they are polled apart.
  const others = useAccounts(node, subaccount === MARGIN_SUBACCOUNT && isolatedIn(catalog.markets).length > 0 ? margined : undefined)
    .map((each) => each.subaccount)
    .filter((number) => number !== subaccount);
  function useAll<Value>(name: "fills" | "triggers", read: Read<Value>): readonly (Value | undefined)[] {
    const urls = others.map((number) => node + pathOf(number, name));
    const load = loadAll(urls, (values) => values.map((json) => read(json)));
    const first = useHistory(margined && pathOf(subaccount, name), read) ?? undefined;
    return [first, ...(usePolled(others.length > 0 ? `${owner} ${others}` : undefined, load, HISTORY_EVERY_MS).value ?? [])];
  }
  const fills = useAll("fills", marginFillsRoute.response.read);
  const triggers = useAll("triggers", triggerHistoryRoute.response.read);
  const calls = useEvents("called", readCalls);
  const liquidations = useEvents("liquidating", readLiquidations);
  const closes = useEvents("positionClosed", readCloses);
  return [subaccount, ...others].flatMap((number, at) => {
    const isOwn = ({ fields }: OfSubaccount): boolean => (at === 0 ? !others.includes(fields.subaccount) : fields.subaccount === number);
    return tradeNotificationsOf(catalog, {
      fills: fills[at]?.fills ?? [],
      spotFills: (at === 0 && spot?.trades) || [],
      triggers: triggers[at]?.triggers ?? [],
      calls: calls.filter(isOwn),
      liquidations: liquidations.filter(isOwn),
      closes: closes.filter(isOwn),
    });
  });
}
