/** Signs actions through the session, and reports what became of them. */

import { useMemo } from "preact/hooks";
import { refusalToSend, sendTask } from "../../../../../client/dashboard/sending.ts";
import type { Done, Session, Signed } from "../../../../../client/dashboard/session.ts";
import { useSession } from "../../../../../client/dashboard/session.ts";
import { useStore } from "../../../../../client/dashboard/store.ts";
import { loadJson, usePolled } from "../../../../../client/dashboard/use_polled.ts";
import type { MarketInfo, TradedAsset } from "../../../../client/catalog.ts";
import { fundsText } from "../../../../client/dashboard/units.ts";
import { Status } from "../../../markets/panel/activity.tsx";
import { outcomeText } from "../../../markets/panel/order_words.ts";
import { outcomeOf } from "../../../markets/panel/responses.ts";
import { MARGIN_SUBACCOUNT } from "../../client/terms.ts";
import type { Act, Pocket, Sent, SignedTask, Step } from "../tasks.ts";
import { POCKET_NAMES } from "./own.ts";
import type { ScreenProps } from "./props.ts";

export interface Move {
  readonly from: Pocket;
  readonly to: Pocket;
  readonly asset: TradedAsset;
  readonly grains: number;
}

export interface Sender {
  /** `market` chooses the subaccount. */
  trade(market: Pick<MarketInfo, "isContract">, ...groups: readonly (readonly Step[])[]): Promise<Sent>;
  move(move: Move): Promise<Done>;
}

const EVERY_MS = 1_000;

export function senderOf(session: Pick<Session, "trade" | "asOwner">, props: Pick<ScreenProps, "node" | "subaccount">): Sender {
  const { node, subaccount: margined = MARGIN_SUBACCOUNT } = props;
  const signed =
    (subaccount: number, act: Act): Signed<Sent> =>
    (key) => {
      const task: SignedTask = { type: "signed", key, subaccount, act };
      return sendTask<Sent>(node, task, { mayRunLate: onlyCancels(act) });
    };
  return {
    async trade({ isContract }, ...groups) {
      const act: Act = { type: "trade", groups };
      const refusal = onlyCancels(act) ? undefined : refusalToSend();
      if (refusal !== undefined) return refusal;
      const send = signed(isContract ? margined : 0, act);
      // X10: an agent's order would go to subaccount 1, whatever it names.
      return isContract && margined !== MARGIN_SUBACCOUNT
        ? session.asOwner("Send this order", send)
        : session.trade(isContract ? "margin" : "spot", send);
    },
    async move({ from, to, asset, grains }) {
      const what = `${fundsText(asset, grains)} from ${POCKET_NAMES[from]} to ${POCKET_NAMES[to]}`;
      const send = signed(margined, { type: "move", from, to, asset: asset.asset, grains });
      const done = refusalToSend() ?? (await session.asOwner(`Move ${what}`, send));
      return done.isDone ? { isDone: true, text: `Moved ${what}.` } : done;
    },
  };
}

const onlyCancels = (act: Act): boolean =>
  act.type === "trade" && act.groups.flat().every(({ type }) => type === "cancel" || type === "cancelAll" || type === "cancelTrigger");

export const useSender = (props: Pick<ScreenProps, "node" | "subaccount">): Sender => senderOf(useSession(), props);

/** The result of an action. For an order it follows the fills. */
export function Result({ node, catalog, done }: Pick<ScreenProps, "node" | "catalog"> & { readonly done: Sent | undefined }) {
  const owner = useStore(useSession().account);
  const order = done?.order;
  const path = owner && order && `/v1/accounts/${owner}/subaccounts/${order.subaccount}/orders/${order.id}`;
  const { value: outcome } = usePolled(path, loadJson(node + path, outcomeOf), EVERY_MS, ({ openSize }) => openSize === 0);
  const market = catalog.markets.find((each) => each.market === order?.market);
  const text = outcome && market && order && outcomeText(market, outcome, order.price);
  const isDone = !outcome?.openSize || outcome.why === undefined || outcome.why === "cancelled";
  return <Status done={useMemo(() => (text ? { isDone, text } : done), [done, text])} />;
}
