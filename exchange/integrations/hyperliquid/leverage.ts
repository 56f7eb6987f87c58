/** HG6: each perpetual's leverage, and the limit that it puts on orders. */

import { leverageMaxOf } from "../../modules/margin/client/preview.ts";
import type { StoredContract } from "../../modules/margin/client/views.ts";
import { type Order, openLotsOf, termsOf } from "../orders/order.ts";
import type { Terms } from "../orders/terms.ts";
import type { Health } from "./chain.ts";
import type { Listing } from "./listing.ts";
import type { Data, Store } from "./store.ts";

export interface MarginState {
  readonly health: Pick<Health, "equity" | "positions"> | undefined;
  readonly contracts: ReadonlyMap<number, StoredContract>;
}

/** Lots: the position, which is negative if short, and the open orders of each side. */
type Exposure = Record<"size" | "buy" | "sell", number>;

export class Leverages {
  readonly #store: Store;
  readonly #listing: Listing;
  readonly #chosen: Map<number, number>;

  constructor(store: Store, listing: Listing) {
    this.#listing = listing;
    this.#store = store;
    const rows = store.all<{ market: number; leverage: number }>("SELECT * FROM leverages");
    this.#chosen = new Map(rows.map(({ market, leverage }) => [market, leverage]));
  }

  /** Until one is chosen, the chain's own check is the only limit. */
  get isChosen(): boolean {
    return this.#chosen.size > 0;
  }

  of(contract: StoredContract): number {
    // A choice outlives a change of the tick.
    const listing = this.#listing;
    const chosenFor = this.#chosen.has(contract.market)
      ? contract
      : listing.perps.findLast((each) => this.#chosen.has(each.market) && listing.successorOf(each).market === contract.market);
    return Math.min((chosenFor && this.#chosen.get(chosenFor.market)) ?? Number.POSITIVE_INFINITY, leverageMaxOf(contract));
  }

  set({ market, leverage }: Readonly<Record<"market" | "leverage", number>>): void {
    this.#store.write(() => this.#store.run("INSERT OR REPLACE INTO leverages VALUES (?, ?)", market, leverage));
    this.#chosen.set(market, leverage);
  }

  /** The grains of equity that so many lots need. */
  marginOf(contract: StoredContract, lots: number): number {
    return Math.ceil((lots * contract.mark * Number(contract.tickValue)) / this.of(contract));
  }

  /** Whether equity covers `added` beside the positions and the `live` orders, of which `replaced` makes way for it. */
  covers(
    state: MarginState,
    added: Terms,
    { live, replaced }: { live: Iterable<Order<Data>>; replaced: Order<Data> | undefined },
  ): boolean {
    const { health, contracts } = state;
    const exposures = new Map<number, Exposure>(health?.positions.map(({ market, size }) => [market, { size, buy: 0, sell: 0 }]));
    const exposureOf = (market: number): Exposure => {
      if (!exposures.has(market)) exposures.set(market, { size: 0, buy: 0, sell: 0 });
      return exposures.get(market) as Exposure;
    };
    for (const order of live) {
      const terms = termsOf(order);
      if (terms !== undefined && reserves(order)) exposureOf(terms.market)[terms.side] += reservedLotsOf(order);
    }
    const own = exposureOf(added.market);
    const before = worstOf(own);
    own[added.side] += added.size - (replaced !== undefined && reserves(replaced) ? reservedLotsOf(replaced) : 0);
    if (worstOf(own) <= before) return true;
    const needs = [...exposures].map(([market, exposure]) => {
      const contract = contracts.get(market);
      return contract === undefined ? 0 : this.marginOf(contract, worstOf(exposure));
    });
    return needs.reduce((sum, need) => sum + need, 0) <= (health?.equity ?? 0);
  }
}

/** X35: open orders count as if all buys or all sells had filled. */
const worstOf = ({ size, buy, sell }: Exposure): number => Math.max(size + buy, sell - size);

/** While a change is under way, either size may be the one that trades. */
const reservedLotsOf = (order: Order<Data>): number => Math.max(openLotsOf(order), (order.request?.terms?.size ?? 0) - order.filledLots);

/** X70: reduce-only orders and waiting triggers need no margin. */
function reserves(order: Order<Data>): boolean {
  const terms = termsOf(order);
  return terms !== undefined && !terms.isReduceOnly && (terms.trigger === undefined || order.placement?.firedId !== undefined);
}
