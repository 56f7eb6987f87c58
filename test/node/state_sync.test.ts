/** E30 with real nodes in one process: a full node that is far behind loads a snapshot from a validator, starts again from it, and follows. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import pino from "pino";
import t, { type Test } from "tap";
import { readConfig } from "../../node/config/config.ts";
import { DEFAULT_PARAMETERS } from "../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import type { OpenStore } from "../../node/machine/recovery_start.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { PRODUCTION_PARTS, type RunningNode, startNode } from "../../node/node.ts";
import { createNetwork } from "../../p2p/network.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { Snapshots } from "../../storage/snapshots/snapshots.ts";
import { writeGuestFiles } from "../../testnet/guests/guest_files.ts";
import { writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { FEE_ASSET, TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../types/members/members.ts";
import { snapshotOf } from "../storage/fixtures.ts";
import { MODULES } from "../support/modules.ts";

t.setTimeout(120_000);

const DISTANCES = { snapshotBlocks: 16, commonHeightsApart: 16, stateSyncLeadMin: 24 };

const openStore: OpenStore = (options) => openFileStore({ ...options, limits: { commonHeightsApart: DISTANCES.commonHeightsApart } });

/** Each snapshot of its own removes the parts that no manifest names. */
const busyStore =
  (beforeAdopting: () => Promise<void>): OpenStore =>
  async (options) => {
    const store = await openStore(options);
    const adopt = store.adopt.bind(store);
    store.adopt = async (history) => {
      for (const height of [1, 2]) await (store.snapshots as Snapshots).save(snapshotOf(height));
      await beforeAdopting();
      return adopt(history);
    };
    return store;
  };

const openFullStore: OpenStore = async (options) => {
  const store = await openStore(options);
  store.snapshots.keepParts = () => Promise.reject(Object.assign(new Error("no space left"), { code: "ENOSPC", path: options.directory }));
  return store;
};

/** Whether a node wanted gossip whenever it asked for pages, and how busy one was whenever it was asked for them. */
const reported = { wantsGossip: [] as boolean[], busyShares: [] as number[] };

const openNetwork: typeof createNetwork = async (options) => {
  const { handlers } = options;
  const onRequest: typeof handlers.onRequest = (from, wanted) => {
    if (wanted.type === "parts") reported.busyShares.push(handlers.busyShare());
    return handlers.onRequest(from, wanted);
  };
  const network = await createNetwork({ ...options, handlers: { ...handlers, onRequest } });
  const { request } = network;
  const noting: typeof request = (peer, wanted, bounds) => {
    if (wanted.type === "parts") reported.wantsGossip.push(handlers.wantsGossip());
    return request(peer, wanted, bounds);
  };
  return Object.assign(network, { request: noting });
};

/** A real lead takes long to execute. These few blocks would overtake the snapshot, so none comes before pages are asked for. */
const openWithSlowBlocks: typeof createNetwork = async (options) => {
  const network = await openNetwork(options);
  const { request } = network;
  let isLoading = false;
  const slow: typeof request = async (peer, wanted, bounds) => {
    isLoading ||= wanted.type === "parts";
    return wanted.type === "blocks" && !isLoading ? { type: "blocks", blocks: [], openings: [] } : request(peer, wanted, bounds);
  };
  return Object.assign(network, { request: slow });
};

async function start(configPath: string, distances = DISTANCES, open = openStore): Promise<RunningNode> {
  const parts = {
    ...PRODUCTION_PARTS,
    modules: MODULES,
    openStore: open,
    openNetwork: distances === DISTANCES ? openWithSlowBlocks : openNetwork,
  };
  const options = { passphrase: TESTNET_PASSPHRASE, log: pino({ level: "silent" }), acceptMissingCounter: false, resumeSigning: false };
  return startNode(await readConfig(configPath), { ...options, ...parts, distances });
}

async function statusOf(
  node: RunningNode,
): Promise<{ readonly finalHeight: number; readonly oldestHeight: number; readonly stateRoot: string }> {
  return (await (await fetch(`${node.rpcUrl}/v1/status`)).json()) as Awaited<ReturnType<typeof statusOf>>;
}

async function untilHeight(node: RunningNode, height: number): Promise<void> {
  while ((await statusOf(node)).finalHeight < height) await new Promise((resolve) => setTimeout(resolve, 50));
}

type Json = Readonly<Record<string, unknown>>;
type PeerJson = { readonly addresses: readonly string[] };

const change = (file: string, into: (json: Json) => Json): void =>
  writeFileSync(file, JSON.stringify(into(JSON.parse(readFileSync(file, "utf8")) as Json)));

for (const hasMembers of [false, true]) {
  const chain = hasMembers ? "validators may change there, and it knows one address" : "its validators are those of genesis for good";
  t.test(
    `E30, E31: a full node that is far behind: begins with a snapshot of its peers, whatever it writes itself meanwhile, and follows; ${chain}`,
    (t) => joinsBySnapshot(t, hasMembers),
  );
}

t.test("E30, IX8: with preferBlockSync, a node that is far behind waits for the blocks, and serves them all", async (t) => {
  const { validator, guest } = await startChain(t, false);
  change(guest, (config) => ({ ...config, history: 64, preferBlockSync: true }));
  const waiting = await start(guest);
  await untilHeight(validator, (await statusOf(validator)).finalHeight + 40);
  await waiting.stop();
  t.same(reported.wantsGossip, [], "it asks for no page of a snapshot while blocks are slow");
  const node = await start(guest, { ...DISTANCES });
  t.teardown(() => node.stop());
  await untilHeight(node, 60);
  t.equal((await fetch(`${node.rpcUrl}/v1/replay?from=1`)).status, 200);
});

/** A validator at height 60, and the configuration of a full node that has never run. */
async function startChain(t: Test, hasMembers: boolean) {
  const directory = mkdtempSync(path.join(tmpdir(), "sealstone-joining-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 20 };
  const plan = {
    directory,
    validators: 1,
    builders: 0,
    takesBids: false,
    application: "ledger",
    accounts: 2,
    parameters,
    bls,
    sealing,
  } as const;
  const { validators } = await writeNetworkFiles(plan);
  if (hasMembers) change(path.join(directory, "genesis.json"), (genesis) => ({ ...genesis, members: { ...DEFAULT_MEMBERS_PARAMETERS } }));
  const validator = await start(validators[0]?.configPath ?? "");
  t.teardown(() => validator.stop());
  await untilHeight(validator, 60);
  const guest = await writeGuestFiles({ directory, validators: 1, name: "g0", twinOf: undefined });
  return { directory, validator, guest };
}

async function joinsBySnapshot(t: Test, hasMembers: boolean): Promise<void> {
  const { directory, validator, guest } = await startChain(t, hasMembers);
  // E25: anybody may answer there.
  if (hasMembers) change(guest, ({ peers, ...config }) => ({ ...config, peers: [{ addresses: (peers as PeerJson[])[0]?.addresses }] }));
  if (!hasMembers) {
    const { waitsForSpaceOf } = await (await start(guest, DISTANCES, openFullStore)).ended;
    t.equal(waitsForSpaceOf, path.join(directory, "g0", "data"), "on a full disk it ends and waits for room");
  }
  const expectSilence = async (): Promise<void> => void (await t.rejects(statusOf(first), "nothing reads the store when it closes"));
  const first: RunningNode = await start(guest, DISTANCES, busyStore(expectSilence));
  const end = await first.ended;
  t.match(end, { exitCode: 0, startsAgain: true, reason: /^the state after height \d+ was loaded from peers$/ });
  t.equal(reported.wantsGossip.splice(0).at(-1), false, "it takes no gossip while it loads");
  t.ok((reported.busyShares.splice(0).at(-1) ?? 0) > 0, "E29: the validator's network knows of the turns of its machine");
  const again = await start(guest, { ...DISTANCES, stateSyncLeadMin: 10_000 });
  t.teardown(() => again.stop());
  t.ok(again.height >= 48 && again.height % 16 === 0, `it starts at height ${again.height}`);
  const { finalHeight } = await statusOf(validator);
  await untilHeight(again, finalHeight + 5);
  const status = await statusOf(again);
  t.equal(status.oldestHeight, again.height + 1);
  const [ours, theirs] = await Promise.all(
    [again, validator].map(
      async ({ rpcUrl }) => (await fetch(`${rpcUrl}/v1/blocks/${finalHeight + 2}`)).json() as Promise<{ stateRoot: string }>,
    ),
  );
  t.match(ours?.stateRoot, /^[0-9a-f]{64}$/);
  t.equal(ours?.stateRoot, theirs?.stateRoot, "in step with the others");
}
