/** Blobs in simulated clusters, and on four real validators in this process. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { accountFromSeed, createClient } from "../../../../client/index.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { ANYBODY, namespaces } from "../../../../modules/namespaces/api.ts";
import { DEFAULT_PARAMETERS } from "../../../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../../node/machine/sealing_backend.ts";
import { runScenario } from "../../../../simulator/run.ts";
import { jsonOf, startLocal, until } from "../../../../test/support/local_nodes.ts";
import { findScenario, modules } from "../../../../test/support/simulator.ts";
import { writeNetworkFiles } from "../../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../../testnet/network/parameters.ts";
import { SEALING_SUITES } from "../../../../types/sealing/sealing.ts";
import { blobs } from "../api.ts";
import { encodeBlob } from "../crypto/coding.ts";
import { createIdealCode } from "../sim/ideal_code.ts";
import { announceBlob, certifyBlob, readBlob, sampleBlob } from "../sim/testnet/steps.ts";

t.setTimeout(120_000);

for (const [name, title, epochs] of [
  ["blobs_state_sync", "DA11, MK32: activated by a plan, blobs stay readable through a state sync and a change of validators", 2],
  ["blobs_weights", "DA11: with unequal weights, beside rent and fees, blobs stay readable without any f validators", 1],
]) {
  t.test(title, async (t) => {
    const certifiedIn = new Set();
    const counted = (state) => ({
      ...state,
      create(context) {
        const certified = (event) => {
          certifiedIn.add(event.epoch);
          context.emit.certified(event);
        };
        return state.create({ ...context, emit: { ...context.emit, certified } });
      },
    });
    const observed = modules.map((each) => (each.name === "blobs" ? { ...each, state: counted(each.state) } : each));
    t.equal(runScenario(findScenario(name).scenario, { modules: observed }).violation, undefined);
    t.equal(certifiedIn.size, epochs, "each epoch certifies blobs");
  });
}

t.test("DA8, DA10, NM7: four validators certify and serve a blob, and refuse wrong requests", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-blobs-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const planned = [plannedModuleOf(namespaces, { deposit: 5n }), plannedModuleOf(blobs, { feePerKib: 1n, certifyMs: 120_000, keepMs: 1 })];
  const plan = async () => ({ name: "genesis", sequence: 0, height: 0, modules: planned });
  const network = { validators: 4, builders: 0, accounts: 1, takesBids: false, application: "ledger", receipts: true, plan };
  const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 100, sealingSuite: SEALING_SUITES.none };
  const files = await writeNetworkFiles({ directory, ...network, parameters, bls, sealing });
  const nodes = await Promise.all(files.validators.map(({ configPath }) => startLocal(t, configPath)));
  for (const node of nodes) await until("a block is final", async () => (await jsonOf(node, "status")).finalHeight > 2);
  const [url, other] = nodes.map(({ rpcUrl }) => rpcUrl);
  const client = createClient({ url, bls, account: accountFromSeed(files.accounts[0].seed) });
  await client.use(namespaces).namespaces.open({ name: "a", writer: ANYBODY }, { sealed: false });
  const [code, data] = [createIdealCode(), Uint8Array.of(1, 2, 3)];
  const tree = encodeBlob(code, data, 2_048);
  const announce = (change) => announceBlob(client, { name: "a", size: 3, epoch: 0, tree, ...change });
  const refused = [{ size: 0 }, { size: 2 ** 20 + 1 }, { epoch: 1 }, { name: "b" }].map((change) =>
    announce(change).catch(({ reason }) => reason),
  );
  t.same(await Promise.all(refused), ["badSize", "badSize", "wrongEpoch", "namespaceNotFound"]);
  const blob = await announce({});
  t.same([await readBlob(code, url, blob), await sampleBlob(url, blob)], ["unavailable", "unavailable"]);
  const put = (pieces) => certifyBlob(client, other, blob, { data: pieces });
  t.same([await put(tree.data.with(0, 9)), await put(tree.data.subarray(1))], ["wrongPieces", "wrongPieces"]);
  t.equal(await put(tree.data), "certified");
  t.same(await readBlob(code, url, blob), data);
  await until("the slowest validator has its run too", async () => (await sampleBlob(other, blob)) === "passed");
  t.equal(await readBlob(code, url, { ...blob, number: 2 }), "notFound");
  t.equal((await fetch(`${url}/v1/modules/blobs/sample?number=1&indices=2048`)).status, 400);
  await Promise.all(nodes.slice(2).map((node) => node.stop()));
  t.same([await readBlob(code, other, blob), await put(tree.data)], [data, "noQuorum"]);
  await Promise.all(nodes.slice(0, 2).map((node) => node.stop()));
});
