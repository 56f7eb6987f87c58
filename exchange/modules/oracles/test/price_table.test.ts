/** Price files as people and spreadsheets write them, and the price paths of a testnet. */

import { gzipSync } from "node:zlib";
import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { decodePriceFile } from "../../../../node/config/price_file.ts";
import { parsePriceTable } from "../../../../node/config/price_table.ts";
import { tableBytesMax } from "../../../../node/config/text_file.ts";
import { planFeeds } from "../sim/testnet/options.ts";
import { replayedFeeds, walkingFeeds } from "../sim/testnet/price_paths.ts";

const CLEAN = "time,price\n1760128200,1200.5\n1760128201,\n1760128260,990\n";
const POINTS = [
  { atMs: 0, price: 1200.5 },
  { atMs: 60_000, price: 990 },
];

t.test("decodePriceFile: every ordinary spelling gives the same prices", async (t) => {
  const files = {
    gzip: gzipSync(CLEAN),
    "UTF-16 with CRLF": Buffer.from(`\uFEFF${CLEAN.replaceAll("\n", "\r\n")}`, "utf16le"),
    "semicolons and decimal commas": "sep=;\nZeit;Price\n10.10.2025 20:30;1.200,50 €\n10.10.2025 20:31;990\n",
    "tabs, newest first": "Timestamp\tPRICE\n1760128260000\t990\n1760128200000\t1200.5\n",
    "a title, units, quotes and a total":
      'BTC on 10 October,2025\n\ntime,price,note\n(UTC),$,-\n2025-10-10T22:30+02:00,"$1,200.50","a ""b"",\nc"\n2025-10-10T20:31:00Z,990\nTotal,2190.5\n',
    "a date and a time of day": "Date,Time,Open,Close\n10/13/2025,11:59 PM,1,1200.5\n10/14/2025,12:00 AM,2,990\n",
    "days of a spreadsheet": "date,price\n45940.854166667,1200.5\n45940.854861111,990\n",
    "X188: Unix times in a later column, beside ids that look like times":
      "agg_trade_id,price,quantity,transact_time\n1700000001,1200.5,2,1760128200010\n1700000002,990,3,1760128260010\n",
    "X188: createdAt": "price,createdAt\n1200.5,1760128200.5\n990,1760128260.5\n",
    "X188: Close/Last": "Date,Close/Last,Volume,Open\n10/14/2025 9:31,$990,35477990,$1\n10/14/2025 9:30,$1200.50,38142940,$2\n",
    "X188: a volume is no price": "time,btc,btc_volume\n0,1200.5,7\n60,990,8\n",
    "X188: three header rows":
      "Price,Close,Volume\nTicker,BTC-USD,BTC-USD\nDatetime,,\n2025-10-10 20:30,1200.5,7\n2025-10-10 20:31,990,8\n",
    "X188: three header rows, moved and with a note":
      "Close,Price,note\nBTC-USD,Ticker\n,Date\n1200.5,2025-10-10 20:30,a\n990,2025-10-10 20:31\n",
    "no header": "0,1200.5\n30,n/a\n60,990",
  };
  for (const [name, bytes] of Object.entries(files)) {
    const table = decodePriceFile(Buffer.from(bytes), name);
    t.same(table.defaultColumns.map(table.series), [POINTS], name);
  }
  const tickers = parsePriceTable("Price,Close,Close,Open,Open\nTicker,BTC-USD,ETH-USD,BTC-USD,ETH-USD\nDate,,,,\n2025-10-10,1,2,3,4\n");
  t.same(tickers.defaultColumns, ["BTC-USD Close", "ETH-USD Close"], "X188: the close of each ticker");
  t.equal(tickers.series("ETH-USD Close")[0].price, 2);
  for (const date of ["1969-12-31", "2000-02-29", "2024-03-01", "2100-03-01"])
    t.equal(parsePriceTable(`date,price\n${date},1`).startMs, Date.parse(date), date);
  t.same(parsePriceTable("5\n6\n").series("price").at(-1), { atMs: 1_000, price: 6 }, "without times, rows are a second apart");
});

t.test("decodePriceFile: what is wrong or can be read in two ways is refused with its place", async (t) => {
  const files = [
    ["time,price\n1,0", /line 2: "0" in column "price" is no price above 0/],
    ["time,price\n1,5\n2,1,200.5", /line 3 has 3 cells/],
    ["time,price\n1,5\nsoon,6\n3,7", /line 3: "soon" is no time/],
    ['time,price\n1,"5', /line 2: a quote is not closed/],
    ["time;price\n1;1.200", /may have decimals or thousands/],
    ["date,price\n01/02/2025,5\n02/02/2025,6", /day or the month first/],
    ["price,Zeit\n5,1760128200\n6,1760128260", /column "Zeit" may hold the times/],
    ["price,event_time\n5,1.76013E+12\n6,1.76014E+12", /column "event_time" may hold the times/],
    ["a,b,c\nDay\n2025-10-10,1,2", /name all columns in one row/],
    ["time,price\n45940.5,5", /seconds, or days/],
    [gzipSync(CLEAN).subarray(0, 20), /damaged gzip/],
    [gzipSync(Buffer.alloc(65 * 1024 * 1024), { level: 1 }), new RegExp(`more than ${tableBytesMax() / 2 ** 20} MiB`)],
    ["PK\u0003\u0004", /save it as CSV/],
  ];
  for (const [bytes, message] of files)
    t.throws(() => decodePriceFile(Buffer.from(bytes), "p.csv").series("price"), { code: "usage", message });
});

t.test("replayedFeeds: each feed gets a column and a symbol of its own, at about a row a second", async (t) => {
  const table = parsePriceTable("time,pol_a,pol_b\n0,0.2,0.3\n600,0.1,\n1200,0.15,0.4\n");
  const feeds = replayedFeeds(table, { skipMs: 0 }, 3);
  t.same(
    feeds.map(({ symbol, decimals }) => `${symbol}:${decimals}`),
    ["POL/USD:6", "POLB/USD:6", "POLA/USD:6"],
  );
  t.same([0, 1, 2, 3].map(feeds[1].at), [0.3, 0.3, 0.4, 0.4]);
  t.same([0, 1, 2].map(replayedFeeds(table, { skipMs: 300_000, speed: 200 }, 1)[0].at), [0.2, 0.2, 0.1]);
  t.throws(() => replayedFeeds(table, { skipMs: 1_200_001 }, 1), /beyond the end/);
});

t.test(
  "walkingFeeds: for a day the price swings by more than 8 %, never by the jump limit at once, and stays near its start",
  async (t) => {
    const [{ at }] = walkingFeeds({ feeds: 1, calmSeconds: 3, random: createStream(1, "walk").real });
    const prices = Array.from({ length: 86_400 }, (_, second) => at(second) / 60_000);
    t.ok(prices[6] < 0.92);
    t.ok(prices.every((price, second) => price > 0.75 && price < 1.15 && Math.abs(price / (prices[second - 1] ?? 1) - 1) < 0.05));
  },
);

t.test("planFeeds: liars are fewer than a third, and options without their feeds are refused", async (t) => {
  const plan = (values) => planFeeds(values, { application: "ledger", kept: undefined });
  t.equal(plan({}), undefined);
  t.match(plan({ perps: "2", lying: "5" }), { accounts: 16, settings: { feeds: 2 } });
  const mistakes = [
    { lying: "1" },
    { feeds: "1", lying: "6" },
    { feeds: "1", perps: "2" },
    { prices: "p" },
    { feeds: "1", prices: "no such file" },
  ];
  for (const values of mistakes) t.throws(() => plan(values), { code: "usage" }, JSON.stringify(values));
});

t.test("X189: zones are applied across a change of clocks, and units and mixed assets are refused", async (t) => {
  const files = [
    "time,TimeZone,price\n2026-03-08 01:59,PST,1200.5\n2026-03-08 03:00,PDT,990",
    "time,price\n2026-03-08 01:59 PST,1200.5\n2026-03-08 03:00 PDT,990",
    "Time (America/Los_Angeles),price\n2026-03-08 01:59,1200.5\n2026-03-08 03:00,990",
  ];
  for (const file of files) {
    const table = parsePriceTable(file);
    t.same([table.startMs, table.series("price")], [Date.UTC(2026, 2, 8, 9, 59), POINTS], file);
  }
  const refused = [
    ["Time (ET),price\n2026-11-01 01:30,1", /occurs twice/],
    ["time,tz,price\n2026-03-08 01:59,CST,1\n2026-03-08 03:00,CDT,1", /line 2: "CST" names no zone, or several/],
    ["time,price\n0,$1\n1,€1", /line 3: "€1" in column "price" differs from \$/],
    ["time,symbol,price\n0,BTC,1\n0,ETH,2", /line 3: "ETH" in column "symbol"/],
    ["time,price_cents\n0,100", /"price_cents" has a unit/],
  ];
  for (const [file, message] of refused) {
    const read = (table = parsePriceTable(file)) => table.series(table.defaultColumns[0]);
    t.throws(() => read(), message, file);
  }
  t.same(parsePriceTable("time,Variable symbol 1\n0,5").columns, ["Variable symbol 1"], "two words and a number are no date");
});
