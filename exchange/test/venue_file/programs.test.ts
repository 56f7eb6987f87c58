/** The settings that a reporter and the maker get from a venue file and a local file. */

import t from "tap";
import { createFolder } from "../../../test/applications/folder.ts";
import { stepOfDecimals } from "../../../types/assets/units.ts";
import { readMakerFiles } from "../../modules/margin/commands/maker/files.ts";
import { followFeeds } from "../../modules/oracles/commands/open_feeds.ts";
import { readReporterFiles } from "../../modules/oracles/commands/reporter_files.ts";
import { sendReports } from "../../modules/oracles/commands/reporting.ts";

const TEXT = `modules: { ownApplication: {} }
feeds:
  sourcesMin: 2
  prices:
    BTC/USD: { sources: { kraken: BTC/USD, desk: { csv: prices.csv, path: p } } }
    ETH/USD: { sources: { kraken: ETH/USD, coinbase: ETH/USD } }
maker:
  capital: 9000 USD
  lossLimit: 3000
  backstop: 10%
  spread: 0.07%
`;
const { write } = createFolder(t);
const venue = write("venue.yaml", TEXT);
write("prices.csv", "time,p\n0,5000\n");

async function reporterOf(local) {
  const lines = [];
  const file = write("sources.json", JSON.stringify({ venue: "venue.yaml", ...local }));
  const config = await readReporterFiles({ file }, {}, (line) => lines.push(line));
  return { ...config, uses: [...config.conversions].map(([symbol, uses]) => `${symbol} ${[...uses.keys()]}`), log: lines.join("\n") };
}

t.test("VF30: each program reads its section alone, and needs no local file", async (t) => {
  t.match(await readReporterFiles({ venue }, {}), { symbols: ["BTC/USD", "ETH/USD"], sourcesMin: 2 });
  t.match((await readMakerFiles({ venue })).settings, { capital: { decimal: "9000" }, spread: 700, backstop: 100_000 });
  for (const read of [readReporterFiles, readMakerFiles]) {
    await t.rejects(read({}, {}), /or the venue file with --venue/);
    await t.rejects(read({ file: venue }, {}), /venue file.* with --venue/);
    await t.rejects(read({ venue: write("bad.yaml", "feed: {}\nmakr: {}") }, {}), /line \d, (feed|makr): this program needs the section/);
    await t.rejects(read({ venue: write("bad.yaml", TEXT.replace(/sourcesMin|spread/g, "x")) }, {}), /line (3|11), \w+\.x: unknown key/);
  }
});

t.test("VF31: a reporter's local file replaces and adds by name, and the rest follows the venue", async (t) => {
  t.hasStrict(await reporterOf({}), { uses: ["BTC/USD kraken,desk", "ETH/USD kraken,coinbase"], sourcesMin: 2, log: "" });
  const own = await reporterOf({ feeds: { "eth/usd": ["bitstamp:ETH/USD"] }, sources: ["kraken:SOL/USD"], sourcesMin: 1 });
  t.strictSame(own.uses, ["BTC/USD kraken,desk", "ETH/USD bitstamp", "SOL/USD kraken"]);
  t.match(own.log, "overrides ETH/USD, sourcesMin of the venue file");
  await t.rejects(reporterOf({ sources: { desk: { csv: "mine.csv" } } }), /mine\.csv does not exist/);
  await t.rejects(reporterOf({ feeds: { "eth/usd": [], "ETH/USD": [] } }), /named twice/);
  await t.rejects(reporterOf({ venue: "gone.yaml" }), /the venue file .*gone\.yaml does not exist/);
});

t.test("VF31: local options and rates outlast a removed feed, a new one and a higher sourcesMin", async (t) => {
  const uses = { delta: { name: "n", forward: "f", volatility: "v", unit: "percent" } };
  const local = {
    sources: { delta: { http: "http://127.0.0.1:1" } },
    options: { "BTC/USD": uses, "OLD/USD": uses },
    rates: { "ETH/USD": [] },
  };
  const { optionSymbols, optionSourcesMin, rates, log } = await reporterOf(local);
  t.strictSame([optionSymbols, optionSourcesMin, rates], [["BTC/USD"], 1, []]);
  t.match(log, /the rate ETH\/USD.*the options of OLD\/USD.*set "optionSourcesMin"/s);
  await t.rejects(reporterOf({ ...local, optionSourcesMin: 2 }), /name at least 2 sources/);
});

t.test("VF31: the maker's local file replaces the keys that it has, and a mistake names the file of its key", async (t) => {
  const lines = [];
  const termsWith = async (text) =>
    (await readMakerFiles({ file: write("maker.yaml", `venue: venue.yaml\n${text}`) }, (line) => lines.push(line))).termsIn({
      symbol: "USD",
      grain: stepOfDecimals(0),
    });
  t.hasStrict(await termsWith("spread: 0.2%"), { capital: 9_000, backstopShare: 0.1, defaults: { spread: 0.002 } });
  t.match(lines, [/overrides spread of/]);
  await t.rejects(termsWith("lossLimit: 9001"), /maker's file .*\n {2}line 2, lossLimit: must be at most/);
  await t.rejects(termsWith("capital: 5 USD"), /venue file .*\n {2}line 9, maker.lossLimit: must be at most/);
});

t.test("VF33: a feed that the chain lacks is skipped until it opens", async (t) => {
  const [open, lines, sent] = [["BTC/USD", "OLD/USD"], [], []];
  const oracles = {
    list: async () => open.map((symbol) => ({ symbol, decimals: 9, reporters: [{ reporter: "me" }] })),
    feed: async (symbol) => (open.includes(symbol) ? { symbol, decimals: 1 } : Promise.reject(new Error(`no feed ${symbol}`))),
    report: async (prices) => sent.push(prices),
  };
  const follow = (symbols, account = "me") =>
    followFeeds(oracles, account, { config: { symbols, optionSymbols: ["ETH/USD"] }, log: (line) => lines.push(line) });
  await t.rejects(follow(["ETH/USD"]), /no feed ETH/);
  await t.rejects(follow(["BTC/USD", "ETH/USD"], "other"), /other is no reporter of BTC\/USD;/);
  const feeds = await follow(["BTC/USD", "ETH/USD"]);
  const publish = sendReports({ ...feeds, oracles }, { accepted: 0, failed: 0 });
  open.push("ETH/USD");
  const readings = new Map(["BTC/USD", "ETH/USD"].map((symbol) => [symbol, { price: 7.52 }]));
  for (let second = 0; second < 6; second++) await publish(readings, { note: t.fail, clear: () => undefined });
  t.strictSame(
    [sent[0], sent[5], [...feeds.optionDecimals]],
    [{ "BTC/USD": "7.5" }, { "BTC/USD": "7.5", "ETH/USD": "7.5" }, [["ETH/USD", 1]]],
  );
  t.match(lines, [/expects reports of OLD\/USD/, /^skipping ETH\/USD/, /^reporting BTC\/USD as me/, /^reporting ETH\/USD too/]);
});
