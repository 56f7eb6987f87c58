/** The depth stream: a book plus the depth events after it gives the later book. */

import t from "tap";
import { ClientError } from "../../../../client/modules/errors.ts";
import { createFollowers } from "../../../../node/events/followers.ts";
import { fc } from "../../../../test/support/seeded.ts";
import { BookCopy, followDepth } from "../../../client/markets/depth.ts";
import { DepthLog } from "../node/depth_log.ts";
import { node } from "../node/index.ts";
import { cancel, cancelAll, MARKET, MarketFixture, order, quote, rests, TRADERS } from "./market_fixture.ts";

function loggedFixture(limits = { heightsMax: 8, levelsMax: 1_000 }) {
  const fixture = new MarketFixture().open();
  const log = new DepthLog(fixture.ledger, limits);
  const run = (...open) => {
    fixture.run({ open });
    log.note({ height: fixture.ledger.height, timeMs: fixture.timeMs }, fixture.markets);
    return log.at(fixture.ledger.height);
  };
  const bookOf = (depth) => ({ height: fixture.ledger.height, ...fixture.markets.book({ market: MARKET, depth }) });
  return { fixture, log, run, bookOf };
}

t.test("X61: BookCopy: under random trading it equals the book, or says that it knows too few prices", async (t) => {
  const id = fc.integer({ min: 1, max: 30 });
  const price = fc.integer({ min: 94, max: 106 });
  const size = fc.integer({ min: 2, max: 9 });
  const operation = fc.oneof(
    { weight: 5, arbitrary: fc.tuple(id, fc.constantFrom("buy", "sell"), price, size).map((fields) => order(...fields)) },
    { weight: 2, arbitrary: fc.tuple(price, size).map(([bid, lots]) => quote(bid - 3, lots, bid + 3, lots)) },
    { weight: 2, arbitrary: id.map((each) => cancel(each)) },
    { weight: 1, arbitrary: fc.constant(cancelAll()) },
  );
  const blocks = await fc.sample(fc.array(fc.tuple(fc.constantFrom(...TRADERS), operation), { maxLength: 8 }), { numRuns: 400, seed: 1 });
  const { run, bookOf } = loggedFixture();
  run([TRADERS[0], ...[1, 2, 3].map((id) => rests(id, "buy", 100 - id, 10))]);
  const whole = new BookCopy(bookOf(100), 100);
  const levelsOf = (book) => JSON.stringify([book.bids, book.asks]);
  let cut = new BookCopy(bookOf(3), 3);
  let readAgain = 0;
  let wrong = 0;
  for (const [at, block] of blocks.entries()) {
    for (const event of run(...block)) for (const copy of [whole, cut]) copy.apply(event);
    if (cut.top(2) === undefined) readAgain++;
    if (cut.top(2) === undefined || at % 10 === 0) cut = new BookCopy(bookOf(3), 3);
    if (levelsOf(whole.top(100)) !== levelsOf(bookOf(100)) || levelsOf(cut.top(2)) !== levelsOf(bookOf(2))) wrong++;
  }
  t.equal(wrong, 0);
  t.ok(readAgain > 3 && readAgain < 100, `read again ${readAgain} times`);
});

t.test("X61: DepthLog: forgets the oldest blocks, and knows none across a block that it missed", async (t) => {
  const { fixture, log, run } = loggedFixture({ heightsMax: 3, levelsMax: 4 });
  const firstOf = (types, history?) => node.topics.firstHeight({ current: { depth: log, streamed: history } }, types);
  t.equal(log.first, 3, "before any block");
  for (let count = 0; count < 5; count++) t.same(run(), []);
  t.same(
    [fixture.ledger.height, firstOf(["depth"]), firstOf(["depth", "fill"], { first: 6 }), firstOf(["fill"], { first: 1 })],
    [7, 5, 6, 1],
  );
  t.equal(firstOf(["fill"]).status, 404);
  const [event] = run([TRADERS[0], ...[1, 2, 3, 4, 5].map((id) => rests(id, "buy", 90 + id, 10))]);
  t.same([event.bids.map(({ price }) => price), log.first], [[95, 94, 93, 92, 91], 8], "too many levels");
  fixture.run({});
  t.equal(log.first, 10);
  run();
  t.same([log.first, log.at(8)], [10, []]);
});

t.test("X61: createFollowers: a follower whose next height is forgotten is disconnected, and skips nothing", async (t) => {
  const followers = createFollowers({
    followersMax: 1_024,
    source: { eventsAt: () => t.fail("read") },
    heights: () => ({ executedHeight: 9, oldestHeight: 1 }),
  });
  const filter = { types: ["depth"], filters: [] };
  await new Promise((end) =>
    followers.add({ address: "", from: 3, filter, isHeld: (height) => height >= 4, connection: { isReady: true, end } }),
  );
  t.equal(followers.count, 0);
});

t.test("X61: followDepth: reads the book again after a refused stream, and gives up on nodes without one", async (t) => {
  const { run, bookOf } = loggedFixture();
  const asset = { decimals: 0, grainDigits: 0 };
  const asked = [];
  const client = {
    read: async (request) => request({ book: ({ depth }) => bookOf(depth) }),
    async *watch({ from }) {
      const events = run([TRADERS[0], rests(asked.push(from), "sell", 100, 10)]);
      if (asked.length === 1) yield { type: "depth", ...events[0] };
      throw new ClientError("refused", { type: "read", reason: "notFound", advice: "" });
    },
  };
  const market = async () => ({ market: MARKET, base: asset, quote: asset, lot: 1, tickValue: 1 });
  const sizes = [];
  await t.rejects(async () => {
    for await (const { asks } of followDepth({ client, market }, MARKET)) sizes.push(asks[0]?.size);
  }, /refused/);
  t.same(asked, [3, 4, 5, 6]);
  t.same(sizes, [undefined, "10", "20", "30"]);
});
