/** Far jumps on recorded prices, and on a full chain. exchange/modules/lending/test/wrong_index.test.ts shows what they mean for accounts. */

import { existsSync } from "node:fs";
import t from "tap";
import { vectorPath } from "../../../../test/support/vectors.ts";
import { readCrashPrices } from "../../margin/sim/crash_files.ts";
import { activeOf, idOf, MarginFixture, op, slotsOf, USD } from "../../margin/sim/fixture.ts";
import { oracles } from "../api.ts";
import { applyFarJumpRule, firstFarJumpOf } from "../state/far_jumps.ts";
import { NO_INDEX, nextIndex } from "../state/median.ts";
import { encodePrices, encodeReporters, FEEDS_MAX, REPORTERS_MAX, splitPrices } from "../wire/feeds.ts";

const CRASH = vectorPath("markets/crash-2025-10-10-seconds.csv.gz");

/** The seconds in which the rule changes the index. `shift` moves the prices against the periods of the reference. */
function waitsOf(prices, { ratePpm, shift }) {
  let state = { index: NO_INDEX, row: firstFarJumpOf(0) };
  return prices.filter((price, second) => {
    const terms = { timeMs: 1_000 * (second + shift + 1), jumpPpm: 50_000 };
    const proposed = nextIndex(state.index, { ...terms, reports: [{ price: Math.round(price * 1e6), timeMs: terms.timeMs }] });
    state = applyFarJumpRule(state.row, { ...terms, deadlineTimeMs: terms.timeMs, last: state.index, proposed, ratePpm });
    return state.index !== proposed;
  }).length;
}

t.test("X280: at a rate of 10 %, no second of 10 October 2025 waits", { skip: !existsSync(CRASH) && "no vectors" }, async (t) => {
  const series = await readCrashPrices(CRASH, { columns: [], from: 0, seconds: undefined });
  for (const shift of [0, 5, 10])
    t.same(
      series.map((prices) => waitsOf(prices, { ratePpm: 100_000, shift })),
      Array(7).fill(0),
    );
  t.ok(waitsOf(series.at(-1), { ratePpm: 70_000, shift: 0 }) > 0, "narrower bounds would stop the ATOM perpetual");
});

t.test("X281: a far jump with outliers in every feed of a full chain stays within the hook's work", async (t) => {
  const traders = Array.from({ length: REPORTERS_MAX }, (_, index) => `source ${index}`);
  const chain = new MarginFixture({ revision: 2, traders, hasContracts: false, isAudited: false });
  const feeds = Array.from({ length: FEEDS_MAX }, (_, index) => index + 1);
  const reporters = encodeReporters(traders.map(idOf));
  const terms = { lot: 1, sizeDecimals: 2, tick: 1, initialPpm: 100_000, capUnits: 1_000, takerPpm: 0, makerPpm: 0, rebatePpm: 0 };
  const listingOf = (feed) => [
    "venue",
    slotsOf(oracles, "setFeed", { symbol: `${["BTC", "ETH"][feed - 1] ?? feed}/USD`, decimals: 2, jumpPpm: 50_000, reporters }),
    op("openContract", { feed, asset: USD, ...terms }),
  ];
  for (let first = 0; first < FEEDS_MAX; first += 32) chain.must(...feeds.slice(first, first + 32).map(listingOf));
  for (const level of [10_000, 100]) {
    const reportsOf = (price) =>
      splitPrices(feeds.map((feed) => ({ feed, price }))).map((part) =>
        slotsOf(oracles, "report", { timeMs: chain.timeMs, prices: encodePrices(part) }),
      );
    chain.must(...traders.map((name, index) => [name, ...reportsOf(level * (index + 1))]));
    chain.run([], 1_000);
  }
  t.equal(activeOf(chain.ledger, oracles).query("doubted", {}).output.feeds.length, FEEDS_MAX);
});
