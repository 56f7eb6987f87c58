/** The repeated hidden auction of a pool: HO5 orders, HO6 the close, HO7 settlement, and HO8 void auctions. */

import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { disputeTimeOf } from "../../../../types/modules/dispute_time.ts";
import type { AuctionRecord, HiddenInput, PoolRecord } from "../api.ts";
import { type CiphertextParts, combinePoints, splitCiphertext } from "../crypto/commitments.ts";
import type { OrderStatement } from "../crypto/statements.ts";
import { encodeFactors, encodeIntegers, POINT_BYTES, partsOf } from "../wire/lists.ts";
import { AUCTION_ORDERS_MIN, auctionPricesOf, factorsOf, isLotInRange, orderCostsOf, RESULTS_KEPT } from "../wire/terms.ts";
import { clear } from "./clearing.ts";
import {
  changeAccount,
  changeOwn,
  entriesIn,
  entryOf,
  findFreeMember,
  type HiddenContext,
  NO_BYTES,
  NOBODY,
  type Outcome,
  WORK,
} from "./context.ts";
import { crossingPriceOf, indexOf } from "./midpoint.ts";
import { dropRequest, requestOpening } from "./openings.ts";
import { commitmentsOf, scopeOf, verify } from "./proofs.ts";

type Ending = Omit<Parameters<HiddenContext["emit"]["auctionEnded"]>[0], "pool" | "auction" | "orders" | "closedAtMs" | "settledAtMs">;

export function order(
  context: HiddenContext,
  { pool: number, version, note, ciphertexts, proof, ...input }: HiddenInput<"order">,
  operation: "order" | "orderAtMid",
): Outcome {
  const { tables, block } = context;
  const member = findFreeMember(context, { pool: number, owner: context.sender.id }, version);
  if (typeof member === "string") return member;
  const { key, pool } = member;
  if (pool.kind !== "auction" || pool.hasIndex !== (operation === "orderAtMid")) return "wrongKind";
  if (!pool.isLive) return "poolRetired";
  const auction = tables.auctions.get({ pool: number });
  if (auction?.number !== input.auction || block.timeMs >= auction.closesAtMs) return "auctionClosed";
  const terms = { auction: auction.number, buyCosts: orderCostsOf(pool, auction.mid), lotSize: BigInt(pool.lot) };
  const statement: OrderStatement = {
    type: "order",
    scope: scopeOf(context, member),
    account: commitmentsOf(member),
    ...terms,
    ciphertexts,
  };
  const verdict = verify(context, { statement, proof }, member, { isExempt: false });
  if (verdict !== "ok") return verdict;
  const levels = Array.from({ length: 2 * terms.buyCosts.length }, (_, level) => splitCiphertext(ciphertexts, level));
  const column = (part: keyof CiphertextParts): Uint8Array => concatBytes(levels.map((level) => level[part]));
  tables.auctions.put({ pool: number }, { ...auction, orders: auction.orders + 1 });
  tables.orders.put(key, { commitments: column("commitment"), points: column("point") });
  changeOwn(context, member, { note, status: "locked" });
  context.emit.ordered({ ...key, auction: auction.number });
  return "ok";
}

/** At the end of each block: closes the auction, gives up on its opening, or begins the next one. HO14: it may close late, and
 *  takes no orders meanwhile. */
export function advanceAuction(context: HiddenContext, pool: number): void {
  const { tables, block, parameters, work } = context;
  const auction = tables.auctions.get({ pool });
  if (auction?.isClosed === true) {
    const waitedMs = disputeTimeOf(tables.clock) - entryOf(tables.requests, { request: auction.request }).sinceMs;
    if (waitedMs >= parameters.patienceMs && work.canStep) voidAuction(context, pool, "notOpened");
  } else if (auction !== undefined && block.timeMs >= auction.closesAtMs && work.canStep) {
    if (auction.orders < AUCTION_ORDERS_MIN) voidAuction(context, pool, "tooFewOrders");
    else closeAuction(context, pool, auction);
  }
  if (!tables.auctions.has({ pool })) beginAuction(context, pool);
}

/** HO31: a midpoint pool has its price before its sums are requested, and opens nothing without one. */
function closeAuction(context: HiddenContext, pool: number, auction: AuctionRecord): void {
  const { tables, work } = context;
  const mid = entryOf(tables.pools, { pool }).hasIndex ? crossingPriceOf(context, pool, auction) : auction.mid;
  if (mid === "waiting") return;
  if (mid === "void") return voidAuction(context, pool, "notOpened");
  const request = requestOpening(context, { pool, owner: NOBODY }, sumsOf(context, pool));
  work.chargeAfter(WORK.summing * auction.orders);
  tables.auctions.put({ pool }, { ...auction, mid, isClosed: true, request });
}

function sumsOf({ tables }: HiddenContext, pool: number): { readonly commitments: Uint8Array; readonly points: Uint8Array } {
  const orders = entriesIn(tables.orders, pool);
  const added = (part: "commitments" | "points"): Uint8Array => {
    const rows = orders.map(({ value }) => partsOf(value[part], POINT_BYTES));
    const sumAt = (level: number): Uint8Array => combinePoints(rows.map((row) => ({ point: row[level] as Uint8Array, factor: 1n })));
    return concatBytes((rows[0] ?? []).map((_, level) => sumAt(level)));
  };
  return { commitments: added("commitments"), points: added("points") };
}

/** The mid of an open spot market; undefined unless it has a bid and an ask. */
export function midOf({ markets }: HiddenContext, market: number): number | undefined {
  const [bid, ask] = [markets.best(market, false), markets.best(market, true)];
  return bid === 0 || ask === 0 || markets.stateOf(market) !== MARKET_STATES.open ? undefined : Math.floor((bid + ask) / 2);
}

export function settleAuction(context: HiddenContext, number: number, sums: readonly number[]): void {
  const { tables } = context;
  const pool = entryOf(tables.pools, { pool: number });
  const { mid } = entryOf(tables.auctions, { pool: number });
  const prices = auctionPricesOf(pool, mid);
  const { price, volume, filled } = clear(sums, { prices, mid });
  const factors = sums.map((total, level) => factorsOf(pool, { price, isSell: level >= prices.length, filled: filled[level] ?? 0, total }));
  for (const { key, value } of entriesIn(tables.orders, number)) {
    const account = entryOf(tables.accounts, key);
    const lots = partsOf(value.commitments, POINT_BYTES);
    const after = (asset: "size" | "cash"): string => {
      const fills = factors.map((each, level) => ({ point: lots[level] as Uint8Array, factor: each[asset] }));
      return toHex(combinePoints([{ point: fromHex(account[asset]), factor: 1n }, ...fills]));
    };
    changeAccount(context, key, {
      ...account,
      size: after("size"),
      cash: after("cash"),
      change: "filled",
      factors: encodeFactors(factors),
    });
    context.work.chargeAfter(WORK.filling);
  }
  const feeOf = (asset: "size" | "cash"): number =>
    Number(factors.reduce((fee, each, level) => fee - each[asset] * BigInt(sums[level] ?? 0), 0n));
  const [sizeFee, cashFee] = [feeOf("size"), feeOf("cash")];
  const held = { sizeHeld: pool.sizeHeld - sizeFee, cashHeld: pool.cashHeld - cashFee };
  tables.pools.put({ pool: number }, { ...pool, ...held, sizeDue: pool.sizeDue + sizeFee, cashDue: pool.cashDue + cashFee });
  endAuction(context, number, { outcome: "settled", price, volume, sizeFee, cashFee }, encodeIntegers(sums));
}

/** Does nothing if the pool has no auction. */
export function voidAuction(context: HiddenContext, pool: number, outcome: Exclude<Ending["outcome"], "settled">): void {
  if (context.tables.auctions.has({ pool })) endAuction(context, pool, { outcome, price: 0, volume: 0, sizeFee: 0, cashFee: 0 }, NO_BYTES);
}

function endAuction(context: HiddenContext, pool: number, ending: Ending, sums: Uint8Array): void {
  const { tables, block } = context;
  const { number, mid, orders, closesAtMs, request } = entryOf(tables.auctions, { pool });
  tables.auctions.delete({ pool });
  if (orders === 0) return;
  dropRequest(context, request);
  for (const { key } of entriesIn(tables.orders, pool)) {
    tables.orders.delete(key);
    tables.accounts.put(key, { ...entryOf(tables.accounts, key), status: "free" });
  }
  const result = { ...ending, orders, closedAtMs: Math.min(closesAtMs, block.timeMs), settledAtMs: block.timeMs };
  const kept = resultsIn(context, pool);
  context.work.chargeAfter(WORK.unlocking * orders + WORK.row * RESULTS_KEPT);
  if (kept[0] !== undefined && kept.length === RESULTS_KEPT) tables.results.delete(kept[0].key);
  tables.results.put({ pool, number }, { ...result, mid, sums });
  context.emit.auctionEnded({ pool, auction: number, ...result });
}

/** The oldest first. */
export function resultsIn({ tables }: HiddenContext, pool: number): ReturnType<HiddenContext["tables"]["results"]["list"]>["entries"] {
  return tables.results.list({ from: { pool, number: 0 }, limit: RESULTS_KEPT }).entries.filter(({ key }) => key.pool === pool);
}

function beginAuction(context: HiddenContext, number: number): void {
  const { tables, block } = context;
  const pool: PoolRecord = entryOf(tables.pools, { pool: number });
  if (!pool.hasIndex && context.changes.uncrossedLadders && isCrossed(context, pool.market)) return;
  const mid = pool.hasIndex ? indexOf(context, number, pool) : midOf(context, pool.market);
  if (mid === undefined || !isLotInRange(mid * pool.tickValue)) return;
  tables.pools.put({ pool: number }, { ...pool, auctions: pool.auctions + 1 });
  const empty = { orders: 0, isClosed: false, request: 0 };
  tables.auctions.put({ pool: number }, { number: pool.auctions + 1, mid, closesAtMs: block.timeMs + pool.collectMs, ...empty });
}

/** HO5: orders that wait for a public auction can have any price, and be cancelled before it. */
const isCrossed = ({ markets }: HiddenContext, market: number): boolean => markets.best(market, false) >= markets.best(market, true);
