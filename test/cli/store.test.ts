/** The exit codes of `sealstone store`, on which scripts that make and restore backups rely. */

import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import t from "tap";
import { runProgram } from "../../cli/program.ts";
import { exitCodeOf } from "../../command/failure.ts";
import { copyStore } from "../../storage/copying.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { IDENTITY, scriptedSaves } from "../storage/fixtures.ts";
import { runSealstone } from "../support/run_sealstone.ts";

t.test("E32: sealstone store: a backup that was cut short, exit code 129 from check and restore, and 0 with --accept-damage", async (t) => {
  const root = fs.mkdtempSync(path.join(os.tmpdir(), "sealstone-store-"));
  t.teardown(() => fs.rmSync(root, { recursive: true, force: true }));
  const [directory, backup, restored] = [path.join(root, "data"), path.join(root, "backup"), path.join(root, "restored")];
  const store = await openFileStore({ directory, identity: IDENTITY });
  for (const save of scriptedSaves(4)) await store.save(save);
  await store.close();
  await copyStore(directory, backup);
  const journal = path.join(backup, "journal-00000001.log");
  fs.truncateSync(journal, fs.statSync(journal).size - 100);
  const run = (...args: string[]): Promise<number> => runProgram(["store", ...args]).catch(exitCodeOf);
  t.equal(await run("check", backup), 129);
  t.equal(await run("restore", backup, restored), 129);
  t.equal(await run("restore", backup, restored, "--accept-damage"), 0);
});

t.test("R17: sealstone store restore: the advice names the way out for a validator whose peers are no quorum", async (t) => {
  const root = fs.mkdtempSync(path.join(os.tmpdir(), "sealstone-store-"));
  t.teardown(() => fs.rmSync(root, { recursive: true, force: true }));
  const [directory, backup] = [path.join(root, "data"), path.join(root, "backup")];
  await (await openFileStore({ directory, identity: IDENTITY })).close();
  await copyStore(directory, backup);
  const { json } = await runSealstone("store", "restore", backup, path.join(root, "restored"), "--json");
  t.same(Object.keys(json), ["dataDirectory", "finalHeight", "store", "leftOut", "next"]);
  t.match(json.next, /a third of the weight or more.*genesis --from-store.*Any other.*--resume-signing/s);
});
