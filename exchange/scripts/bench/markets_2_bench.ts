/** What version 2 of the markets costs beside version 1, in turns within one run, and what a full auction costs (X71). All times are CPU
 *  time, with events, checks and root. Run: node exchange/scripts/bench/markets_2_bench.ts */

import process from "node:process";
import { medianOf } from "../../../scripts/bench/harness.ts";
import { loadHasher } from "../../../scripts/bench/ledger_bench.ts";
import { MARKET_OPERATION_KINDS as KINDS, ORDER_OPTIONS } from "../../../types/markets/market_operation.ts";
import { MARKET_LIMITS } from "../../modules/markets/limits.ts";
import { byMaker, type Fields, fillBook, MAKERS, type MarketsFigures, MarketsFixture, MIDDLE, measure } from "./markets_bench.ts";

const TURNS = 6;
const AUCTIONS = 9;

type Hasher = Awaited<ReturnType<typeof loadHasher>>;

/** By operation: the microseconds of version 1, and the time of version 2 as a multiple of it. */
function compareVersions(hasher: Hasher) {
  const fixtures = [1, 2].map((version) => new MarketsFixture(3 + MAKERS, hasher, version));
  for (const fixture of fixtures) fillBook(fixture, { orders: 1_000, firstMaker: MAKERS + 1 });
  fixtures.forEach(measure);
  const turns = Array.from({ length: TURNS }, (_, turn) => {
    // The one that runs first inherits the other's garbage.
    const figures = turn % 2 === 0 ? fixtures.map(measure) : fixtures.toReversed().map(measure).reverse();
    return figures as [MarketsFigures, MarketsFigures];
  });
  const of = (name: keyof MarketsFigures) => ({
    firstUs: medianOf(turns.map(([first]) => first[name])),
    secondOverFirst: medianOf(turns.map(([first, second]) => second[name] / first[name])),
  });
  return { place: of("placeUs"), cancel: of("cancelUs"), quote: of("quoteUs"), fill: of("fillUs") };
}

/** 8,192 orders on each side rest in two blocks, at 1,000 prices and with unequal sizes. The block of the auction fills nearly all. */
function measureAuction(hasher: Hasher) {
  const fixture = new MarketsFixture(3 + MAKERS, hasher, 2);
  const orderOf =
    (isSell: boolean) =>
    (maker: number, index: number): Fields => {
      const distance = (maker * 61 + index * 17) % 1_000;
      const options = ORDER_OPTIONS.immediateOrCancel | (isSell ? ORDER_OPTIONS.sell : 0);
      const size = 100 + ((maker * (isSell ? 7 : 11) + index) % 97);
      return { kind: KINDS.place, options, price: isSell ? MIDDLE - distance : MIDDLE + distance, size, last: 2 * index + Number(isSell) };
    };
  const auctions = Array.from({ length: AUCTIONS }, () => {
    // A block of the bench lasts 1 ms, so the auction is due in the third block after this one.
    fixture.runEncoded(0, [{ type: "marketSet", market: 1, state: "open", batchMs: 3 }]);
    for (const isSell of [false, true]) fixture.run(byMaker(fixture, orderOf(isSell)));
    return fixture.run([]);
  });
  const fills = medianOf(auctions.map((auction) => auction.fills));
  if (fills < 0.95 * MARKET_LIMITS.auctionTradesMax) throw new Error(`the auction of the bench is not full: ${fills} trades`);
  return { fills, blockMs: medianOf(auctions.map(({ us }) => us / 1_000)) };
}

export async function benchMarkets2() {
  const hasher = await loadHasher();
  return { ...compareVersions(hasher), auction: measureAuction(hasher) };
}

if (import.meta.main) {
  const report = await benchMarkets2();
  process.stdout.write(`${JSON.stringify(report, (_, value) => (typeof value === "number" ? Number(value.toPrecision(3)) : value), 2)}\n`);
}
