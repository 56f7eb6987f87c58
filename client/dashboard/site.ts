/** Describes the server of this page: which nodes the page may query, and whether it can control a testnet. */

import { integerOf, listOf, objectOf, textOf } from "../json.ts";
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
  /** The strategies that the testnet's Byzantine validators support. */
  readonly strategies: readonly string[];
  /** The dashboards of all clusters of a testnet that has several, and the index of this one. */
  readonly clusters: readonly string[];
  readonly cluster: number | undefined;
}

const NODES_MAX = 1_024;
const STRATEGIES_MAX = 256;
const TOKEN = "sealstone-token";

/** The token arrives in the URL fragment, which browsers do not send. It is removed from there, so that a copied URL does not leak it. */
function takeToken(): string | undefined {
  const [, given] = /^#token=([0-9a-f]{64})$/.exec(location.hash) ?? [];
  if (given !== undefined) {
    sessionStorage.setItem(TOKEN, given);
    history.replaceState(null, "", "#/");
  }
  return sessionStorage.getItem(TOKEN) ?? undefined;
}

export async function readSite(): Promise<Site> {
  const token = takeToken();
  const json = objectOf(await ask("site.json"));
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
    token: testnet === "live" ? token : undefined,
  };
}

/** Reloads the page if another testnet has taken this one's address. Against the old chain, its nodes' data would look invalid. */
export async function reloadIfReplaced({ startedMs }: Site): Promise<void> {
  if (startedMs === undefined) return;
  const json = objectOf(await ask("site.json"));
  if (json !== undefined && json.startedMs !== startedMs) location.reload();
}
