/** HG18: a change under `/v2` ends one `oid` and begins another, while the order layer has a single order throughout. */

import type { Order, Update } from "../orders/order.ts";
import type { Context } from "./context.ts";
import { type ShownOrder, shownOf } from "./order_views.ts";
import { LIMITS } from "./requests.ts";
import type { Data, Store } from "./store.ts";

/** If the update gives its order a new `oid`, this stores and returns the old version as cancelled. Call it within the store's `write`. */
export function endOldVersion(store: Store, update: Update<Data>): readonly ShownOrder[] {
  if (update.type !== "accepted") return [];
  const { order, previous, timeMs } = update;
  const { oid } = order.data;
  if (oid === undefined || oid === previous.data.oid || previous.placement === undefined) return [];
  order.data = { oid, since: { timeMs, filledLots: order.filledLots } };
  const ended = shownOf({ ...order, ...previous, placement: previous.placement, state: "canceled" });
  for (const old of ended)
    store.run("INSERT INTO replaced VALUES (NULL, ?, ?, ?, ?, ?)", old.id, oid, order.id, timeMs, JSON.stringify(old));
  store.run("DELETE FROM replaced WHERE position <= (SELECT max(position) FROM replaced) - ?", LIMITS.keptOrders);
  return ended;
}

/** The gateway's order that has or had this `oid` or `cloid`. */
export function findOrder({ manager: { orders }, store }: Context, oid: number | string): Order<Data> | undefined {
  if (typeof oid === "string") return orders.named(oid.toLowerCase());
  const first = orders.get(oid);
  if (first !== undefined) return first;
  const [row] = store.all<{ orderId: number }>("SELECT orderId FROM replaced WHERE nextOid = ?", oid);
  if (row !== undefined) return orders.get(row.orderId);
  // A late change may have no row, and an open order can outlive its row.
  return orders.named(nameOf(oid)) ?? [...orders.live.values()].find(({ data }) => data.oid === oid);
}

/** HG8: a client has been given this `oid` before the change's result. If that fails, the client must still find the order. */
export function keepLateOid(store: Store, order: Order<Data>, oid: number): void {
  if (oid !== order.id) store.write(() => store.name(nameOf(oid), order));
}

/** No `cloid` has this form. */
const nameOf = (oid: number): string => `oid ${oid}`;

export const replacedWithOid = (store: Store, oid: number): ShownOrder | undefined => select(store, "WHERE oid = ?", oid)[0];

export const latestReplaced = (store: Store, count: number): readonly ShownOrder[] =>
  select(store, "ORDER BY position DESC LIMIT ?", count);

/** The ids that the order had at a block's time. Clients hash a fill's `oid`, so a later change must not alter it. */
export function idsAt(store: Store, { id, clientId, data }: Order<Data>, timeMs: number): Pick<ShownOrder, "id" | "clientId"> {
  const isEarlier = timeMs < (data.since?.timeMs ?? 0);
  // A trigger's change has the gateway's time, which may be later than that of its fill. So only versions that have traded count.
  const traded = "WHERE orderId = ? AND endMs > ? AND json_extract(json, '$.filledLots') > 0 ORDER BY endMs LIMIT 1";
  const [old] = isEarlier ? select(store, traded, id, timeMs) : [];
  return old ?? { id: data.oid ?? id, clientId };
}

const select = (store: Store, clauses: string, ...values: number[]): readonly ShownOrder[] =>
  store.all<{ json: string }>(`SELECT json FROM replaced ${clauses}`, ...values).map(({ json }) => JSON.parse(json) as ShownOrder);
