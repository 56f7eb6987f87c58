/** A recorded network of four validators, with the stores of three and an indexer's `index.sqlite`. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Test } from "tap";
import { createClient } from "../../client/index.ts";
import { blockOfAll, type LocalNode, startLocal, until } from "../support/local_nodes.ts";
import { runSealstone } from "../support/run_sealstone.ts";
import { moveToFreePorts } from "./released_network.ts";

export const configOf = (directory: string, index: number): string => join(directory, `v${index}`, "config.json");

export const accountsOf = (directory: string) => JSON.parse(readFileSync(join(directory, "accounts.json"), "utf8")).accounts;

export async function startThree(t: Test, directory: string): Promise<LocalNode[]> {
  await moveToFreePorts([0, 1, 2, 3].map((index) => configOf(directory, index)));
  // Three of the four validators, so each one's votes are needed.
  const nodes: LocalNode[] = [];
  for (const index of [0, 2, 3]) nodes.push(await startLocal(t, configOf(directory, index)));
  return nodes;
}

/** `index run --once` prints the cursor that it found, and the one that it leaves. */
export async function continueIndex(t: Test, directory: string, node: LocalNode, heights: { from: number; toMin: number }): Promise<void> {
  const words = ["--sqlite", join(directory, "index.sqlite"), "--node", node.rpcUrl];
  const { code, stdout, stderr } = await runSealstone("index", "run", "--once", "--text", ...words);
  t.equal(code, 0, "index run", { stderr });
  const printed = [...stdout.matchAll(/The index is at height (\d+)/g)].map(([, height]) => Number(height));
  t.equal(printed[0], heights.from, "the index continues from the release's cursor");
  t.ok(printed.at(-1) >= heights.toMin, "it reaches the chain's end");
}

const falseIfStale = (error) => (error.reason === "stale" ? false : Promise.reject(error));

export async function payAndIndex(t: Test, { directory, nodes, account, cursor, amount = "1 USD" }): Promise<void> {
  const client = createClient({ url: nodes[0].rpcUrl, account, checkpoint: "genesis", deadlineMs: 120_000, ageMsMax: 600_000 });
  await until("a state of today is certified", () => client.balance().then(Boolean, falseIfStale));
  const { height } = await client.pay({ to: accountsOf(directory)[4].account, amount, open: true, sealed: false });
  await blockOfAll(t, nodes, height);

  const check = () => runSealstone("index", "check", "--json", "--sqlite", join(directory, "index.sqlite"), "--node", nodes[0].rpcUrl);
  t.hasStrict(await check(), { code: 0, json: { differenceCount: 0 } }, "IX5: the release's index equals the chain, before any migration");
  await continueIndex(t, directory, nodes[0], { from: cursor, toMin: height });
  t.hasStrict(await check(), { code: 0, json: { differenceCount: 0 } }, "the index equals the chain");
}
