/** E38, E40: the network of release 35ac78c gets members, replaces a validator as docs/operate/validators.md says, prunes, and restarts. Segments, the
 *  distance between snapshots and what is kept below them are small here, or the chain would have to grow by thousands of heights. */

import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { accountFromSeed, createGateway, createLightClient, createTrader, transfer } from "../../client/index.ts";
import { runMemberCommand } from "../../modules/members/commands/request.ts";
import type { membersOf } from "../../modules/members/node.ts";
import { readGenesis } from "../../node/config/genesis_file.ts";
import type { ReplaceableParts } from "../../node/machine/machine.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { inspectStore } from "../../storage/inspection.ts";
import type { Store } from "../../storage/interface.ts";
import { chooseFreePorts } from "../../testnet/network/ports.ts";
import { assert } from "../../types/assert.ts";
import { toHex } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import { FEE_ACCOUNT } from "../../types/transactions/transaction.ts";
import { addToJson, jsonOf, type LocalNode, makeKeys, said, startLocal, until } from "../support/local_nodes.ts";
import { FEE_ASSET, openRelease } from "./released_network.ts";

t.setTimeout(240_000);

type Members = ReturnType<typeof membersOf>;

const APART = 8;
const FIGURES = { epochMsMin: 1_000, answerMs: 300_000, absentMs: 1_000, voiceMs: 600_000, seatsMax: 32 };
const LIMITS = { blockSegmentBytesMax: 8 * 1024, stateSyncBlocks: 1, commonHeightsApart: APART, commonSnapshotsKept: 1 };

const { directory, recorded, accounts } = await openRelease(t);
const { chainId } = recorded;
const fromHeight = recorded.finalHeight + 3;
const account = accounts[0] && accountFromSeed(accounts[0].seed);
assert(account !== undefined, "the network has funded accounts");
const owner = (await readGenesis(join(directory, "genesis.json"))).validators[0]?.ed25519PublicKey as AccountId;
const nodes = new Map<string, LocalNode>();
const stores = new Map<string, Store>();

const configOf = (name: string): string => join(directory, name, "config.json");
const nodeOf = (name: string): LocalNode => nodes.get(name) as LocalNode;
const heightOf = (name: string): number => stores.get(name)?.finalHeight ?? 0;
const membersAt = (name: string): Promise<Members> => jsonOf(nodeOf(name), "members");
const traderAt = (name: string) => createTrader({ rpc: nodeOf(name).rpc, chainId, account, deadlineMs: 120_000 });
const PAYMENT = [transfer({ to: owner, asset: FEE_ASSET, amount: 10n })];
const EXECUTED = { type: "executed", status: { code: 0 } };

async function start(name: string, recalledBlocks?: number): Promise<void> {
  const openStore: ReplaceableParts["openStore"] = async (options) => {
    const store = await openFileStore({ ...options, limits: LIMITS });
    stores.set(name, store);
    return store;
  };
  const distances = { snapshotBlocks: APART, commonHeightsApart: APART, stateSyncLeadMin: 10_000, recalledBlocks };
  nodes.set(name, await startLocal(t, configOf(name), { openStore, distances }));
}

t.test("E38: release 35ac78c: its validators become members at the height that they configure", async (t) => {
  for (const name of ["v0", "v1", "v2", "v3"]) {
    addToJson(configOf(name), { members: { fromHeight, ...FIGURES }, proposeDelayMs: 0 });
    await start(name);
    if (name === "v0") t.same((await membersAt(name)).members, [], "none before it");
  }
  t.match(await traderAt("v1").send(PAYMENT, { isSealed: true }), EXECUTED);
  await until("the switch is passed", async () => heightOf("v1") > fromHeight);
  t.equal((await membersAt("v1")).members.length, 4);
});

t.test("E17, E25, E40: another machine takes a seat: the sealing key stays, and clients that know the chain id follow", async (t) => {
  const [port, rpcPort] = await chooseFreePorts(2);
  const address = `/ip4/127.0.0.1/tcp/${port}`;
  mkdirSync(join(directory, "v4"));
  await makeKeys(directory, "v4");
  copyFileSync(configOf("v0"), configOf("v4"));
  addToJson(configOf("v4"), { keyFile: "../v4-keys.json", listen: [address], rpc: { port: rpcPort } });
  const height = heightOf("v1");
  await start("v4");
  await until("the newcomer is in step", async () => heightOf("v4") >= height);
  const ownerFile = join(directory, "owner.json");
  writeFileSync(ownerFile, `// The first key of v0.\n${readFileSync(join(directory, "v0", "keys.json"), "utf8")}`, { mode: 0o600 });
  for (const words of [["address", address], ["rotate"]]) {
    const asked = [...words, "--config", configOf("v4"), "--owner", ownerFile];
    t.match(await said(() => runMemberCommand(asked)), { code: 0 });
  }
  await until("the newcomer has the seat", async () => (await membersAt("v4")).own?.seat === 0);
  await until("the lane is open again", async () => "keyId" in (await jsonOf<object>(nodeOf("v4"), "sealing")));
  t.match(await traderAt("v4").send(PAYMENT, { isSealed: true }), EXECUTED);
  await until("the old machine may stop", async () => (await membersAt("v0")).own?.mayStop === true);
  await nodeOf("v0").stop();
  t.match(await jsonOf(nodeOf("v4"), "sealing"), { keyId: recorded.sealingKey });
  const { rpc, rpcUrl } = nodeOf("v4");
  const light = createLightClient({ rpc, chainId });
  await until("the second set proves a balance", async () => {
    const proven = await light.balance({ account: owner, asset: FEE_ASSET });
    return proven.ok && proven.header.epoch === 1;
  });
  const gateway = createGateway({ nodes: [rpcUrl], chainId, deadlineMs: 60_000 });
  for (const path of [`accounts/${owner}?asset=${FEE_ASSET}`, "sealing"])
    t.equal((await gateway.fetch(new Request(`${rpcUrl}/v1/${path}`))).status, 200, path);
});

t.test("E13: validator owner: a mistyped or keyless account is refused, and the new owner needs no file of the validator", async (t) => {
  const seedFile = join(directory, "owner.seed");
  writeFileSync(seedFile, toHex(accounts[0]?.seed as Uint8Array), { mode: 0o600 });
  const node = ["--node", nodeOf("v4").rpcUrl];
  const name = (heir: string) => runMemberCommand(["owner", heir, ...node, "--owner", join(directory, "owner.json")]);
  await t.rejects(name(`${account.id.startsWith("0") ? 1 : 0}${account.id.slice(1)}`), /has no account in the fee asset/);
  await t.rejects(name(account.id.slice(1)), /64 hex digits, or the name of its seed file/);
  await t.rejects(runMemberCommand(["rotate", "--config", configOf("v4")]), /owns no member.*--owner/);
  await t.rejects(runMemberCommand(["bond", "2", "000", ...node]), /"000" is a word too many/);
  await t.rejects(runMemberCommand(["leave", "--expel", ...node]), /--expel belongs to approve/);
  await t.rejects(name(FEE_ACCOUNT), /nobody has its key/);
  t.match(await said(() => name(seedFile)), { code: 0 });
  const { address } = (await membersAt("v4")).members.find((each) => each.owner === account.id) as Members["members"][number];
  t.match(await said(() => runMemberCommand(["address", address, ...node, "--owner", seedFile])), { code: 0 });
  await t.rejects(runMemberCommand(["rotate", ...node, "--owner", seedFile]), /--config FILE/);
});

t.test(
  "E33, E40: the blocks of the release are pruned, all restart, and the chain goes on with a quorum that needs the newcomer",
  async (t) => {
    const active = ["v1", "v2", "v3", "v4"];
    for (const name of active.slice(1)) {
      await until(`${name} has pruned`, async () => ((await stores.get(name)?.prune(0)) ?? 0) > recorded.finalHeight);
    }
    await Promise.all(active.map((name) => nodeOf(name).stop()));
    for (const name of active.slice(1)) {
      const { repairs, oldestHeight, finalHeight } = inspectStore(join(directory, name, "data"), { checksAll: true });
      t.same(repairs, []);
      await start(name, finalHeight - oldestHeight + 1);
    }
    await until("the chain goes on", async () => heightOf("v2") > nodeOf("v2").height + 2);
    t.match(await traderAt("v2").send(PAYMENT, { isSealed: true }), EXECUTED);
    t.match(await jsonOf(nodeOf("v2"), "blocks/1"), { error: { code: "pruned" } });
    await Promise.all(active.map((name) => nodeOf(name).stop()));
  },
);
