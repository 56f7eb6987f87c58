/** Describes the server of this page: which nodes the page may query, and whether it can control a testnet. */

import { integerOf, type JsonObject, listOf, objectOf, textOf } from "../json.ts";
import { ask } from "./ask.ts";

export interface Site {
  /** The URL prefixes before `/v1`, by validator index if there are several. */
  readonly nodes: readonly string[];
  readonly testnet: "live" | "run" | undefined;
  readonly hasFaucet: boolean;
  /** Tells apart the testnets that have run at one address, since they may have the same chain id. */
  readonly startedMs: number | undefined;
  /** The token that authorizes fault injection. */
  readonly token: string | undefined;
  /** This tab has a token, but that of an earlier testnet at this address. */
  readonly hasOldToken: boolean;
  /** The strategies that the testnet's Byzantine validators support. */
  readonly strategies: readonly string[];
  /** The dashboards of all clusters of a testnet that has several, and the index of this one. */
  readonly clusters: readonly string[];
  readonly cluster: number | undefined;
}

const NODES_MAX = 1_024;
const STRATEGIES_MAX = 256;
const AGAIN_MS = 1_000;
const TOKEN = "sealstone-token";
/** The `startedMs` of the testnet for which this tab got its token. */
const TOKEN_OWNER = "sealstone-token-owner";

/** The token arrives in the URL fragment, which browsers do not send. It is removed from there, so that a copied URL does not leak it.
 *  False if the address has none. */
function takeToken(replacement: string): boolean {
  const [, given] = /^#token=([0-9a-f]{64})$/.exec(location.hash) ?? [];
  if (given === undefined) return false;
  sessionStorage.setItem(TOKEN, given);
  sessionStorage.removeItem(TOKEN_OWNER);
  history.replaceState(null, "", replacement);
  return true;
}

/** A proxy may withhold the file. The page then shows the node that serves it. */
async function fetchSite(): Promise<JsonObject | undefined> {
  for (;;) {
    const response = await fetch("site.json").catch(() => undefined);
    if (response !== undefined && response.status < 500) return objectOf(await response.json().catch(() => undefined));
    await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
  }
}

export async function readSite(): Promise<Site> {
  takeToken("#/");
  // In a tab that is open already, the printed address changes only the fragment. The tab stays on its page.
  addEventListener("hashchange", ({ oldURL }) => takeToken(new URL(oldURL).hash || "#/") && location.reload());
  const json = await fetchSite();
  const token = sessionStorage.getItem(TOKEN) ?? undefined;
  const owner = sessionStorage.getItem(TOKEN_OWNER) ?? String(json?.startedMs);
  if (token !== undefined) sessionStorage.setItem(TOKEN_OWNER, owner);
  const hasOldToken = token !== undefined && owner !== String(json?.startedMs);
  const nodes = listOf(json?.nodes, textOf, NODES_MAX) ?? ["."];
  const testnet = json?.testnet === "live" || json?.testnet === "run" ? json.testnet : undefined;
  const strategies = listOf(json?.strategies, textOf, STRATEGIES_MAX) ?? [];
  return {
    nodes,
    testnet,
    strategies,
    // The links carry the token, so they lead only to this machine.
    clusters: (listOf(json?.clusters, textOf, NODES_MAX) ?? []).filter((url) => /^http:\/\/127\.0\.0\.1:\d+$/.test(url)),
    cluster: integerOf(json?.cluster),
    hasFaucet: json?.faucet === true,
    startedMs: integerOf(json?.startedMs),
    token: testnet === "live" && !hasOldToken ? token : undefined,
    hasOldToken,
  };
}

/** Reloads the page if another testnet has taken this one's address. Against the old chain, its nodes' data would look invalid. */
export async function reloadIfReplaced({ startedMs }: Site): Promise<void> {
  if (startedMs === undefined) return;
  const json = objectOf(await ask("site.json"));
  if (json !== undefined && json.startedMs !== startedMs) location.reload();
}
