/** Gives a test file a temporary directory, and with it a registry of testnets, of its own. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import type { Test } from "tap";

/** Returns the directory. It is removed when `t` ends. */
export function useOwnRegistry(t: Pick<Test, "teardown">): string {
  const before = process.env.TMPDIR;
  const directory = mkdtempSync(join(tmpdir(), "ss-"));
  process.env.TMPDIR = directory;
  t.teardown(() => {
    if (before === undefined) delete process.env.TMPDIR;
    else process.env.TMPDIR = before;
    rmSync(directory, { recursive: true, force: true });
  });
  return directory;
}
