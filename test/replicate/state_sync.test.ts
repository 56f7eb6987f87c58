/** Replicas that believe a node which joins by state sync. The node runs on this thread, since `startNode` has no short distances. */

import t from "tap";
import { createClient, replicate } from "../../client/index.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { namespaces } from "../../modules/namespaces/api.ts";
import { DEFAULT_PARAMETERS } from "../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { createNetwork } from "../../p2p/network.ts";
import { createNodeClient } from "../../scripts/entries/node_client.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { writeGuestFiles } from "../../testnet/guests/guest_files.ts";
import { writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../testnet/network/parameters.ts";
import { createFolder } from "../applications/folder.ts";
import { jsonOf, startLocal, until } from "../support/local_nodes.ts";
import { listMachine } from "./replicas.ts";

t.setTimeout(240_000);

const distances = { snapshotBlocks: 16, commonHeightsApart: 16, stateSyncLeadMin: 24 };
const openStore = (options) => openFileStore({ ...options, limits: { commonHeightsApart: distances.commonHeightsApart } });

/** So few blocks would overtake the snapshot, so none comes before its pages are asked for. */
async function openWithSlowBlocks(options) {
  const network = await createNetwork(options);
  const { request } = network;
  let isLoading = false;
  async function slow(peer, wanted, bounds) {
    isLoading ||= wanted.type === "parts";
    return wanted.type === "blocks" && !isLoading ? { type: "blocks", blocks: [], openings: [] } : request(peer, wanted, bounds);
  }
  return Object.assign(network, { request: slow });
}

t.test("SQ10, SM9: after state sync, a replica with all earlier entries goes on, and one that lacks any stops", async (t) => {
  const { path: directory } = createFolder(t);
  const modules = [plannedModuleOf(namespaces, { deposit: 5n })];
  const { validators, accounts } = await writeNetworkFiles({
    directory,
    validators: 1,
    builders: 0,
    accounts: 1,
    takesBids: false,
    application: "ledger",
    receipts: true,
    plan: async () => ({ name: "genesis", sequence: 0, height: 0, modules }),
    parameters: { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 20 },
    bls: (await loadBlsBackend()).suite,
    sealing: await loadSealingBackend(),
  });
  const validator = await startLocal(t, validators[0].configPath, { distances, openStore });
  const heightOf = async (node) => (await jsonOf(node, "status")).finalHeight;
  await until("a block is final", async () => (await heightOf(validator)) > 0);
  function open(client, disk) {
    const machine = listMachine(disk && { ...disk });
    const replica = replicate({ client, name: "log", machine, writers: "anybody", create: disk === undefined, deadlineMs: 100_000 });
    t.teardown(() => replica.stop());
    return { ...replica, end: replica.ended.catch((error) => error), disk: machine.disk };
  }
  const writer = open(createClient({ url: validator.rpcUrl, account: accounts[0].seed }));
  t.equal(await writer.submit("a"), "0:a");
  const behind = { ...writer.disk };
  t.equal(await writer.submit("b"), "1:b");
  const written = await heightOf(validator);
  await until("a snapshot has the entries", async () => (await heightOf(validator)) > written + 60);

  const guest = await writeGuestFiles({ directory, validators: 1, name: "g0", twinOf: undefined });
  const loading = await startLocal(t, guest, { distances, openStore, openNetwork: openWithSlowBlocks });
  t.match(await loading.ended, { startsAgain: true });
  const node = await startLocal(t, guest, { distances: { ...distances, stateSyncLeadMin: 10_000 }, openStore });
  const client = createNodeClient({ url: node.rpcUrl, chainId: node.chainId, checkpoint: "genesis" }, { ask: node.respondToProgram });
  const [complete, incomplete] = [open(client, writer.disk), open(client, behind)];
  await writer.submit("c");
  await until("the next entry is applied", () => complete.disk.texts.length > 2);
  t.same(complete.disk.texts, ["a", "b", "c"]);
  t.match(await incomplete.end, { reason: "pruned", index: 1 });
  t.same(incomplete.disk.texts, ["a"]);
});
