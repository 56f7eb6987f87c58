/** The directory of a run: nothing of the user's is ever removed. */

import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { createRealFiles } from "../../../storage/files/real_files.ts";
import { prepareDirectory } from "../../../testnet/network/directory.ts";

function withParent(check: (parent: string) => void): void {
  const parent = mkdtempSync(join(tmpdir(), "sealstone-test-"));
  try {
    check(parent);
  } finally {
    rmSync(parent, { recursive: true });
  }
}

/** What a run leaves in its directory. */
function writeRun(path: string): void {
  mkdirSync(join(path, "v0", "data"), { recursive: true });
  mkdirSync(join(path, "b0", "data"), { recursive: true });
  for (const file of ["genesis.json", "accounts.json", "v0/keys.json", "v0/data/journal", "b0/keys.json", "b0/data/journal"])
    writeFileSync(join(path, file), "x");
}

t.test("prepareDirectory: none named, a fresh temporary one that disappears whole", async (t) => {
  const directory = prepareDirectory(undefined);
  writeRun(directory.path);
  directory.remove();
  t.notOk(existsSync(directory.path));
  directory.remove();
});

t.test("prepareDirectory: a new one, made and removed again", async (t) => {
  withParent((parent) => {
    const directory = prepareDirectory(join(parent, "a", "b"));
    writeRun(directory.path);
    directory.remove();
    t.notOk(existsSync(directory.path));
    t.notOk(existsSync(join(parent, "a")), "nor what was made on the way");
    t.ok(existsSync(parent));
    directory.remove();
  });
});

t.test("remove: an empty one of the user's and a file of theirs put there meanwhile, both stay", async (t) => {
  withParent((parent) => {
    const directory = prepareDirectory(parent);
    writeRun(parent);
    writeFileSync(join(parent, "notes.txt"), "mine");
    directory.remove();
    t.ok(existsSync(join(parent, "notes.txt")));
    for (const name of ["genesis.json", "accounts.json", "v0", "b0"]) t.notOk(existsSync(join(parent, name)), `${name} is gone`);
  });
});

t.test("prepareDirectory: a network that was kept, stays whatever the run does", async (t) => {
  withParent((parent) => {
    writeRun(parent);
    writeFileSync(join(parent, "v0", "config.json"), "{}");
    const directory = prepareDirectory(parent);
    t.same(directory.kept, {
      validators: 1,
      builders: 0,
      extraAssets: 0,
      extraAssetOwners: 0,
      hasReceipts: false,
      hasMarkets: false,
      application: "ledger",
    });
    directory.remove();
    t.ok(existsSync(join(parent, "v0", "keys.json")));
  });
});

t.test("TN17: prepareDirectory: a kept network that another testnet or a node by hand uses, environment error", async (t) => {
  withParent((parent) => {
    const first = prepareDirectory(parent);
    t.throws(() => prepareDirectory(parent), { exitCode: 2, message: /in use by another testnet/ }, "before it has written anything");
    first.remove();
    writeRun(parent);
    writeFileSync(join(parent, "v0", "config.json"), "{}");
    const builder = createRealFiles().lock(join(parent, "b0", "data", "lock"));
    t.throws(() => prepareDirectory(parent), { exitCode: 2, message: /in use by a running node \(b0\)/ });
    builder?.release();
    const second = prepareDirectory(parent);
    t.throws(() => prepareDirectory(parent), { exitCode: 2, message: /in use by another testnet/ }, "before its nodes run");
    second.remove();
    t.doesNotThrow(() => prepareDirectory(parent).remove());
  });
});

t.test("prepareDirectory: one that is not empty, usage error; one that is a file, environment error", async (t) => {
  withParent((parent) => {
    writeFileSync(join(parent, "genesis.json"), "a chain of theirs");
    t.throws(() => prepareDirectory(parent), { exitCode: 1, message: /is not empty \(it holds genesis\.json\)/ });
    t.throws(() => prepareDirectory(join(parent, "genesis.json")), { exitCode: 2, message: /choose another with --data/ });
    t.ok(existsSync(join(parent, "genesis.json")));
  });
});

t.test("prepareDirectory: the lost+found of a new volume counts as empty, and stays", async (t) => {
  withParent((volume) => {
    mkdirSync(join(volume, "lost+found"));
    prepareDirectory(volume).remove();
    t.ok(existsSync(join(volume, "lost+found")));
  });
});
