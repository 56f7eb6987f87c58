/** The tables of the oracles: sets feeds (X88), stores reports (X48), and computes the indices of a second (X49). */

import type { ModuleContext, Priority, ValuesOf } from "../../../../ledger/modules/interface.ts";
import { assert } from "../../../../types/assert.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { VenueService } from "../../venue/state/service.ts";
import { oracles } from "../api.ts";
import { hasFarJumps } from "../versions.ts";
import * as limits from "../wire/feeds.ts";
import { applyFarJumpRule, type FarJump, firstFarJumpOf } from "./far_jumps.ts";
import { convertPrice, latestOf, numbersOf } from "./feed_numbers.ts";
import { type Index, isCounting, isOutlier, NO_INDEX, nextIndex, type Report } from "./median.ts";

type Hold = ValuesOf<typeof oracles.operations.holdFeed>;
type Context = ModuleContext<typeof oracles>;
type ContextWithVenue = Context & { readonly venue: VenueService };
export type FeedChange = ValuesOf<typeof oracles.operations.setFeed>;
type ChangeError = "badFeedSymbol" | "badTerms" | "badReporters" | "decimalsFixed" | "jumpTooHigh" | "tooManyFeeds";

const LOWEST_ID = "0".repeat(64) as AccountId;
const TIME_WORD = oracles.tables.reports.value.offsets.timeMs / 4;
/** The feed, and then the reporter. */
const reportKey = new Uint32Array(1 + limits.ACCOUNT_BYTES / 4);

export function findChangeError({ tables }: Context, { symbol, decimals, jumpPpm, reporters }: FeedChange): ChangeError | undefined {
  if (!limits.isFeedSymbol(symbol)) return "badFeedSymbol";
  if (decimals > limits.FEED_DECIMALS_MAX || jumpPpm < limits.JUMP_PPM_MIN || jumpPpm > limits.JUMP_PPM_MAX) return "badTerms";
  if (limits.decodeReporters(reporters) === undefined) return "badReporters";
  const known = tables.numbers.get({ symbol });
  if (known === undefined) return tables.terms.count < limits.FEEDS_MAX ? undefined : "tooManyFeeds";
  if (tables.terms.get(known)?.decimals !== decimals) return "decimalsFixed";
  for (const bound of boundsOf(tables, known.feed)) if (bound < jumpPpm) return "jumpTooHigh";
  return undefined;
}

/** The change has passed `findChangeError`. */
export function setFeed(context: Context, change: FeedChange): void {
  const { tables, emit } = context;
  const { symbol, decimals, jumpPpm } = change;
  const reporters = limits.decodeReporters(change.reporters);
  assert(reporters !== undefined, "the change was checked");
  const feed = tables.numbers.get({ symbol })?.feed ?? tables.terms.count + 1;
  tables.numbers.put({ symbol }, { feed });
  tables.terms.put({ feed }, { symbol, decimals, jumpPpm });
  for (const earlier of numbersOf(tables, feed).slice(0, -1))
    tables.terms.put({ feed: earlier }, { symbol, decimals, ...tables.terms.get({ feed: earlier }), jumpPpm });
  if (!tables.indices.has({ feed })) tables.indices.put({ feed }, NO_INDEX);
  for (const { reporter } of reportsOf(context, feed)) if (!reporters.includes(reporter)) tables.reports.delete({ feed, reporter });
  for (const reporter of reporters) {
    if (!tables.reports.has({ feed, reporter })) tables.reports.put({ feed, reporter }, { price: 0, timeMs: 0 });
  }
  emit.feedSet({ feed, ...change });
}

/** By ascending id of the reporter, in the decimals of this number. */
export function reportsOf({ tables }: Context, feed: number): readonly (Report & { readonly reporter: AccountId })[] {
  const from = latestOf(tables, feed);
  const { entries } = tables.reports.list({ limit: limits.REPORTERS_MAX, from: { feed: from, reporter: LOWEST_ID } });
  return entries
    .filter(({ key }) => key.feed === from)
    .map(({ key, value }) => ({ reporter: key.reporter, ...value, price: convertPrice(tables, value.price, { from, to: feed }) }));
}

/** X48: the prices of the sender's report that would be stored, or why there are none. It only reads. */
export function newPricesOf(
  { tables, sender }: Context,
  { timeMs, prices }: { readonly timeMs: number; readonly prices: readonly limits.FeedPrice[] },
): readonly limits.FeedPrice[] | "notReporter" | "notNewer" {
  // Anybody can make a node ask this without a signature (MK20), so it decodes no entry.
  reportKey.set(sender.words, 1);
  const stored = prices.map(({ feed }) => {
    reportKey[0] = latestOf(tables, feed);
    const slot = tables.reports.find(reportKey, 0);
    return slot === 0 ? undefined : tables.reports.word(slot, TIME_WORD) + tables.reports.word(slot, TIME_WORD + 1) * 2 ** 32;
  });
  const newer = prices.filter((_, at) => timeMs > (stored[at] ?? Infinity));
  if (newer.length > 0) return newer;
  return stored.some((storedMs) => storedMs !== undefined) ? "notNewer" : "notReporter";
}

export function computeIndex(context: ContextWithVenue, feed: number): void {
  const { tables, emit } = context;
  const { timeMs } = context.block;
  const [terms, last] = [tables.terms.get({ feed }), tables.indices.get({ feed })];
  assert(terms !== undefined && last !== undefined, "feeds are numbered without gaps");
  const reports = reportsOf(context, feed);
  const proposed = nextIndex(last, { reports, jumpPpm: terms.jumpPpm, timeMs });
  const index = delayFarJump(context, feed, { last, proposed, jumpPpm: terms.jumpPpm });
  const { status, counted, median, reportedMs } = index;
  const staysStale = status === "stale" && last.status === "stale";
  if (!staysStale || counted !== last.counted) tables.indices.put({ feed }, index);
  if (staysStale) return;
  for (const report of status === "stale" || latestOf(tables, feed) !== feed ? [] : reports) {
    const { reporter, price } = report;
    if (isCounting(report, timeMs) && isOutlier({ price, median })) emit.outlier({ feed, reporter, price, median });
  }
  emit.indexed({ feed, status, counted, median, reportedMs });
}

/** X282: until the hold ends, no far jump is confirmed and the reference stays. */
export function holdFeed({ tables, block, changes, emit }: Context, { feed, seconds }: Hold) {
  if (!changes.farJumpsWait) return "revisionTooLow";
  if (!isHoldValid(tables, { feed, seconds })) return "badHold";
  const untilMs = block.timeMs + 1_000 * seconds;
  for (const key of numbersOf(tables, feed).map((each) => ({ feed: each })))
    tables.farJumps.put(key, {
      ...(tables.farJumps.get(key) ?? firstFarJumpOf(tables.indices.get(key)?.price ?? 0)),
      heldUntilMs: untilMs,
    });
  emit.feedHeld({ feed, untilMs });
  return "ok";
}

/** X549: a halt does not use up a hold. */
export function extendHold({ tables, venue }: ContextWithVenue, feed: number): void {
  const row = tables.farJumps.get({ feed });
  if (row === undefined || row.heldUntilMs === 0) return;
  const heldUntilMs = venue.stopEndOf(row.heldUntilMs);
  if (heldUntilMs !== row.heldUntilMs) tables.farJumps.put({ feed }, { ...row, heldUntilMs });
}

/** X64: a flood must not keep the guardian from holding a feed. Ending a hold has no deadline. */
export const priorityOfHold = ({ tables, venue }: ContextWithVenue, hold: Hold): Priority | undefined =>
  venue.isGuardian() && hold.seconds > 0 && isHoldValid(tables, hold) ? { key: `hold ${hold.feed}` } : undefined;

const isHoldValid = ({ indices }: Context["tables"], { feed, seconds }: Hold): boolean =>
  indices.has({ feed }) && seconds <= limits.HOLD_SECONDS_MAX;

/** X281: returns the proposed index, unless that has to wait. */
function delayFarJump(
  context: ContextWithVenue,
  feed: number,
  move: { readonly last: Index; readonly proposed: Index; readonly jumpPpm: number },
): Index {
  const { tables, block, changes, api, emit } = context;
  const { last, proposed } = move;
  if (proposed.status === "stale" || !changes.farJumpsWait || !hasFarJumps(api.version)) return proposed;
  const stored = tables.farJumps.get({ feed });
  const second = { ...move, ratePpm: lowestBoundOf(context, feed), timeMs: block.timeMs, deadlineTimeMs: context.venue.deadlineTimeMs() };
  const { index, row } = applyFarJumpRule(stored ?? firstFarJumpOf(last.price), second);
  if ((Object.keys(row) as (keyof FarJump)[]).some((field) => row[field] !== stored?.[field])) tables.farJumps.put({ feed }, row);
  if (row.waitedSeconds === 1) emit.farJumpBegan({ feed, price: last.price, reference: row.reference, median: row.farMedian });
  return index;
}

export function lowestBoundOf({ tables }: Context, feed: number): number | undefined {
  const bounds = [...boundsOf(tables, feed)];
  return bounds.length === 0 ? undefined : Math.min(...bounds);
}

/** The initial rates and haircuts of the markets on a feed, under any of its numbers. */
function* boundsOf(tables: Context["tables"], feed: number): Generator<number> {
  for (const number of numbersOf(tables, feed)) yield* boundsUnder(tables, number);
}

function* boundsUnder({ bounds }: Context["tables"], feed: number): Generator<number> {
  const key = Uint32Array.of(feed, 0);
  for (let slot = bounds.seek(key, 0); slot !== 0; slot = bounds.next(slot)) {
    bounds.readKey(slot, key, 0);
    if (key[0] !== feed) return;
    yield bounds.word(slot, 0);
  }
}
