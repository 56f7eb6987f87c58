/** RV6: networks of release 7a88b491 execute their blocks again, to that release's roots. Their SQLite index continues from its cursor,
 *  and an account keeps the key that it changed to. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { initNetwork } from "../../cli/network_init.ts";
import { accountFromSeed, createClient } from "../../client/index.ts";
import { fromHex } from "../../types/bytes.ts";
import { runSealstone } from "../support/run_sealstone.ts";
import { unpack } from "./archive.ts";
import { blockOfAll, jsonOf, type LocalNode, startLocal, until } from "./local_nodes.ts";
import { moveToFreePorts } from "./released_network.ts";
import { skipWithoutShared, temporaryDirectory, unpackShared } from "./releases.ts";
import { startAlone } from "./replayed_nodes.ts";

t.setTimeout(900_000);

const configOf = (directory: string, index: number): string => join(directory, `v${index}`, "config.json");

/** The key of the account 5 has changed. `rekeyed.seed` holds the new seed and the account's id. */
const accountsOf = (directory: string) => JSON.parse(readFileSync(join(directory, "accounts.json"), "utf8")).accounts;

async function checkKeys(t: Test, directory: string, node: LocalNode): Promise<void> {
  const { account } = accountsOf(directory)[5];
  const { id: key } = accountFromSeed(fromHex(readFileSync(join(directory, "rekeyed.seed"), "utf8").slice(0, 64)));
  const entryOf = (key: string) => jsonOf(node, `modules/rekey/tables/keys/entry?key=${key}`);
  t.hasStrict(await entryOf(key), { value: { account, isRetired: false } }, "the new key signs for the account");
  t.hasStrict(await entryOf(account), { value: { account, isRetired: true } }, "the old key is retired");
}

/** `index run --once` prints the cursor that it found, and the one that it leaves. */
async function continueIndex(t: Test, directory: string, node: LocalNode, heights: { from: number; toMin: number }): Promise<void> {
  const words = ["--sqlite", join(directory, "index.sqlite"), "--node", node.rpcUrl];
  const { code, stdout, stderr } = await runSealstone("index", "run", "--once", "--text", ...words);
  t.equal(code, 0, "index run", { stderr });
  const printed = [...stdout.matchAll(/The index is at height (\d+)/g)].map(([, height]) => Number(height));
  t.equal(printed[0], heights.from, "the index continues from the release's cursor");
  t.ok(printed.at(-1) >= heights.toMin, "it reaches the chain's end");
}

const falseIfStale = (error) => (error.reason === "stale" ? false : Promise.reject(error));

t.test("RV6: the recorded network of release 7a88b491 replays and goes on, with its index and a changed key", async (t) => {
  const directory = temporaryDirectory(t);
  unpack("network_7a88b491.tar.br", directory);
  await moveToFreePorts([0, 1, 2, 3].map((index) => configOf(directory, index)));
  // Three of the four validators, so each one's votes are needed.
  const nodes: LocalNode[] = [];
  for (const index of [0, 2, 3]) nodes.push(await startLocal(t, configOf(directory, index)));
  t.match(await blockOfAll(t, nodes, 83), { hash: /^6d613bfa27caeff6/, stateRoot: /^3ae16acc33f8bbe1/ }, "the release's block and root");
  t.hasStrict(await jsonOf(nodes[0], "status"), { revision: 2 });
  await checkKeys(t, directory, nodes[0]);

  const account = readFileSync(join(directory, "rekeyed.seed"), "utf8").trim();
  const client = createClient({ url: nodes[0].rpcUrl, account, checkpoint: "genesis", deadlineMs: 120_000, ageMsMax: 600_000 });
  await until("a state of today is certified", () => client.balance().then(Boolean, falseIfStale));
  const { height } = await client.pay({ to: accountsOf(directory)[4].account, amount: "1 USD", sealed: false });
  await blockOfAll(t, nodes, height);

  await continueIndex(t, directory, nodes[0], { from: 72, toMin: height });
  const checked = await runSealstone("index", "check", "--json", "--sqlite", join(directory, "index.sqlite"), "--node", nodes[0].rpcUrl);
  t.hasStrict(checked, { code: 0, json: { differenceCount: 0 } }, "the index equals the chain");
});

t.test("RV6: network-7a88b491 replays, and its index catches up", { skip: skipWithoutShared("network-7a88b491") }, async (t) => {
  const directory = unpackShared(t, "network-7a88b491");
  await t.resolves(initNetwork(join(directory, "new"), { venue: join(directory, "venue.yaml") }), "its venue file gives a network");
  const node = await startAlone(t, configOf(directory, 0), 726);
  t.match(await jsonOf(node, "blocks/726"), { hash: /^c26330ddfb6506c6/, stateRoot: /^bdba58256b6f581d/ }, "the release's block and root");
  await checkKeys(t, directory, node);
  await continueIndex(t, directory, node, { from: 495, toMin: 726 });
});
