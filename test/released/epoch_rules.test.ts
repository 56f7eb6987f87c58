/** E40, E41: a chain that release 9268fa6b ran under epoch rules 1, with sealing and one change of the validator set. `successorOf` executes its blocks from
 *  genesis, and fails at the first state root that differs from the recorded one. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { LISTED_MODULES } from "../../modules/list.ts";
import { readConfig } from "../../node/config/config.ts";
import { successorOf } from "../../node/operator/successor.ts";
import { unpack } from "./archive.ts";

t.setTimeout(240_000);

const directory = mkdtempSync(join(tmpdir(), "sealstone-released-"));
t.teardown(() => rmSync(directory, { recursive: true, force: true }));
unpack("members_9268fa6b.tar.br", directory);
const genesisFile = join(directory, "genesis.json");
const released = JSON.parse(readFileSync(genesisFile, "utf8")) as { readonly members: object };

async function replay(epochRules2FromHeight: number | undefined): ReturnType<typeof successorOf> {
  writeFileSync(genesisFile, JSON.stringify({ ...released, members: { ...released.members, epochRules2FromHeight } }));
  return await successorOf(await readConfig(join(directory, "v0", "config.json")), LISTED_MODULES);
}

t.test("E41: release 9268fa6b: its blocks give its roots, also with a switch configured above them", async (t) => {
  for (const fromHeight of [undefined, 172]) {
    const { genesis } = await replay(fromHeight);
    t.match(genesis.origin, { height: 171, stateRoot: /^0fe939ccd7fe61f4/ });
    t.equal(genesis.members?.epochRules2FromHeight, 1, "a successor begins with epoch rules 2");
  }
});

t.test("E41: release 9268fa6b: a switch at a height that has passed is refused at that block", async (t) => {
  await t.rejects(replay(20), /executing final block 20 again gives another state root.*"members".*genesis file/);
});
