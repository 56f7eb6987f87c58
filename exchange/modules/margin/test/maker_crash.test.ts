/** The maker in the replay of 10 October 2025, among accounts that are liquidated. Its orders arrive a second late, and an arbitrageur who
 *  knows the next price takes every quote that is wrong. */

import { existsSync } from "node:fs";
import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { vectorPath } from "../../../../test/support/vectors.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { openSubaccount, placeOrder } from "../../../client/market_operations.ts";
import { decide } from "../commands/maker/strategy.ts";
import { Chain, personOf } from "../sim/chain.ts";
import { readCrashPrices, readCrashSizes } from "../sim/crash_files.ts";
import { crashMarketOf, FIRST_INDEX, UNIT } from "../sim/crash_market.ts";
import { op } from "../sim/fixture.ts";
import { eventsOf } from "../sim/tables.ts";
import { encoded, observe, termsWith } from "./maker_fixture.ts";

t.setTimeout(300_000);

const [PRICES, SIZES] = ["crash-2025-10-10-seconds", "adl-hyperliquid-accounts"].map((name) => vectorPath(`markets/${name}.csv.gz`));
const skip = !(existsSync(PRICES) && existsSync(SIZES)) && "the recorded prices and sizes are not beside this checkout";
const [MAKER, ARBITRAGEUR] = ["maker", "arbitrageur"].map(personOf);
const LOSS_LIMIT = 50_000;

function replay({ settings = {}, hasArbitrage = true, ...given }) {
  const market = crashMarketOf({ accounts: 200, ...given }, createStream(1, "crash"));
  const chain = new Chain({ ...market.setting, people: [...market.setting.people, MAKER, ARBITRAGEUR], revision: LATEST_REVISION });
  const terms = termsWith({ capital: "100000 USD", lossLimit: LOSS_LIMIT, ...settings }, UNIT);
  const indicesAt = (second) => given.prices.map((series) => Math.round((FIRST_INDEX * series[second]) / series[0]));
  function execute(sendings, second) {
    const prices = indicesAt(second).map((price, at) => ({ feed: at + 1, price }));
    const open = [...sendings.filter(({ operations }) => operations.length > 0), ...chain.reports(prices, 1_000)];
    return chain.execute(chain.blockOf({ afterMs: 1_000, open }));
  }
  const funded = (sender, grains) => ({ sender, operations: [openSubaccount(), ...op("deposit", { asset: 1, grains })] });
  for (const sendings of [...market.opening, [funded(MAKER, terms.capital), funded(ARBITRAGEUR, 100 * terms.capital)]])
    execute(sendings, 0);
  const outcome = { lossMax: 0, taken: 0, quotingShare: 0 };
  const seconds = given.prices[0].length;
  for (let second = 1; second < seconds; second++) {
    const seen = observe(chain.ledger, MAKER, UNIT);
    const { cancels, operations, markets } = decide(terms, seen);
    const sendings = [
      ...[cancels, operations].map((each) => ({ sender: MAKER, operations: encoded(each) })),
      { sender: ARBITRAGEUR, operations: hasArbitrage ? indicesAt(second).flatMap(arbitrageOf) : [] },
      ...market.quotesAt(seen.contracts, indicesAt(second - 1)),
    ];
    outcome.taken += eventsOf(execute(sendings, second)).filter(({ name, owner }) => name === "positionTaken" && owner === MAKER).length;
    outcome.lossMax = Math.max(outcome.lossMax, Math.ceil((terms.capital - seen.account.equity) / UNIT));
    outcome.quotingShare += markets.filter(({ state }) => state === "quoting").length / markets.length / (seconds - 1);
  }
  return outcome;
}

/** It trades where that pays its fee. */
function arbitrageOf(index: number, at: number) {
  const common = { market: at + 1, size: 50_000, mode: "immediateOrCancel" };
  return [
    placeOrder({ ...common, id: 2 * at, side: "buy", price: Math.floor(index * 0.9995) }),
    placeOrder({ ...common, id: 2 * at + 1, side: "sell", price: Math.ceil(index * 1.0005) }),
  ];
}

for (const [name, others] of [
  ["with other buyers and arbitrage", { buyersShare: 0.005 }],
  ["as the only buyer", { buyersShare: 0, hasArbitrage: false }],
])
  t.test(`MM2, MM3: the worst half hour of 10 October 2025, ${name}: within the loss limit`, { skip }, async (t) => {
    const columns = ["btc_gemini", "pol_binance", "atom_binance_perpetual"];
    const prices = await readCrashPrices(PRICES, { columns, from: 2_400, seconds: 1_800 });
    const { lossMax, taken, quotingShare } = replay({ prices, sizes: await readCrashSizes(SIZES), ...others });
    t.ok(lossMax > 1_000 && lossMax <= LOSS_LIMIT, `it lost at most ${lossMax}`);
    t.ok(taken > 0, `its offer took ${taken} positions`);
    t.ok(quotingShare > 0.25, `it quoted ${quotingShare} of the time`);
  });

t.test("MM2: a fall by 95% without a buyer is within the limit, unless stressMove expects less", async (t) => {
  const fall = { prices: [Array.from({ length: 100 }, (_, at) => 0.97 ** at)], sizes: [5_000], buyersShare: 0, hasArbitrage: false };
  const { lossMax } = replay(fall);
  t.ok(lossMax > 10_000 && lossMax <= LOSS_LIMIT, `it lost ${lossMax}`);
  t.ok(replay({ ...fall, settings: { stressMove: "10%" } }).lossMax > LOSS_LIMIT);
});
