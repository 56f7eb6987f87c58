/** X106: how a reporter gets from a venue's options to a surface, against a mock on this machine. */

import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import t from "tap";
import { WebSocketServer } from "ws";
import { readReporterFiles } from "../../oracles/commands/reporter_files.ts";
import { sendSurfaces } from "../../oracles/commands/surfaces.ts";
import { createOptionBoard, QUOTES_PER_SOURCE_MAX } from "../../oracles/node/reporter/option_board.ts";
import { SOURCE_TIMES } from "../../oracles/node/reporter/source.ts";
import { SURFACE_POINTS } from "../wire/series.ts";

const symbol = "BTC/USD";
const expiryMs = Date.UTC(2026, 11, 25, 8);
const timeMs = expiryMs - 30 * 86_400_000;
const PATHS = { rows: "result", name: "name", forward: "forward", volatility: "iv", unit: "percent" };
const file = join(t.testdir(), "sources.json");

function configOf(source, options, more = {}) {
  const sources = { price: { http: "http://127.0.0.1/unused" }, venue: source };
  writeFileSync(file, JSON.stringify({ sources, feeds: { [symbol]: { price: "last" } }, options, sourcesMin: 1, ...more }));
  return readReporterFiles({ file }, {});
}

const quotesOf = (forward, volatility, strikes = [50_000, 60_000, 70_000]) =>
  strikes.map((strike) => ({ symbol, expiryMs, strike, forward, volatility }));

t.test("X106: HTTP and WebSocket sources give the options of the feed in each venue's spelling, and nothing else", async (t) => {
  const good = ["BTC-25DEC26-50000-C", "btc-261225-60000-p", "BTC-USD-261225-70000-C"].map((name) => ({ name, forward: "60100", iv: 50 }));
  const names = ["ETH-25DEC26-3000-C", "BTC-25DEC26", "BTC-31FEB27-1-C", "BTC-25DEC26-0-C", 7].map((name) => ({ ...good[0], name }));
  const text = JSON.stringify({ result: [...good, ...names, null, { ...good[0], iv: 0.5 }, { ...good[0], forward: null }] });
  const server = createServer((request, response) => response.end(request.url === "/empty" ? '{"result":[]}' : text));
  new WebSocketServer({ server }).on("connection", (peer) => peer.on("error", () => undefined).send(text));
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close().closeAllConnections());
  const host = `127.0.0.1:${server.address().port}`;
  async function first(source) {
    const { sources } = await configOf(source, { "btc/usd": { venue: PATHS } });
    const stopping = new AbortController();
    const seen = [];
    const note = (each) => seen.push(each) && stopping.abort();
    await sources.get("venue")({
      signal: stopping.signal,
      times: { ...SOURCE_TIMES, deadlineMs: 60_000 },
      onOptions: note,
      onFailure: note,
    });
    return seen[0];
  }
  t.same((await first({ http: `http://${host}` })).quotes, quotesOf(60_100, 0.5));
  t.same((await first({ webSocket: `ws://${host}` })).quotes, quotesOf(60_100, 0.5));
  t.match((await first({ http: `http://${host}/empty` })).reason, /has no option of BTC\/USD/);
});

t.test("X106: a wrong configuration says what is wrong", async (t) => {
  const source = { http: "http://127.0.0.1/unused" };
  await t.rejects(configOf(source, { [symbol]: { venue: { ...PATHS, unit: undefined } } }), /unit/);
  await t.rejects(configOf(source, { [symbol]: { venu: PATHS } }), /options.BTC\/USD: there is no source "venu"/);
  await t.rejects(configOf(source, { "ETH/USD": { venue: PATHS } }), /ETH\/USD must be one of "feeds"/);
  await t.rejects(configOf(source, { [symbol]: { venue: PATHS } }, { optionSourcesMin: 2 }), /lower "optionSourcesMin"/);
  await t.rejects(configOf({ csv: "prices.csv" }, { [symbol]: { venue: PATHS } }), /"http" and "webSocket" sources only/);
});

t.test("X106: a surface is the median of enough recent sources with three strikes, and a source's strikes are bounded", async (t) => {
  const board = createOptionBoard({ sourcesMin: 3 });
  const read = (nowMs) => board.read({ nowMs, timeMs });
  board.note({ source: "a", quotes: quotesOf(60_000, 0.5), atMs: 0 });
  board.note({ source: "liar", quotes: quotesOf(90_000, 9), atMs: 5_000 });
  board.note({ source: "c", quotes: quotesOf(60_100, 0.6, [50_000, 60_000]), atMs: 5_000 });
  t.same(read(5_000), []);
  board.note({ source: "c", quotes: quotesOf(60_200, 0.6, [70_000]), atMs: 6_000 });
  t.same(read(10_000), [
    { symbol, expiryMs, forward: 60_200, volatilities: SURFACE_POINTS.map(() => 600_000), sources: ["a", "liar", "c"] },
  ]);
  t.same(read(10_001), []);

  const full = createOptionBoard({ sourcesMin: 1 });
  const strikes = Array.from({ length: QUOTES_PER_SOURCE_MAX }, (_, at) => 50_000 + at);
  const later = quotesOf(60_000, 0.5).map((each) => ({ ...each, expiryMs: expiryMs + 86_400_000 }));
  full.note({ source: "a", quotes: [...quotesOf(60_000, 0.5, strikes), ...later], atMs: 0 });
  t.equal(full.read({ nowMs: 0, timeMs }).length, 1);
});

t.test("X106: only listed expiries are reported, and a listed one that the sources lack is named", async (t) => {
  const [known, lacking, unlisted] = [1, 2, 3].map((day) => Date.UTC(2099, 0, day, 8));
  const expiries = [known, known, lacking].map((each) => ({ symbol, expiryMs: each, status: "live" }));
  const sent = [];
  const notes = [];
  const options = {
    module: { expiries: async () => ({ ok: true, value: { expiries } }) },
    report: async (reports) => sent.push(...reports),
  };
  const publish = sendSurfaces({ options, decimals: new Map([[symbol, 2]]) }, { accepted: 0, failed: 0 });
  const readings = [known, unlisted].map((each) => ({ symbol, expiryMs: each, forward: 60_000.123, volatilities: [612_345] }));
  await publish(readings, { note: (...note) => notes.push(note.join(": ")), clear: () => undefined });
  t.same(sent, [{ feed: symbol, expiry: known, forward: "60000.12", volatilities: ["61.2345%"] }]);
  t.same(notes, ["expiry BTC/USD 2JAN99: not reported: too few sources have its options"]);
});
