/** X183: each preset against a mock of its exchange. Every configuration that runs replaces the address of every preset. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { blocksOf } from "../../../../scripts/docs/blocks.ts";
import { checkSources, describeCheck } from "../commands/check.ts";
import { readReporterFiles } from "../commands/reporter_files.ts";
import { PRESETS } from "../node/reporter/presets.ts";
import { openExchange } from "./mock_exchanges.ts";

const TIMES = { deadlineMs: 60_000, silenceMs: 60_000, backoffMsMin: 20, backoffMsMax: 1_000 };
const PYTH_BTC = "e62df6c8b4a85fe1a67db44dc12de5db330f7ac66b72dc658afedf0f4a415b43";
const directory = mkdtempSync(join(tmpdir(), "sealstone-presets-"));
t.teardown(() => rmSync(directory, { recursive: true }));
t.setTimeout(120_000);

let files = 0;
function configOf(json) {
  const path = join(directory, `${files++}.json`);
  writeFileSync(path, JSON.stringify(json));
  return readReporterFiles({ file: path }, {});
}

async function openAll(t, pricesOf) {
  const mocks = {};
  for (const name of PRESETS.keys()) mocks[name] = await openExchange(name, pricesOf(name));
  t.teardown(() => Object.values(mocks).map((each) => each.close()));
  return { mocks, presets: Object.fromEntries(Object.entries(mocks).map(([name, { settings }]) => [name, settings])) };
}

/** Starts one source. `next` waits for an event that fits, among those after the previous one. */
function start(t, source, times = {}) {
  const [stopping, events] = [new AbortController(), []];
  const note = (each) => events.push(each);
  const running = source({ signal: stopping.signal, times: { ...TIMES, ...times }, onPrice: note, onFailure: note });
  t.teardown(() => {
    stopping.abort();
    return running;
  });
  let at = 0;
  async function next(fits) {
    for (const endMs = performance.now() + 40_000; performance.now() < endMs; await pause(20))
      while (at < events.length) if (fits(events[at++])) return events[at - 1];
    throw new Error(`no event fits ${fits}: ${JSON.stringify(events.slice(-4))}`);
  }
  return { events, next };
}

const EXCHANGES = [...PRESETS.keys()].filter((name) => name !== "pyth");
const SILENT_ON_UNKNOWN = ["binance", "bitstamp"];

t.test("X183, X185: each exchange through rate limits, an unknown pair, a quiet market and a forced disconnect", async (t) => {
  const { mocks, presets } = await openAll(t, () => ({ "BTC/USD": 61_440, "BTC/USDT": 1, "ETH/USD": 3_072 }));
  async function run(name) {
    const mock = mocks[name];
    const { sources } = await configOf({ sources: ["NOPE", "BTC", "ETH"].map((base) => `${name}:${base}/USD`), presets, sourcesMin: 1 });
    mock.refusals.push({ status: 429 }, { status: 503 }, { status: 429, retryAfter: "0.3" }, { status: 418, retryAfter: "0.4" });
    const { events, next } = start(t, sources.get(name), { silenceMs: 9_000 });
    const quoted = (symbol) => (each) => each.symbol === symbol && each.quotedMs === undefined;
    t.equal((await next(quoted("BTC/USD"))).price, 61_440, `${name}: the middle of bid and ask`);
    t.equal((await next(quoted("ETH/USD"))).price, 3_072);
    t.same(
      events.slice(0, 4).map(({ retryMs }) => retryMs),
      [20, 40, 300, 400],
      `${name}: backoff, then Retry-After`,
    );
    t.ok(mock.requestedMs[4] - mock.requestedMs[3] >= 390, `${name}: no request during the ban`);
    const renewed = await next((each) => each.symbol === "BTC/USD" && each.atMs - each.quotedMs > 4_000);
    t.equal(renewed.price, 61_440, `${name}: X180: heartbeats renew the price`);
    await next(({ reason }) => reason === "has sent no price for NOPE/USD; does it list the pair?");
    const refusals = events.filter(({ reason }) => reason?.startsWith("refused")).map(({ reason }) => reason);
    t.same(refusals, SILENT_ON_UNKNOWN.includes(name) ? [] : ["refused the subscription to NOPE/USD; does it list the pair?"], name);
    t.equal(mock.connections, 1, `${name}: pings kept the connection`);
    mock.move("BTC/USD", 62_464);
    t.equal((await next(quoted("BTC/USD"))).price, 62_464);
    mock.disconnect();
    await next(({ reason }) => reason === "closed the connection (code 1001)");
    t.equal((await next(quoted("BTC/USD"))).price, 62_464, `${name}: subscribed again`);
    t.equal(mock.connections, 2);
  }
  await Promise.all(EXCHANGES.map(run));
});

t.test("X183, X185: Binance takes 40 pairs within its five messages a second, and its ban of a day is kept", async (t) => {
  const pairs = Array.from({ length: 40 }, (_, at) => `C${at}/USD`);
  const { mocks, presets } = await openAll(t, () => Object.fromEntries(pairs.map((pair) => [pair, 1_024])));
  const { sources } = await configOf({ sources: pairs.map((pair) => `binance:${pair}`), presets, sourcesMin: 1 });
  const { events, next } = start(t, sources.get("binance"));
  await next(({ symbol }) => symbol === "C39/USD");
  t.notOk(events.some(({ reason }) => reason));
  mocks.binance.refusals.push({ status: 418, retryAfter: "86400" });
  mocks.binance.disconnect();
  t.equal((await next(({ reason }) => reason?.includes("418 (banned"))).retryMs, 86_400_000);
});

t.test("X183: Pyth's price is scaled and as old as its time, and an unknown id does not hold up the others", async (t) => {
  const { mocks, presets } = await openAll(t, () => ({ [PYTH_BTC]: 61_234.5 }));
  const pyth = { ...presets.pyth, ids: { "nope/usd": `0x${"A".repeat(64)}` } };
  const sourceOf = async (settings) =>
    (await configOf({ sources: ["pyth:BTC/USD", "pyth:NOPE/USD"], presets: { ...presets, pyth: settings }, sourcesMin: 1 })).sources.get(
      "pyth",
    );
  mocks.pyth.refusals.push({ status: 429 });
  mocks.pyth.ageSeconds = 60;
  const { next } = start(t, await sourceOf(pyth));
  t.same(await next(() => true), { reason: "responded with HTTP 429 (too many requests)", retryMs: 1_000 });
  const { price, atMs } = await next(({ symbol }) => symbol === "BTC/USD");
  t.equal(price, 61_234.5);
  t.ok(performance.now() - atMs >= 59_990);
  t.match(await next(() => true), { reason: "has no price above 0 at the path of NOPE/USD" });
  t.match(await start(t, await sourceOf({ ...pyth, headers: {} })).next(() => true), { reason: /401 \(a key is missing/ });
});

t.test("X182, X187: the manual's files report dollars while USDT stands at 0.95, and contact only the exchanges they name", async (t) => {
  const blocks = blocksOf("exchange/docs/venue/price-sources.md").filter(({ markers }) =>
    markers["tested-by"]?.endsWith("presets.test.ts"),
  );
  t.equal(blocks.length, 2);
  const prices = { "BTC/USD": 57_000, "BTC/USDT": 60_000, "USDT/USD": 0.95, "ETH/BTC": 0.03, "PEPE/USDT": 1e-5, "PEPE/USD": 9.5e-6 };
  const expected = { "BTC/USD": 57_000, "USDT/USD": 0.95, "ETH/BTC": 0.03, "KPEPE/USD": 0.0095 };
  for (const { text } of blocks) {
    const { mocks, presets } = await openAll(t, () => ({ ...prices }));
    const config = await configOf({ ...JSON.parse(text), presets });
    const check = await checkSources({ config, signal: AbortSignal.timeout(40_000), log() {} }, { endsEarly: true });
    t.ok(check.ok, describeCheck(check));
    for (const { feed, price, sources } of check.feeds)
      for (const each of [price, ...sources.map((source) => source.price)]) t.ok(Math.abs(each / expected[feed] - 1) < 1e-9, feed);
    t.match(describeCheck(check), /BTC\/USD +binance:BTC\/USDT +60000 +57000 +\d+\.\d s +ok/);
    for (const [name, { requestedMs }] of Object.entries(mocks)) t.equal(requestedMs.length > 0, text.includes(`"${name}:`), name);
  }
});

t.test("X182, X187: without a rate, a price in USDT does not count", async (t) => {
  const { presets } = await openAll(t, (name) => ({ "BTC/USD": 60_000, "BTC/USDT": 60_000, ...(name === "kraken" && { "USDT/USD": 1 }) }));
  const config = await configOf({ sources: ["binance:BTC/USDT", "coinbase:BTC/USD", "kraken:BTC/USD"], presets });
  const check = await checkSources({ config, signal: AbortSignal.timeout(5_000), log() {} }, { endsEarly: true });
  t.match(check, {
    ok: false,
    feeds: [
      { feed: "BTC/USD", price: null, sources: [{ quoted: 60_000, status: "noRate" }, { status: "ok" }, { status: "ok" }] },
      { feed: "USDT/USD", isRate: true, price: null, sources: [{ source: "coinbase", status: "missing" }, { status: "ok" }] },
    ],
  });
});

t.test("X182, X183: conversions follow from the pairs, and mistakes are named; nothing here is started", async (t) => {
  const { conversions } = await configOf({ feeds: { "BTC/USDT": ["Kraken: btc/usd"], "USD/EUR": ["kraken:EUR/USD"] }, sourcesMin: 1 });
  t.same(
    [...conversions].flatMap(([symbol, uses]) => [...uses.values()].map(({ pair, inverts, factors }) => [symbol, pair, inverts, factors])),
    [
      ["BTC/USDT", "BTC/USD", false, ["USD/USDT"]],
      ["USD/EUR", "EUR/USD", true, []],
      ["USD/USDT", "USDT/USD", true, []],
    ],
  );
  const one = (source, rest) => ({ sources: [source], sourcesMin: 1, ...rest });
  const mistakes = [
    [{ sources: ["binance:BTC/USDT", "okx:BTC/USDT", "kraken:BTC/USD"] }, /no peg is assumed; add "rates": \{"USDT\/USD": \["bitstamp:/],
    [{ sources: ["kraken:BTC/USD", "coinbase:BTC/USD"] }, /BTC\/USD: name at least 3 sources/],
    [{ sources: ["kraken:BTC/USD", "kraken:BTC/USDT", "coinbase:BTC/USD"] }, /kraken is named twice/],
    [one("krakken:BTC/USD"), /no preset "krakken".*kraken/],
    [one("kraken:BTCUSD"), /"kraken:BTCUSD" is not a preset and a pair/],
    [one("wss://host/s3cr3t"), /an entry is not a preset/],
    [one(7), /sources\[0\]/],
    [one("pyth:BTC/USD"), /PYTH_API_KEY/],
    [one("pyth:SUI/USD"), /price feed id of SUI\/USD/],
    [one("kraken:BTC/USD", { presets: { krakn: {} } }), /presets: there is no preset "krakn"/],
    [one("kraken:BTC/USD", { presets: { kraken: { url: "http://127.0.0.1" } } }), /"url" must begin with ws/],
    [{ feeds: { "ETH/USD": ["kraken:BTC/USD"] }, sourcesMin: 1 }, /BTC\/USD is no price of ETH/],
    [{ feeds: { "A/B": { "okx:A/C": { times: "C/B" } }, "C/B": { "okx:C/A": { times: "A/B" } } }, sourcesMin: 1 }, /converted by itself/],
    [{ feeds: { "A/B": { "okx:A/B": { times: "1000" } } }, sourcesMin: 1 }, /a number without quotes/],
    [{ feeds: { "A/B": { "okx:A/B": { time: 5 } } }, sourcesMin: 1 }, /feeds.A\/B.okx:A\/B.time/],
  ];
  for (const [json, message] of mistakes) await t.rejects(configOf(json), { code: "usage", message });
});
