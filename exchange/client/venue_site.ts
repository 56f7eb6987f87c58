/** LG6: `venue.json`, which `sealstone site` writes and the customers' site reads. It comes from the same origin as the page's scripts, so
 *  the page trusts it, and takes none of it from a node. */

import type { Checkpoint } from "../../client/validator_sets.ts";
import type { ChainId } from "../../types/ids.ts";
import { type Catalog, isSettled, type MarketInfo } from "./catalog.ts";

export const VENUE_JSON = "venue.json";

export interface VenueJson {
  readonly name: string;
  /** Where the site is served, such as "https://trade.example". Logins are derived from it, so it can never change. */
  readonly origin: string;
  /** LG3: other pages could use the site's passkeys, so it offers no new ones. */
  readonly hasSubdomains?: true;
  /** The accent colour for each scheme, as "#rrggbb". */
  readonly colours: Readonly<Record<"light" | "dark", string>>;
  readonly chainId: ChainId;
  /** Absent while the validator set is fixed, since the chain id then names it. */
  readonly checkpoint?: Checkpoint;
  /** URLs without `/v1`, in the order in which they are tried. */
  readonly nodes: readonly string[];
  /** The names of the active modules. */
  readonly modules: readonly string[];
  /** Absent on a chain without custody. */
  readonly custody?: CustodyTerms;
  readonly catalog: Catalog;
}

export interface CustodyTerms {
  readonly evmChainId: number;
  readonly contract: string;
  readonly asset: number;
  /** Of the module. The wallet refuses a deposit that this version would not credit. */
  readonly version: number;
}

/** The pinned markets with what changes from block to block, which is a node's word. A market that was listed later is left out, and so is
 *  a contract that has been settled. */
export function withLiveState(pinned: Catalog, live: Catalog | undefined): Catalog {
  const byNumber = new Map(live?.markets.map((each) => [each.market, each]));
  const markets = pinned.markets.flatMap((terms): MarketInfo[] => {
    const now = byNumber.get(terms.market);
    if (now === undefined) return [terms];
    const { state, bid, ask, conditions } = now;
    return isSettled(now) ? [] : [{ ...terms, state, bid, ask, ...(conditions && { conditions }) }];
  });
  return { ...pinned, markets };
}
