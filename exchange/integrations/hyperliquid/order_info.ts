/** HG13: the responses about orders. The gateway's own come from its store, and all others of its subaccounts from the node (OM9). */

import { originOfOrderId } from "../../types/markets/history_routes.ts";
import { listEnded, placedMsOf } from "../orders/history.ts";
import { TRIGGER_ID_MAX } from "../orders/ids.ts";
import type { Found } from "../orders/lookup.ts";
import type { OrderName } from "../orders/sent_orders.ts";
import { AGES_MS, type Context, orLate } from "./context.ts";
import { FILLS_SHOWN_MAX, isForced, readFillsOf, tradeIdOf } from "./fills.ts";
import { findOrder, latestReplaced, replacedWithOid } from "./order_versions.ts";
import { type ShownOrder, type StatusView, shownOf, statusViewsOf } from "./order_views.ts";
import { listsOpenings } from "./versions.ts";

/** An open order or a waiting trigger that the gateway has not placed. */
interface ForeignOrder extends OrderName {
  readonly market: number;
}

const ORDERS_SHOWN_MAX = 2_000;
/** Each that has fired costs a read. */
const FOREIGN_TRIGGERS_MAX = 100;
/** Triggers have ids of their own on the chain. Those of other programs get this added, which no order's id reaches. */
const FOREIGN_TRIGGER_FIRST = 2 ** 53 - TRIGGER_ID_MAX;

const oidOf = ({ id, isTrigger }: OrderName): number => (isTrigger ? FOREIGN_TRIGGER_FIRST + id : id);

export const nameOfOid = (oid: number): Omit<OrderName, "account"> =>
  oid >= FOREIGN_TRIGGER_FIRST ? { isTrigger: true, id: oid - FOREIGN_TRIGGER_FIRST } : { isTrigger: false, id: oid };

/** The newest first, like the history. */
export async function openOrders(context: Context): Promise<readonly StatusView[]> {
  const foreign = (await readOpenForeign(context)).filter(({ state }) => state === "open");
  return viewsOf(context, [...[...context.manager.orders.live.values()].flatMap(shownOf), ...foreign]);
}

export async function historicalOrders(context: Context): Promise<readonly StatusView[]> {
  const { lookup, manager, store, owner, subaccounts } = context;
  const [open, forced] = await Promise.all([readOpenForeign(context), readForced(context)]);
  await lookup.awaitIndex({ owner, number: subaccounts.spot }, manager.height);
  const orders = { hasOrders: true, hasTriggers: false, count: ORDERS_SHOWN_MAX, isWanted: () => true };
  const triggers = { ...orders, hasOrders: false, hasTriggers: true, count: FOREIGN_TRIGGERS_MAX };
  const lists = await Promise.all([
    ...Object.values(subaccounts).map((number) => listEnded(lookup, { owner, number }, orders)),
    listEnded(lookup, { owner, number: subaccounts.perp }, triggers),
  ]);
  await catchUp(context);
  const foreign = lists.flat().filter(({ terms: { id, isTrigger, firedId } }) => {
    const chainId = isTrigger ? firedId : id;
    return chainId !== undefined && isOrderOfOthers(context, chainId);
  });
  const own = [...store.latestOrders(ORDERS_SHOWN_MAX).flatMap(shownOf), ...latestReplaced(store, ORDERS_SHOWN_MAX)];
  // HG20: a client that knows only Hyperliquid's statuses would refuse the whole list.
  const all = [...own.filter(({ state }) => state !== "unknown"), ...open, ...foreign.map(shownOfFound), ...forced];
  const openings = listsOpenings(context.version) ? all.filter(({ state }) => state === "filled").map(openingOf) : [];
  return (await viewsOf(context, [...all, ...openings])).slice(0, ORDERS_SHOWN_MAX);
}

/** HG18: NautilusTrader takes a filled order's limit from an earlier row. The two times are of different clocks. */
function openingOf(order: ShownOrder): ShownOrder {
  return { ...order, state: "open", filledLots: 0, updatedMs: Math.min(order.createdMs, order.updatedMs - 1) };
}

export async function orderStatus(context: Context, oid: number | string) {
  const [order] = await viewsOf(context, await findShown(context, oid));
  return order === undefined ? { status: "unknownOid" } : { status: "order", order };
}

async function listForeign(context: Context): Promise<readonly ForeignOrder[]> {
  const { chain, manager, owner, subaccounts } = context;
  const ownTriggers = () =>
    [...manager.orders.triggers].flatMap(({ placement, request }) => [placement?.id, request?.signed?.placement.id]);
  // One that ends during the read is still in the node's response.
  const before = ownTriggers();
  await chain.catalog.within(AGES_MS.terms);
  const named = (rows: readonly Pick<ForeignOrder, "id" | "market">[], name: Omit<OrderName, "id">) =>
    rows.map(({ id, market }) => ({ ...name, id, market }));
  const [health, ...lists] = await Promise.all([
    chain.health.within(0),
    ...Object.values(subaccounts).map(async (number) =>
      named((await chain.subaccount(number))?.orders ?? [], { account: { owner, number }, isTrigger: false }),
    ),
  ]);
  const own = new Set([...before, ...ownTriggers()]);
  const triggers = named(health?.triggers ?? [], { account: { owner, number: subaccounts.perp }, isTrigger: true });
  if (lists.flat().some(({ id }) => originOfOrderId(id) === "trigger")) await catchUp(context);
  return [...lists.flat().filter(({ id }) => isOrderOfOthers(context, id)), ...triggers.filter(({ id }) => !own.has(id))];
}

/** Quotes and the orders of liquidations are left out, since they reuse their ids. */
export const isOrderOfOthers = ({ manager }: Context, chainId: number): boolean =>
  ["order", "trigger"].includes(originOfOrderId(chainId)) && manager.orders.ofChainId(chainId) === undefined;

/** The gateway knows the order of a fired trigger only once it has applied that block. */
async function catchUp({ manager, venueOf, subaccounts, waitMs }: Context): Promise<void> {
  await orLate(manager.reach(await venueOf(subaccounts.perp).height()), waitMs, undefined);
}

async function readOpenForeign(context: Context): Promise<readonly ShownOrder[]> {
  const all: ShownOrder[] = [];
  for (const name of await listForeign(context)) {
    const found = await context.lookup.find(name);
    if (found !== undefined) all.push(shownOfFound(found));
  }
  return all;
}

/** HG7: an id is shown only once it is durable. */
async function viewsOf({ listing, store }: Context, orders: readonly ShownOrder[]): Promise<readonly StatusView[]> {
  const views = statusViewsOf(listing, orders).sort((left, right) => right.statusTimestamp - left.statusTimestamp);
  await store.committed();
  return views;
}

async function findShown(context: Context, oid: number | string): Promise<readonly ShownOrder[]> {
  const replaced = typeof oid === "number" ? replacedWithOid(context.store, oid) : undefined;
  if (replaced !== undefined) return [replaced];
  const own = findOrder(context, oid);
  if (own !== undefined) return shownOf(own);
  return typeof oid === "number" ? findOther(context, oid) : [];
}

async function findOther(context: Context, oid: number): Promise<readonly ShownOrder[]> {
  const { lookup, owner, subaccounts } = context;
  const { isTrigger, id } = nameOfOid(oid);
  for (const number of isTrigger ? [subaccounts.perp] : Object.values(subaccounts)) {
    const found = await lookup.find({ account: { owner, number }, isTrigger, id });
    if (found !== undefined) return [{ ...shownOfFound(found), id: oid }];
  }
  return (await readForced(context)).filter(({ id }) => id === oid);
}

function shownOfFound(found: Found): ShownOrder {
  const { terms: known, state, why, outcome } = found;
  const { market, side, trigger, firedId, mode = "limit", isReduceOnly = false } = known;
  const size = outcome === undefined ? (known.size ?? 0) : outcome.filledSize + outcome.openSize;
  const price = known.price ?? Math.round(outcome?.averagePrice ?? 0);
  const terms = { market, subaccount: known.account.number, side, price, size, mode, isReduceOnly, trigger, firedId };
  const createdMs = placedMsOf(found) ?? 0;
  return {
    id: firedId ?? oidOf(known),
    terms,
    state,
    // HG12: it may have been reduce-only.
    why: why === "money" && known.isReduceOnly === undefined ? undefined : why,
    filledLots: outcome?.filledSize ?? 0,
    createdMs,
    updatedMs: outcome?.timeMs ?? createdMs,
  };
}

/** Each forced change of a position is shown as a filled order. Freqtrade looks for one when a position has vanished. */
async function readForced(context: Context): Promise<readonly ShownOrder[]> {
  const fills = await readFillsOf(context, "perp", { countMax: FILLS_SHOWN_MAX });
  return fills.filter(isForced).map((fill) => {
    const { market, subaccount, side, price, size, timeMs } = fill;
    const terms = { market, subaccount, side, price, size, mode: "immediateOrCancel", isReduceOnly: fill.kind !== "taken" } as const;
    return { id: tradeIdOf(fill), terms, state: "filled", filledLots: size, createdMs: timeMs, updatedMs: timeMs };
  });
}
