/** What is done to the store of a validator that stands still. */

import { existsSync, readdirSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { openFileStore } from "../../../storage/file_store.ts";
import { performProcessAct } from "../../../testnet/control/process_acts.ts";
import { storeFaultsOf } from "../../../testnet/control/store_faults.ts";
import { IDENTITY } from "../../storage/fixtures.ts";

t.test("storeFaultsOf: copied, changed, put back as it was; emptied; without a copy, a mistake that says so", async (t) => {
  const network = await mkdtemp(join(tmpdir(), "ss-"));
  t.teardown(() => rm(network, { recursive: true, force: true }));
  const file = (name: string): string => join(network, "v2", "data", name);
  await mkdir(join(network, "v2", "data", "snapshots"), { recursive: true });
  await writeFile(file("journal"), "old");
  const store = storeFaultsOf(network, { node: 2, validators: 4 });
  await t.rejects(store.rollBack(), { code: "usage", message: /"backup 2" makes one/ });
  await store.backUp();
  await writeFile(file("journal"), "new");
  await writeFile(file("later"), "");
  await store.rollBack();
  t.equal(await readFile(file("journal"), "utf8"), "old");
  t.same([existsSync(file("later")), existsSync(file("snapshots"))], [false, true]);
  await store.wipe();
  t.same(readdirSync(join(network, "v2", "data")), []);
  await store.rollBack();
  t.equal(existsSync(file("journal")), true, "the copy outlives the store");
});

t.test("performProcessAct: a kill with a torn write finds a builder's store", async (t) => {
  const directory = t.testdir({ b0: {} });
  const options = { directory: join(directory, "b0", "data"), identity: IDENTITY };
  await (await openFileStore(options)).close();
  const context = { directory, count: 1, states: ["up", "up"], cluster: { kill() {} } };
  await performProcessAct({ type: "process", act: "kill", validator: 1, isTorn: true }, context);
  const store = await openFileStore(options);
  t.match(store.recovered.repairs, [/never acknowledged/]);
  await store.close();
});
