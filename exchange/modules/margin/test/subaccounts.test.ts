/** X460 to X465 through the SDK and CCXT, against a node in this process. Both marks are 100. Account 1 makes markets, and 2 trades. */

import t, { type Test } from "tap";
import { lending, testnetAccount } from "../../../../client/index.ts";
import { skipWithout } from "../../../../test/support/peers.ts";
import { prepare } from "../../../integrations/fix/terms.ts";
import { connectFixVenue } from "../../../integrations/fix/venue.ts";
import { FAST, openVenue } from "../../../test/integrations/ccxt/local_venue.ts";
import { PARAMETERS } from "../../lending/sim/fixture.ts";
import { state as lendingState } from "../../lending/state/index.ts";
import { subaccountFor } from "../client/subaccounts.ts";
import { isWanted } from "../commands/maker/strategy.ts";
import { describeNotices } from "../commands/text.ts";
import { ETH as ETH_MARKET, idOf, op } from "./margin_fixture.ts";

t.setTimeout(120_000);

const OPEN = { sealed: false, ...FAST };
const BTC = { market: "BTC-PERP", ...OPEN };
const ETH = { market: "ETH-PERP", ...OPEN };
const LATEST = { revision: 3, version: 3 };
const ISOLATED = 2_002;
const LENDING = { state: lendingState, parameters: PARAMETERS };

/** ETH-PERP is isolated, and both contracts have an ask at 100. */
async function openIsolated(t: Test) {
  const venue = openVenue(t, { ...LATEST, secondTerms: { isIsolated: true } });
  const [maker, perps] = [1, 2].map((index) => venue.clientOf(index).margin);
  for (const each of [BTC, ETH]) {
    await maker.deposit({ amount: "5000", for: each.market, ...FAST });
    await maker.sell({ ...each, size: "50", price: "100" });
  }
  const fund = () => Promise.all([BTC, ETH].map(({ market }) => perps.deposit({ amount: "1000", for: market, ...FAST })));
  return { ...venue, perps, fund };
}

async function openLending(t: Test, margin: string) {
  const venue = openVenue(t, { ...LATEST, margin, later: [LENDING] });
  const [maker, client] = [1, 2].map((index) => venue.clientOf(index).use(lending));
  await maker.lending.supply({ amount: "50000", ...FAST });
  await maker.margin.deposit({ amount: "5000", ...FAST });
  await maker.margin.sell({ ...BTC, size: "50", price: "100" });
  await client.lending.post({ asset: "ETH", amount: "50", ...FAST });
  return { ...venue, client };
}

t.test("X460: subaccountFor, by the kind of margin and by what subaccount 1 holds", async (t) => {
  const numbersOf = (first) => ["perpetuals", "options", "collateral", { isolatedFund: 7 }].map((each) => subaccountFor(each, first));
  t.same(numbersOf(undefined), [1, 1, 1, 2_007]);
  t.same(numbersOf(["perpetuals"]), [1, 1_001, 1_002, 2_007]);
  t.same(numbersOf(["perpetuals", "collateral"]), [1, 1_001, 1, 2_007]);
  t.same(numbersOf(["portfolioSeries"]), [1, 1, 1_002, 2_007]);
});

t.test("X460: an isolated contract has its own subaccount, unless the caller names one", async (t) => {
  const { perps } = await openIsolated(t);
  await perps.deposit({ amount: "1000", ...FAST });
  await t.rejects(perps.buy({ ...ETH, size: "1" }), { type: "notSent", message: /subaccount 2002.*perp deposit 1000 --for ETH-PERP/ });
  await t.rejects(perps.deposit({ amount: "1", for: "option" }), /Margin is for perpetuals, options, collateral or the symbol/);
  await t.rejects(perps.move({ amount: "1", to: "BTC-PERP" }), /nothing has to move/);
  await perps.move({ amount: "300", to: "eth-perp", ...FAST });
  await perps.buy({ ...BTC, size: "1" });
  await perps.buy({ ...ETH, value: "200", stopLoss: "90" });
  await t.rejects(perps.buy({ ...ETH, size: "1", subaccount: 1 }), { reason: "otherProduct", message: /another subaccount/ });
  t.match(await perps.health({ for: "ETH-PERP" }), { subaccount: ISOLATED, positions: { length: 1 }, triggers: { length: 1 } });
  t.match(await perps.contract("ETH-PERP"), { isIsolated: true });
  t.equal((await perps.fillHistory({ market: "ETH-PERP" })).entries.length, 1);
});

t.test("X461: calls without a market reach the subaccounts of isolated contracts", async (t) => {
  const { perps, fund, clientOf } = await openIsolated(t);
  await fund();
  for (const [at, each] of [BTC, ETH].entries()) {
    await perps.buy({ ...each, size: "2" });
    await perps.buy({ ...each, size: "1", price: "95", id: 7 });
    await perps.trigger({ ...each, kind: "stop", triggerPrice: "90", id: at + 1 });
  }
  const fresh = clientOf(2).margin;
  const whereOf = (entries) => entries.map(({ symbol, subaccount }) => `${symbol} ${subaccount}`);
  t.same(whereOf(await fresh.positions()), ["BTC-PERP undefined", `ETH-PERP ${ISOLATED}`]);
  t.same(whereOf(await clientOf(3).margin.orders({ owner: testnetAccount(2).id })), ["BTC-PERP undefined", `ETH-PERP ${ISOLATED}`]);
  t.match(await fresh.accounts(), [{ for: "perpetuals" }, { for: "ETH-PERP", subaccount: ISOLATED }]);
  await t.rejects(fresh.cancel({ id: 7, ...FAST }), /Subaccounts 1 and 2002 each have order 7/);
  await fresh.cancel({ id: 7, market: "BTC-PERP", ...FAST });
  t.match(await fresh.amend({ id: 7, price: "96", ...OPEN }), { symbol: "ETH-PERP", status: "open" });
  t.match(await fresh.amendTrigger({ id: 2, triggerPrice: "91", ...FAST }), { symbol: "ETH-PERP" });
  await fresh.cancelTrigger({ id: 2, ...FAST });
  t.same((await fresh.health({ for: "ETH-PERP" })).triggers, []);
  await fresh.buy({ ...BTC, size: "1", price: "95" });
  await clientOf(2).margin.cancel(FAST);
  t.same(await fresh.orders(), []);
});

t.test("X461: a trader who has only an isolated contract can cancel all, and set the timer", async (t) => {
  const { perps, fixture } = await openIsolated(t);
  await perps.deposit({ amount: "1000", for: "ETH-PERP", ...FAST });
  await perps.buy({ ...ETH, size: "1", price: "95" });
  await perps.cancel(FAST);
  t.same([await perps.orders(), await perps.notices()], [[], []]);
  await perps.buy({ ...ETH, size: "1", price: "95" });
  await perps.cancelAfter({ timeMs: fixture.timeMs + 5_000, ...FAST });
  for (let second = 0; second < 7; second++) fixture.second();
  t.same(await perps.orders(), []);
});

t.test("X461: an owner's accounts come in pages, without those of the next owner", async (t) => {
  const { clientOf, fixture } = openVenue(t, LATEST);
  for (let subaccount = 1; subaccount <= 66; subaccount++)
    fixture.must(["alice", { type: "subaccountOpen", subaccount }, op("deposit", { subaccount, asset: 1, grains: 1_000_000 })]);
  const numbers = (await clientOf(2).margin.accounts({ owner: idOf("alice") })).map(({ subaccount }) => subaccount).filter(Boolean);
  t.same(
    numbers,
    Array.from({ length: 66 }, (_, at) => at + 1),
  );
  t.same(await clientOf(2).margin.accounts(), []);
});

t.test("CL47: the reads before an order do not show whether its contract is isolated", async (t) => {
  const { fund, faults, clientOf } = await openIsolated(t);
  await fund();
  async function readsOf(order): Promise<string[]> {
    const seen: string[] = [];
    const { margin: perps } = clientOf(2);
    faults.answer = (url, { method }) => void seen.push(method === "POST" ? "sent" : url);
    await perps.buy({ ...order, ...FAST });
    return seen.slice(0, seen.indexOf("sent")).sort();
  }
  for (const terms of [{ size: "1" }, { size: "10%", stopLoss: "90" }]) {
    const shared = await readsOf({ ...terms, market: "BTC-PERP" });
    t.match(shared.join(), "ownerAccounts");
    t.same(await readsOf({ ...terms, market: "ETH-PERP" }), shared);
  }
});

t.test("X460: under segregated margin a loan becomes margin in another subaccount", async (t) => {
  const { client } = await openLending(t, "segregated");
  t.match(await client.margin.segregation(), { margin: "segregated", lastDayMs: undefined });
  await client.lending.borrow({ amount: "1000", to: "perpetuals", ...FAST });
  await client.margin.buy({ ...BTC, size: "5" });
  t.match(await client.margin.accounts(), [
    { products: ["perpetuals"] },
    { subaccount: 1_002, for: "collateral", products: ["collateral"] },
  ]);
  await t.rejects(client.lending.post({ asset: "ETH", amount: "50", subaccount: 1, ...FAST }), /Use another subaccount/);
  t.match((await client.lending.loan()).debt, /^1000/);
  await client.lending.repay({ amount: "all", ...FAST });
  await t.rejects(client.lending.repay({ amount: "1" }), /no debt/);
  t.match(await client.lending.release({ asset: "ETH", amount: "all", ...FAST }), { amount: /^50/ });
});

t.test("X461: notices include the subaccount of collateral", async (t) => {
  const { client, fixture } = await openLending(t, "segregated");
  await client.lending.borrow({ amount: "3500", ...FAST });
  for (let second = 0; second < 3; second++) fixture.second({ [ETH_MARKET]: 9_250 });
  t.match(describeNotices(await client.margin.notices()), /collateral call: .* \(subaccount 1002\)/);
});

t.test("X460, X462: after a switch, collateral in subaccount 1 stays in use, and its owner sees the last day", async (t) => {
  const { client, clientOf, fixture } = await openLending(t, "portfolio");
  await client.margin.buy({ ...BTC, size: "5" });
  t.match(await client.margin.segregation(), { margin: "portfolio" });
  const lastDayMs = fixture.timeMs + 86_400_000;
  await t.rejects(client.margin.segregate({ lastDayMs: fixture.timeMs }), /The last day must lie within 731 days/);
  fixture.must(["venue", op("segregateMargin", { lastDayMs })]);
  const later = clientOf(2).use(lending);
  t.match(await later.margin.health(), { lastDayMs, products: ["perpetuals", "collateral"] });
  t.match(await later.margin.segregation(), { margin: "segregated", lastDayMs, mixedAccounts: 1 });
  t.equal((await later.lending.loan()).collateral.length, 1);
  t.equal((await clientOf(1).margin.health()).lastDayMs, undefined);
  t.equal(await clientOf(1).margin.subaccountFor("collateral"), 1_002);
});

t.test("X463: an older chain gets no announcement that would fail", async (t) => {
  const { margin: perps } = openVenue(t, { revision: 2, version: 2 }).clientOf(0);
  await t.rejects(perps.segregate({ lastDayMs: 1 }), /needs revision 3 and version 3 of margin/);
  await t.rejects(perps.openContract({ feed: "BTC/USD", tick: "1", lot: "1", isolated: true }), /An isolated contract needs revision 3/);
});

t.test("X461: the accounts are listed in every version, and a list that cannot be read is an error", async (t) => {
  for (const version of [1, 2, 3]) {
    const { clientOf, faults, configOf } = openVenue(t, { revision: version, version });
    const { fetch } = configOf(2).options.client;
    await clientOf(2).margin.deposit({ amount: "10", ...FAST });
    t.match(await clientOf(2).margin.accounts(), [{ subaccount: 1 }]);
    faults.answer = (url, init) => (url.includes("ownerAccounts") ? fetch(url.replace("ownerAccounts", "unknown"), init) : undefined);
    await t.rejects(clientOf(2).margin.accounts(), { type: "read" });
  }
});

t.test("X460: a FIX order without an Account takes its contract's subaccount", async (t) => {
  const client = (await openIsolated(t)).clientOf(2);
  const venue = await connectFixVenue(client);
  async function subaccountOf(more) {
    const fields = { Side: "1", OrdType: "2", Price: "99", OrderQty: "1", ...more };
    return (await prepare(venue, { filledLots: 0 }, { data: { fields }, sentMs: 0 })).subaccount;
  }
  const orders = [{ Symbol: "BTC-PERP" }, { Symbol: "ETH-PERP" }, { Symbol: "ETH-PERP", Account: "5" }];
  t.same(await Promise.all(orders.map(subaccountOf)), [1, ISOLATED, 5]);
});

t.test("X465: a maker wants an isolated contract only if it names no other", async (t) => {
  const wanted = (feeds, isIsolated) => isWanted(new Map(feeds.map((feed) => [feed, {}])), { symbol: "A/USD", isIsolated });
  const lists = [[], ["A/USD"], ["A/USD", "B/USD"]];
  t.same(
    [lists.map((feeds) => wanted(feeds, true)), lists.map((feeds) => wanted(feeds, undefined))],
    [
      [false, true, false],
      [true, true, true],
    ],
  );
});

t.test("X460, X461: CCXT trades an isolated contract, and lists all that it has", { skip: skipWithout("ccxt") }, async (t) => {
  const { fund, configOf } = await openIsolated(t);
  await fund();
  const bot = new (await import("../../../../scripts/entries/ccxt.ts")).sealstone(configOf(2));
  for (const symbol of ["BTC/USD:USD", "ETH/USD:USD"]) {
    await bot.createOrder(symbol, "market", "buy", 1);
    await bot.createOrder(symbol, "limit", "buy", 1, 95);
  }
  await t.rejects(bot.createOrder("ETH/USD:USD", "market", "buy", 1, undefined, { subaccount: 1 }), /another subaccount/);
  t.same(
    (await bot.fetchPositions()).map(({ marginMode }) => marginMode),
    ["cross", "isolated"],
  );
  t.equal((await bot.fetchBalance({ type: "swap" })).USD.total, 1999.9);
  t.same(await bot.setMarginMode("isolated", "ETH/USD:USD"), { mode: "isolated" });
  t.equal((await bot.fetchMyTrades()).length, 2);
  t.equal((await bot.cancelAllOrders()).length, 2);
  t.same(await bot.fetchOpenOrders(), []);
});

t.test("OM18: CCXT refuses a batch that would reverse a position and lose its stop", { skip: skipWithout("ccxt") }, async (t) => {
  const { fund, configOf } = await openIsolated(t);
  await fund();
  const bot = new (await import("../../../../scripts/entries/ccxt.ts")).sealstone(configOf(2));
  const orderOf = (side, amount, price, params) => ({ symbol: "ETH/USD:USD", type: "limit", side, amount, price, params });
  const adding = [orderOf("buy", 1, 100), orderOf("sell", 1, 95, { stopLossPrice: 96 })];
  for (let count = 0; count < 2; count++) t.match(await bot.createOrders(adding), [{ status: "closed" }, { status: "open" }]);
  await t.rejects(bot.createOrders([orderOf("sell", 3, 100), orderOf("buy", 1, 105, { stopLossPrice: 104 })]), /Reversing a position/);
  t.equal((await bot.fetchOpenOrders()).length, 2);
});
