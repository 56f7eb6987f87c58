/** The SDK of release 9268fa6b, unchanged, taken from this repository's history. */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Test } from "tap";
import type * as Sdk from "../../client/index.ts";
import { PROJECT_ROOT } from "../../node/command/paths.ts";

const COMMIT = "9268fa6b";

/** Undefined in a checkout without that commit. It has the exports of today's SDK that it had then. */
export async function loadReleasedSdk(test: Pick<Test, "teardown">): Promise<typeof Sdk | undefined> {
  if (spawnSync("git", ["cat-file", "-e", `${COMMIT}^{commit}`], { cwd: PROJECT_ROOT }).status !== 0) return undefined;
  const directory = mkdtempSync(join(tmpdir(), "sealstone-sdk-"));
  test.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const archive = join(directory, "sdk.tar");
  execFileSync("git", ["archive", "--output", archive, COMMIT, "package.json", "client", "crypto", "types"], { cwd: PROJECT_ROOT });
  execFileSync("tar", ["-xf", archive, "-C", directory]);
  symlinkSync(join(PROJECT_ROOT, "node_modules"), join(directory, "node_modules"));
  return import(pathToFileURL(join(directory, "client", "index.ts")).href);
}
