/** Planted bugs of the oracles. The module's tests must find each. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const RULES = { class: "oracles", test: "modules/oracles/test/rules.test.ts" } as const;
const MEDIAN = { ...RULES, file: "modules/oracles/state/median.ts" } as const;
const STORE = { ...RULES, file: "modules/oracles/state/feed_store.ts" } as const;
const HANDLERS = { ...RULES, file: "modules/oracles/state/index.ts" } as const;
const REPORTER = { class: "oracles", test: "modules/oracles/test/reporter.test.ts" } as const;

export const MUTANTS: readonly Mutant[] = [
  {
    ...STORE,
    name: "jump-limit-passes-rate",
    rule: "X88",
    test: "modules/margin/test/trading.test.ts",
    find: "tables.bounds.word(slot, 0) < jumpPpm",
    replace: "false",
    what: "The jump limit of a feed rises above the initial rate of a contract on it.",
  },
  {
    ...MEDIAN,
    name: "index-from-two-thirds",
    rule: "X49",
    find: "3 * count > 2 * reports.length",
    replace: "3 * count >= 2 * reports.length",
    what: "Exactly two thirds of the reporters make an index valid.",
  },
  {
    ...MEDIAN,
    name: "index-is-upper-median",
    rule: "X49",
    find: "(counting.length - 1) >> 1",
    replace: "counting.length >> 1",
    what: "Of two middle prices the higher one is the index.",
  },
  {
    ...MEDIAN,
    name: "old-reports-count",
    rule: "X49",
    find: "timeMs - report.timeMs <= REPORT_AGE_MS_MAX",
    replace: "timeMs - report.timeMs <= 2 * REPORT_AGE_MS_MAX",
    what: "A report counts for ten seconds.",
  },
  {
    ...HANDLERS,
    name: "index-in-every-block",
    rule: "X49",
    find: "second <= (tables.clock",
    replace: "second < (tables.clock",
    what: "The index changes within a second.",
  },
  {
    ...MEDIAN,
    name: "jump-confirms-itself",
    rule: "X87",
    find: " && isQuorum(renewed)",
    replace: "",
    what: "The reports that caused a jump also confirm it.",
  },
  {
    ...MEDIAN,
    name: "opposite-jump-confirms",
    rule: "X87",
    find: " && median > last.price === last.median > last.price",
    replace: "",
    what: "A jump up is confirmed by a jump down.",
  },
  {
    ...STORE,
    name: "older-report-replaces-newer",
    rule: "X48",
    find: "timeMs > (stored[at] ?? Infinity)",
    replace: "stored[at] !== undefined",
    what: "A report that was held back brings an old price back.",
  },
  {
    ...HANDLERS,
    name: "report-from-the-future",
    rule: "X48",
    find: "Math.abs(timeMs - block.timeMs)",
    replace: "block.timeMs - timeMs",
    what: "A report with a far time counts until then.",
  },
  {
    ...HANDLERS,
    name: "anybody-sets-feeds",
    rule: "X88",
    find: "!venue.isApproved()",
    replace: "venue === undefined",
    what: "Every account can name the reporters.",
  },
  {
    ...STORE,
    name: "removed-reporter-stays",
    rule: "X88",
    find: "if (!reporters.includes(reporter))",
    replace: "if (reporters.length === 0)",
    what: "A reporter that the venue has removed still counts.",
  },
  {
    ...REPORTER,
    file: "modules/oracles/node/reporter/price_board.ts",
    name: "silent-source-counts",
    rule: "X89",
    find: "nowMs - atMs <= SOURCE_AGE_MS_MAX",
    replace: "nowMs >= atMs",
    what: "The reporter keeps sending the last price of a dead source.",
  },
];
