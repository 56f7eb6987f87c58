/** Funding and margin against what Hyperliquid recorded in 2023, where its rules were the same as ours. */

import { existsSync, readFileSync } from "node:fs";
import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { readVectors, vectorPath } from "../../../../test/support/vectors.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { margin } from "../api.ts";
import { Chain, personOf } from "../sim/chain.ts";
import { marginOf } from "../sim/tables.ts";

const MAKER = personOf("maker");
const TRADER = personOf("trader");
const FUNDING = vectorPath("markets/funding-hyperliquid.csv");
const account = readVectors("markets/margin-hyperliquid.json");

/** Scaled base units are millionths of a dollar. Returns a function that runs a block of one second. */
function openChain({ unit, coins }) {
  const chain = new Chain({
    people: [MAKER, TRADER],
    assets: [{ asset: 1, decimals: 6, grainDigits: 0, unit }],
    feeds: coins.map(({ coin }) => `${coin}/USD:6`).join(","),
    contracts: coins.map(({ coin, lot, tick }) => ({ feed: `${coin}/USD`, asset: 1, lot, tick, initialPpm: 50_000 })),
    fees: { takerPpm: 0, makerPpm: 0, rebatePpm: 0 },
  });
  const prices = coins.map(({ price }, at) => ({ feed: at + 1, price: Math.round(price * 1e6) }));
  const run = (...open) => {
    const { receipts } = chain.execute(chain.blockOf({ afterMs: 1_000, open: [...open, ...chain.reports(prices, 1_000)] }));
    if (receipts.slice().some(({ code }) => code !== 0)) throw new Error("a transaction of the test fails");
  };
  return { run, query: (name, input) => marginOf(chain.ledger).query(name, input).output };
}

const opening = (sender, grains) => ({
  sender,
  operations: [
    encodeMarketOperation({ type: "subaccountOpen", subaccount: 0 }),
    ...slotsOf(margin, "deposit", { subaccount: 0, asset: 1, grains }),
  ],
});

t.test(
  "X32: recorded premiums, shown by a book, give the recorded funding rates",
  { skip: !existsSync(FUNDING) && "no recorded rates" },
  async (t) => {
    const rows = readFileSync(FUNDING, "utf8")
      .trim()
      .split("\n")
      .slice(1)
      .map((line) => line.split(",").slice(1).map(Number));
    // For four weeks, and in one later hour, the venue used another formula. From June on it recorded the rate of one hour, not of eight.
    const recorded = rows
      .filter(([timeMs]) => (timeMs < 1_686_949_200_000 || timeMs >= 1_689_390_000_000) && Math.abs(timeMs - 1_689_469_200_000) > 60_000)
      .map(([timeMs, premium, rate]) => ({ premium: premium * 1e6, rate: rate * 1e6 * (timeMs < 1_686_186_000_000 ? 1 : 8) }));
    // A tick is one millionth of the mark.
    const { run, query } = openChain({ unit: 1e6, coins: [{ coin: "BTC", lot: "0.01", tick: "0.01", price: 10_000 }] });
    run(opening(MAKER, 1e12));
    const rates = [...recorded, recorded[0]].map(({ premium }) => {
      const impact = 1e6 + Math.round(premium);
      const [bid, ask] = premium > 0 ? [impact, impact + 1] : [impact - 1, impact];
      const quote = {
        type: "quote",
        subaccount: 0,
        market: 1,
        layer: 0,
        bid,
        bidSize: 100,
        ask,
        askSize: 100,
        tillMs: 0,
        number: 0,
      } as const;
      run({ sender: MAKER, operations: [encodeMarketOperation(quote)] });
      return query("contracts", {}).contracts[0].fundingPpm;
    });
    // Each rate comes from the book of the block before. The venue clamped the interest at 300 ppm, where X32 has 500.
    const compared = recorded.map(({ premium, rate }, at) => ({
      beyond: Math.abs(100 - premium) - 300,
      gap: Math.abs(rates[at + 1] - rate),
      at,
    }));
    const same = compared.filter(({ beyond }) => beyond <= 0);
    const clamped = compared.filter(({ beyond }) => beyond > 0);
    t.ok(same.length > 30 && clamped.length > 30, `${same.length} rates within both clamps, and ${clamped.length} beyond the venue's`);
    t.same(
      same.filter(({ gap }) => gap > 0.6),
      [],
      "within both clamps the rates are equal",
    );
    t.same(
      clamped.filter(({ gap, beyond }) => Math.abs(gap - Math.min(200, beyond)) > 0.6),
      [],
      "beyond, they differ by the clamps alone",
    );
  },
);

t.test("X30, X35: a recorded account with 12 positions has the recorded cash, equity and margin", { skip: account.missing }, async (t) => {
  const { assetPositions, marginSummary, withdrawable } = account.vectors;
  const grainsOf = (dollars) => Math.round(Number(dollars) * 1e6);
  const coins = assetPositions.map(({ position: { coin, szi, positionValue, entryPx, unrealizedPnl } }) => {
    const decimals = szi.split(".")[1].length;
    const [lot, tick] = [decimals, 6 - decimals].map((places) => (10 ** -places).toFixed(places));
    const price = Number(positionValue) / Math.abs(szi);
    return { coin, lot, tick, price, lots: Math.round(szi / lot), entry: Math.round(entryPx / tick), profit: grainsOf(unrealizedPnl) };
  });
  // The venue had no least margin. With a unit of one cent, ours (X36) is below that of every position.
  const { run, query } = openChain({ unit: 1e4, coins });
  const paidIn = coins.reduce((grains, { profit }) => grains - profit, grainsOf(marginSummary.accountValue));
  run(opening(MAKER, 1e12), opening(TRADER, paidIn));
  const ordersOf = (sender, direction, mode) => ({
    sender,
    operations: coins.map(({ lots, entry }, id) => {
      const terms = { side: direction * lots > 0 ? "buy" : "sell", mode, price: entry, size: Math.abs(lots) };
      return encodeMarketOperation({ type: "place", subaccount: 0, market: id + 1, ...terms, tillMs: 0, id });
    }),
  });
  run(ordersOf(MAKER, -1, "postOnly"), ordersOf(TRADER, 1, "immediateOrCancel"));
  const { cash, equity, value, initial, positions } = query("health", { owner: TRADER, subaccount: 0 });
  t.same(
    positions.map(({ size, profit }) => [size, profit]),
    coins.map(({ lots, profit }) => [lots, profit]),
  );
  t.same([cash, equity, value], [marginSummary.totalRawUsd, marginSummary.accountValue, marginSummary.totalNtlPos].map(grainsOf));
  // Each position's margin is rounded up here, and down there.
  const excess = initial - grainsOf(marginSummary.totalMarginUsed);
  t.ok(excess >= 0 && excess <= coins.length, `initial margin is ${excess} millionths of a dollar higher`);
  t.equal(equity - initial + excess, grainsOf(withdrawable), "what initial margin leaves; X35 also keeps a tenth of the value");
});
