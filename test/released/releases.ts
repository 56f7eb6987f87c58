/** The releases whose surface is recorded, and their sources from this repository's history. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Test } from "tap";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { hasCommit, type PREVIOUS_RELEASE } from "../../scripts/previous_release.ts";

/** Releases 0.3.0 to 0.8.0, whose records also have declarations and keys. */
export const MODULAR_RELEASES = ["192e7369", "2da39836", "7a88b491", "affef8ae", "567fa359", "35f8b371b"] as const;
/** From release 0.2.0 on. */
export const RELEASES = ["9268fa6b", ...MODULAR_RELEASES] as const;
/** It differs from release 0.6.0 only in its scenario files, so only those are recorded. */
export const SCENARIOS_RELEASE = "bdc285f00";
/** The commit at which the previous release's exports, commands and metrics were recorded. */
export const SURFACE_RELEASE = "567fa359";
export type Release = (typeof RELEASES)[number] | typeof SCENARIOS_RELEASE | typeof PREVIOUS_RELEASE;

type Owner = Pick<Test, "teardown">;

/** The reason to skip a test that needs the release's sources, or false. */
export function skipWithout(release: Release): string | false {
  return !hasCommit(release) && `commit ${release} is not in this checkout's git history`;
}

export function temporaryDirectory(test: Owner): string {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-released-"));
  test.teardown(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** The release's files, or only `paths`, with this checkout's packages. */
export function checkOut(test: Owner, release: Release, paths: readonly string[] = []): string {
  const directory = temporaryDirectory(test);
  const archive = join(directory, "sources.tar");
  execFileSync("git", ["archive", "--output", archive, release, ...paths], { cwd: PROJECT_ROOT });
  execFileSync("tar", ["-xf", archive, "-C", directory]);
  symlinkSync(join(PROJECT_ROOT, "node_modules"), join(directory, "node_modules"));
  return directory;
}

const sharedArchiveOf = (name: string): string => join(PROJECT_ROOT, "..", "shared", "released", `${name}.tar.xz`);

/** Larger networks lie outside the repository, in `released/` of a folder `shared` beside the checkout. */
export const skipWithoutShared = (name: string): string | false =>
  !existsSync(sharedArchiveOf(name)) && `${name}.tar.xz is not beside this checkout`;

export function unpackShared(test: Owner, name: string): string {
  const directory = temporaryDirectory(test);
  execFileSync("tar", ["-xof", sharedArchiveOf(name), "-C", directory]);
  return directory;
}
