/** What the summary of a testnet says of its markets. */

import t from "tap";
import type { TransactionHash } from "../../../../types/ids.ts";
import type { ChainEvent } from "../../../client/events.ts";
import { createMarketTally } from "../sim/testnet/tally.ts";

const receipt = (hash: string, operationCodes: readonly number[]) => ({ type: "receipt", hash, operationCodes }) as ChainEvent;
const FILL = { type: "fill", price: 1_000, size: 2_000, buyer: { owner: "maker", id: 7 }, seller: { owner: "taker", id: 7 } } as ChainEvent;

t.test("createMarketTally: refused quotes and those of others do not count, and an order waits until its first trade", async (t) => {
  const tally = createMarketTally();
  tally.noteSent({ type: "quotes", hash: "a" as TransactionHash }, 1_000);
  tally.noteSent({ type: "transfer", hash: "b" as TransactionHash }, 1_010);
  tally.noteSent({ type: "order", owner: "taker", id: 7 }, 1_020);
  for (const event of [receipt("a", [0, 0, 74, 0]), receipt("b", [0]), receipt("c", [0, 0]), FILL]) tally.noteEvent(event, 1_100);
  tally.noteEvent(FILL, 1_500);
  t.strictSame(tally.summary(), {
    orders: 0,
    fills: 2,
    volume: 4,
    quotesPerSecond: 4,
    latestQuotesPerSecond: 4,
    medianMs: { quote: 100, transfer: 90, fill: 80 },
  });
});

t.test("createMarketTally: the latest rate is that of the last ten seconds, also where quotes ended before", async (t) => {
  const tally = createMarketTally();
  for (const [hash, atMs, quotes] of [
    ["a", 0, 300],
    ["b", 9_000, 40],
    ["c", 15_000, 60],
  ] as const) {
    tally.noteSent({ type: "quotes", hash: hash as TransactionHash }, atMs);
    tally.noteEvent(receipt(hash, new Array<number>(1 + quotes).fill(0)), atMs);
  }
  tally.noteEvent(FILL, 20_000);
  t.match(tally.summary(), { quotesPerSecond: 20, latestQuotesPerSecond: 6 });
});
