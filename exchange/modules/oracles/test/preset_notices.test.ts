/** What can change at an exchange: its state and its address. The reporters run against mocks, and CCXT is only read. */

import { EventEmitter, once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { skipWithout } from "../../../../test/support/peers.ts";
import { readReporterFiles } from "../commands/reporter_files.ts";
import { runReporter } from "../commands/reporting.ts";
import { PRESETS } from "../node/reporter/presets.ts";
import { openExchange } from "./mock_exchanges.ts";

const krakenStatus = (system: string) => ({ channel: "status", type: "update", data: [{ api_version: "v2", system }] });
/** The preset, its notice of maintenance, and a later message that must stop nothing. */
const NOTICES = [
  ...["maintenance", "cancel_only", "post_only"].map((state) => ["kraken", krakenStatus(state), krakenStatus("online")]),
  ["binance", { stream: "!serverShutdown", data: { e: "serverShutdown", E: 1 } }],
  ["bitstamp", { event: "bts:request_reconnect", channel: "", data: "" }],
  ["okx", { event: "notice", code: "64008" }, { event: "notice", code: "64010" }],
];

t.setTimeout(180_000);

t.test(
  "X180: a notice of maintenance stops the price with the next report, until the exchange is back",
  { timeout: 120_000 },
  async (t) => {
    const folder = t.testdir();
    async function check([name, notice, later], at: number): Promise<void> {
      const mock = await openExchange(name, { "BTC/USD": 61_440 });
      const path = join(folder, `${at}.json`);
      writeFileSync(path, JSON.stringify({ sources: [`${name}:BTC/USD`], presets: { [name]: mock.settings }, sourcesMin: 1 }));
      const reports = new EventEmitter();
      const stopping = new AbortController();
      const running = runReporter({
        config: await readReporterFiles({ file: path }, {}),
        signal: stopping.signal,
        log() {},
        publish: async (readings) => void reports.emit("price", readings.get("BTC/USD")?.price),
      });
      t.teardown(() => {
        stopping.abort();
        mock.close();
        return running;
      });
      const nextPrice = async () => (await once(reports, "price"))[0];
      while ((await nextPrice()) === undefined);
      const { connections } = mock;
      mock.announce(notice);
      while (mock.connections === connections) await nextPrice();
      t.equal(await nextPrice(), undefined, `${name}: stopped`);
      mock.announce(later);
      while ((await nextPrice()) !== 61_440);
    }
    await Promise.all(NOTICES.map(check));
  },
);

t.test("X89: another notice is logged with its code, and without its text", { timeout: 120_000 }, async (t) => {
  const mock = await openExchange("okx", { "BTC/USD": 61_440 });
  t.teardown(() => mock.close());
  mock.announce({ event: "notice", code: "64010", msg: "secret" });
  const folder = t.testdir({ "a.json": JSON.stringify({ sources: ["okx:BTC/USD"], presets: { okx: mock.settings }, sourcesMin: 1 }) });
  const { sources } = await readReporterFiles({ file: join(folder, "a.json") }, {});
  const stopping = new AbortController();
  const failures = [];
  const times = { deadlineMs: 60_000, silenceMs: 60_000 };
  await sources.get("okx")({ signal: stopping.signal, times, onPrice: () => stopping.abort(), onFailure: (each) => failures.push(each) });
  t.same(failures, [{ reason: "has sent a notice with the code 64010; see the exchange's announcements" }]);
});

t.test("X183: the presets have the addresses of the installed CCXT", { skip: skipWithout("ccxt"), timeout: 120_000 }, async (t) => {
  // biome-ignore lint/correctness/noUnresolvedImports: an optional peer.
  const { pro } = await import("ccxt");
  function addressOf(id: string, find: (urls, exchange) => string): string {
    const exchange = new pro[id]();
    return new URL(find(exchange.urls.api, exchange).replace("{hostname}", exchange.hostname)).href;
  }
  const tokenPathOf = ({ api }) => Object.keys(api.public.post).find((path) => path.startsWith("bullet"));
  const known = {
    bitstamp: addressOf("bitstamp", ({ ws }) => ws),
    bybit: addressOf("bybit", ({ ws }) => ws.public.spot),
    coinbase: addressOf("coinbaseexchange", ({ ws }) => ws),
    htx: addressOf("htx", ({ ws }) => ws.api.spot.public),
    kraken: addressOf("kraken", ({ ws }) => ws.publicV2),
    kucoin: addressOf("kucoin", (urls, exchange) => `${urls.public}/api/v1/${tokenPathOf(exchange)}`),
    okx: addressOf("okx", ({ ws }) => `${ws}/public`),
  };
  // CCXT has neither Pyth nor Binance's host for market data. The manual names its other host as a substitute.
  const compared = [...PRESETS].filter(([name]) => name !== "pyth" && name !== "binance");
  t.same(Object.fromEntries(compared.map(([name, { url, path }]) => [name, new URL(url + path).href])), known);
  t.equal(new URL(addressOf("binance", ({ ws }) => ws.spot)).origin, "wss://stream.binance.com:9443");
});
