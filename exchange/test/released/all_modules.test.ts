/** Networks of release 192e7369 with fast finality and many modules replay, go on, and take revision 1 by the commands of
 *  docs/operate/upgrades.md. The SDK reads and pays before and after. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import * as sdk from "../../../client/index.ts";
import { unpack } from "../../../test/released/archive.ts";
import { FEE_ASSET, moveToFreePorts } from "../../../test/released/released_network.ts";
import { skipWithoutShared, temporaryDirectory, unpackShared } from "../../../test/released/releases.ts";
import { blockOfAll, jsonOf, type LocalNode, startLocal, until } from "../../../test/support/local_nodes.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { fromHex } from "../../../types/bytes.ts";

t.setTimeout(900_000);

const NODES = ["v0", "v1", "v2", "v3", "b0"];
/** Enough blocks to sign and submit, at one heartbeat a second. */
const LEAD_HEIGHTS = 40;
const PATIENT = { checkpoint: "genesis", deadlineMs: 120_000, ageMsMax: 600_000 } as const;

const configOf = (directory: string, name: string): string => join(directory, name, "config.json");

async function resume(t: Test, directory: string, last: { height: number; hash: RegExp; stateRoot: RegExp }) {
  await moveToFreePorts(NODES.map((name) => configOf(directory, name)));
  const nodes: LocalNode[] = [];
  for (const name of NODES) nodes.push(await startLocal(t, configOf(directory, name)));
  t.match(await blockOfAll(t, nodes, last.height), last, "the release's block and root");
  const { chainId, revision } = await jsonOf(nodes[0], "status");
  t.equal(revision, 0);
  const seeds = JSON.parse(readFileSync(join(directory, "accounts.json"), "utf8")).accounts.map(({ seed }) => seed);
  writeFileSync(join(directory, "payer.seed"), seeds[0]);
  return { directory, nodes, chainId, urls: nodes.map(({ rpcUrl }) => rpcUrl), seeds: seeds.map(fromHex) };
}

/** One open and one sealed payment, and the payee's proven balance. Returns the height of the second. */
async function payAndRead(t: Test, { chainId, urls, seeds }): Promise<number> {
  const [account, payee] = seeds.slice(0, 2).map(sdk.accountFromSeed);
  const rpc = sdk.createRpc({ baseUrl: urls[0], deadlineMs: 60_000 });
  await until("it seals", async () => (await rpc.sealing()).value?.type === "live");
  const own = { account: payee.id, asset: FEE_ASSET };
  const before = (await rpc.account(own)).value.available;
  const client = sdk.createClient({ ...PATIENT, urls, chainId, account });
  const payment = [sdk.transfer({ to: payee.id, asset: FEE_ASSET, amount: 7n })];
  t.hasStrict(await client.send(payment, { sealed: false }), { status: { code: 0, lane: "open" } });
  const sealed = await client.send(payment, { sealed: true });
  t.hasStrict(sealed, { status: { code: 0, lane: "sealed" } });
  const light = sdk.createLightClient({ ...PATIENT, rpc, chainId });
  await until("the payments are certified", async () => (await light.balance(own)).header?.executedHeight >= sealed.height);
  t.hasStrict(await light.balance(own), { ok: true, value: before + 14n });
  return sealed.height;
}

async function raiseRevision(t: Test, { directory, nodes, chainId, seeds }): Promise<void> {
  async function upgrade(...words: string[]) {
    const { code, stderr, json } = await runSealstone("upgrade", ...words, ...(words[0] === "sign" ? [] : ["--node", nodes[0].rpcUrl]));
    if (code !== 0) throw new Error(`upgrade ${words[0]}: ${stderr}`);
    return json;
  }
  const planFile = join(directory, "plan.json");
  const { height } = await upgrade("plan", "revision", "--height", `+${LEAD_HEIGHTS}`, "--out", planFile);
  const signers = NODES.slice(0, 3).map((name) => [configOf(directory, name), join(directory, `${name}.sig.json`)]);
  for (const [config, out] of signers) await upgrade("sign", planFile, "--config", config, "--out", out);
  await upgrade("submit", ...signers.map(([, out]) => out), "--seed-file", join(directory, "payer.seed"));
  // Payments make blocks sooner than the heartbeat does.
  const account = sdk.accountFromSeed(seeds[0]);
  const payer = sdk.createTrader({ ...PATIENT, rpc: nodes[0].rpc, chainId, account });
  const payment = [sdk.transfer({ to: sdk.accountFromSeed(seeds[2]).id, asset: FEE_ASSET, amount: 1n })];
  await until("the chain is past the plan's height", async () => (await payer.send(payment)).status?.height > height);
  await blockOfAll(t, nodes, height);
  for (const node of nodes) t.equal((await jsonOf(node, "status")).revision, 1);
}

async function goOnAndUpgrade(t: Test, network): Promise<number> {
  await payAndRead(t, network);
  await raiseRevision(t, network);
  const height = await payAndRead(t, network);
  await blockOfAll(t, network.nodes, height);
  return height;
}

t.test("RV1, RV6: the recorded network of release 192e7369 replays, goes on and takes revision 1", async (t) => {
  const directory = temporaryDirectory(t);
  unpack("network_192e7369.tar.br", directory);
  const network = await resume(t, directory, { height: 68, hash: /^5971d7f3e90e2a0f/, stateRoot: /^400c535af8b76534/ });
  const height = await goOnAndUpgrade(t, network);
  const { nodes } = network;
  // v0 executes all blocks again, and v1 those after the snapshot that the release wrote.
  for (const index of [0, 1]) {
    await nodes[index].stop();
    nodes[index] = await startLocal(t, configOf(directory, NODES[index]));
  }
  await blockOfAll(t, nodes, height + 8);
});

t.test("RV1, RV6: network-192e7369 replays, goes on and takes revision 1", { skip: skipWithoutShared("network-192e7369") }, async (t) => {
  const last = { height: 820, hash: /^06f5ad81e10a677d/, stateRoot: /^c0154a4f79007d7a/ };
  await goOnAndUpgrade(t, await resume(t, unpackShared(t, "network-192e7369"), last));
});
