/** Perpetuals from outside, on a real validator: the SDK, the commands, the example bots and the dashboard. The test reports the prices, so
 *  it decides who is liquidated. */

import t, { type Test } from "tap";
import { margin, oracles, testnetAccount, venue as venueKeys } from "../../../../client/index.ts";
import { OWN_RUNTIME } from "../../../../command/runtimes.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { checkPages } from "./page_journey.ts";
import { FAST, type ServedVenue, serveVenue, until } from "./served_venue.ts";

t.setTimeout(240_000);

const market = "BTC-PERP";
const TRADER = 1;
const FAILING = 2;
const TOPPED_UP = 3;
const TAKER = 4;
const MAKER = 5;
const BACKSTOP = 6;
const BY_COMMAND = 7;
const refused = (message: RegExp) => ({ name: "ClientError", type: "notSent", message });

t.test("use(margin): a perpetual is listed, traded, proven and liquidated", async (t) => {
  await using venue = await serveVenue();
  await t.test("X29: the venue lists it in decimals", (t) => checkListing(t, venue));
  const maker = venue.start("exchange/examples/market_maker.ts", `--from ${MAKER} --deposit 1000000`);
  await until(async () => (await venue.clientOf(0).markets.book(market)).asks.length);
  await t.test("X70: orders and triggers", (t) => checkTrading(t, venue));
  await t.test("a node that lies about a position or its terms is caught", (t) => checkLies(t, venue));
  // What the commands print and the page shows is the same on both runtimes.
  await t.test("the commands", { skip: OWN_RUNTIME === "deno" }, (t) => checkCommands(t, venue));
  await t.test("the dashboard", { skip: OWN_RUNTIME === "deno" || hasNoBrowser }, async (t) =>
    checkPages(t, await venue.net.openDashboard()),
  );
  await Promise.all([FAILING, TOPPED_UP].map((index) => openLong(venue, index)));
  t.match(await maker.stop(), /BTC-PERP 50000\.0: bid 49950\.0, ask 50050\.0, no position\n[\s\S]*, short [\s\S]*cancelled the quotes\n$/);
  await t.test("X44, X52: a fall with an empty book", (t) => checkFall(t, venue));
  await t.test("X64: two keys settle it", (t) => checkSettlement(t, venue));
});

async function checkListing(t: Test, { clientOf, setMark }: ServedVenue): Promise<void> {
  const { margin: perps, markets } = clientOf(0);
  const terms = { feed: "btc/usd", tick: "0.5", lot: "0.001", ...FAST };
  await t.rejects(perps.contract(market), refused(/no perpetuals; the venue lists one/));
  await t.rejects(clientOf(TRADER).margin.openContract(terms), { type: "executed", reason: "notApproved" });
  t.match(await perps.openContract({ ...terms, makerFee: "-0.01%" }), { announcement: undefined });
  await t.rejects(perps.openContract(terms), refused(/has a perpetual in USD already/));
  await perps.setTerms({ market, cap: "30000000", ...FAST });
  await Promise.all([perps.lowerCap({ market, cap: "20000000", ...FAST }), perps.giveToFund({ market, amount: "5000", ...FAST })]);
  await setMark("50000.0");
  t.hasStrict(await perps.contract("btc-perp"), {
    status: "live",
    feed: "BTC/USD",
    tick: "0.5",
    lot: "0.001",
    cap: "20000000",
    maintenanceRate: "5%",
    makerFee: "-0.01%",
    fund: { equity: "5000", floor: "3750", size: "0.000" },
  });
  await t.rejects(markets.buy({ market, size: "1" }), refused(/is a perpetual\. Trade it with `sealstone perp buy`/));
}

async function checkTrading(t: Test, { clientOf, setMark }: ServedVenue): Promise<void> {
  const perps = clientOf(TRADER).margin;
  await t.rejects(perps.buy({ market, size: "0.1" }), refused(/Subaccount 1 holds no margin/));
  t.equal((await perps.deposit({ amount: "2000", ...FAST })).amount, "2000 USD");
  await t.rejects(perps.buy({ market, size: "1", ...FAST }), { reason: "freeTooLow", message: /Equity does not cover the initial margin/ });
  await t.rejects(perps.buy({ market, size: "0.1", reduceOnly: "false" }), refused(/`reduceOnly` must be true or false/));
  await t.rejects(perps.sell({ market, size: "0.1", reduceOnly: true }), refused(/to sell needs a long position in BTC-PERP/));
  t.match(await perps.buy({ market, size: "0.2", ...FAST }), { status: "filled", averagePrice: "50050.0", fee: "4.5045" });
  const health = await perps.health();
  t.hasStrict(health, { status: "healthy", initialMargin: "1000", maintenanceMargin: "500", health: "3.97", leverage: "5.03" });
  // 2000 - 4.5045 + 0.2 * (p - 50050) < 0.05 * 0.2 * p
  t.hasStrict(health.positions, [{ side: "long", size: "0.200", entryPrice: "50050.0", profit: "-10", liquidationPrice: "42181.5" }]);
  await t.rejects(perps.withdraw({ amount: "1500" }), refused(/Of an equity of 1985\.\d+ USD, 985\.\d+ USD can be withdrawn now/));
  t.match(await perps.provePosition({ market }), { side: "long", size: "0.200", entryPrice: "50050.0" });
  t.match(await perps.provePosition({ market, subaccount: 9 }), { side: "none", size: "0.000" });

  await t.rejects(perps.trigger({ market, kind: "stop", triggerPrice: "45000", limit: "46000" }), refused(/must not be above its trigger/));
  await t.rejects(perps.trigger({ market, kind: "stop", side: "buy", triggerPrice: "55000" }), refused(/cannot reduce a long position/));
  const [stop, profit] = await Promise.all([
    perps.trigger({ market, kind: "stop", triggerPrice: "45000", ...FAST }),
    perps.trigger({ market, kind: "takeProfit", triggerPrice: "50100", size: "0.05", ...FAST }),
  ]);
  t.hasStrict(stop, { side: "sell", size: "0.200", limit: "42750.0", reduceOnly: true });
  await setMark("50100.0");
  await until(async () => (await perps.positions())[0]?.size === "0.150");
  await t.rejects(perps.cancelTrigger({ id: profit.id }), { type: "executed", reason: "orderNotFound", message: /It may have fired/ });
  await perps.cancelTrigger({ id: stop.id, ...FAST });
  await perps.sell({ market, size: "5", price: "60000", reduceOnly: true, ...FAST });
  t.match(await perps.orders(), [{ symbol: market, size: "0.150", price: "60000.0" }], "a reduce-only order is cut to the position");
  await Promise.all([perps.cancel(FAST), perps.move({ amount: "100", to: 2, mode: "isolated", ...FAST })]);
  for await (const step of perps.iceberg({ market, side: "buy", size: "0.01", visible: "0.002", price: "49000", ...FAST })) {
    t.match([step, await perps.orders()], [{ remaining: "0.010" }, [{ size: "0.002" }]], "X66: an iceberg shows one slice");
    break;
  }
  t.match(await perps.health({ subaccount: 2 }), { mode: "isolated", equity: "100" });
  t.hasStrict(await perps.withdrawals({ subaccount: 2 }), { asset: "USD", withdrawable: "100", releases: [], waitSeconds: 14_400 });
  t.match((await perps.withdrawals()).releases, [{ amount: /^\d+\.\d+$/, atMs: Number }], "X160: the rise since its purchase waits");
  await t.rejects(perps.freezeProfits({ seconds: 60, ...FAST }), { reason: "notGuardian" });
  await t.rejects(perps.setProfitWait({ seconds: 60 }), refused(/from an hour to 7 days/));
  t.equal((await perps.withdraw({ amount: "all", subaccount: 2, ...FAST })).amount, "100 USD");
  await perps.closeAccount({ subaccount: 2, ...FAST });
  t.equal(await perps.health({ subaccount: 2 }), undefined);
}

async function checkLies(t: Test, { net, clientOf }: ServedVenue): Promise<void> {
  function clientThrough(truth: RegExp, lie: string, options: object) {
    const lying = async (url, init) => {
      const response = await fetch(url, init);
      return new Response((await response.text()).replace(truth, lie), response);
    };
    return createNativeClient({ url: net.url, account: testnetAccount(0), fetch: lying, ...options })
      .use(margin)
      .use(oracles);
  }
  // With a `chainId`, the proof of the catalog would catch these lies before the position's own proof does (CL60).
  const proveThrough = (truth: RegExp, lie: string) =>
    clientThrough(truth, lie, { deadlineMs: 1_000 }).margin.provePosition({ market: 1, owner: testnetAccount(TRADER).id });
  t.match(await proveThrough(/"long":\d+/, '"long":1'), { size: "0.150" }, "the size is read from the proof");
  for (const [truth, lie] of [
    [/"sizeDecimals":3,"takerPpm"/, '"sizeDecimals":2,"takerPpm"'],
    [/"feed":"BTC/, '"feed":"ETH'],
    [/"grainDigits":0/, '"grainDigits":1'],
  ])
    await t.rejects(proveThrough(truth, lie), { reason: "wrongRoot", message: /no contract with the terms that the node lists/ }, lie);
  const misled = clientThrough(/(?<="capUnits":\d+,"takerPpm":|"jumpPpm":)\d+/g, "2000", { chainId: net.chainId });
  const termsBy = async (client) => [(await client.margin.contract(market)).takerFee, (await client.oracles.list())[0].jumpLimit];
  t.same(await termsBy(misled), ["0.2%", "0.2%"]);
  await misled.margin.setTerms({ market, cap: "20000000", ...FAST });
  const [{ reporters }] = await misled.oracles.list();
  await t.rejects(misled.oracles.setFeed({ symbol: "BTC/USD" }), refused(/must list all reporters/));
  await misled.oracles.setFeed({ symbol: "BTC/USD", reporters: reporters.map(({ reporter }) => reporter) }, FAST);
  t.same(await termsBy(clientOf(0).use(oracles)), ["0.045%", "10%"], "the terms that the venue leaves out are not the node's to choose");
}

async function checkCommands(t: Test, { sealstone }: ServedVenue): Promise<void> {
  const own = (line: string) => sealstone(`${line} --from ${BY_COMMAND}`);
  t.match(await own("perp deposit 1000 usd --isolated"), /^Block \d+: deposited 1000 USD as margin\n$/);
  t.match(await own("perp sell 0.1 BTC-PERP"), /is filled: sold 0\.100 BTC at 500\d\d\.\d USD, fee 2\.25\d* USD\n$/);
  const [stop, proven] = await Promise.all([
    own("perp stop BTC-PERP 52000"),
    sealstone(`perp positions ${BY_COMMAND} --prove --json`),
    t.rejects(own("perp close BTC-PERP --size 0.0005"), { code: 1, message: /The size 0\.0005 is not a multiple of 0\.001/ }),
  ]);
  t.match(stop, /stop 1: buy 0\.100 BTC-PERP when the mark reaches 52000\.0, limit 54600\.0, reduce-only/);
  t.match(JSON.parse(proven), [{ symbol: market, side: "short", size: "0.100", height: Number }]);
}

/** With a leverage of 9. */
async function openLong({ clientOf }: ServedVenue, index: number): Promise<void> {
  const { margin: perps, markets } = clientOf(index);
  await perps.deposit({ amount: "5500", ...FAST });
  await perps.buy({ market, size: "1", ...FAST });
  if (index !== TOPPED_UP) return;
  await markets.deposit({ amount: "9000", asset: "USD", ...FAST });
  await perps.setTopUp({ limit: "8000", ...FAST });
}

async function checkFall(t: Test, { clientOf, setMark, sealstone, start, net }: ServedVenue): Promise<void> {
  const perps = clientOf(TAKER).margin;
  const target = { owner: testnetAccount(FAILING).id, subaccount: 1 };
  await perps.deposit({ amount: "20000", ...FAST });
  await t.rejects(perps.takeOver({ target, ...FAST }), { reason: "notOpenToTakeover" });
  await setMark("46000.0");
  t.match(await perps.takeovers(), { length: 1, 0: { ...target, value: "46000", health: /^0\.5/, isOpenToTakeover: true } });
  const risk = await perps.risk({ count: 1 });
  t.match(risk, { bands: [{ upTo: "0%", accounts: 1, value: "46000" }], accounts: { length: 1, 0: target } });
  t.match(await clientOf(TOPPED_UP).margin.health(), { status: "healthy", topUp: { source: 0, limit: /^4\d{3}\b/ } });
  t.match(await until(async () => (await clientOf(TOPPED_UP).margin.notices())[0]), { type: "toppedUp", amount: /^3\d{3}\b/ });

  t.match(await sealstone(`perp takeover ${FAILING} --share 25% --from ${TAKER}`), /took over 25%/);
  t.match(await perps.positions(), [{ side: "long", size: "0.250", entryPrice: "46000.0" }]);
  await perps.buy({ market, size: "0.75", price: "44000", ...FAST });
  const bot = start("exchange/examples/backstop.ts", `--from ${BACKSTOP} --deposit 50000`);
  await until(
    async () => (await perps.backstops()).length > 0 && (await perps.positions({ owner: testnetAccount(BACKSTOP).id })).length === 0,
  );
  t.match(await bot.stop(), /took over 100% of \w{8}, whose positions were worth 34500 USD\n[\s\S]*closed 0\.750 BTC-PERP at 44000\.0\n/);
  t.same(await perps.backstops(), []);
  const closed = (await perps.notices(target)).filter(({ type }) => type === "takeover");
  t.match(closed, [{ side: "sell", size: "0.750", price: "46000.0" }, { size: "0.250" }]);
  const metrics = await (await fetch(`${net.urls[0]}/metrics`)).text();
  t.match(metrics, /^sealstone_margin_taken_over_total\{asset="1"\} 2$/m);
  t.match(metrics, /^sealstone_margin_fund_floor_grains\{market="1",feed="BTC\/USD"\} 37\d{8}$/m);
}

async function checkSettlement(t: Test, { clientOf }: ServedVenue): Promise<void> {
  const first = clientOf(0).use(venueKeys);
  const second = clientOf(TRADER).use(venueKeys);
  await first.venue.halt(market, FAST);
  for (const { margin } of [first, second]) t.match(await margin.contract(market), { status: "halted" });
  await first.venue.announceSigners({ keys: [first.account, second.account], threshold: 2, guardian: first.account }, FAST);
  await until(async () => (await first.venue.status()).threshold === 2);
  t.match((await first.margin.setProfitWait({ seconds: 7_200, ...FAST })).announcement, { terms: { profitWait: "7200 s" } });
  await first.margin.setTerms({ market, cap: "25000000", makerFee: "0.01%", ...FAST });
  const fee = { market, takerFee: "0.06%", ...FAST };
  await t.rejects(first.margin.setTerms(fee), refused(/would undo announcement \d+, .* Also give the cap and the maker fee\.$/));
  t.ok((await first.margin.setTerms({ ...fee, cap: "24000000", makerFee: "0.01%" })).announcement);
  const feeds = first.use(oracles).oracles;
  const feed = { symbol: "BTC/USD", reporters: ["11", "22", "33", "44"].map((byte) => byte.repeat(32)) };
  await feeds.setFeed({ ...feed, jumpLimit: "3%" }, FAST);
  await t.rejects(feeds.setFeed(feed, FAST), refused(/would undo announcement \d+, .* Also give the jump limit\.$/));
  t.ok((await feeds.setFeed({ ...feed, symbol: "XAU/USD", decimals: 2 }, FAST)).announcement, "another feed is not held up");
  const { announcement } = await first.margin.settleContract({ market, ...FAST });
  t.match(announcement, { operation: "margin.settleContract", terms: { market }, isApproved: false });
  await second.venue.approve(announcement.announcement, FAST);
  await until(async () => (await second.margin.contracts()).length === 0);
  await t.rejects(second.margin.contract(market), refused(/BTC-PERP has been settled/));
  const settled = await until(async () => (await second.margin.notices()).find(({ type }) => type === "settled"));
  t.match(settled, { side: "sell" }, "the history of a contract can be read after it has left the list");
}
