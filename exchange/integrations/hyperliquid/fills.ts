/** HG13: the account's fills, from the node's histories. They include those of other programs, and all that the chain forced. */

import type { Fill as PublicFill } from "../../client/market_answers.ts";
import { type MarginFill, marginFillsRoute } from "../../modules/margin/wire/history_routes.ts";
import { tradeHistoryRoute } from "../../types/markets/history_routes.ts";
import { AGES_MS, type Context, orLate } from "./context.ts";
import { hashOf, readHistory } from "./history.ts";
import { isNewerThan, type Listed, QUOTE_NAME } from "./listing.ts";
import type { Period } from "./market_info.ts";
import { moneyOf, priceOf, sizeOf } from "./numbers.ts";
import { idsAt } from "./order_versions.ts";

/** A spot fill has the same fields, with 0 for what only a position has. */
export type Fill = Omit<MarginFill, "owner">;

export const FILL_SOURCES = ["spot", "perp"] as const;
export const FILLS_SHOWN_MAX = 2_000;

const NOBODY = `0x${"0".repeat(40)}`;
const FORCED_BY: Partial<Record<Fill["kind"], string>> = { liquidation: "market", takeover: "backstop", bankrupt: "backstop" };
const DIRECTIONS: Partial<Record<Fill["kind"], string>> = { deleveraged: "Auto-Deleveraging", settled: "Settlement" };

/** Of both subaccounts, the newest first. */
export async function readFills(context: Context, period: Period, countMax?: number): Promise<readonly Fill[]> {
  const lists = await Promise.all(FILL_SOURCES.map((source) => readFillsOf(context, source, { ...period, countMax })));
  return lists.flat().sort((left, right) => right.height - left.height);
}

export async function readFillsOf(context: Context, source: "spot" | "perp", given: Period & { readonly countMax?: number | undefined }) {
  const { client, chain, listing, manager, owner, subaccounts } = context;
  const catalog = await chain.catalog.within(AGES_MS.terms);
  if (listing[`${source}s`].length === 0) return [];
  const query = { id: owner, subaccount: subaccounts[source], fromMs: given.startTime ?? undefined, toMs: given.endTime ?? undefined };
  const read = async (page: object) => {
    if (source === "perp") {
      const { fills, ...rest } = await client.read((rpc) => rpc.call(marginFillsRoute, { ...query, ...page }));
      return { ...rest, rows: fills };
    }
    const { trades, ...rest } = await client.read((rpc) => rpc.call(tradeHistoryRoute, { ...query, ...page }));
    const spot = trades.filter(({ market }) => !listing.ofMarket(market)?.isContract);
    return {
      ...rest,
      rows: spot.map((each): Fill => ({ ...each, kind: "trade", startPosition: 0, profit: 0, payment: 0, event: each.index })),
    };
  };
  const fills = await readHistory<Fill>(context, read, given.countMax);
  // A stream would never send a fill that it has left out once.
  if (fills.some(({ market }) => isNewerThan(catalog, market))) await chain.catalog.within(0);
  // The gateway knows the order of a fired trigger, and a new `oid`, only once it has applied that block.
  await orLate(manager.reach(fills[0]?.height ?? 0), context.waitMs, undefined);
  return fills;
}

type Trade = Omit<PublicFill, "buyer" | "seller"> & Readonly<Record<"buyer" | "seller", { readonly owner: string | null | undefined }>>;
type FillPosition = Pick<Fill, "height" | "index" | "event">;

/** A fill in the book has the same hash in the public stream of trades. */
const tradeHashOf = ({ height, index, event }: FillPosition): string =>
  hashOf(event === null ? `position ${height} ${index}` : `book ${height} ${event}`);

/** 50 bits of a hash, as on Hyperliquid. */
export const tradeIdOf = (fill: FillPosition): number => Number(BigInt(tradeHashOf(fill)) >> 206n);

/** A trade of anybody. */
export function tradeViewOf({ owner, address }: Context, market: Listed, trade: Trade) {
  const position = { ...trade, event: trade.index };
  return {
    coin: market.coin,
    side: trade.taker === "sell" ? "A" : "B",
    px: priceOf(market, trade.price),
    sz: sizeOf(market, trade.size),
    time: trade.timeMs,
    hash: tradeHashOf(position),
    tid: tradeIdOf(position),
    // HG19: other traders have no address, so the first 20 bytes of their account's id stand for one.
    users: [trade.buyer, trade.seller].map((party) =>
      party.owner === owner ? address : party.owner ? `0x${party.owner.slice(0, 40)}` : NOBODY,
    ),
  };
}

/** Whether the position has changed without an order of the account. */
export const isForced = ({ kind }: Fill): boolean => kind !== "trade" && kind !== "trigger";

/** Leaves out those in markets that are not listed. */
export function fillViewsOf(context: Context, fills: readonly Fill[]) {
  return fills.flatMap((fill) => {
    const market = context.listing.ofMarket(fill.market);
    return market === undefined ? [] : [fillViewOf(context, market, fill)];
  });
}

function fillViewOf({ manager, store, address }: Context, market: Listed, fill: Fill) {
  const tid = tradeIdOf(fill);
  const chainId = isForced(fill) ? undefined : (fill.id ?? undefined);
  const own = chainId === undefined ? undefined : manager.orders.ofChainId(chainId);
  const order = own && idsAt(store, own, fill.timeMs);
  const [px, method] = [priceOf(market, fill.price), FORCED_BY[fill.kind]];
  return {
    coin: market.coin,
    px,
    sz: sizeOf(market, fill.size),
    side: fill.side === "buy" ? "B" : "A",
    time: fill.timeMs,
    startPosition: sizeOf(market, fill.startPosition),
    dir: DIRECTIONS[fill.kind] ?? directionOf(market, fill),
    closedPnl: moneyOf(market.quote, fill.profit),
    hash: tradeHashOf(fill),
    oid: order?.id ?? chainId ?? tid,
    crossed: fill.role !== "maker",
    fee: moneyOf(market.quote, fill.fee - fill.payment),
    tid,
    ...(order?.clientId !== undefined && { cloid: order.clientId }),
    ...(method !== undefined && { liquidation: { liquidatedUser: address, markPx: px, method } }),
    feeToken: QUOTE_NAME,
    twapId: null,
  };
}

function directionOf({ isContract }: Listed, { side, size, startPosition }: Fill): string {
  if (!isContract) return side === "buy" ? "Buy" : "Sell";
  const [own, other, reducible] = side === "buy" ? ["Long", "Short", -startPosition] : ["Short", "Long", startPosition];
  if (reducible <= 0) return `Open ${own}`;
  return size <= reducible ? `Close ${other}` : `${other} > ${own}`;
}
