/** The handlers of the oracles. X48 reports. X49 the indices change only before the first block of a second. X88 only the venue or a
 *  plan sets a feed. */

import { decoded, decodedPriority, implement, type ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { VenueService } from "../../venue/state/service.ts";
import { oracles } from "../api.ts";
import { hasHolds } from "../versions.ts";
import { decodePrices, FEEDS_MAX, isFeedSymbol, parseFeedList, REPORT_AGE_MS_MAX } from "../wire/feeds.ts";
import { setDecimals } from "./decimals.ts";
import { convertPrice, latestOf, numbersOf } from "./feed_numbers.ts";
import { computeIndex, extendHold, findChangeError, holdFeed, newPricesOf, priorityOfHold, reportsOf, setFeed } from "./feed_store.ts";
import { secondOf } from "./median.ts";
import { isInUse, isRemoved, removeFeed } from "./removal.ts";
import type { FeedUser, OracleService } from "./service.ts";

type Context = ModuleContext<typeof oracles> & { readonly venue: VenueService };

export const state = implement(oracles, (context: Context) => {
  const { tables, parameters, block, sender, venue } = context;
  const users: FeedUser[] = [];

  return {
    service: serviceOf(context, users),
    activate() {
      for (const listed of parseFeedList(parameters.feeds)) {
        const change = { ...listed, reporters: parameters.reporters };
        const error = findChangeError(context, change);
        if (error !== undefined) throw new TypeError(`the feed ${listed.symbol} cannot be set: ${oracles.errors[error].advice}`);
        setFeed(context, change);
      }
    },
    beginBlock({ timeMs }) {
      const second = secondOf(timeMs);
      if (tables.terms.count === 0 || second <= (tables.clock.get({})?.second ?? 0)) return;
      tables.clock.put({}, { second });
      for (let feed = 1; feed <= tables.terms.count; feed++) {
        if (isRemoved(tables, feed)) continue;
        // The read counts as work, which earlier revisions must not see.
        if (context.changes.stopsOutlastHalts && hasHolds(context.api.version)) extendHold(context, feed);
        computeIndex(context, feed);
      }
    },
    operations: {
      report: decoded(context, "report", ({ timeMs, prices: bytes }) => {
        const prices = decodePrices(bytes);
        if (prices === undefined) return "badPrices";
        if (Math.abs(timeMs - block.timeMs) > REPORT_AGE_MS_MAX) return "reportTime";
        const newer = newPricesOf(context, { timeMs, prices });
        if (typeof newer === "string") return newer;
        for (const { feed: from, price } of newer) {
          const to = latestOf(tables, from);
          tables.reports.put({ feed: to, reporter: sender.id }, { price: convertPrice(tables, price, { from, to }), timeMs });
        }
        return "ok";
      }),
      setFeed: decoded(context, "setFeed", (change) => {
        const error = findChangeError(context, change);
        if (error !== undefined) return error;
        if (!venue.isApproved()) return "notApproved";
        setFeed(context, change);
        return "ok";
      }),
      setDecimals: decoded(context, "setDecimals", (change) => (venue.isApproved() ? setDecimals(context, change) : "notApproved")),
      removeFeed: decoded(context, "removeFeed", ({ symbol }) => (venue.isApproved() ? removeFeed(context, symbol, users) : "notApproved")),
      holdFeed: decoded(context, "holdFeed", (hold) => (venue.isGuardian() ? holdFeed(context, hold) : "notGuardian")),
    },
    urgent: {
      ...(context.changes.urgentFreezes && { holdFeed: decodedPriority(context, "holdFeed", (hold) => priorityOfHold(context, hold)) }),
      // The last block may be long ago, so a time after it is no reason to refuse.
      report: (words, at) => {
        const input = oracles.operations.report.decode(new Uint8Array(words.buffer, words.byteOffset, words.byteLength), 4 * at);
        const prices = input && decodePrices(input.prices);
        if (input === undefined || prices === undefined || block.timeMs - input.timeMs > REPORT_AGE_MS_MAX) return undefined;
        const newer = newPricesOf(context, { timeMs: input.timeMs, prices });
        return typeof newer === "string" ? undefined : { key: `${sender.id} ${newer[0]?.feed}`, rank: input.timeMs };
      },
    },
    queries: {
      isInUse: ({ feed }) => ({ isSo: isInUse(context, feed, users) }),
      doubted: () => ({
        feeds: tables.farJumps.list({ limit: FEEDS_MAX }).entries.flatMap(({ key, value: { waitedSeconds, heldUntilMs } }) => {
          const heldSeconds = Math.max(0, Math.ceil((heldUntilMs - venue.deadlineTimeMs()) / 1_000));
          return waitedSeconds + heldSeconds === 0 ? [] : [{ ...key, waitedSeconds, heldSeconds }];
        }),
      }),
      feeds: () => ({
        timeMs: block.timeMs,
        feeds: Array.from({ length: tables.terms.count }, (_, at) => describe(context, at + 1) ?? []).flat(),
      }),
      feed({ symbol }) {
        const described = describe(context, tables.numbers.get({ symbol })?.feed ?? 0);
        return described && { timeMs: block.timeMs, ...described };
      },
    },
  };
});

/** Undefined for a number that is not the present one of a symbol. */
function describe(context: Context, feed: number) {
  const { tables } = context;
  if (latestOf(tables, feed) !== feed) return undefined;
  const terms = tables.terms.get({ feed });
  const index = tables.indices.get({ feed });
  return terms && index && { feed, ...terms, ...index, reporters: reportsOf(context, feed) };
}

function serviceOf(context: Context, users: FeedUser[]): OracleService {
  const { terms, numbers, indices, bounds, reports, farJumps } = context.tables;
  const { offsets, fields } = oracles.tables.indices.value;
  const valid = new Uint8Array(1);
  fields.status.encode("valid", valid, 0);
  const key = new Uint32Array(1);
  const slotOf = (feed: number): number => {
    key[0] = feed;
    return indices.find(key, 0);
  };
  const readU64 = (slot: number, offset: number): number =>
    slot === 0 ? 0 : indices.word(slot, offset / 4) + indices.word(slot, offset / 4 + 1) * 2 ** 32;
  return {
    feed: (feed) => (isRemoved(context.tables, feed) ? undefined : terms.get({ feed })),
    addUser: (uses) => void users.push(uses),
    feedOf: (symbol) => (isFeedSymbol(symbol) ? (numbers.get({ symbol })?.feed ?? 0) : 0),
    numbersOf: (feed) => numbersOf(context.tables, feed),
    convert: (price, numbers) => convertPrice(context.tables, price, numbers),
    reportersOf: (feed) => reportsOf(context, feed).map(({ reporter }) => reporter),
    isReporter: (feed, account) => reports.find(Uint32Array.of(latestOf(context.tables, feed), ...account), 0) !== 0,
    boundJumps(key, jumpPpm) {
      if (jumpPpm === undefined) bounds.delete(key);
      else bounds.put(key, { jumpPpm });
    },
    price: (feed) => readU64(slotOf(feed), offsets.price),
    latestPrice(feed) {
      key[0] = feed;
      const slot = farJumps.find(key, 0);
      const at = oracles.tables.farJumps.value.offsets.farMedian / 4;
      const median = slot === 0 ? 0 : farJumps.word(slot, at) + farJumps.word(slot, at + 1) * 2 ** 32;
      return median || readU64(slotOf(feed), offsets.price);
    },
    validMs: (feed) => readU64(slotOf(feed), offsets.validMs),
    isValid(feed) {
      const slot = slotOf(feed);
      // The status is the first byte of the value.
      return slot !== 0 && (indices.word(slot, 0) & 0xff) === valid[0];
    },
  };
}
