/** Options from outside, on a real validator: the reporter, the SDK, the commands and the dashboard. Two reporters use the SDK, and
 *  the third, without which no surface is valid, is `sealstone feed report` with a mock of a venue. */

import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import t, { type Test } from "tap";
import { blackPrice, ClientError, options, testnetAccount } from "../../../../client/index.ts";
import { OWN_RUNTIME } from "../../../../command/runtimes.ts";
import { hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { expiryNameOf } from "../../../types/markets/series_symbols.ts";
import { FAST, REPORTERS, serveVenue, until } from "../../margin/test/served_venue.ts";
import { checkPage } from "./page_journey.ts";

t.setTimeout(240_000);

const DAY_MS = 86_400_000;
const expiryMs = (Math.floor(Date.now() / DAY_MS) + 6) * DAY_MS + 8 * 3_600_000;
const expiry = expiryNameOf(expiryMs);
const [FUTURE, CALL, PUT] = ["", "-50000-C", "-48000-P"].map((end) => `BTC-${expiry}${end}`);
const VENUE = 0;
const TRADER = 1;
const MAKER = 2;
const MANAGER = 3;
const POOR = 4;
const refused = (message: RegExp) => ({ name: "ClientError", type: "notSent", message });

t.test("use(options): series are listed, marked, traded and settled", async (t) => {
  await using served = await serveVenue("options");
  const clients = [VENUE, TRADER, MAKER, MANAGER, POOR].map((index) => served.clientOf(index).use(options));
  const venue = { ...served, clients };
  await t.test("X93, X105: the venue lists them in decimals", (t) => checkListing(t, venue));
  const stopReporters = await startReporters(t, venue);
  await t.test("X33, X40: marks, orders and Greeks", (t) => checkTrading(t, venue));
  await t.test("X67: a vault sells puts", (t) => checkVault(t, venue));
  // What the commands print and the page shows is the same on both runtimes.
  const isDeno = OWN_RUNTIME === "deno";
  await t.test("the commands", { skip: isDeno }, (t) => checkCommands(t, venue));
  await t.test("the dashboard", { skip: isDeno || hasNoBrowser }, async (t) =>
    checkPage(t, await served.net.openDashboard(), { call: CALL, account: testnetAccount(TRADER).id }),
  );
  t.match(await stopReporters(), /[1-9]\d* reports accepted/);
  await t.test("X95, X105: after the settlement, history keeps the symbols", (t) => checkSettlement(t, venue));
});

async function startReporters(t: Test, { reporterOf, start }) {
  const rows = [45_000, 50_000, 55_000].map((strike) => ({ name: `BTC-${expiry}-${strike}-C`, forward: 50_100, iv: 0.6 }));
  const server = createServer((_, response) => response.end(JSON.stringify({ last: 50_000, rows })));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const ending = new AbortController();
  t.teardown(() => ending.abort());
  t.teardown(() => server.close().closeAllConnections());
  const file = join(t.testdir(), "sources.json");
  const paths = { rows: "rows", name: "name", forward: "forward", volatility: "iv", unit: "fraction" };
  const sources = { mock: { http: `http://127.0.0.1:${server.address().port}` } };
  writeFileSync(
    file,
    JSON.stringify({ sources, feeds: { "BTC/USD": { mock: "last" } }, options: { "BTC/USD": { mock: paths } }, sourcesMin: 1 }),
  );
  const command = start("scripts/sealstone.ts", `feed report ${file} --from ${REPORTERS[2]}`);
  const surface = { feed: "BTC/USD", expiry, forward: "50100", volatilities: { 45000: "60%", 55000: "60%" } };
  const reporting = REPORTERS.slice(0, 2).map(async (index) => {
    const reporter = reporterOf(index).use(options).options;
    for (; !ending.signal.aborted; await pause(700))
      await reporter
        .report([surface], { ...FAST, signal: ending.signal })
        .catch((error) => error instanceof ClientError || Promise.reject(error));
  });
  return async () => {
    ending.abort();
    await Promise.all(reporting);
    return command.stop();
  };
}

async function checkListing(t: Test, { clients, setMark }): Promise<void> {
  const own = clients[VENUE];
  await own.margin.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  await t.rejects(own.options.series(CALL), refused(/no futures or options; the venue lists them/));
  const terms = { underlying: "btc", expiry, strikes: ["50000"], future: true, ...FAST };
  await t.rejects(clients[TRADER].options.list(terms), { type: "executed", reason: "notVenueKey" });
  await t.rejects(own.options.list({ ...terms, strikes: ["50000.1"] }), refused(/the strike/i));
  await t.rejects(own.options.list({ ...terms, expiry: "12/25/2026" }), refused(/The expiry must be a date/));
  t.same((await own.options.list(terms)).symbols, [FUTURE, CALL, CALL.replace(/C$/, "P")]);
  await own.options.list({
    underlying: "BTC-PERP",
    expiry: expiryMs,
    strikes: ["48000"],
    kinds: "puts",
    auctionMs: 2_000,
    announce: true,
    ...FAST,
  });
  t.hasStrict(await own.options.series(CALL.toLowerCase()), { symbol: CALL, mark: undefined, greeks: undefined });
  await setMark("50000.0");
  const amounts = { [TRADER]: "20000", [MAKER]: "500000", [MANAGER]: "60000", [POOR]: "500" };
  await Promise.all(Object.entries(amounts).map(([index, amount]) => clients[index].margin.deposit({ amount, ...FAST })));
}

async function checkTrading(t: Test, { clients, net }): Promise<void> {
  const { options: trader, margin, markets } = clients[TRADER];
  const maker = clients[MAKER].options;
  await until(async () => (await trader.expiries())[0].status === "live");
  const [chain] = await trader.chain({ underlying: "BTC" });
  t.hasStrict(chain, { expiry, forward: "50100.0", volatility: "60%", future: { mark: "50100.0" } });
  const years = (expiryMs - Date.now()) / (365 * DAY_MS);
  t.ok(Math.abs(chain.strikes[1].call.mark - blackPrice({ kind: "call", forward: 50_100, strike: 50_000, volatility: 0.6, years })) < 1);
  await maker.quote({ market: CALL, bid: { price: "1200", size: "5" }, ask: { price: "1900", size: "5" }, ...FAST });
  await maker.buy({ market: FUTURE, price: "50100", size: "1", sealed: false, ...FAST });
  await t.rejects(
    clients[POOR].options.buy({ market: CALL, size: "0.01", sealed: false, ...FAST }),
    /1000 units with which a portfolio begins/,
  );
  await t.rejects(margin.buy({ market: CALL, size: "1" }), refused(/is a call; trade it with `sealstone options`/));
  await t.rejects(trader.buy({ market: CALL.replace("50000", "50500"), size: "1" }), refused(new RegExp(CALL)));
  t.hasStrict(await trader.buy({ market: CALL, size: "1.5" }), { symbol: CALL, status: "filled" });
  await trader.close({ market: CALL, size: "0.5", sealed: false, ...FAST });
  const naked = await trader.portfolio();
  await trader.sell({ market: FUTURE, size: "0.5", sealed: false, ...FAST });
  const hedged = await trader.portfolio();
  t.ok(Math.abs(naked.greeks[0].delta - 0.53) < 0.02 && Math.abs(hedged.greeks[0].delta - 0.03) < 0.02 && hedged.greeks[0].theta < 0);
  t.ok(Number(hedged.maintenanceMargin) < Number(naked.maintenanceMargin), "the hedge lowers the margin");
  t.same(hedged.positions.map(({ side, size, symbol }) => `${side} ${size} ${symbol}`).sort(), [
    `long 1.000 ${CALL}`,
    `short 0.500 ${FUTURE}`,
  ]);
  t.same(
    (await margin.contracts()).map(({ symbol }) => symbol),
    ["BTC-PERP"],
  );
  t.same([(await margin.health()).positions, (await margin.risk()).contracts.length], [[], 1]);
  t.equal((await markets.book(CALL)).asks[0].price, "1900.0");
  t.match(await (await fetch(`${net.url}/metrics`)).text(), new RegExp(`sealstone_options_series\\{.*expiry="${expiry}".*\\} 4`));
}

async function checkVault(t: Test, { clients }): Promise<void> {
  const manager = clients[MANAGER].options;
  const holder = clients[TRADER].options;
  t.hasStrict(await manager.openVault({ underlying: "BTC", amount: "47000", ...FAST }), { vault: 1 });
  await holder.joinVault({ vault: 1, amount: "1000", ...FAST });
  await t.rejects(holder.sellPuts({ vault: 1, market: PUT }), refused(/Only the manager/));
  await t.rejects(manager.sellPuts({ vault: 1, market: CALL }), refused(/sells only puts/));
  await t.rejects(manager.sellPuts({ vault: 1, market: PUT, price: "100" }), refused(/nine tenths of the time value/));
  await clients[MAKER].options.buy({ market: PUT, price: "1000", size: "1", sealed: false, ...FAST });
  // On a slow machine the order can miss the first half of a batch.
  await until(() =>
    manager
      .sellPuts({ vault: 1, market: PUT, ...FAST })
      .catch((error) => (error.reason === "marketClosed" ? false : Promise.reject(error))),
  );
  await until(async () => (await holder.vault(1)).status === "sold");
  t.hasStrict(await holder.vault(1), { covered: "48000", held: "1000", untilMs: expiryMs });
  await t.rejects(holder.leaveVault({ vault: 1, ...FAST }), { reason: "vaultBusy" });
}

async function checkCommands(t: Test, { sealstone }): Promise<void> {
  const lines = [
    `options chain btc ${expiry}`,
    `options vault show 1 --from ${TRADER}`,
    `options sell 0.1 ${CALL} --price 2500 --open --from ${TRADER}`,
  ];
  const [chain, vault, order] = await Promise.all(lines.map(sealstone));
  t.match(chain, /forward 50100\.0 USD[\s\S]*1200\.0 +1\d{3}\.\d +1900\.0 +0\.5\d +50000\.0 +60\.00%/);
  t.match(vault, /sold until [\s\S]*shares held +1000, worth/);
  t.match(order, /^Block \d+: order \d+ /);
}

async function checkSettlement(t: Test, { clients, clientOf }): Promise<void> {
  await clients[VENUE].options.settleExpiry({ underlying: "BTC", expiry, ...FAST });
  const { options: trader, markets, margin } = clientOf(TRADER).use(options);
  await until(async () => (await trader.expiries()).length === 0);
  t.same(new Set((await markets.fills()).map(({ symbol }) => symbol)), new Set([CALL, FUTURE]));
  t.same((await margin.notices()).map(({ type, symbol }) => `${type} ${symbol}`).sort(), [`settled ${FUTURE}`, `settled ${CALL}`]);
  t.hasStrict(await trader.vault(1), { rounds: 1, covered: "0" });
  t.hasStrict(await trader.leaveVault({ vault: 1, ...FAST }), { shares: "1000" });
}
