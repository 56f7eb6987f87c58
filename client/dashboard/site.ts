/** Where this page is from: which nodes it may ask, and whether there is a testnet that it can break. */

import { listOf, objectOf, textOf } from "../json.ts";
import { ask } from "./ask.ts";

export interface Site {
  /** What stands in front of `/v1`, by validator where there are several. */
  readonly nodes: readonly string[];
  readonly testnet: "live" | "run" | undefined;
  /** Whoever has it may break the testnet. */
  readonly token: string | undefined;
  /** What its Byzantine validators can do. */
  readonly strategies: readonly string[];
}

const NODES_MAX = 1_024;
const STRATEGIES_MAX = 256;
const TOKEN = "sealstone-token";

/** The token comes in the part of the address that is sent to nobody. It is taken out of there, so that a copied address gives nothing away. */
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
  return { nodes, testnet, strategies, token: testnet === "live" ? token : undefined };
}
