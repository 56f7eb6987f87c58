/** The lock of an embedded node against another process, which takes it or reports that it cannot. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import process from "node:process";
import t from "tap";
import { OWN_RUNTIME, scriptArgs } from "../../../command/runtimes.ts";
import { takeFileLock } from "../../../storage/files/real_files.ts";
import { createFolder } from "../../applications/folder.ts";

t.setTimeout(120_000);

const OTHER = `import { takeFileLock } from ${JSON.stringify(import.meta.resolve("../../../storage/files/real_files.ts"))};
const lock = takeFileLock(process.argv[2]);
console.log(lock === undefined ? "refused" : "taken");
process.stdin.resume().on("end", () => lock?.release());`;

t.test("EN4 takeFileLock: after a read of its file, renew takes the lock again, or throws if another process has it", async (t) => {
  const { path, write } = createFolder(t);
  const file = `${path}/lock`;
  const args = scriptArgs(OWN_RUNTIME, write("other.mjs", OTHER), [file]);
  const lock = takeFileLock(file);
  t.teardown(() => lock?.release());
  readFileSync(file);
  lock?.renew();
  t.equal(spawnSync(process.execPath, args, { encoding: "utf8" }).stdout, "refused\n");

  readFileSync(file);
  const other = spawn(process.execPath, args);
  t.equal(String(await once(other.stdout, "data")).trim(), "taken");
  t.throws(() => lock?.renew(), /database is locked|I\/O error/);
  other.stdin.end();
  await once(other, "exit");
});
