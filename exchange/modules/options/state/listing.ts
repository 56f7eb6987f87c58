/** X93: the venue lists series, and settles an expiry early. */

import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import type { Announced } from "../../../types/venue/announcement.ts";
import { type Contract, isInterrupted, LOT_VALUE_MAX, MARK_MAX, STATUS } from "../../margin/state/service.ts";
import { DAY_MS } from "../limits.ts";
import { hasCeilings } from "../versions.ts";
import {
  CEILING_MARKS,
  decodeWords,
  KEY_SERIES_DAILY,
  KEY_SERIES_MAX,
  SERIES_OF_EXPIRY,
  STRIKE_BYTES,
  STRIKE_MARKS_MAX,
  TENOR_DAYS_MAX,
} from "../wire/series.ts";
import type { ExpiryKey, ExpiryRecord, Input, Outcome, Parts } from "./context.ts";
import { settleEarly } from "./marks.ts";
import { allSeries, type Series } from "./series.ts";

const UNMARKED: ExpiryRecord = {
  status: "stale",
  forward: 0,
  markedMs: 0,
  reportedForward: 0,
  reportedIndex: 0,
  sum: 0,
  sampled: 0,
  volatilities: new Uint8Array(),
};
const KINDS = { both: ["call", "put"], calls: ["call"], puts: ["put"] } as const;
/** The time in which a key's allowance grows by one series. */
const SERIES_MS = DAY_MS / KEY_SERIES_DAILY;

type RequestedSeries = Pick<Series, "kind" | "strike">;

export function list(parts: Parts, input: Input<"list"> & { readonly ceiling?: number }): Outcome {
  const { context, store, limits } = parts;
  const { tables, venue, block, parameters } = context;
  const { perpetual, expiryMs, batchMs } = input;
  const key = { perpetual, expiryMs };
  if (!venue.isKey() && !venue.isApproved()) return "notVenueKey";
  const contract = store.contract(perpetual);
  if (contract === undefined || contract.status === STATUS.settling) return "perpetualNotFound";
  const aheadMs = expiryMs - block.timeMs;
  if (expiryMs % 1_000 !== 0 || aheadMs <= 1_000 * parameters.windowSeconds || aheadMs > TENOR_DAYS_MAX * DAY_MS) return "badExpiry";
  const record = tables.surfaces.get(key);
  if (record?.status === "settling") return "badExpiry";
  const ceiling = ceilingOf(parts, contract, { key, named: input.ceiling });
  if (typeof ceiling === "string") return ceiling;
  const requested = requestedSeriesOf(contract, input);
  if (requested === undefined || (ceiling !== 0 && requested.some(({ strike }) => strike >= ceiling))) return "badStrikes";
  const listed = seriesOf(parts, key);
  const added = requested.filter(({ kind, strike }) => !listed.some((series) => series.kind === kind && series.strike === strike));
  if (added.length === 0) return "seriesExists";
  const day = Math.floor(block.timeMs / DAY_MS);
  const before = tables.listed.get({});
  const count = (before?.day === day ? before.count : 0) + added.length;
  if (count > limits.dailySeriesMax || tables.series.count + added.length > limits.seriesMax) return "noRoom";
  if (record === undefined && tables.surfaces.count >= limits.expiriesMax) return "noRoom";
  if (!venue.isApproved() && !useAllowance(parts, added.length + (record === undefined ? SERIES_OF_EXPIRY : 0))) return "notApproved";
  tables.listed.put({}, { day, count });
  if (record === undefined) tables.surfaces.put(key, UNMARKED);
  if (record === undefined && ceiling !== 0) tables.ceilings.put(key, { ceiling });
  return added.every((each) => addSeries(parts, contract, { ...key, ...each, batchMs })) ? "ok" : "noRoom";
}

export function settleExpiry(parts: Parts, { perpetual, expiryMs }: ExpiryKey): Outcome {
  const { venue, tables } = parts.context;
  const key = { perpetual, expiryMs };
  const record = tables.surfaces.get(key);
  if (record === undefined || record.status === "settling") return "expiryNotFound";
  // Anybody can send this, so a refusal must not cost a scan.
  if (!venue.isApproved() && !venue.isGuardian()) return "notApproved";
  const series = seriesOf(parts, key);
  if (!venue.isApproved() && series.some(({ longs }) => longs > 0)) return "notApproved";
  for (const { market } of series) parts.store.context.markets.endMarketOrders(market, GONE_REASONS.marketClosed);
  settleEarly(parts, { key, record, series });
  return "ok";
}

/** X501: an announced settlement waits for its perpetual, whose index the forward follows. */
export function mustWait({ context: { api }, store }: Parts, { module, operation, payload }: Announced): boolean {
  const layout = api.operations.settleExpiry;
  const expiry = module === api.id && operation === layout.number ? layout.decode(payload, 0) : undefined;
  return expiry !== undefined && isInterrupted(store.context, expiry.perpetual);
}

/** X443: the ceiling of the expiry that is being listed, which is 0 under portfolio margin. `named` is the one that the operation gives. */
function ceilingOf(
  parts: Parts,
  { listing, price }: Contract,
  { key, named }: { readonly key: ExpiryKey; readonly named: number | undefined },
): number | "badCeiling" | "badExpiry" {
  const { tables, api } = parts.context;
  if (!parts.store.isSegregated) return named ? "badCeiling" : 0;
  const listed = tables.ceilings.get(key)?.ceiling;
  if (listed !== undefined) return (named ?? listed) === listed ? listed : "badCeiling";
  // X446: an expiry from before the switch only runs off, and earlier versions cannot store a ceiling.
  if (tables.surfaces.has(key) || !hasCeilings(api.version)) return "badExpiry";
  const ceiling = named ?? CEILING_MARKS * price.mark;
  return ceiling > price.mark && ceiling <= STRIKE_MARKS_MAX * price.mark && isInRange(ceiling, listing) ? ceiling : "badCeiling";
}

/** X90: whether a strike or a ceiling could be a mark. */
const isInRange = (ticks: number, { tickValue }: Contract["listing"]): boolean => ticks < MARK_MAX && ticks * tickValue < LOT_VALUE_MAX;

/** Deducts series from the listing allowance of the sender's key. Returns false if too few are left. */
function useAllowance({ context: { tables, sender, block } }: Parts, series: number): boolean {
  const key = { lister: sender.id };
  const fullMs = Math.max(block.timeMs, tables.allowances.get(key)?.fullMs ?? 0) + series * SERIES_MS;
  if (fullMs - block.timeMs > KEY_SERIES_MAX * SERIES_MS) return false;
  tables.allowances.put(key, { fullMs });
  return true;
}

const seriesOf = (parts: Parts, { perpetual, expiryMs }: ExpiryKey): Series[] =>
  allSeries(parts).filter((series) => series.perpetual.market === perpetual && series.expiryMs === expiryMs);

/** The series that the operation asks for, in the order of their markets. Undefined if there is none, or if a strike is out of order or
 *  range. */
function requestedSeriesOf(
  { listing, price }: Contract,
  { hasFuture, kinds, strikes: bytes }: Input<"list">,
): RequestedSeries[] | undefined {
  const strikes = decodeWords(bytes);
  const strikeMax = price.mark === 0 ? MARK_MAX : STRIKE_MARKS_MAX * price.mark;
  const isValid = (strike: number, at: number): boolean =>
    strike > (strikes[at - 1] ?? 0) && strike <= strikeMax && isInRange(strike, listing);
  if (bytes.length % STRIKE_BYTES !== 0 || !strikes.every(isValid) || (!hasFuture && strikes.length === 0)) return undefined;
  const listedOptions = strikes.flatMap((strike) => KINDS[kinds].map((kind) => ({ kind, strike })));
  return hasFuture ? [{ kind: "future", strike: 0 }, ...listedOptions] : listedOptions;
}

/** Returns false if the markets have no room, or no number for a series (X101). */
function addSeries(
  { context, store, limits }: Parts,
  { listing }: Contract,
  terms: ExpiryKey & RequestedSeries & { readonly batchMs: number },
): boolean {
  const { markets } = store.context;
  const market = markets.openContract({ quote: listing.asset, lot: listing.lot, tickValue: listing.tickValue });
  if (market < 0 || market > limits.marketNumberMax) return false;
  context.tables.series.put({ market }, { ...terms, mark: 0, longs: 0, shorts: 0 });
  store.loadSeries(market);
  if (terms.batchMs !== 0) markets.setAuction(market, terms.batchMs);
  context.emit.seriesListed({ market, ...terms });
  return true;
}
