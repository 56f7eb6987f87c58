/** The oracles on the real ledger, with the modules that they need. */

import { pairHasher } from "../../../../chaos/workload/pair_hasher.ts";
import { accountAt, openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { encodeKeys } from "../../../types/venue/announcement.ts";
import { state as markets } from "../../markets/state/index.ts";
import { state as venue } from "../../venue/state/index.ts";
import { state } from "../state/index.ts";
import { encodePrices, encodeReporters } from "../wire/feeds.ts";

export const reporterId = (index) => accountAt(1 + index);
export const reporterIds = (count) => Array.from({ length: count }, (_, index) => reporterId(index));

/** The account "venue" is the venue's only key. Reporters are named by their index. */
export function openFeedChain({ reporters = 4, feeds = "BTC/USD:2", delayMs = 0, oracles = state } = {}) {
  const chain = openModuleChain(
    [
      { state: markets },
      { state: venue, parameters: { keys: encodeKeys([accountAt(0)]), threshold: 1, guardian: accountAt(0), delayMs } },
      { state: oracles, parameters: { reporters: encodeReporters(reporterIds(reporters)), feeds } },
    ],
    { hasher: pairHasher },
  );
  for (const name of ["venue", ...Array.from({ length: 20 }, (_, index) => `${index}`)]) chain.account(name);
  const report = (index, price, { feed = 1, timeMs = chain.timeMs } = {}) =>
    chain.as(`${index}`).report({ timeMs, prices: encodePrices([{ feed, price }]) });
  const index = (feed = 1) => chain.tables.indices.get({ feed });
  return {
    chain,
    report,
    index,
    /** Reporter i sends `prices[i]` unless that is undefined. Returns the index of the next second. */
    second(prices = []) {
      for (const [at, price] of prices.entries()) if (price !== undefined) report(at, price);
      chain.advance(1_000 - (chain.timeMs % 1_000));
      return index();
    },
  };
}
