/** Keeps the chain's assets up to date while a component shows them. */

import { useEffect } from "preact/hooks";
import { type AssetCatalog, fetchAssetCatalog } from "../catalog.ts";
import { nodeLacks } from "../http.ts";
import { type CallRoute, createRouteCaller } from "../route_caller.ts";
import { whyFailed } from "./ask.ts";
import { noteFailure } from "./source.tsx";
import { createStore, useStore } from "./store.ts";
import { watch } from "./watch.ts";

export const CATALOG_EVERY_MS = 5_000;

/** All nodes of a page have one chain. The last catalog stays while they are down. */
const known = createStore<AssetCatalog | undefined>(undefined);

export const callerOf = (node: string): CallRoute =>
  createRouteCaller({ baseUrl: new URL(node, document.baseURI).href, deadlineMs: CATALOG_EVERY_MS });

/** Undefined until the first response. Empty for a chain without a ledger. Without a `node`, it sends no requests. */
export function useAssets(node: string | undefined): AssetCatalog | undefined {
  useEffect(() => {
    if (node === undefined) return undefined;
    const request = {};
    const poll = async (signal: AbortSignal): Promise<boolean> => {
      const response = await fetchAssetCatalog(callerOf(node), { signal });
      if (signal.aborted) return true;
      if (response.ok) known.set(response.value);
      else if (nodeLacks(response)) known.set(known.value ?? { feeAsset: 0, assets: [] });
      noteFailure(request, response.ok || known.value !== undefined ? undefined : whyFailed(response.failure));
      return response.ok;
    };
    const end = watch({ topics: [], onPushed: () => false, poll, everyMs: CATALOG_EVERY_MS });
    return () => {
      end();
      noteFailure(request, undefined);
    };
  }, [node]);
  return useStore(known);
}
