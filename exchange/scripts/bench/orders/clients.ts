/** One client of the public SDK for each key, as 64 separate bots would have. */

import type { Operation } from "../../../../types/transactions/transaction.ts";
import { batchSenderOf } from "./batches.ts";
import type { SendOrder } from "./load.ts";
import type { ClientKind } from "./steps.ts";
import { describeResult, type Key, MARKET, REQUEST_DEADLINE_MS, type Venue } from "./venue.ts";

/** The same order in ticks and lots, and in decimals. */
const TERMS = { market: MARKET.market, price: 100_000, size: 200 } as const;
const DECIMAL_TERMS = { market: MARKET.market, price: "100", size: "0.2" } as const;
const BUYS: Partial<Record<ClientKind, object>> = {
  buy: {},
  provenOpenBuy: { sealed: false, prove: true },
  openBuy: { sealed: false, prove: false, deposit: false },
};

let lastId = 0;

export const nextOrder = ({ sdk }: Venue, { side }: Key): readonly Operation[] => [sdk.placeOrder({ ...TERMS, side, id: ++lastId })];

/** Returns a function that gives the senders of a kind. They are kept, so later steps find them connected. */
export function createSenders(venue: Venue): (kind: ClientKind) => readonly SendOrder[] {
  const { sdk, chainId, keys, urls } = venue;
  const clients = keys.map(({ account, node }) =>
    sdk.createClient({ url: urls[node], chainId, account, requestDeadlineMs: REQUEST_DEADLINE_MS }).use(sdk.markets),
  );
  const made = new Map<ClientKind, readonly SendOrder[]>();

  function buyerOf(key: Key, at: number, how: object): SendOrder {
    const { markets } = clients[at] as (typeof clients)[number];
    return async () => {
      const { status } = await markets[key.side]({ ...DECIMAL_TERMS, id: ++lastId, ...how });
      if (status === "accepted") throw new Error("the order came back without its status and fills");
    };
  }

  function traderOf(key: Key, kind: ClientKind): SendOrder {
    const connection = { baseUrl: urls[key.node] as string, deadlineMs: REQUEST_DEADLINE_MS, orderLinks: kind !== "http" };
    const options = {
      rpc: sdk.createRpc(connection),
      chainId,
      account: key.account,
      joinOrders: kind === "joined" || kind === "sealedJoined",
    };
    const isSealed = kind === "sealed" || kind === "sealedJoined";
    const trader = sdk.createTrader(options);
    return async () => {
      const result = await trader.send(nextOrder(venue, key), { isSealed });
      if (result.type !== "executed" || result.status.code !== 0) throw new Error(describeResult(result));
    };
  }

  function senderOf(kind: ClientKind, key: Key, at: number): SendOrder {
    if (kind === "batch") return batchSenderOf(venue, key);
    const how = BUYS[kind];
    return how === undefined ? traderOf(key, kind) : buyerOf(key, at, how);
  }

  return (kind) => {
    const senders = made.get(kind) ?? keys.map((key, at) => senderOf(kind, key, at));
    made.set(kind, senders);
    return senders;
  };
}
