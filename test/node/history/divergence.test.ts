/** HK9: a full node runs an outdated application file, and is started again with the right one, as docs/reference/recovery.md says. */

import { join } from "node:path";
import t from "tap";
import { accountFromSeed } from "../../../client/index.ts";
import { PROJECT_ROOT } from "../../../command/paths.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { genesisPlanOf, loadApplication, withApplication } from "../../../node/modules/application_file.ts";
import { openFileStore } from "../../../storage/file_store.ts";
import { writeGuestFiles } from "../../../testnet/guests/guest_files.ts";
import { writeNetworkFiles } from "../../../testnet/network/network_files.ts";
import { parametersFor } from "../../../testnet/network/parameters.ts";
import { createFolder } from "../../applications/folder.ts";
import { addToJson, jsonOf, startLocal, until } from "../../support/local_nodes.ts";
import { MODULES } from "../../support/modules.ts";
import { createNativeClient } from "../../support/native_client.ts";

t.setTimeout(900_000);

const sourceOf = (
  bonus: number,
) => `import { defineApplication, t } from ${JSON.stringify(join(PROJECT_ROOT, "scripts/entries/engine.ts"))};
export const application = defineApplication({
  name: "points",
  tables: { totals: { key: { who: t.account }, value: { sum: t.u32 } } },
  operations: { add: { amount: t.u32 } },
  events: { added: { who: t.indexed(t.account), sum: t.u32 } },
  execute: {
    add({ amount }, { sender: who, emit, tables: { totals } }) {
      totals.put({ who }, { sum: amount + ${bonus} });
      emit.added({ who, sum: amount + ${bonus} });
      return "ok";
    },
  },
});`;

const { path: directory, write } = createFolder(t);
write("package.json", '{ "type": "module" }');
const rightFile = write("right.ts", sourceOf(0));
const right = await withApplication(MODULES, rightFile);
const outdated = await withApplication(MODULES, write("outdated.ts", sourceOf(1_000)));
const files = await writeNetworkFiles({
  directory,
  validators: 1,
  builders: 0,
  takesBids: false,
  application: "ledger",
  plan: genesisPlanOf(await loadApplication(rightFile)),
  accounts: 1,
  parameters: { ...parametersFor("ledger", 0), heartbeatMs: 1_000 },
  bls: (await loadBlsBackend()).suite,
  sealing: await loadSealingBackend(),
});
const { application } = await import(rightFile);
const account = accountFromSeed(files.accounts[0].seed);
const pointsAt = ({ rpcUrl }) =>
  createNativeClient({ url: rpcUrl, chainId: chainIdOf(files.genesis), account, deadlineMs: 120_000 }).use(application).points;
const validator = await startLocal(t, files.validators[0].configPath, { modules: right });
const { height } = await pointsAt(validator).add({ amount: 5 }, { sealed: false, prove: false });

async function newFullNode(name: string): Promise<string> {
  const file = await writeGuestFiles({ directory, validators: 1, name, twinOf: undefined });
  addToJson(file, { threads: 0 });
  return file;
}

/** A store whose call of this name ends the node, as if it had died there. */
const dyingAt = (name: string, isDue = (_given) => true) => ({
  async openStore(options) {
    const store = await openFileStore(options);
    const call = store[name].bind(store);
    return Object.assign(store, { [name]: (given) => (isDue(given) ? Promise.reject(new Error("the process ends")) : call(given)) });
  },
});

async function checkRecovered(t, file: string): Promise<void> {
  const node = await startLocal(t, file, { modules: right });
  await until("it has caught up", async () => (await jsonOf(node, "status")).executedHeight > height);
  const { events } = (await pointsAt(node).events.added({}, { minHeight: height })).value;
  t.strictSame([events.map(({ fields }) => fields.sum), (await jsonOf(node, "status")).historyGaps], [[5], undefined]);
  await node.stop();
}

for (const threads of [0, 2]) {
  t.test(`HK9: after a divergence, a node with ${threads} threads serves the chain's events`, async (t) => {
    const file = await newFullNode(`threads-${threads}`);
    const { exitCode, reason } = await (await startLocal(t, file, { modules: outdated })).ended;
    t.equal(exitCode, 129);
    t.match(reason, /^diverged: .*the release, the file of --application.*"After a divergence"/);
    addToJson(file, { threads });
    await checkRecovered(t, file);
  });
}

t.test("HK9: also if it dies between taking its histories back and replacing its results", async (t) => {
  const file = await newFullNode("dying");
  await (await startLocal(t, file, { modules: outdated })).ended;
  await t.rejects(startLocal(t, file, { modules: right, ...dyingAt("replaceOperations") }), /the process ends/);
  await checkRecovered(t, file);
});

t.test("HK9: also if its history has a wrong result that its store never got", async (t) => {
  const file = await newFullNode("unstored");
  const dying = dyingAt("save", ({ operations }) => operations.some((operation) => operation.height === height));
  t.match(await (await startLocal(t, file, { modules: outdated, ...dying })).ended, { reason: /the process ends/ });
  await checkRecovered(t, file);
});
