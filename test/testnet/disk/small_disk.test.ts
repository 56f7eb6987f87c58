/** A disk of its own, where this machine lets us have one: filled to the last byte, seen by nobody else, and gone with its process. */

import { spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";
import { allowsSmallDisks, isSmallDisk, onSmallDisk } from "../../../testnet/disk/small_disk.ts";

const directory = await mkdtemp(join(tmpdir(), "ss-small-"));
t.teardown(() => rm(directory, { recursive: true, force: true }));
const skip = allowsSmallDisks(directory) ? false : "this machine has no disks for its users";

t.test("onSmallDisk: filled and emptied by its process, and not there for others", { skip }, async (t) => {
  const disk = join(directory, "disk");
  const line = onSmallDisk(commandLineOf(OWN_RUNTIME, "test/testnet/disk/filler.ts", [disk]), disk);
  const { stdout, stderr } = spawnSync(line.command, line.args, {
    cwd: PROJECT_ROOT,
    env: { ...process.env, ...line.env },
    encoding: "utf8",
  });
  t.same(stdout.trim().split("\n"), ["small", "ENOSPC", "written"], stderr);
  t.ok(existsSync(disk), "its directory");
  t.same(readdirSync(disk), []);
  t.notOk(isSmallDisk(disk));
});
