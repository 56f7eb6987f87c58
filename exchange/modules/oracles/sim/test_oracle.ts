/** Checks a ledger after each block: it equals a ledger that runs the model, and its indices keep the invariants of X49 and X87. */

import { type OutputOf, query } from "../../../../chaos/modules/reading.ts";
import type { TestOracle, TestOracleContext } from "../../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import { oracles } from "../api.ts";
import { model } from "./model.ts";

type Feeds = OutputOf<typeof oracles, "feeds">["feeds"];

export const feedsOf = (ledger: Ledger): Feeds => query(ledger, oracles, "feeds", {})?.feeds ?? [];

export function createTestOracle({ ledger, openLedger }: TestOracleContext): TestOracle {
  const twin = openLedger(model);
  let before = { feeds: feedsOf(ledger), second: 0 };
  return {
    follow(block, result) {
      const { feeds: earlier, second: lastSecond } = before;
      const [feeds, second] = [feedsOf(ledger), Math.floor(block.timeMs / 1_000)];
      before = { feeds, second };
      // The venue may have set a feed before the index was computed, and then `earlier` has other reporters.
      const wasSet = result.moduleEvents?.some(({ module, event }) => module === oracles.id && event === oracles.events.feedSet.number);
      for (const feed of wasSet === true ? [] : feeds) {
        const last = earlier.find((each) => each.feed === feed.feed);
        const error = findIndexError(feed, last, { timeMs: block.timeMs, isFirstOfSecond: second > lastSecond });
        if (error !== undefined) return `the index of ${feed.symbol} ${error}`;
      }
      const expected = twin.execute(block);
      if (twin.root === ledger.root) return undefined;
      const [got, wanted] = [result, expected].map(({ receipts }) => receipts.map(({ operationCodes }) => operationCodes).join(" "));
      if (got !== wanted) return `the results are ${got}, and with the oracles' model ${wanted}`;
      return `the root or the events differ from those of the oracles' model: ${JSON.stringify({ feeds, model: feedsOf(twin) })}`;
    },
  };
}

/** `last` is the feed after the block before, so its reports are those from which the index was computed. */
function findIndexError(
  feed: Feeds[number],
  last: Feeds[number] | undefined,
  { timeMs, isFirstOfSecond }: { readonly timeMs: number; readonly isFirstOfSecond: boolean },
): string | undefined {
  if (last === undefined) return "belongs to a feed that nobody has set (X88)";
  const hasChanged = feed.price !== last.price || feed.status !== last.status;
  if (!isFirstOfSecond) return hasChanged ? "changed within a second (X49)" : undefined;
  if (feed.status !== "valid") return feed.price === last.price ? undefined : "changed while it was not valid (X49)";
  const recent = last.reporters.filter((report) => timeMs - report.timeMs <= 5_000);
  const liars = Math.ceil(last.reporters.length / 3) - 1;
  const sides = [recent.filter(({ price }) => price <= feed.price), recent.filter(({ price }) => price >= feed.price)];
  if (sides.some((side) => side.length <= liars)) return "could have been set by fewer than a third of its reporters (X49)";
  const isJump = last.price > 0 && Math.abs(feed.price / last.price - 1) > (feed.jumpPpm + 1) / 1e6;
  return isJump && last.status !== "jumping" ? "jumped without confirmation (X87)" : undefined;
}
