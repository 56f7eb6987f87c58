/** Keeps the chain's assets and markets up to date while a component shows them. */

import { useEffect } from "preact/hooks";
import { type Catalog, catalogOf, fetchCatalog } from "../catalog.ts";
import { createRouteCaller } from "../route_caller.ts";
import { after, whileSeen } from "./attention.ts";
import { createStore, useStore } from "./store.ts";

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
    const ending = new AbortController();
    let callOff: (() => void) | undefined;
    const poll = async (): Promise<void> => {
      const response = await fetchCatalog(call, ending);
      if (ending.signal.aborted) return;
      known.set(response.ok ? adapt(response.value) : (known.value ?? EMPTY));
      callOff = after(whileSeen(EVERY_MS), () => void poll());
    };
    void poll();
    return () => {
      callOff?.();
      ending.abort();
    };
  }, [node]);
  return useStore(known);
}
