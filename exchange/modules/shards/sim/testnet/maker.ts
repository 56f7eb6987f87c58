/** A maker of the testnet. It replaces orders that never trade, so each of its cancels must find its order, on whichever shard. */

import type { Client } from "../../../../../client/modules/client.ts";
import type { Senders } from "../../../../../testnet/modules/senders.ts";
import { cancelOrder, type NewOrder, placeOrder } from "../../../../client/market_operations.ts";
import { FIRST_PRICE } from "../../../../testnet/market_parameters.ts";

export interface MakerTally {
  cancels: number;
  /** Cancels that did not find their order. */
  missed: number;
  /** New orders that lacked money on their market's shard. */
  unfunded: number;
}

/** The ids of the orders that stay are below this. */
export const CHURN_ID_FIRST = 1_000_000;
const EVERY_MS = 200;
const BATCH_MAX = 200;
const SIZE = 2_000;
const TRADE_LIFE_MS = 3_000;

/** Away from the middle, at 50 prices on each side, so that many orders of several makers share a price. */
export function restingOrder(market: number, id: number): NewOrder {
  const [isSell, distance] = [id % 2 === 1, 10 + ((id >> 1) % 50)];
  const price = FIRST_PRICE + (isSell ? distance : -distance);
  return { market, id, side: isSell ? "sell" : "buy", price, size: SIZE + (id % 7), mode: "postOnly" };
}

export interface MakerOptions {
  readonly client: Client;
  readonly market: number;
  /** In each transaction it also buys or sells at the middle, from a maker of the other side. */
  readonly side: NewOrder["side"];
  readonly operationsPerSecond: () => number;
  readonly tally: MakerTally;
}

/** Returns the ids of its orders that are known to rest. The array changes until the senders stop. */
export function startMaker(senders: Senders, { client, market, side, operationsPerSecond, tally }: MakerOptions): readonly number[] {
  const open: number[] = [];
  // Order ids count for the subaccount, across its markets.
  let nextId = market * 1_000 * CHURN_ID_FIRST;
  let lastMs = Date.now();
  /** Of a transaction without a result. They would pile up until the maker has too many orders, which a move then ends (SH5). */
  let unknown: readonly number[] = [];
  const cancelsOf = (ids: readonly number[]) => ids.map((id) => cancelOrder({ market, id }));
  senders.repeat(EVERY_MS, async () => {
    if (unknown.length > 0 && !(await senders.send(client, cancelsOf(unknown)))?.results.length) return;
    unknown = [];
    const count = Math.min(BATCH_MAX, Math.floor((operationsPerSecond() * (Date.now() - lastMs)) / 2_000));
    if (count === 0) return;
    lastMs = Date.now();
    // Without a result, these orders are no longer known to rest or to have ended.
    const cancelled = open.splice(0);
    const placed = Array.from({ length: count }, () => nextId++);
    const receipt = await senders.send(client, [
      ...cancelsOf(cancelled),
      ...placed.map((id) => placeOrder(restingOrder(market, id))),
      placeOrder({ market, id: nextId++, side, price: FIRST_PRICE, size: SIZE, tillMs: Date.now() + TRADE_LIFE_MS }),
    ]);
    const results = receipt?.results ?? [];
    if (results.length === 0) {
      unknown = [...cancelled, ...placed];
      return;
    }
    tally.cancels += cancelled.length;
    tally.missed += cancelled.filter((_, at) => results[at] !== "ok").length;
    tally.unfunded += results.filter((name) => name === "freeTooLow").length;
    open.push(...placed.filter((_, at) => results[cancelled.length + at] === "ok"));
  });
  return open;
}
