/** CL61, CL62: prices and sizes that the user leaves open, behind a node that lies. */

import t, { type Test } from "tap";
import { lending } from "../../../client/index.ts";
import { provenPrice } from "../../client/markets/proven_marks.ts";
import * as lent from "../../modules/lending/sim/fixture.ts";
import { state as lendingState } from "../../modules/lending/state/index.ts";
import { EMPTY_ENTRY, planOf } from "../../modules/margin/panel/screen/plan.ts";
import { performWith } from "../../modules/margin/panel/signing.ts";
import { BTC, DOLLAR, ETH, REPORTERS, SPOT, USD } from "../../modules/margin/test/margin_fixture.ts";
import { FAR_MS, optionsOp } from "../../modules/options/test/options_fixture.ts";
import { encodeSurfaces, SURFACE_POINTS } from "../../modules/options/wire/series.ts";
import { OPEN, openLab, openThinBook, SELL } from "./lying_lab.ts";

const bidAt = (price) => ({
  "/book": ({ bids }) => bids.map((level) => Object.assign(level, { price })),
  "/pretrade": ({ prices }) => prices.map((each) => each.bid && Object.assign(each, { bid: price })),
});

t.test("CL61: a false best price chooses neither the size nor the limit of a market order", async (t) => {
  const { behind, honest, clientOf } = await openThinBook(t);
  const sale = { market: "BTC-PERP", ...OPEN };
  const { client, bot, trader } = behind(bidAt(9_000));
  t.match(await client.margin.preview({ market: "BTC-PERP", side: "sell", value: "500" }), { size: "5.00", price: "97.02" });
  t.match(await client.margin.sell({ ...sale, value: "500" }), { filled: "1.00" });
  await bot?.().createOrder("BTC/USD:USD", "market", "sell", 5);
  t.match(await trader().take({ market: BTC, subaccount: 1, side: "sell", size: 500, id: 1 }, { isSealed: false }), {
    status: { code: 0 },
  });
  t.match((await honest.margin.health()).positions, [{ size: "1.00" }], "only the bid at the mark was taken");
  await clientOf(2).margin.buy({ ...sale, size: "1", price: "100" });
  t.match(await behind(bidAt(9_200)).client.margin.sell({ ...sale, size: "5", slippage: "7%" }), { filled: "1.00" }, "the limit is 91.14");
  t.match(await behind({}).client.margin.sell({ ...sale, value: "500", slippage: "8%" }), { filled: "5.00", averagePrice: "91.00" });
  const forged = (proof) => Object.assign(proof.declared.marks, { records: `${proof.declared.marks.records.slice(0, -2)}01` });
  await t.rejects(behind({ "/v1/marks/proof": forged }).client.margin.sell({ ...sale, size: "1" }), { reason: "wrongRoot" });
});

t.test("CL61: an option's limit stays near its own mark, by a share of the perpetual's", async (t) => {
  const { behind, fixture } = await openLab(t);
  const { client } = behind({});
  const { markets } = await client.read((rpc) => rpc.catalog());
  const option = markets.find(({ series }) => series?.kind === "call");
  await t.rejects(provenPrice(client, option, {}), { reason: "noMark" });
  const surfaces = encodeSurfaces([
    { feed: BTC - SPOT, expiryMs: FAR_MS, forward: 10_000, volatilities: SURFACE_POINTS.map(() => 600_000) },
  ]);
  fixture.run(REPORTERS.map((reporter) => [reporter, optionsOp("report", { timeMs: fixture.timeMs + 1, surfaces })]));
  fixture.second();
  const later = behind({}).client;
  const { mark } = (await later.options.module.series.get({ market: option.market })).value;
  t.ok(mark > 0);
  t.strictSame(await provenPrice(later, option, {}), { price: mark, spread: 200 });
});

/** ETH/USD has just traded at 100. Another account bids for one ETH there, and for many far below. */
async function openThinSpot(t: Test) {
  const lab = await openLab(t);
  t.intercept(Date, "now", { value: () => lab.fixture.timeMs });
  for (const [size, price] of [
    ["2", "100"],
    ["100", "91"],
  ])
    await lab.clientOf(2).markets.buy({ ...SELL, size, price });
  await lab.honest.markets.sell({ ...SELL, price: "100" });
  return lab;
}

t.test("CL61: a market order in spot stays near the last trades, by a margin that grows as they age", async (t) => {
  const { behind, clientOf, fixture } = await openThinSpot(t);
  const sale = { market: "ETH/USD", size: "5" };
  const { client, bot, trader } = behind(bidAt(9_000));
  t.match(await client.markets.sell({ ...sale, ...OPEN }), { filled: "1.00" });
  await bot?.().createOrder("ETH/USD", "market", "sell", 5);
  t.match(await trader().take({ market: SPOT, side: "sell", size: 500, id: 1 }, { isSealed: false }), { status: { code: 0 } });
  t.match(await clientOf(2).markets.orders(), [{ price: "91.00", size: "100.00" }]);
  const limitOf = async (lies) => (await behind(lies).client.markets.preview({ ...sale, side: "sell" })).price;
  t.strictSame([await limitOf(bidAt(9_000)), await limitOf(bidAt(9_900))], ["97.02", "98.01"]);
  fixture.timeMs += 4 * 60_000;
  fixture.run([]);
  t.equal(await limitOf(bidAt(9_000)), "95.04");
  const forged = ({ markets }) => Object.assign(markets, { records: `${markets.records.slice(0, -2)}01` });
  const missing = () => Response.json({ error: { code: "notFound" } }, { status: 404 });
  for (const [reason, lie] of Object.entries({ wrongRoot: forged, unprovenTerms: missing })) {
    const lied = behind({ "/v1/marks/proof": lie });
    await t.rejects(lied.client.markets.sell(sale), { reason });
    t.match(await lied.trader().take({ market: SPOT, side: "sell", size: 500, id: 2 }), { type: "notSent", reason: "unprovenPrice" });
  }
  await t.rejects(behind({ "/v1/marks/proof": (proof) => delete proof.declared }).client.markets.sell(sale), { reason: "wrongRoot" });
});

t.test("CL47: no false book stops a market order", async (t) => {
  const { behind } = await openThinSpot(t);
  for (const price of [undefined, 1, 1_000_000])
    for (const side of ["buy", "sell"]) {
      const levels = price === undefined ? [] : [{ price, size: 1, orders: 1 }];
      const { client, bot, paths } = behind({
        "/book": (book) => Object.assign(book, { bids: levels, asks: levels }),
        "/pretrade": (state) => Object.assign(state, { prices: [SPOT, BTC].map((market) => ({ market, bid: price, ask: price })) }),
      });
      const calls = {
        spot: () => client.markets[side]({ market: "ETH/USD", size: "1" }),
        perpetual: () => client.margin[side]({ market: "BTC-PERP", size: "1" }),
        value: () => client.margin[side]({ market: "BTC-PERP", value: "100" }),
        ...(bot && { ccxt: () => bot().createOrder("ETH/USD", "market", side, 1) }),
      };
      for (const [name, call] of Object.entries(calls)) {
        paths.length = 0;
        const outcome = await call().catch((error) => error.message);
        t.ok(paths.includes("POST"), `${name}, ${side} at ${price}`, { outcome });
      }
    }
});

t.test("CL61: the screen signs no market order from a price that is far from the proven one", async (t) => {
  const { behind, clientOf } = await openThinSpot(t);
  const { client } = behind({});
  const market = (await client.read((rpc) => rpc.catalog())).markets.find(({ market }) => market === SPOT);
  function sell(price: number) {
    const book = { bids: [{ price, size: 10_000 }], asks: [] };
    const { steps } = planOf({ ...EMPTY_ENTRY, side: "sell", size: "100", unit: "quote" }, { market, book, leverage: 1 }, price);
    return performWith(client, { key: { type: "seed" }, subaccount: 0, act: { type: "trade", groups: [steps] } });
  }
  t.match(await sell(9_000), { isDone: false, text: /far from the proven one/ });
  t.match(await sell(10_000), { isDone: true });
  t.match(await clientOf(2).markets.orders(), [{ price: "91.00", size: "100.00" }]);
});

t.test("CL62: a false value of the shares changes no redemption, also in a pool with seized collateral", async (t) => {
  const { honest, behind, fixture } = await openLab(t, { later: [{ state: lendingState, parameters: lent.PARAMETERS }] });
  const { lending: own } = honest.use(lending);
  await own.supply({ amount: "20000", ...OPEN });
  fixture.must(["alice", { type: "subaccountOpen", subaccount: 0 }, lent.post(10_000), lent.withdraw(7_000)]);
  for (let price = 9_900; price >= 8_000; price -= 100) fixture.second({ [ETH]: price });
  t.equal((await own.module.pools({})).value.pools[0].holdings.length, 1);
  const lies = [{ value: 600_000_000 }, { value: 10 ** 12 }, { shares: "1" }];
  for (const lie of lies) {
    const { client } = behind({ lender: ({ output }) => Object.assign(output, lie) });
    t.match(await client.use(lending).lending.redeem({ amount: "500", ...OPEN }), { amount: /^500\b/ });
  }
  const { redemptions } = (await own.module.lender({ owner: honest.account, asset: USD })).value;
  t.strictSame(
    redemptions.map(({ value }) => Math.round(value / DOLLAR)),
    [500, 500, 500],
  );
});

t.test("CL61: false equity, positions or rates make no share and no leverage larger", async (t) => {
  const { honest, behind, clientOf, fixture } = await openThinBook(t);
  await honest.margin.sell({ market: "BTC-PERP", size: "1", price: "100", ...OPEN });
  await clientOf(2).margin.buy({ market: "BTC-PERP", size: "1000", price: "100", ...OPEN });
  for (let second = 0; second < 3; second++) fixture.second({ [BTC]: 10_000 });
  const { client } = behind({
    health: ({ output }) => Object.assign(output, { equity: output.equity * 5, value: 0, initial: 0, positions: [] }),
    "/contracts": ({ output }) => output.contracts.map((each) => Object.assign(each, { currentInitialPpm: 10_000, mark: 5_000 })),
  });
  for (const sizing of [{ size: "25%" }, { size: "100%", leverage: "2" }]) {
    const asked = { market: "BTC-PERP", side: "sell", ...sizing };
    const { size } = await honest.margin.preview(asked);
    t.equal((await behind({}).client.margin.preview(asked)).size, size, "an honest node's size stays");
    const lied = Number((await client.margin.preview(asked)).size);
    t.ok(lied >= Number(size) && lied < Number(size) * 1.01, `${lied} is ${size} but for the fee`);
  }
  await t.rejects(client.margin.sell({ market: "BTC-PERP", size: "30", leverage: "2", ...OPEN }), /largest order to sell is 18.99/);
});
