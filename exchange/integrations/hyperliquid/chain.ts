/** What the gateway reads from a node about markets and the account. Frequent reads are shared for a moment. All methods throw
 *  ClientError. */

import type { Client } from "../../../client/modules/client.ts";
import type { AccountId } from "../../../types/ids.ts";
import { accountRoute } from "../../../types/rpc/chain.ts";
import { MarginContext } from "../../modules/margin/client/context.ts";
import { feeTiersOf } from "../../modules/margin/client/fees.ts";
import type { Output, StoredContract } from "../../modules/margin/client/views.ts";
import { agentsRoute, tickersRoute } from "../../types/markets/history_routes.ts";
import type { Listing } from "./listing.ts";
import type { Store } from "./store.ts";

export type Health = Output<"health">;

export interface Account {
  readonly owner: AccountId;
  readonly subaccounts: Readonly<Record<"spot" | "perp", number>>;
}

/** A read whose result serves all callers until it is `ms` old. A failure is not kept. */
export class Shared<Value> {
  readonly #read: () => Promise<Value>;
  #last: { readonly value: Promise<Value>; readonly atMs: number } | undefined;

  constructor(read: () => Promise<Value>) {
    this.#read = read;
  }

  within(ms: number): Promise<Value> {
    const atMs = performance.now();
    if (this.#last !== undefined && atMs - this.#last.atMs < ms) return this.#last.value;
    const last = { value: this.#read(), atMs };
    this.#last = last;
    last.value.catch(() => this.#last === last && this.forget());
    return last.value;
  }

  forget(): void {
    this.#last = undefined;
  }
}

export function chainOf(client: Client, given: Account & { readonly listing: Listing; readonly store: Store }) {
  const { owner, subaccounts, listing, store } = given;
  const margin = new MarginContext(client);
  // A chain without perpetuals may lack their module.
  const hasPerps = (): boolean => listing.perps.length > 0;
  return {
    /** Brings the listing up to date. */
    catalog: new Shared(async () => {
      const catalog = await margin.readCatalog();
      if (listing.update(catalog)) await store.committed();
      return catalog;
    }),
    /** Of the last block, from the shortest response that has it. */
    timeMs: new Shared(async () => (await client.read((rpc) => rpc.call(agentsRoute, { id: owner }))).timeMs),
    tickers: new Shared(async () => byMarket((await client.read((rpc) => rpc.call(tickersRoute, {}))).tickers)),
    /** By asset, the smallest units that its issuer has issued. */
    supplies: new Shared(async () => {
      const supplies = new Map<number, bigint>();
      for (const { asset, issuer } of listing.tokens.slice(1)) {
        const { record } = await client.read((rpc) => rpc.call(accountRoute, { id: issuer, asset }));
        supplies.set(asset, record === null ? 0n : record.debitsPosted - record.creditsPosted);
      }
      return supplies;
    }),
    contracts: new Shared(async () => byMarket<StoredContract>(hasPerps() ? await margin.contracts() : [])),
    /** Undefined while the subaccount holds no margin in the gateway's quote asset. */
    health: new Shared(async (): Promise<Health | undefined> => {
      const health = hasPerps() ? await margin.health({ owner, subaccount: subaccounts.perp }) : undefined;
      return health?.asset === listing.quote.asset ? health : undefined;
    }),
    feeTiers: async () => (hasPerps() ? feeTiersOf(margin, { owner, subaccount: subaccounts.perp }) : undefined),
    subaccount: (number: number) => margin.subaccount({ owner, number }),
  };
}

export type Chain = ReturnType<typeof chainOf>;

const byMarket = <Row extends { readonly market: number }>(rows: readonly Row[]): ReadonlyMap<number, Row> =>
  new Map(rows.map((row) => [row.market, row]));
