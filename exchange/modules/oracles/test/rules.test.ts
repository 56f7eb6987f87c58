/** The rules of the oracles on the real ledger: by example, against their model, and on the prices of a real crash. */

import { existsSync } from "node:fs";
import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { readPriceFile } from "../../../../node/config/price_file.ts";
import { vectorPath } from "../../../../test/support/vectors.ts";
import { encodeLongOperation } from "../../../../types/modules/long_operation.ts";
import { buildTransaction } from "../../../../types/transactions/transaction.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { venue } from "../../venue/api.ts";
import { oracles } from "../api.ts";
import { createPriceBoard } from "../node/reporter/price_board.ts";
import { model } from "../sim/model.ts";
import { encodePrices, encodeReporters, FEEDS_MAX, PRICE_LIMIT, splitPrices } from "../wire/feeds.ts";
import { openFeedChain, reporterId, reporterIds } from "./feed_chain.ts";

const all = (price) => [price, price, price, price];
const changeOf = (fields) => ({ symbol: "ETH/USD", decimals: 2, jumpPpm: 50_000, reporters: encodeReporters(reporterIds(4)), ...fields });

t.test("X48: a report is stored only from a reporter, in time and newer than its last", async (t) => {
  const { chain, report } = openFeedChain({ feeds: "BTC/USD:2,ETH/USD:2" });
  const send = (prices) => chain.as("0").report({ timeMs: chain.timeMs, prices });
  const entry = (feed, price) => [...encodePrices([{ feed, price }])];
  for (const bytes of [[], [1], entry(1, 0), entry(0, 5), [...entry(2, 5), ...entry(1, 5)], [...entry(1, 5), ...entry(1, 6)]])
    t.equal(send(Uint8Array.from(bytes)), "badPrices", `bytes ${bytes}`);
  t.equal(report(4, 100), "notReporter");
  t.equal(report(0, 100, { feed: 3 }), "notReporter");
  // The report runs in a block 1 ms later.
  t.equal(report(0, 100, { timeMs: chain.timeMs + 1 - 5_001 }), "reportTime");
  t.equal(report(0, 100, { timeMs: chain.timeMs + 1 + 5_001 }), "reportTime");
  t.equal(report(0, 100, { timeMs: chain.timeMs + 1 - 5_000 }), "ok");
  const timeMs = chain.timeMs + 1 + 5_000;
  t.equal(report(0, PRICE_LIMIT - 1, { timeMs }), "ok");
  t.equal(report(0, 102, { timeMs }), "notNewer");
  t.equal(send(Uint8Array.from([...entry(1, 7), ...entry(2, 8), ...entry(9, 9)])), "ok", "only the price of feed 2 is new and allowed");
  const prices = [1, 2].map((feed) => chain.tables.reports.get({ feed, reporter: reporterId(0) }).price);
  t.same(prices, [PRICE_LIMIT - 1, 8]);
});

t.test("X48, MK20: a report has priority only if it would store a price, under a key that its sender cannot invent", async (t) => {
  const { chain, report } = openFeedChain({ feeds: "BTC/USD:2,ETH/USD:2" });
  const claims = (index, { feeds = [1], timeMs = chain.timeMs }) => {
    const operations = slotsOf(oracles, "report", { timeMs, prices: encodePrices(feeds.map((feed) => ({ feed, price: 5 }))) });
    const payload = { chainId: chain.ledger.chainId, sender: reporterId(index), nonce: 9, expiryHeight: 99, feeMax: 0n, operations };
    const bytes = buildTransaction({ payload, sign: () => new Uint8Array(64) });
    return chain.ledger.plain.priorityClaims(bytes, 0, bytes.length);
  };
  const { timeMs } = chain;
  report(0, 100, { timeMs });
  t.equal(claims(0, { timeMs }), undefined, "not newer");
  t.equal(claims(4, {}), undefined, "no reporter");
  t.equal(claims(1, { timeMs: chain.timeMs - 5_001 }), undefined, "too old");
  const [[first], [later], [other]] = [claims(0, {}), claims(0, { feeds: [1, 77], timeMs: timeMs + 600_000 }), claims(1, {})];
  t.equal(later.key, first.key);
  t.ok(later.rank > first.rank, "after a standstill too, the newer one displaces the older");
  t.not(other.key, first.key);
});

t.test("X48, X89: a reporter of more than 16 feeds that loses the last of them has no report that fails", async (t) => {
  const { chain } = openFeedChain({ feeds: Array.from({ length: 16 }, (_, at) => `F${at}/USD:2`).join() });
  const reports = splitPrices(Array.from({ length: 18 }, (_, at) => ({ feed: at + 1, price: 5 })));
  const { timeMs } = chain;
  t.same(
    reports.map((prices) => chain.as("0").report({ timeMs, prices: encodePrices(prices) })),
    ["ok", "ok"],
  );
  t.equal(chain.queries.feeds({}).feeds.filter(({ reporters }) => reporters.some(({ price }) => price === 5)).length, 16);
});

t.test("X49: the index is the lower median of more than two thirds, and changes once a second", async (t) => {
  const { chain, second, report, index } = openFeedChain({ reporters: 6 });
  t.match(second(all(100)), { status: "stale", counted: 4, price: 0 });
  t.match(second([100, 101, 102, 103, 1, 500]), { status: "valid", counted: 6, price: 101, validMs: chain.timeMs });
  const outliers = chain.events.filter(({ name }) => name === "outlier").map(({ fields }) => fields.price);
  t.same(outliers.toSorted(), [1, 500]);
  for (const at of [0, 1, 2, 3, 4, 5]) report(at, 104);
  t.equal(index().price, 101, "not within the second");
  const statuses = Array.from({ length: 6 }, () => second().status);
  t.same(statuses, ["valid", "valid", "valid", "valid", "valid", "stale"]);
  t.match(index(), { price: 104, median: 0, counted: 0 });
  second();
  t.same(chain.events, [], "a feed that stays stale emits nothing");
});

t.test("X87: a jump is valid once two more seconds confirm it with new reports", async (t) => {
  const run = (...seconds) => {
    const { second } = openFeedChain();
    second(all(1_000));
    return seconds
      .map((price) => second(price === undefined ? [] : all(price)))
      .map(({ status, price }) => (status === "valid" ? price : status));
  };
  t.same(run(1_050, 998), [1_050, 998], "up to the limit");
  t.same(run(1_051, 1_200, 1_100), ["jumping", "jumping", 1_100]);
  t.same(run(500, 500, 990), ["jumping", "jumping", 990], "it comes back");
  t.same(run(500, 2_000, 2_000, 2_000), ["jumping", "jumping", "jumping", 2_000], "the other side begins anew");
  t.same(run(500, undefined, undefined, undefined, 500), ["jumping", "jumping", "jumping", "jumping", 500], "silence confirms nothing");
});

t.test("X88: only the venue sets a feed, and its decimals stay", async (t) => {
  const { chain, second, report } = openFeedChain();
  const set = (fields) => chain.as("venue").setFeed(changeOf(fields));
  t.equal(chain.as("0").setFeed(changeOf({})), "notApproved");
  const refused = [
    [{ symbol: "eth/usd" }, "badFeedSymbol"],
    [{ symbol: "ETH" }, "badFeedSymbol"],
    [{ decimals: 19 }, "badTerms"],
    [{ jumpPpm: 999 }, "badTerms"],
    [{ reporters: encodeReporters(reporterIds(3)) }, "badReporters"],
    [{ reporters: encodeReporters([...reporterIds(4), reporterId(0)]) }, "badReporters"],
    [{ symbol: "BTC/USD", decimals: 3 }, "decimalsFixed"],
  ];
  for (const [fields, error] of refused) t.equal(set(fields), error);
  second(all(100));
  t.equal(set({ symbol: "BTC/USD", reporters: encodeReporters(reporterIds(5).slice(1)) }), "ok");
  t.same([report(0, 100), second().counted, report(4, 100), second().counted], ["notReporter", 3, "ok", 4]);
  const reporters = encodeReporters(reporterIds(16));
  for (let feed = 2; feed <= FEEDS_MAX; feed++) set({ symbol: `F${feed}/USD`, reporters });
  t.equal(set({}), "tooManyFeeds");
  second();
  t.equal(chain.queries.feeds({}).feeds.length, FEEDS_MAX, "a full chain stays within its work");
  t.throws(() => openFeedChain({ reporters: 3 }), /different reporters/);
});

t.test("X88, X64: with a delay, the venue's key changes no reporter before it has passed", async (t) => {
  const { chain } = openFeedChain({ delayMs: 60_000 });
  t.equal(chain.as("venue").setFeed(changeOf({})), "notApproved");
  const announcement = announcementOf(venue, "announce", announcementOf(oracles, "setFeed", changeOf({})));
  t.equal(chain.send("venue", encodeLongOperation(announcement)), "ok");
  for (const ms of [20_000, 20_000, 19_999]) chain.advance(ms);
  t.equal(chain.queries.feed({ symbol: "ETH/USD" }), undefined);
  chain.advance(1);
  t.match(chain.queries.feed({ symbol: "ETH/USD" }), { feed: 2, status: "stale" });
});

t.test("X48, X49, X87, X88: the module equals its model over random operations", async (t) => {
  const stream = createStream(Number(process.env.PROPERTY_SEED ?? 1), "oracles");
  const chains = [{}, { oracles: model }].map((options) => openFeedChain({ reporters: 5, feeds: "A/B:0,C/D:0:20%", ...options }).chain);
  const seen = new Set();
  let level = 1_000;
  for (let step = 0; step < 2_000; step++) {
    if (stream.chance(0.03)) level = stream.pick([800, 950, 1_000, 1_050, 1_200]);
    const feeds = [1, 2, 3].filter(() => stream.chance(0.8));
    const prices = encodePrices(feeds.map((feed) => ({ feed, price: level + stream.pick([0, 0, 0, 1, -1, 50, -300]) })));
    const timeMs = chains[0].timeMs + stream.pick([0, 0, 0, 0, -900, -4_999, -5_000, 5_002]);
    const reporters = encodeReporters(stream.shuffled(reporterIds(7)).slice(stream.below(5)));
    const change = changeOf({ symbol: stream.pick(["A/B", "E/F", "E"]), decimals: stream.pick([0, 0, 1]), reporters });
    const [sender, gapMs, kind] = [`${stream.below(7)}`, stream.pick([300, 700, 1_000, 1_000, 2_500]), stream.below(100)];
    const act = (chain) =>
      kind < 2
        ? chain.as(kind === 0 ? "venue" : sender).setFeed(change)
        : kind < 12
          ? chain.advance(gapMs)
          : chain.as(sender).report({ timeMs, prices });
    const [got, wanted] = chains.map((chain) => [act(chain), chain.ledger.root]);
    if (`${got}` !== `${wanted}`) return t.same([got, chains[0].queries.feeds({})], [wanted, chains[1].queries.feeds({})], `step ${step}`);
    for (const each of [got[0], ...chains[0].events.map(({ name, fields }) => fields.status ?? name)]) seen.add(each);
  }
  const expected = ["valid", "jumping", "stale", "outlier", "feedSet", "notNewer", "notReporter", "reportTime", "notApproved"];
  t.same(
    expected.filter((each) => !seen.has(each)),
    [],
  );
});

const CRASH = vectorPath("markets/crash-2025-10-10-seconds.csv.gz");

// Five honest reporters each read some of the venues that traded POL. Two liars push up or down together.
t.test(
  "X49, X87, X89: the worst twenty minutes of 10 October 2025 with two liars",
  { skip: !existsSync(CRASH) && "no vectors" },
  async (t) => {
    const table = await readPriceFile(CRASH);
    const [binance, coinbase, gemini] = ["pol_binance", "pol_coinbase", "pol_gemini"];
    const trades = new Map(
      [binance, coinbase, gemini].map((name) => [name, new Map(table.series(name).map(({ atMs, price }) => [atMs, price]))]),
    );
    const sources = [[binance, coinbase, gemini], [binance, coinbase], [binance, gemini], [binance], [binance, coinbase, gemini]];
    const boards = sources.map(() => createPriceBoard({ sourcesMin: 1 }));
    const { second } = openFeedChain({ reporters: 7, feeds: "POL/USD:6:10%" });
    const counts = { valid: 0, jumping: 0, stale: 0, outside: 0 };
    let [lowest, held, heldMax] = [Infinity, 0, 0];
    for (let atMs = 40 * 60_000; atMs < 60 * 60_000; atMs += 1_000) {
      const honest = boards.map((board, index) => {
        for (const source of sources[index].filter((name) => trades.get(name).has(atMs)))
          board.note({ source, symbol: "POL/USD", price: trades.get(source).get(atMs), atMs });
        return Math.round(board.read("POL/USD", atMs).price * 1e6);
      });
      const lie = atMs % 60_000 < 30_000 ? 1 : 10_000_000;
      const { status, price } = second([...honest, lie, lie]);
      counts[status]++;
      held = status === "jumping" ? held + 1 : 0;
      heldMax = Math.max(heldMax, held);
      if (status !== "valid") continue;
      if (price < Math.min(...honest) || price > Math.max(...honest)) counts.outside++;
      lowest = Math.min(lowest, price);
    }
    t.comment(JSON.stringify({ ...counts, lowest }));
    t.match(counts, { stale: 0, outside: 0 });
    t.equal(heldMax, 2, "by changing sides the liars cause jumps between the venues' prices, and each is confirmed in two seconds");
    t.ok(lowest < 0.6 * 226_000, "the index follows the crash");
  },
);
