/** HO1 Pools from their opening to their retirement, and PM5 the value of a margin pool. */

import { MARKET_STATES, type Market } from "../../../../types/markets/terms.ts";
import { disputeTimeOf } from "../../../../types/modules/dispute_time.ts";
import { finalPriceOf, STATUS } from "../../margin/state/service.ts";
import type { BandRecord, HiddenInput, HoldRecord, PoolRecord } from "../api.ts";
import { storesHolds } from "../versions.ts";
import type { ListedPool } from "../wire/pool_list.ts";
import {
  COLLECT_MS,
  type Edges,
  edgesOf,
  FEE_PPM_MAX,
  GRACE_MS,
  isLotInRange,
  isNearEdge,
  LOT_GRAINS_LIMIT,
  PERCENT,
  POOLS_LIVE_MAX,
  POOLS_MAX,
  type Valuation,
} from "../wire/terms.ts";
import { payVenue } from "./accounts.ts";
import { midOf, voidAuction } from "./auctions.ts";
import { closePosition, lapse } from "./bands.ts";
import {
  count,
  countersOf,
  entriesIn,
  entryOf,
  type HiddenContext,
  type HiddenError,
  holdOf,
  NO_FEED,
  NOT_HELD,
  ONLY,
  type Outcome,
  WORK,
} from "./context.ts";
import { closeBeyondBands, openNeededSizes } from "./wind_up.ts";

type Reason = Parameters<HiddenContext["emit"]["poolRetired"]>[0]["reason"];
type KindTerms = Pick<PoolRecord, "kind" | "feePpm" | "collectMs" | "value" | "lotValue" | "hasIndex" | "fundingBase">;

/** A funding sum may be negative, and a field may not. */
const FUNDING_OFFSET = 2 ** 52;
const EMPTY = {
  accounts: 0,
  sizeHeld: 0,
  cashHeld: 0,
  sizeDue: 0,
  cashDue: 0,
  auctions: 0,
  isHeld: false,
  heldSinceMs: 0,
  graceUntilMs: 0,
} as const;

export const livePoolsOf = ({ tables }: HiddenContext): readonly { readonly pool: number; readonly market: number }[] =>
  tables.live.list({ limit: POOLS_LIVE_MAX }).entries.map(({ key, value }) => ({ ...key, ...value }));

/** Each opens once for each key. */
export function openListedPools(context: HiddenContext, listed: readonly ListedPool[]): void {
  for (const [index, pool] of listed.entries()) {
    const keys = context.tables.keys.get(ONLY);
    if (keys === undefined || (keys.listed & (1 << index)) !== 0) continue;
    // A midpoint pool opens the module's accounts, which may fail.
    const open = (): boolean => openPool(context, pool) === "ok";
    if (pool.feed === undefined ? open() : context.attempt(open, { cannotWait: true }))
      context.tables.keys.put(ONLY, { ...keys, listed: keys.listed | (1 << index) });
  }
}

/** Changes nothing unless it succeeds. */
export function openPool(context: HiddenContext, input: ListedPool): Outcome {
  const { tables, markets } = context;
  const key = tables.keys.get(ONLY)?.key;
  if (key === undefined) return "noSealingKey";
  if (tables.live.count === POOLS_LIVE_MAX || tables.pools.count === POOLS_MAX) return "tooManyPools";
  const market = markets.market(input.market);
  if (market === undefined || markets.shards.shardOf(input.market) !== 0) return "badMarket";
  const { feed } = input;
  if (feed !== undefined && (market.clearing !== undefined || context.oracles.feed(feed) === undefined)) return "badMarket";
  const lot = { lots: input.lots, lot: market.lot * input.lots, tickValue: market.tickValue * input.lots };
  if (input.lots === 0 || Math.max(lot.lot, lot.tickValue) >= LOT_GRAINS_LIMIT) return "badTerms";
  const terms = market.clearing === undefined ? auctionTermsOf(context, market, input) : marginTermsOf(context, input);
  if (typeof terms === "string") return terms;
  const digitsOf = (asset: number): number => markets.asset(asset)?.grainDigits ?? 0;
  const assets = { sizeAsset: market.base, cashAsset: market.quote, sizeDigits: digitsOf(market.base), cashDigits: digitsOf(market.quote) };
  const pool = count(context, "pools");
  tables.pools.put({ pool }, { ...EMPTY, ...terms, ...lot, ...assets, isLive: true, market: input.market, key });
  const decimalsOf = (asset: number): number => context.bank.open({ asset }).decimals;
  const index = feed === undefined ? NO_FEED : { feed, sizeDecimals: decimalsOf(market.base), cashDecimals: decimalsOf(market.quote) };
  tables.live.put({ pool }, { market: input.market, ...index, ...NOT_HELD });
  context.emit.poolOpened({ pool, kind: terms.kind, market: input.market, key });
  return "ok";
}

export function retirePool(context: HiddenContext, { pool }: HiddenInput<"retirePool">): Outcome {
  if (!context.venue.isApproved()) return "notVenue";
  if (!context.tables.live.has({ pool })) return context.tables.pools.has({ pool }) ? "poolRetired" : "poolNotFound";
  const { kind, market } = entryOf(context.tables.pools, { pool });
  if (kind === "margin" && context.changes.haltedPoolsAwaitSettlement) {
    // The pool's next step ends it at the final mark (HO46).
    if (markOf(context, market)?.isFinal !== false) return "ok";
    // A settlement may follow in this block, and name another price than the index.
    if (context.markets.stateOf(market) === MARKET_STATES.cancelsOnly) return "badMarket";
  }
  retireUnlessHeld(context, pool, "venue");
  return "ok";
}

/** HO45: a held pool begins its wind-up instead, since its period may stand still. Retiring it at v would let its holder keep the gap.
 *  A wind-up that has begun goes on, since it has its own time limit. */
function retireUnlessHeld(context: HiddenContext, number: number, reason: Reason): void {
  const hold = holdOf(context, number);
  if (hold === undefined || !context.changes.holdsWaitForPrices) retire(context, number, reason);
  else if (!hold.isWindingUp) putHold(context, number, { target: hold.target, isOver: true });
}

/** HO34: `target` is 0 unless v is held. HO36: the wind-up begins once the period is over. */
function putHold(context: HiddenContext, pool: number, { target, isOver }: { readonly target: number; readonly isOver: boolean }): void {
  const { tables } = context;
  const windUp = isOver && { isWindingUp: true, sinceMs: disputeTimeOf(tables.clock), lastRequest: countersOf(context).requests };
  tables.live.put({ pool }, { ...entryOf(tables.live, { pool }), ...NOT_HELD, target, ...windUp });
}

/** HO8, PM5: from here on the pool only pays out. */
export function retire(context: HiddenContext, number: number, reason: Reason): void {
  const { tables } = context;
  const pool = entryOf(tables.pools, { pool: number });
  voidAuction(context, number, "retired");
  const hold = holdOf(context, number);
  const leftOver = hold && closeBeyondBands(context, number, { pool, hold });
  const value = hold === undefined || leftOver === undefined ? pool.value : hold.target;
  for (const { key } of entriesIn(tables.bands, number)) closePosition(context, key, value);
  const cash = { cashHeld: pool.cashHeld - (leftOver ?? 0), cashDue: pool.cashDue + (leftOver ?? 0) };
  tables.pools.put({ pool: number }, { ...pool, ...cash, value, isLive: false, isHeld: false });
  tables.live.delete({ pool: number });
  context.emit.poolRetired({ pool: number, reason, value });
  payVenue(context, number);
}

/** At the start of each block, after margin has moved its marks. `stepMs` is the dispute time since the last block. */
export function advanceValue(
  context: HiddenContext,
  number: number,
  stored: PoolRecord,
  { isNewSecond, stepMs }: { readonly isNewSecond: boolean; readonly stepMs: number },
): void {
  const { tables, parameters, work } = context;
  const hold = holdOf(context, number);
  if (hold?.isWindingUp === true) return advanceWindUp(context, number, { pool: stored, hold });
  // HO45: nobody can take over without an index (HO40), so that time is no part of the period.
  const needsIndex = hold !== undefined && context.changes.holdsWaitForPrices;
  const before = needsIndex && !stored.hasIndex ? { ...stored, heldSinceMs: stored.heldSinceMs + stepMs } : stored;
  // HO14: a pool that waits is paused, so nobody deals or withdraws at an old v.
  const wait = (): void => tables.pools.put({ pool: number }, { ...before, hasIndex: false });
  const loseValue = (): void => (work.canStep ? retireUnlessHeld(context, number, "noValue") : wait());
  const mark = markOf(context, before.market);
  if (mark === undefined) return loseValue();
  const lotValue = before.lots * mark.lotValue;
  const target = lotValue - before.lots * (mark.funding - before.fundingBase);
  if (target < 1 || lotValue < 1 || Math.max(target, lotValue) >= LOT_GRAINS_LIMIT) return loseValue();
  const isAtRest = !mark.isFinal && !before.isHeld && before.graceUntilMs === 0;
  if (isAtRest && target === before.value && lotValue === before.lotValue && mark.hasIndex === before.hasIndex) return;
  // HO46: the next block may no longer know a final mark.
  if (!work.canStep && !mark.isFinal) return wait();
  const bands = entriesIn(tables.bands, number);
  work.chargeAfter(WORK.row * bands.length);
  const edges = bands.map(({ value }) => bindingEdgesOf(context, value));
  // HO34: a held v steps once a second, so that one renewal does not outdate the others that were made from the same v.
  const isKept = hold?.target === target && !isNewSecond && !mark.isFinal;
  const value = isKept ? before.value : Math.min(Math.max(target, ...edges.map(({ low }) => low)), ...edges.map(({ high }) => high));
  const valuation: Valuation = { value, lotValue };
  const nowMs = disputeTimeOf(tables.clock);
  const isHeld = value !== target;
  // HO34: in version 2 a step to the next edge does not begin the period again.
  const isSameHold = before.isHeld && (value === before.value || storesHolds(context.api.version));
  const heldSinceMs = !isHeld ? 0 : isSameHold ? before.heldSinceMs : nowMs;
  const isReleased = before.isHeld && value !== before.value;
  const graceUntilMs = isReleased ? nowMs + GRACE_MS : nowMs < before.graceUntilMs ? before.graceUntilMs : 0;
  tables.pools.put({ pool: number }, { ...before, ...valuation, hasIndex: mark.hasIndex, isHeld, heldSinceMs, graceUntilMs });
  const isLate = !isKept && (mark.hasIndex || !needsIndex) && nowMs - heldSinceMs >= parameters.patienceMs;
  const isOver = isHeld && (isLate || mark.isFinal);
  if (isOver && !storesHolds(context.api.version)) return retire(context, number, "heldAtEdge");
  if (storesHolds(context.api.version) && (isHeld || hold !== undefined)) putHold(context, number, { target: isHeld ? target : 0, isOver });
  if (mark.isFinal && !isHeld) return retire(context, number, "noValue");
  if (isOver || graceUntilMs > 0) return;
  for (const { key, value: band } of bands) {
    if (band.request === 0 && isNearEdge(edgesOf(band), valuation, PERCENT.lapse)) lapse(context, key, { band, value });
  }
}

/** HO34: an opened position is solvent wherever it gains, so only its other edge stops v. */
function bindingEdgesOf(context: HiddenContext, band: BandRecord): Edges {
  const { low, high } = edgesOf(band);
  if (band.lots === 0 || !storesHolds(context.api.version)) return { low, high };
  return band.isShort ? { low: 0, high } : { low, high: LOT_GRAINS_LIMIT };
}

/** HO36: if the validators do not open the sizes in time, the pool is wound up at v. */
function advanceWindUp(context: HiddenContext, number: number, held: { pool: PoolRecord; hold: HoldRecord }): void {
  if (!context.work.canStep) return;
  const isLate = disputeTimeOf(context.tables.clock) - held.hold.sinceMs >= context.parameters.patienceMs;
  if (isLate || openNeededSizes(context, number, held)) retire(context, number, "heldAtEdge");
}

function auctionTermsOf(context: HiddenContext, market: Market, { lots, feePpm, collectMs, feed }: ListedPool): KindTerms | HiddenError {
  const mid = midOf(context, market.market);
  if (!isLotInRange(market.lot * lots) || (mid !== undefined && !isLotInRange(mid * market.tickValue * lots))) return "badTerms";
  if (feePpm > FEE_PPM_MAX || collectMs < COLLECT_MS.min || collectMs > COLLECT_MS.max) return "badTerms";
  return { kind: "auction", feePpm, collectMs, value: 0, lotValue: 0, hasIndex: feed !== undefined, fundingBase: 0 };
}

function marginTermsOf(context: HiddenContext, { market, lots }: HiddenInput<"openPool">): KindTerms | HiddenError {
  const mark = markOf(context, market);
  if (mark?.hasIndex !== true) return "badMarket";
  const lotValue = lots * mark.lotValue;
  if (!isLotInRange(lotValue)) return "badTerms";
  return { kind: "margin", feePpm: 0, collectMs: 0, value: lotValue, lotValue, hasIndex: true, fundingBase: mark.funding };
}

/** Of one lot of a perpetual. Undefined: the market is none, or has been delisted. */
function markOf(
  { margin: { store }, changes }: HiddenContext,
  market: number,
): { lotValue: number; funding: number; hasIndex: boolean; isFinal: boolean } | undefined {
  store.sync();
  const contract = store.contract(market);
  const isFinal = contract === undefined || contract.status === STATUS.settling;
  if (isFinal && !changes.poolsEndAtFinalMark) return undefined;
  const price = finalPriceOf(store, market) ?? contract?.price;
  return price && { lotValue: price.lotValue, funding: price.whole + FUNDING_OFFSET, hasIndex: contract?.status === STATUS.live, isFinal };
}
