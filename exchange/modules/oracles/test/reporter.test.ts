/** X89: the reporter's sources against a mock on this machine that responds late, empty, wrong and with 429, and its configuration. */

import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import t from "tap";
import { WebSocketServer } from "ws";
import { ClientError } from "../../../../client/index.ts";
import { readReporterFiles } from "../commands/reporter_files.ts";
import { runReporter, sendReports } from "../commands/reporting.ts";
import { createConnectionPrices } from "../node/reporter/connection_prices.ts";
import { parsePath, priceAt } from "../node/reporter/json_path.ts";
import { createPriceBoard } from "../node/reporter/price_board.ts";

const SECRET = "s3cr3t";
const KEY = `\${KEY}`;
const TIMES = { deadlineMs: 60_000, silenceMs: 60_000, backoffMsMin: 1, backoffMsMax: 150 };
const directory = mkdtempSync(join(tmpdir(), "sealstone-reporter-"));
t.teardown(() => rmSync(directory, { recursive: true }));

function configOf(json) {
  writeFileSync(join(directory, "sources.json"), JSON.stringify(json));
  return readReporterFiles({ file: join(directory, "sources.json") }, { KEY: SECRET });
}

/** Each request or handshake gets the next of `turns`, and the last one from then on. */
async function openMock(t, turns) {
  const requests = [];
  const next = (request) => turns[Math.min(requests.push(request), turns.length) - 1];
  const server = createServer((request, response) => next(request)(response));
  const sockets = new WebSocketServer({ noServer: true });
  const raw = [];
  server.on("upgrade", (request, socket, head) => {
    raw.push(socket.on("error", () => undefined));
    next(request)({
      socket,
      accept: (use) => sockets.handleUpgrade(request, socket, head, (peer) => use(peer.on("error", () => undefined))),
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => {
    for (const socket of raw) socket.destroy();
    server.closeAllConnections();
    server.close();
  });
  return { host: `127.0.0.1:${server.address().port}`, requests };
}

/** Runs one source until it has given so many prices and failures. */
async function observe(source, selector, { count, times = {} }) {
  const { sources } = await configOf({ sources: { a: source }, feeds: { "BTC/USD": { a: selector } }, sourcesMin: 1 });
  const stopping = new AbortController();
  const seen = [];
  const note = (each) => seen.push(each) >= count && stopping.abort();
  await sources.get("a")({ signal: stopping.signal, times: { ...TIMES, ...times }, onPrice: ({ price }) => note(price), onFailure: note });
  return seen;
}

const body = (text) => (response) => response.end(text);

t.test("X89: an HTTP source survives empty, wrong, huge and refused responses, and backs off", async (t) => {
  const { host, requests } = await openMock(t, [
    body('{"data":[{"last":"101.5"}]}'),
    body(""),
    body(`<html>your key ${SECRET}</html>`),
    body('{"data":[{"last":-1}]}'),
    (response) => response.writeHead(302, { location: "/elsewhere" }).end(),
    body(`"${"9".repeat(1024 * 1024)}"`),
    (response) => response.writeHead(429, { "retry-after": "0.2" }).end(),
    body('\uFEFF{"data":[{"last":102}]}'),
    (response) => response.writeHead(429, { "retry-after": "86400" }).end(),
  ]);
  const source = { http: `http://${host}/ticker?key=${KEY}`, headers: { "X-Key": KEY }, everyMs: 100 };
  const seen = await observe(source, "$.data[0].last", { count: 9 });
  t.same(seen, [
    101.5,
    { reason: "sent an empty response", retryMs: 100 },
    { reason: "sent no JSON", retryMs: 150 },
    { reason: "has no price above 0 at the path of BTC/USD", retryMs: 150 },
    { reason: "responded with HTTP 302 (redirects are not followed)", retryMs: 150 },
    { reason: "sent more than 1 MiB at once", retryMs: 150 },
    { reason: "responded with HTTP 429 (too many requests)", retryMs: 200 },
    102,
    { reason: "responded with HTTP 429 (too many requests)", retryMs: 600_000 },
  ]);
  t.same([...new Set(requests.map(({ url, headers }) => `${url} ${headers["x-key"]}`))], [`/ticker?key=${SECRET} ${SECRET}`]);
});

t.test("X89: a response from a cache is as old as its header `Age` says", async (t) => {
  const aged = (age) => (response) => response.writeHead(200, { age }).end("7");
  const { host } = await openMock(t, [aged("60"), aged("soon"), aged("4")]);
  const { sources } = await configOf({
    sources: { a: { http: `http://${host}`, everyMs: 100 } },
    feeds: { "A/B": { a: "$" } },
    sourcesMin: 1,
  });
  const [stopping, seen] = [new AbortController(), []];
  const note = (each) => seen.push(each) === 3 && stopping.abort();
  await sources.get("a")({ signal: stopping.signal, times: TIMES, onPrice: note, onFailure: note });
  t.match(seen, [{ reason: "sent a cached response that is over 10 s old" }, { price: 7 }, { price: 7 }]);
  t.ok(seen[2].atMs <= performance.now() - 4_000);
});

t.test("X89: a source that is late, before its headers or within its body, is given up", async (t) => {
  const { host } = await openMock(t, [() => undefined, (response) => response.write?.("{")]);
  const late = { reason: "did not respond within 100 ms" };
  const how = { count: 2, times: { deadlineMs: 100 } };
  t.match(await observe({ http: `http://${host}`, everyMs: 100 }, "price", how), [late, late]);
  t.match(await observe({ webSocket: `ws://${host}` }, "price", how), [late, late]);
});

t.test("X89: a WebSocket source subscribes again after each failure, and skips what holds no price", async (t) => {
  const subscriptions = [];
  const after = (use) => (turn) => turn.accept((peer) => peer.once("message", (text) => use(peer, subscriptions.push(`${text}`))));
  const wrong = ["", "pong", "{}", '{"s":"ETH","p":"7"}', '{"s":"BTC","p":"NaN"}', '{"s":"BTC","p":0}'];
  const { host } = await openMock(t, [
    ({ socket }) => socket.end("HTTP/1.1 429 Too Many Requests\r\nRetry-After: 0.05\r\nContent-Length: 0\r\n\r\n"),
    after((peer) => {
      for (const text of [...wrong, '{"s":"BTC","p":"101"}']) peer.send(text);
      peer.close(1001, SECRET);
    }),
    after((peer) => peer.send("9".repeat(1024 * 1024 + 1))),
    after((peer) => peer.send('[{"s":"ETH","p":1},{"s":"BTC","p":102}]')),
  ]);
  const source = { webSocket: `ws://${host}`, subscribe: { op: "subscribe", key: KEY } };
  t.same(await observe(source, "[s=BTC].p", { count: 5 }), [
    { reason: "responded with HTTP 429 (too many requests)", retryMs: 50 },
    101,
    { reason: "closed the connection (code 1001)", retryMs: 2 },
    { reason: "sent more than 1 MiB at once", retryMs: 4 },
    102,
  ]);
  t.same(subscriptions, Array(3).fill(`{"op":"subscribe","key":"${SECRET}"}`));
  const silent = await openMock(t, [(turn) => turn.accept((peer) => peer.send("{}"))]);
  const seen = await observe({ webSocket: `ws://${silent.host}` }, "p", { count: 1, times: { silenceMs: 50 } });
  t.match(seen, [{ reason: "sent no price for 50 ms" }]);
});

t.test("X89: a CSV source replays its rows, is silent in gaps, and refuses an empty or wrong file at the start", async (t) => {
  const file = join(directory, "prices.csv");
  writeFileSync(file, "time,btc\n0,100\n1,\n3600,101\n");
  t.same(await observe({ csv: "prices.csv" }, "btc", { count: 1 }), [100]);
  const seen = await observe({ csv: "prices.csv", speed: 1e6 }, "BTC", { count: 9 });
  t.same(seen.slice(-2), [101, { reason: "has reached the end of its file" }]);
  for (const [text, message] of [
    ["", /no row holds prices/],
    ["time,btc\n0,1\n1,oops\n2,3", /line 3: "oops"/],
    ["time,eth\n0,1", /no column "btc"/],
  ]) {
    writeFileSync(file, text);
    await t.rejects(observe({ csv: "prices.csv" }, "btc", { count: 1 }), { code: "usage", message });
  }
});

t.test("X89: a price is the lower median of three sources that spoke within 10 s", async (t) => {
  const board = createPriceBoard({ sourcesMin: 3 });
  for (const [source, price, atMs] of [
    ["a", 100, 0],
    ["b", 9e9, 1],
    ["c", 102, 2],
    ["d", 101, 3],
  ])
    board.note({ source, symbol: "A/B", price, atMs });
  t.same(
    [10_000, 10_001, 10_002].map((nowMs) => board.read("A/B", nowMs).price),
    [101, 102, undefined],
  );
});

t.test("X180: heartbeats and other prices renew a connection's price, up to the limit and not after an empty book", async (t) => {
  const selectorOf = (name) => ({ bid: parsePath(`${name}.b`), ask: parsePath(`${name}.a`) });
  const selectors = new Map([
    ["A", selectorOf("x")],
    ["B", selectorOf("y")],
    ["C", { ...selectorOf("z"), heartbeat: parsePath("own") }],
  ]);
  const open = (heartbeat) => {
    const prices = createConnectionPrices({ selectors, heartbeat, heartbeatMsMax: 100 });
    return (message, nowMs) => prices.read(message, nowMs).map(({ symbol, price, atMs }) => `${symbol} ${price} ${atMs}`);
  };
  const read = open(parsePath("[type=beat]"));
  const book = { b: 99, a: 101 };
  const steps = [
    [{ type: "beat" }, 0, []],
    [{ x: book, z: book }, 0, ["A 100 0", "C 100 0"]],
    [{ type: "other" }, 10, []],
    [{ y: book }, 50, ["B 100 50", "A 100 50"]],
    [{ own: 1 }, 60, ["C 100 60"]],
    [{ type: "beat" }, 100, ["A 100 100", "B 100 100"]],
    [{ type: "beat" }, 101, ["B 100 101"]],
    [{ y: { b: 99 } }, 102, []],
    [{ type: "beat" }, 103, []],
    [{ x: { b: 101, a: 99 }, y: { b: 50, a: 150 } }, 104, []],
  ];
  for (const [message, nowMs, expected] of steps) t.same(read(message, nowMs), expected, `at ${nowMs}`);
  const plain = open(undefined);
  t.same([plain({ x: book }, 0), plain({ y: book }, 1)], [["A 100 0"], ["B 100 1"]], "without a heartbeat nothing is renewed");
});

t.test("X181: a price that stands still for a minute is dropped only if most others have moved away", async (t) => {
  function statusOf(others, { nowMs = 60_000, own = [100, 100] } = {}) {
    const board = createPriceBoard({ sourcesMin: 1 });
    for (const [at, atMs] of [0, nowMs].entries())
      for (const [source, prices] of [own, ...others].entries())
        board.note({ source: `${source}`, symbol: "A/B", price: prices[at], atMs });
    const { details, sources } = board.read("A/B", nowMs);
    return `${details[0].status} ${Object.keys(sources).length}`;
  }
  const [moved, near, apart] = [
    [100, 101],
    [100, 100.4],
    [102, 102],
  ];
  t.equal(statusOf([moved, moved]), "frozen 2");
  t.equal(statusOf([moved, moved, near]), "frozen 3");
  t.equal(statusOf([moved, moved], { nowMs: 59_999 }), "ok 3");
  t.equal(statusOf([moved, moved], { own: [100, 100.01] }), "ok 3");
  t.equal(statusOf([near, near]), "ok 3", "a stablecoin");
  t.equal(statusOf([apart, apart]), "ok 3", "nothing moves");
  t.equal(statusOf([moved]), "ok 2", "one other source");
  t.equal(statusOf([moved, moved, near, near]), "ok 5", "half of the others");
});

t.test("X182: prices are inverted, scaled and converted before the median, and do not count without a sound rate", async (t) => {
  const source = { http: `http://${(await openMock(t, [body("")])).host}` };
  const board = createPriceBoard(
    await configOf({
      sources: { a: source, b: source, c: source },
      feeds: {
        "BTC/USD": {
          a: { path: "p", times: 0.01 },
          b: { path: "p", times: "usdt/usd" },
          c: { path: "p", invert: true, times: [2, "USDT/USD"] },
        },
      },
      rates: { "USDT/USD": { a: "r", b: "r" } },
    }),
  );
  const note = (symbol, prices) => Object.entries(prices).map(([name, price]) => board.note({ source: name, symbol, price, atMs: 0 }));
  note("BTC/USD", { a: 4_800, b: 64, c: 1 / 32 });
  note("USDT/USD", { a: 0.75 });
  t.same(board.read("BTC/USD", 0).sources, { a: 48 });
  note("USDT/USD", { b: 0.76 });
  t.match(board.read("BTC/USD", 0), { price: 48, sources: { a: 48, b: 48, c: 48 } });
  note("USDT/USD", { b: 1 });
  t.equal(board.read("BTC/USD", 0).price, undefined);
  t.match(board.read("USDT/USD", 0).problem, /differ by more than 2 %/);
});

t.test("X184: gzip is unpacked up to the limit, unreadable frames are named, and a body is posted", async (t) => {
  const sending =
    (...frames) =>
    (turn) =>
      turn.accept((peer) => {
        for (const frame of frames) peer.send(frame);
        peer.close();
      });
  const { host } = await openMock(t, [
    sending(Buffer.from([0x78, 0x9c, 0]), gzipSync('[7,"tu",[1,4]]'), gzipSync('[7,"te",[1,5]]'), gzipSync(" ".repeat(1024 * 1024 + 1))),
    sending(gzipSync("[]").subarray(0, 12)),
  ]);
  t.match(await observe({ webSocket: `ws://${host}` }, "[1=te][2][1]", { count: 4 }), [
    { reason: "sent a binary message that is neither JSON nor gzip" },
    5,
    { reason: "sent more than 1 MiB at once" },
    { reason: "sent damaged gzip" },
  ]);
  const echo = await openMock(t, [(response) => response.req.pipe(response)]);
  t.same(await observe({ http: `http://${echo.host}`, body: { p: 6 } }, "p", { count: 1 }), [6]);
  t.match(echo.requests, [{ method: "POST", headers: { "content-type": "application/json" } }]);
  const tokenless = { tokenFrom: `http://${(await openMock(t, [body("{}")])).host}`, webSocket: `ws://${host}/?token={token}` };
  t.match(await observe(tokenless, "p", { count: 1 }), [{ reason: "sent no usable token or address for its WebSocket" }]);
});

t.test("priceAt: paths find numbers and decimal text, and nothing inherited", async (t) => {
  const json = { "a.b": { c: [1, "2.5e1", null, " 3", true] }, list: [{ id: 7, p: 8 }] };
  const paths = ['["a.b"].c[0]', "$['a.b'].c.1", '["a.b"].c[-3]', '["a.b"].c[3]', '["a.b"].c[4]', "list[id=7].p", "list.length"];
  t.same(
    paths.map((path) => priceAt(json, parsePath(path))),
    [1, 25, undefined, undefined, undefined, 8, undefined],
  );
  t.same(
    ["XBT/EUR", "XBT/USD"].map((pair) => priceAt([340, { c: ["5.5"] }, "ticker", "XBT/EUR"], parsePath(`[-1=${pair}][1].c[0]`))),
    [5.5, undefined],
    "X184: a filter on a position",
  );
  t.equal(priceAt(4, parsePath("$")), 4);
  t.same(["", "a..b", "a[", "a[]"].map(parsePath), Array(4).fill(undefined));
});

t.test("X89: mistakes in the configuration are named, without its secrets", async (t) => {
  const { host } = await openMock(t, [body("")]);
  const http = `http://${host}/${SECRET}`;
  const mistakes = [
    [{ http }, {}, /at least 3 sources/],
    [{}, { sourcesMin: 1 }, /exactly one of/],
    [{ http: `${host}/${SECRET}` }, { sourcesMin: 1 }, /must begin with http:/],
    [{ http: `http://me:${SECRET}@${host}` }, { sourcesMin: 1 }, /Authorization/],
    [{ http, headers: { a: `${SECRET}\n${SECRET}` } }, { sourcesMin: 1 }, /a header has/],
    [{ http: `${http}\${OTHER}` }, { sourcesMin: 1 }, /OTHER is not set/],
    [{ http, speed: 2 }, { sourcesMin: 1 }, /"speed" does not go with "http"/],
    [{ http }, { feeds: { "BTC/USD": { b: "p" } } }, /no source "b"/],
    [{ http }, { sourcesMin: 1, feeds: { "A/B": { a: { bid: "b" } } } }, /either "path", or "bid" and "ask"/],
    [{ http }, { sourcesMin: 1, feeds: { "A/B": { a: { path: "p", times: "C/B" } } } }, /needs the price of C\/B/],
    [{ http, everyMs: 1 }, { sourcesMin: 1 }, /sources.a.everyMs/],
    [{ http }, { feeds: { BTC: {} } }, /such as BTC\/USD/],
  ];
  for (const [a, rest, message] of mistakes) {
    const error = await configOf({ sources: { a }, feeds: { "BTC/USD": { a: "p" } }, ...rest }).catch((caught) => caught);
    t.match(error, { code: "usage", message });
    t.notMatch(error.message, SECRET);
  }
  writeFileSync(join(directory, "broken.json"), `{"sources": {"a": {"http": "${http}" oops}}}`);
  t.notMatch((await readReporterFiles({ file: join(directory, "broken.json") }, {}).catch((caught) => caught)).message, SECRET);
});

t.test("X89: the reporter rounds its median, goes on after a failed report, and logs each problem once", async (t) => {
  const { host } = await openMock(t, [body('{"a":100.004,"b":100.016,"c":250,"tiny":0.001}')]);
  const dead = await openMock(t, [(response) => response.destroy()]);
  const source = { http: `http://${host}/?key=${KEY}` };
  const config = await configOf({
    sources: { a: source, b: source, c: source, d: { http: `http://${dead.host}/?key=${KEY}` } },
    feeds: { "btc/usd": { a: "a", b: "b", c: "c", d: "a" }, "TINY/USD": { a: "tiny", b: "tiny", c: "tiny" } },
  });
  const [stopping, sent, lines, counts] = [new AbortController(), [], [], { accepted: 0, failed: 0 }];
  async function report(prices) {
    if (sent.push(prices) === 1) throw new ClientError("", { type: "notSent", reason: "unanswered", advice: "Ask another node." });
    stopping.abort();
  }
  const publish = sendReports(
    {
      oracles: { report },
      decimals: new Map([
        ["BTC/USD", 2],
        ["TINY/USD", 2],
      ]),
    },
    counts,
  );
  await runReporter({ config, signal: stopping.signal, log: (line) => lines.push(line), publish });
  t.same(sent, Array(2).fill({ "BTC/USD": "100.02" }));
  t.same(counts, { accepted: 1, failed: 1 });
  for (const start of ["source d: the connection failed", "report: unanswered", "feed TINY/USD: the price 0.001 does not fit"])
    t.equal(lines.filter((line) => line.startsWith(start)).length, 1, start);
  t.notMatch(lines.join(), new RegExp(`${SECRET}|127.0.0.1`));
});
