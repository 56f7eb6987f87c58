/** Keeps the chain's assets and markets up to date while a component shows them. */

import { useEffect } from "preact/hooks";
import { createStore, useStore } from "../../../client/dashboard/store.ts";
import { watch } from "../../../client/dashboard/watch.ts";
import { createRouteCaller } from "../../../client/route_caller.ts";
import { marketsRoute } from "../../types/markets/routes.ts";
import { type Catalog, catalogOf, fetchCatalog } from "../catalog.ts";

const EVERY_MS = 5_000;
const EMPTY = catalogOf({ feeAsset: 0, assets: [] }, undefined);

/** All nodes of a page have one chain. The last catalog stays while they are down. */
const known = createStore<Catalog | undefined>(undefined);

let adapt = (live: Catalog): Catalog => live;

/** LG6: gives all components the catalog of `pinned`, which gets what the node has reported, if anything. */
export function pinCatalog(pinned: (live: Catalog | undefined) => Catalog): void {
  adapt = pinned;
  known.set(pinned(undefined));
}

/** Undefined until the first response. Empty for a chain without a ledger. Without a `node`, it sends no requests. */
export function useCatalog(node: string | undefined): Catalog | undefined {
  useEffect(() => {
    if (node === undefined) return undefined;
    const call = createRouteCaller({ baseUrl: new URL(node, document.baseURI).href, deadlineMs: EVERY_MS });
    const poll = async (signal: AbortSignal): Promise<boolean> => {
      const response = await fetchCatalog(call, { signal });
      if (!signal.aborted) known.set(response.ok ? adapt(response.value) : (known.value ?? EMPTY));
      return response.ok;
    };
    // A page with a feed has pinned its assets.
    const onPushed = ([json]: readonly unknown[]): boolean => {
      const list = marketsRoute.response.read(json);
      if (list === undefined || known.value === undefined) return false;
      known.set(adapt(catalogOf(known.value, list)));
      return true;
    };
    return watch({ topics: [marketsRoute.path], onPushed, poll, everyMs: EVERY_MS });
  }, [node]);
  return useStore(known);
}
