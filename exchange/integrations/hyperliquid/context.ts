/** What the handlers of requests, actions and streams share. */

import type { EventEmitter } from "node:events";
import type { Client } from "../../../client/modules/client.ts";
import type { Lookup } from "../orders/lookup.ts";
import type { OrderManager } from "../orders/manager.ts";
import type { Venue } from "../orders/venue.ts";
import type { Account, Chain } from "./chain.ts";
import type { Leverages } from "./leverage.ts";
import type { Listed, Listing } from "./listing.ts";
import type { ShownOrder } from "./order_views.ts";
import type { ApiVersion } from "./requests.ts";
import type { Data, Store } from "./store.ts";

export interface Context extends Account {
  /** Of the bot's key, in lower case. Clients name the account by it. */
  readonly address: string;
  /** Of the request that is being served. */
  readonly version: ApiVersion;
  readonly client: Client;
  readonly chain: Chain;
  readonly store: Store;
  readonly listing: Listing;
  readonly leverages: Leverages;
  readonly manager: OrderManager<Data>;
  /** For the orders of other programs. */
  readonly lookup: Lookup;
  readonly venueOf: (subaccount: number) => Venue;
  /** "orders" carries changes of the gateway's orders once no restart can undo them.
   *  "fill" says that one of them has traded. */
  readonly events: EventEmitter<{ orders: [readonly ShownOrder[]]; fill: [] }>;
  /** HG8: how long a response waits for the chain. */
  readonly waitMs: number;
  readonly signal: AbortSignal;
}

/** The context for a request under this version of the API (HG18). */
export const contextUnder = (context: Context, version: ApiVersion): Context => ({
  ...context,
  version,
  listing: context.listing.under[version],
});

/** How old a shared read may be. */
export const AGES_MS = { prices: 100, terms: 1_000, supplies: 60_000 } as const;

export const subaccountOf = ({ subaccounts }: Account, { isContract }: Listed): number => subaccounts[isContract ? "perp" : "spot"];

/** The promise's value, or `late` after so long. */
export async function orLate<Value, Late>(promise: Promise<Value>, ms: number, late: Late): Promise<Value | Late> {
  const { promise: timeout, resolve } = Promise.withResolvers<Late>();
  const timer = setTimeout(resolve, ms, late);
  try {
    return await Promise.race([promise, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
