/** Brackets, amending, sizing, TWAP and the histories from outside, on a real validator. */

import t, { type Test } from "tap";
import { OWN_RUNTIME } from "../../../../command/runtimes.ts";
import { FAST, type ServedVenue, serveVenue, until } from "./served_venue.ts";

t.setTimeout(240_000);

const market = "BTC-PERP";
const TRADER = 1;
const MAKER = 2;
const BY_COMMAND = 3;

t.test("use(margin), use(markets): brackets, amending and the histories", async (t) => {
  await using venue = await serveVenue();
  await venue.clientOf(0).margin.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  const deposits = [TRADER, MAKER, BY_COMMAND].map((index) => ({ index, amount: index === MAKER ? "200000" : "5000" }));
  await Promise.all(deposits.map(({ index, amount }) => venue.clientOf(index).margin.deposit({ amount, ...FAST })));
  await venue.setMark("50000.0");
  const maker = venue.clientOf(MAKER).margin;
  await maker.buy({ market, size: "5", price: "49000", mode: "postOnly", ...FAST });
  await maker.sell({ market, size: "5", price: "50100", mode: "postOnly", ...FAST });
  await t.test("X235: a bracket follows its resting entry", (t) => checkResting(t, venue));
  await t.test("X235: a cancel keeps the bracket of an entry that has traded, although the index lags", (t) => checkLagging(t, venue));
  await t.test("CL51: a cancel says so if it cannot read whether a bracket is left over", (t) => checkUnread(t, venue));
  await t.test("X235: a bracket's stop closes the position, and ends the take-profit", (t) => checkStopped(t, venue));
  await t.test("X16: a spot order is amended", (t) => checkSpot(t, venue));
  await t.test("X232: the commands", { skip: OWN_RUNTIME === "deno" }, (t) => checkCommands(t, venue));
  await t.test("X232: a TWAP in auctions", { skip: OWN_RUNTIME === "deno" }, (t) => checkTwapInAuctions(t, venue));
});

async function checkResting(t: Test, { clientOf }: ServedVenue): Promise<void> {
  const perps = clientOf(TRADER).margin;
  const triggers = async () => (await perps.health()).triggers.map(({ kind, size }) => `${kind} ${size}`).sort();
  const entry = { market, size: "0.1", price: "49500", takeProfit: "52000", stopLoss: "48000", ...FAST };
  t.match(await perps.buy({ ...entry, mode: "immediateOrCancel" }), { status: "gone", triggers: { length: 0 } });
  await t.rejects(perps.buy({ ...entry, stopLoss: "49600" }), /below the order's price/);
  t.same(await triggers(), []);
  const { id } = await perps.buy({ ...entry, mode: "postOnly" });
  const own = await perps.trigger({ market, kind: "stop", side: "sell", size: "0.3", triggerPrice: "40000", ...FAST });
  t.match(await perps.amend({ id, size: "0.2", ...FAST }), { id, status: "open", remaining: "0.200" });
  t.same([own.id, await triggers()], [1, ["stop 0.200", "stop 0.300", "takeProfit 0.200"]]);
  await t.rejects(perps.amend({ id, price: "47000", ...FAST }), /below the order's price/);
  await perps.cancel({ id, ...FAST });
  t.same(await triggers(), ["stop 0.300"]);
  await perps.buy(entry);
  await perps.cancel(FAST);
  t.same(await triggers(), ["stop 0.300"]);
  await t.rejects(perps.amend({ id, size: "1" }), { reason: "orderNotFound" });
  const crossing = await perps.buy({ ...entry, mode: "postOnly" });
  t.match(await perps.amend({ id: crossing.id, price: "50100", ...FAST }), { why: "wouldTake", triggers: { length: 0 } });
  await perps.cancelTrigger({ id: own.id, ...FAST });
}

async function checkLagging(t: Test, { clientOf }: ServedVenue): Promise<void> {
  const lag: { last?: Response; next?: Response | undefined } = {};
  async function fetchLagging(url: string, init: RequestInit): Promise<Response> {
    if (!/\/orders\/\d+/.test(url)) return fetch(url, init);
    const response = lag.next ?? (await fetch(url, init));
    Object.assign(lag, { last: response.clone(), next: undefined });
    return response;
  }
  const perps = clientOf(TRADER, { fetch: fetchLagging }).margin;
  const own = { subaccount: 7, ...FAST };
  await perps.deposit({ amount: "1000", ...own });
  const { id } = await perps.buy({ market, size: "0.1", price: "49500", stopLoss: "40000", mode: "postOnly", ...own });
  await clientOf(MAKER).margin.sell({ market, size: "0.04", price: "49500", ...FAST });
  lag.next = lag.last;
  await perps.cancel({ id, ...own });
  t.match(await perps.health({ subaccount: 7 }), { positions: [{ size: "0.040" }], triggers: [{ kind: "stop" }] });
}

async function checkUnread(t: Test, { clientOf }: ServedVenue): Promise<void> {
  let refusals = 0;
  const fetchRefusing = async (url: string, init: RequestInit): Promise<Response> =>
    url.includes("/queries/health") && refusals-- > 0 ? new Response(null, { status: 403 }) : fetch(url, init);
  const perps = clientOf(TRADER, { fetch: fetchRefusing }).margin;
  const own = { market, subaccount: 8, ...FAST };
  await perps.deposit({ amount: "1000", subaccount: 8, ...FAST });
  async function cancelWith(count: number) {
    refusals = 0;
    const { id } = await perps.buy({ size: "0.1", price: "49400", stopLoss: "40000", mode: "postOnly", ...own });
    refusals = count;
    return perps.cancel({ id, ...own });
  }
  await t.resolves(cancelWith(1), "a second read shows that nothing is left");
  await t.rejects(cancelWith(Infinity), { type: "read", message: /^The cancel was executed, but/, receipt: { results: ["ok"] } });
  refusals = 0;
  t.same(await perps.orders({ subaccount: 8 }), []);
}

async function checkStopped(t: Test, { clientOf, setMark }: ServedVenue): Promise<void> {
  const client = clientOf(TRADER);
  const perps = client.margin;
  await t.rejects(perps.buy({ market, value: "20000", leverage: "3" }), /At a leverage of 3, the largest order to buy is 0\.29\d BTC/);
  const preview = await perps.preview({ market, side: "buy", value: "20000" });
  const bought = await perps.buy({ market, value: "20000", leverage: "5", takeProfit: "52000", stopLoss: "49500", ...FAST });
  t.match(bought, { status: "filled", filled: "0.399", fee: preview.fee, triggers: { length: 2 } });
  t.ok(Math.abs((await perps.positions())[0].liquidationPrice - preview.liquidationPrice) <= 1, "funding has run meanwhile");
  await t.rejects(perps.sell({ market, size: "1", stopLoss: "51000" }), /Close the long position/);
  const closing = await perps.sell({ market, size: "0.1", price: "51000", reduceOnly: true, ...FAST });
  t.match(await perps.amend({ id: closing.id, size: "0.9", ...FAST }), { remaining: "0.399" }, "it stays reduce-only");
  await perps.cancel(FAST);
  t.equal((await perps.health()).triggers.length, 2, "a filled entry keeps its bracket");
  await setMark("49400.0");
  await until(async () => (await perps.positions()).length === 0);
  const [fills, triggers, funding] = await Promise.all([perps.fillHistory(), perps.triggerHistory({ count: 2 }), perps.fundingHistory()]);
  t.match(fills, { knownFromMs: 0, entries: [{ kind: "trigger", startPosition: "0.399", profit: "-438.9" }, { id: bought.id }] });
  t.match(triggers.entries, [
    { why: "positionClosed" },
    { why: "fired", orderId: fills.entries[0].id, terms: { triggerPrice: "49500.0" } },
  ]);
  const total = (entries, name: string): number => entries.reduce((sum, each) => sum + Math.round(1e6 * each[name]), 0);
  const explained = 5e9 + total(fills.entries, "profit") - total(fills.entries, "fee") - total(funding.entries, "paid");
  t.equal(Math.round(1e6 * (await perps.health()).equity), explained);
  const orders = await until(async () => (await perps.orderHistory({ market })).entries.find(({ origin }) => origin === "trigger"));
  t.match(orders, { status: "filled", size: "0.399", averagePrice: "49000.0" });
  t.match((await perps.hours(market)).at(-1), { close: "49400.0", isComplete: false });
  t.match(await client.markets.tickers(), [{ symbol: market, last: "49000.0", value: "41520.9" }]);
  t.same(await client.markets.agents(), []);
  await t.rejects(perps.fillHistory({ count: 0 }), /from 1 to 200/);
}

async function checkSpot(t: Test, { clientOf }: ServedVenue): Promise<void> {
  const operator = clientOf(0).markets;
  await operator.createAsset({ symbol: "ACME", decimals: 6, ...FAST });
  await operator.open({ symbol: "ACME/USD", tick: "0.01", lot: "0.1", ...FAST });
  const { markets } = clientOf(TRADER);
  const { id } = await markets.buy({ market: "ACME/USD", size: "10", price: "10", ...FAST });
  t.match(await markets.amend({ id, price: "11", ...FAST }), { id, status: "open", deposited: "10.0045 USD" });
  t.match(await markets.amend({ id, size: "5", ...FAST }), { remaining: "5.0", deposited: undefined });
  t.match(await markets.orders(), { length: 1, 0: { id, price: "11.00", size: "5.0" } });
}

async function checkCommands(t: Test, { sealstone }: ServedVenue): Promise<void> {
  const run = (line: string): Promise<string> => sealstone(`${line} --from ${BY_COMMAND}`);
  t.match(await run("perp buy 50% BTC-PERP --leverage 4 --dry-run"), /Largest order +0\.3\d+ BTC\n[\s\S]*Liquidation price +\d+/);
  t.match(await run("perp buy 1000 BTC-PERP --value --stop-loss 45000"), /bought 0\.019 BTC[\s\S]*\nstop \d+: sell 0\.019 BTC-PERP/);
  t.match(
    await run("perp twap buy 0.01 BTC-PERP --duration 1s --slices 2"),
    /slice 1 of 2: .* 0\.005 BTC remain\nslice 2 of 2: .* 0\.000 BTC/,
  );
  t.match(
    await run("perp history fills --since 1h --count 2"),
    /BTC-PERP +trade +buy +0\.005 +50100\.0 +0\.024 [\s\S]*add: --before \d+\.\d+\n$/,
  );
  t.match(await sealstone(`spot history orders ${TRADER} --subaccount 0 --since 2020-01-01`), /ACME\/USD +buy +cancelled +10\.0 +10\.00/);
  await t.rejects(run("perp history funding --since 2026-02-30"), /--since must be a time such as/);
}

async function checkTwapInAuctions(t: Test, { sealstone, clientOf }: ServedVenue): Promise<void> {
  const { markets } = clientOf(0);
  await markets.setState({ market, state: "open", batchMs: 3_600_000, ...FAST });
  const twap = (terms: string) => sealstone(`perp twap buy 0.01 BTC-PERP --price 50100 ${terms} --from ${BY_COMMAND}`);
  const sizes = async () => (await clientOf(BY_COMMAND).margin.orders()).map(({ size }) => size);
  await twap("--duration 1s --slices 2");
  t.same(await sizes(), ["0.005", "0.005"]);
  const following = twap("--duration 1h --slices 1");
  await until(async () => (await sizes()).length === 3);
  await markets.setState({ market, state: "open", ...FAST });
  t.match(await following, /slice 1 of 1: order \d+ (is filled|has ended)/);
}
