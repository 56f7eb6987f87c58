/** A second implementation of the oracles, from SPEC.md: BigInt, full scans and counting in place of sorting. It shares only the declaration
 *  and the parser of the parameter `feeds` with the module. */

import { decoded, implement, type ModuleContext, type ValuesOf } from "../../../../ledger/modules/interface.ts";
import { idText } from "../../../../ledger/tables/record_layout.ts";
import { toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { oracles } from "../api.ts";
import { parseFeedList } from "../wire/feeds.ts";
import { convert, latestOf, numbersOf, presentTermsOf, setDecimals } from "./decimals_model.ts";
import { holdFeed, waitsAsFarJump } from "./far_jump_model.ts";

type Context = ModuleContext<typeof oracles> & {
  readonly venue: { isApproved(): boolean; isGuardian(): boolean; deadlineTimeMs(): number; stopEndOf(untilMs: number): number };
};
type FeedUser = (feed: number) => boolean;
type Change = ValuesOf<typeof oracles.operations.setFeed>;

const ALL = { limit: 1_000 } as const;

export const model = implement(oracles, (context: Context) => {
  const { tables, parameters, block, venue } = context;
  const feeds = () => presentTermsOf(context).map(({ key, value }) => ({ ...key, ...value }));
  const users: FeedUser[] = [];
  const describeAll = () =>
    feeds().flatMap((terms) => {
      const index = tables.indices.get({ feed: terms.feed });
      return index === undefined || latestOf(context, terms.feed) !== terms.feed
        ? []
        : [{ ...terms, ...index, reporters: reportsOf(context, terms.feed) }];
    });
  return {
    work: { beginBlock: 2 ** 24, operation: 2 ** 24, query: 2 ** 24 },
    service: {
      feed: (feed: number) => tables.indices.get({ feed }) && tables.terms.get({ feed }),
      addUser: (uses: FeedUser) => users.push(uses),
      feedOf: (symbol: string) => feeds().findLast((each) => each.symbol === symbol)?.feed ?? 0,
      numbersOf: (feed: number) => numbersOf(context, feed),
      convert: (price: number, numbers: { from: number; to: number }) => convert(context, price, numbers),
      reportersOf: (feed: number) => reportsOf(context, feed).map(({ reporter }) => reporter),
      isReporter: (feed: number, account: Uint32Array) =>
        tables.reports.has({ feed: latestOf(context, feed), reporter: idText<AccountId>(account, 0) }),
      boundJumps: (key: { feed: number; market: number }, jumpPpm?: number) =>
        jumpPpm === undefined ? tables.bounds.delete(key) : tables.bounds.put(key, { jumpPpm }),
      price: (feed: number) => tables.indices.get({ feed })?.price ?? 0,
      isValid: (feed: number) => tables.indices.get({ feed })?.status === "valid",
      latestPrice: (feed: number) => tables.farJumps.get({ feed })?.farMedian || (tables.indices.get({ feed })?.price ?? 0),
      validMs: (feed: number) => tables.indices.get({ feed })?.validMs ?? 0,
    },
    activate() {
      for (const listed of parseFeedList(parameters.feeds)) {
        if (setFeed(context, { ...listed, reporters: parameters.reporters }, { isApproved: true }) !== "ok") throw new TypeError("refused");
      }
    },
    beginBlock() {
      const second = Number(BigInt(block.timeMs) / 1_000n);
      if (tables.terms.count === 0 || tables.clock.get({})?.second === second) return;
      tables.clock.put({}, { second });
      for (const { key, value } of tables.farJumps.list(ALL).entries)
        if (venue.stopEndOf(value.heldUntilMs) > value.heldUntilMs)
          tables.farJumps.put(key, { ...value, heldUntilMs: venue.stopEndOf(value.heldUntilMs) });
      for (const feed of feeds()) advance(context, feed, second);
    },
    // FE6: execution depends only on which operations can have priority.
    urgent: { report: () => undefined, ...(context.changes.urgentFreezes && { holdFeed: () => undefined }) },
    operations: {
      report: decoded(context, "report", (input) => report(context, input)),
      setFeed: decoded(context, "setFeed", (change) => setFeed(context, change, { isApproved: venue.isApproved() })),
      setDecimals: decoded(context, "setDecimals", (change) =>
        venue.isApproved() ? setDecimals(context, change, (feed) => reportsOf(context, feed)) : "notApproved",
      ),
      removeFeed: decoded(context, "removeFeed", ({ symbol }) => removeFeed(context, symbol, users)),
      holdFeed: decoded(context, "holdFeed", (hold) => (venue.isGuardian() ? holdFeed(context, hold) : "notGuardian")),
    },
    queries: {
      isInUse: ({ feed }) => ({ isSo: isInUse(context, feed, users) }),
      doubted: () => ({
        feeds: tables.farJumps.list(ALL).entries.flatMap(({ key, value: { waitedSeconds, heldUntilMs } }) => {
          const heldSeconds = Math.max(0, Math.ceil((heldUntilMs - context.venue.deadlineTimeMs()) / 1_000));
          return waitedSeconds + heldSeconds === 0 ? [] : [{ ...key, waitedSeconds, heldSeconds }];
        }),
      }),
      feeds: () => ({ timeMs: block.timeMs, feeds: describeAll() }),
      feed: ({ symbol }) => describeAll().flatMap((each) => (each.symbol === symbol ? [{ timeMs: block.timeMs, ...each }] : []))[0],
    },
  };
});

function reportsOf(context: Context, to: number) {
  const { tables } = context;
  const feed = latestOf(context, to);
  const found = [];
  for (let cursor: string | undefined, isFirst = true; isFirst || cursor !== undefined; isFirst = false) {
    const page = tables.reports.list({ ...ALL, cursor });
    for (const { key, value } of page.entries) if (key.feed === feed) found.push({ reporter: key.reporter, ...value });
    cursor = page.cursor;
  }
  return found.map((each) => ({ ...each, price: convert(context, each.price, { from: feed, to }) }));
}

const chunksOf = (bytes: Uint8Array, size: number): readonly Uint8Array[] =>
  Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) => bytes.subarray(size * at, size * (at + 1)));

const littleEndian = (bytes: Uint8Array): number => Number(bytes.reduceRight((sum, byte) => sum * 256n + BigInt(byte), 0n));

/** Opens a feed, or changes its terms (X88). */
function setFeed(context: Context, change: Change, { isApproved }: { readonly isApproved: boolean }) {
  const { tables, emit } = context;
  const { symbol, decimals, jumpPpm } = change;
  const halves = symbol.split("/");
  const ids = chunksOf(change.reporters, 32).map((piece) => toHex<AccountId>(piece));
  const all = tables.terms.list(ALL).entries;
  const own = presentTermsOf(context).filter(({ value }) => value.symbol === symbol);
  const known = own.at(-1);
  if (halves.length !== 2 || halves.some((half) => half === "" || half.length > 12 || /[^0-9A-Z]/.test(half))) return "badFeedSymbol";
  if (decimals > 18 || jumpPpm < 1_000 || jumpPpm >= 1_000_000) return "badTerms";
  if (ids.length < 4 || ids.some((id, at) => id.length !== 64 || ids.indexOf(id) !== at)) return "badReporters";
  if (known !== undefined && known.value.decimals !== decimals) return "decimalsFixed";
  const bounds = tables.bounds.list(ALL).entries.filter(({ key }) => own.some((each) => each.key.feed === key.feed));
  if (jumpPpm > Math.min(...bounds.map(({ value }) => value.jumpPpm))) return "jumpTooHigh";
  if (known === undefined && all.length === 256) return "tooManyFeeds";
  if (!isApproved) return "notApproved";
  const feed = known?.key.feed ?? all.length + 1;
  tables.numbers.put({ symbol }, { feed });
  tables.terms.put({ feed }, { symbol, decimals, jumpPpm });
  for (const { key, value } of own.slice(0, -1)) tables.terms.put(key, { ...value, jumpPpm });
  if (known === undefined)
    tables.indices.put({ feed }, { status: "stale", counted: 0, price: 0, validMs: 0, median: 0, reportedMs: 0, jumpSecond: 0 });
  const before = reportsOf(context, feed).map(({ reporter }) => reporter);
  for (const reporter of before.filter((id) => !ids.includes(id))) tables.reports.delete({ feed, reporter });
  for (const reporter of ids.filter((id) => !before.includes(id))) tables.reports.put({ feed, reporter }, { price: 0, timeMs: 0 });
  emit.feedSet({ feed, ...change });
  return "ok";
}

function isInUse(context: Context, feed: number, users: readonly FeedUser[]): boolean {
  const bound = context.tables.bounds.list(ALL).entries.map(({ key }) => key.feed);
  return numbersOf(context, feed).some((number) => bound.includes(number) || users.some((uses) => uses(number)));
}

/** Deletes all of a feed but its terms (X334). */
function removeFeed(context: Context, symbol: string, users: readonly FeedUser[]) {
  const { tables, emit, venue } = context;
  const keys = presentTermsOf(context).flatMap(({ key, value }) => (value.symbol === symbol ? key : []));
  const last = keys.at(-1);
  if (!venue.isApproved()) return "notApproved";
  if (last === undefined) return "feedNotFound";
  if (isInUse(context, last.feed, users)) return "feedInUse";
  for (const { reporter } of reportsOf(context, last.feed)) tables.reports.delete({ ...last, reporter });
  for (const table of [tables.indices, tables.farJumps]) for (const key of keys) table.delete(key);
  tables.numbers.delete({ symbol });
  emit.feedRemoved(last);
  return "ok";
}

/** Validates a report, and stores its prices (X48). */
function report(context: Context, { timeMs, prices }: ValuesOf<typeof oracles.operations.report>) {
  const { tables, block, sender } = context;
  const entries = chunksOf(prices, 8).map((piece) => ({
    feed: littleEndian(piece.subarray(0, 2)),
    price: littleEndian(piece.subarray(2)),
  }));
  const isBad = entries.some(({ feed, price }, at) => price === 0 || feed === 0 || entries.slice(0, at).some((each) => each.feed >= feed));
  if (isBad || entries.length === 0 || prices.length !== 8 * entries.length) return "badPrices";
  if (timeMs < block.timeMs - 5_000 || timeMs > block.timeMs + 5_000) return "reportTime";
  const own = entries.flatMap((entry) => {
    const stored = reportsOf(context, entry.feed).find(({ reporter }) => reporter === sender.id);
    const feed = latestOf(context, entry.feed);
    const price = convert(context, entry.price, { from: entry.feed, to: feed });
    return stored === undefined ? [] : [{ feed, price, isNewer: timeMs > stored.timeMs }];
  });
  for (const { feed, price, isNewer } of own) if (isNewer) tables.reports.put({ feed, reporter: sender.id }, { price, timeMs });
  return own.length === 0 ? "notReporter" : own.some(({ isNewer }) => isNewer) ? "ok" : "notNewer";
}

/** Computes a feed's index for this second from the median, unless a jump waits for confirmation (X49, X87). */
function advance(context: Context, { feed, jumpPpm }: { readonly feed: number; readonly jumpPpm: number }, second: number): void {
  const { tables, emit, block } = context;
  const last = tables.indices.get({ feed });
  if (last === undefined) throw new TypeError("a feed has an index");
  const reports = reportsOf(context, feed);
  const needed = Math.floor((2 * reports.length) / 3) + 1;
  const counting = reports.filter(({ price, timeMs }) => price > 0 && timeMs >= block.timeMs - 5_000);
  const counted = counting.length;
  const notAbove = (one: (typeof counting)[number]): number =>
    counting.filter(({ price, timeMs }) => price < one.price || (price === one.price && timeMs <= one.timeMs)).length;
  const least = Math.min(...counting.map(notAbove).filter((count) => 2 * count >= counted));
  const middle = counted < needed ? undefined : counting.find((each) => notAbove(each) === least);
  if (middle === undefined) {
    tables.indices.put({ feed }, { ...last, status: "stale", counted, median: 0, reportedMs: 0, jumpSecond: 0 });
    if (last.status !== "stale") emit.indexed({ feed, status: "stale", counted, median: 0, reportedMs: 0 });
    return;
  }
  const [median, reportedMs] = [middle.price, middle.timeMs];
  const sideOf = (price: number, from: number, ppm: number): number => {
    const scaled = BigInt(price) * 1_000_000n;
    return scaled > BigInt(from) * BigInt(1_000_000 + ppm) ? 1 : scaled < BigInt(from) * BigInt(1_000_000 - ppm) ? -1 : 0;
  };
  const side = last.price === 0 ? 0 : sideOf(median, last.price, jumpPpm);
  const began = last.status === "jumping" && Math.sign(last.median - last.price) === side ? last.jumpSecond : second;
  const isConfirmed = second >= began + 2 && counting.filter(({ timeMs }) => timeMs >= 1_000 * began).length >= needed;
  const passesJumpLimit = side === 0 || isConfirmed;
  const isFar = waitsAsFarJump(context, { ...last, feed, median, jumpPpm, passesJumpLimit });
  const status = passesJumpLimit && !isFar ? "valid" : "jumping";
  const jumpSecond = side === 0 && last.status === "jumping" ? last.jumpSecond : began;
  const held = status === "valid" ? { price: median, validMs: block.timeMs, jumpSecond: 0 } : { ...last, jumpSecond };
  tables.indices.put({ feed }, { ...held, status, counted, median, reportedMs });
  for (const { reporter, price } of latestOf(context, feed) === feed ? counting : [])
    if (sideOf(price, median, 50_000) !== 0) emit.outlier({ feed, reporter, price, median });
  emit.indexed({ feed, status, counted, median, reportedMs });
}
