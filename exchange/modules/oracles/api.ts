/** The declaration of the oracles module: price feeds (SPEC.md). */

import { defineModule } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";
import { venue } from "../../types/venue/venue.ts";
import * as feeds from "./wire/feeds.ts";

const symbol = t.text(feeds.FEED_SYMBOL_LENGTH_MAX);
const reporters = t.bytes(feeds.ACCOUNT_BYTES * feeds.REPORTERS_MAX);
const status = t.enum("stale", "valid", "jumping");
const terms = { symbol, decimals: t.u8, jumpPpm: t.u32 };

const index = {
  status,
  /** How many reports counted in the current second. */
  counted: t.u8,
  /** The last valid index, and the time of the block that computed it. Both are 0 before the first. */
  price: t.u64,
  validMs: t.u64,
  /** The median of the current second, and the time of the report that gave it. Both are 0 while stale. */
  median: t.u64,
  reportedMs: t.u64,
  /** X87: the second in which the jump began; 0 unless jumping. */
  jumpSecond: t.u64,
};

const farJump = {
  /** X280: the index of 15 to 30 s ago, and the one that replaces it in the next period. */
  reference: t.u64,
  nextReference: t.u64,
  /** X281: the last median of a far jump that waits, and the seconds that it has lasted. Both are 0 without one. */
  farMedian: t.u64,
  waitedSeconds: t.u32,
  /** X282: the end of the guardian's last hold. */
  heldUntilMs: t.u64,
};

const report = { price: t.u64, timeMs: t.u64 };
const feed = { feed: t.u32, ...terms, ...index, reporters: t.list(t.object({ reporter: t.account, ...report }), feeds.REPORTERS_MAX) };

/** The module of price feeds in its own units. `oracles` of the SDK wraps it in symbols and decimals. */
export const oracles = defineModule({
  id: 6,
  name: "oracles",
  version: 2,
  added: {
    2: {
      tables: ["farJumps", "renumberings"],
      operations: ["holdFeed", "setDecimals", "removeFeed"],
      events: ["farJumpBegan", "feedHeld", "feedReplaced", "feedRemoved"],
      errors: ["notGuardian", "revisionTooLow", "badHold", "badDecimals", "feedNotFound", "feedInUse"],
    },
  },
  maturity: "beta",
  alone: ["report", "holdFeed"],
  gas: { report: 32, setFeed: 256, holdFeed: 64, setDecimals: 256, removeFeed: 256 },
  needs: [venue],
  /** The feeds that the plan itself sets, as in "BTC/USD:2,ETH/USD:2:10%", and the reporters of all of them. */
  parameters: { reporters, feeds: t.text(feeds.FEED_LIST_BYTES_MAX) },
  tables: {
    terms: { key: { feed: t.u32 }, value: terms, depth: 9, ordered: true },
    numbers: { key: { symbol }, value: { feed: t.u32 }, depth: 9, ordered: true },
    indices: { key: { feed: t.u32 }, value: index, depth: 9, ordered: true },
    /** An entry for each reporter of a feed. Its price and time are 0 before the first report. */
    reports: { key: { feed: t.u32, reporter: t.account }, value: report, depth: 13, ordered: true },
    /** The last second for which the indices were computed. */
    clock: { key: {}, value: { second: t.u64 }, depth: 4 },
    /** X88: the highest jump limit that each market on a feed can bear. */
    bounds: { key: { feed: t.u32, market: t.u32 }, value: { jumpPpm: t.u32 }, depth: 13, ordered: true },
    farJumps: { key: { feed: t.u32 }, value: farJump, depth: 9, ordered: true },
    /** For each number of a symbol that has several: the one before it or 0, and the present one (X276). */
    renumberings: { key: { feed: t.u32 }, value: { previous: t.u32, latest: t.u32 }, depth: 9, ordered: true },
  },
  rows: {
    terms: "operator",
    numbers: "operator",
    indices: "operator",
    reports: "operator",
    bounds: "operator",
    farJumps: "operator",
    renumberings: "operator",
  },
  operations: {
    report: { timeMs: t.u64, prices: t.bytes(feeds.PRICE_ENTRY_BYTES * feeds.REPORT_PRICES_MAX) },
    setFeed: { ...terms, reporters },
    /** 0 seconds end a hold. */
    holdFeed: { feed: t.u32, seconds: t.u32 },
    /** Gives the symbol a new number with these decimals. */
    setDecimals: { symbol, decimals: t.u8 },
    removeFeed: { symbol },
  },
  events: {
    feedSet: { feed: t.indexed(t.u32), ...terms, reporters },
    indexed: { feed: t.indexed(t.u32), status, counted: t.u8, median: t.u64, reportedMs: t.u64 },
    outlier: { feed: t.indexed(t.u32), reporter: t.indexed(t.account), price: t.u64, median: t.u64 },
    farJumpBegan: { feed: t.indexed(t.u32), price: t.u64, reference: t.u64, median: t.u64 },
    feedHeld: { feed: t.indexed(t.u32), untilMs: t.u64 },
    feedReplaced: { feed: t.indexed(t.u32), latest: t.u32 },
    feedRemoved: { feed: t.indexed(t.u32) },
  },
  queries: {
    feeds: { input: {}, output: { timeMs: t.u64, feeds: t.list(t.object(feed), feeds.FEEDS_MAX) } },
    feed: { input: { symbol }, output: { timeMs: t.u64, ...feed } },
    /** The feeds in which a far jump waits, or which the guardian holds. */
    doubted: { input: {}, output: { feeds: t.list(t.object({ feed: t.u32, waitedSeconds: t.u32, heldSeconds: t.u32 }), feeds.FEEDS_MAX) } },
    isInUse: { input: { feed: t.u32 }, output: { isSo: t.bool } },
  },
  errors: {
    badPrices: `Give 1 to ${feeds.REPORT_PRICES_MAX} prices above 0, by ascending number of the feed.`,
    reportTime: `The report's time is more than ${feeds.REPORT_AGE_MS_MAX / 1_000} s from block time. Check your clock, and send a new one.`,
    notReporter: "This account reports for none of these feeds. Ask the venue to add it.",
    notNewer: "The chain has a report of yours that is at least as new. Send one with a later time.",
    badFeedSymbol: `Use ${feeds.FEED_SYMBOL_RULE}.`,
    badTerms: `Use at most ${feeds.FEED_DECIMALS_MAX} decimals, and a jump limit from 0.1% and below 100%.`,
    badReporters: `Name ${feeds.REPORTERS_MIN} to ${feeds.REPORTERS_MAX} different reporters.`,
    decimalsFixed: "Give the decimals that the feed has. Only `setDecimals` changes them.",
    tooManyFeeds: `A chain has at most ${feeds.FEEDS_MAX} feeds. Each change of decimals counts as one, and a symbol has at most 7 changes.`,
    notApproved: "Announce this operation with the venue's keys. It runs by itself after the delay.",
    jumpTooHigh: "The jump limit cannot exceed the initial rate of a contract on this feed. Raise that rate first.",
    notGuardian: "Only the venue's guardian may hold a feed.",
    revisionTooLow: "This chain's revision lacks the rule. Raise the revision first.",
    badHold: "Name a feed that exists, and a time of at most 3 days.",
    badDecimals:
      "Name a feed that exists, and other decimals, up to 18. Its index must stay below 2^48 steps, and keep 6 digits if it loses any.",
    feedNotFound: "No feed has this symbol. See the list of feeds.",
    feedInUse: "A contract, collateral or a hidden pool uses this feed. It can be removed only when none does.",
  },
});
