/** What the gate asks git: the turn of the rotation, recent changes, and whether the sources are still the same. */

import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { usageFailure } from "../../command/failure.ts";

/** CI knows nothing of its previous run. Changes count by recency, so a window that is too wide does no harm. */
const RECENT_COMMITS = 50;
const DAY_MS = 86_400_000;
const OUTPUT_BYTES_MAX = 256 * 1_024 * 1_024;
/** npm writes it with each installation. */
const INSTALLED = "node_modules/.package-lock.json";

/** The number of commits. A shallow clone always has the same number, so there it comes from the commit's hash, and without git from the day. */
export function turnOf(root: string): number {
  if (git(root, "rev-parse", "--is-shallow-repository")?.trim() === "true")
    return Number.parseInt(git(root, "rev-parse", "HEAD")?.slice(0, 6) ?? "0", 16);
  return Number(git(root, "rev-list", "--count", "HEAD") ?? Math.floor(Date.now() / DAY_MS));
}

/** Uncommitted changes, then those of the commits that `since` lacks, or of the last commits, the most recent first. */
export function changedPaths(root: string, since?: string): string[] {
  const lists = [
    git(root, "diff", "-z", "--name-only", "--no-renames", "HEAD"),
    git(root, "ls-files", "-z", "--others", "--exclude-standard"),
    git(root, "log", "-z", since === undefined ? `-${RECENT_COMMITS}` : `${since}..HEAD`, "--name-only", "--no-renames", "--format="),
  ];
  return [...new Set(lists.flatMap(pathsIn))];
}

/** The commit that changes are counted from: `since`, or else the branch that they will land on. Throws CommandFailure "usage". */
export function baseOf(root: string, since: string | undefined): string {
  const names = since === undefined ? ["origin/main", "main", "HEAD"] : [since];
  const base = names.find((name) => git(root, "rev-parse", "--verify", "--end-of-options", `${name}^{commit}`) !== undefined);
  if (base === undefined)
    throw usageFailure(`git knows no commit ${names.at(-1)} here; --since takes a branch or a commit of this checkout`);
  return base;
}

/** A hash of every file that git does not ignore, and of the installed packages. `by: "times"` reads no contents: it is cheap, and also
 *  differs after an edit that was undone. Undefined without git. */
export function fingerprintOf(root: string, by: "contents" | "times"): string | undefined {
  const list = git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard");
  if (list === undefined) return undefined;
  const hash = createHash("sha256");
  for (const path of [INSTALLED, ...pathsIn(list).sort()]) {
    const stats = statSync(join(root, path), { throwIfNoEntry: false });
    if (stats?.isFile() !== true) continue;
    hash.update(`\0${path}\0${stats.size}\0`).update(by === "times" ? String(stats.mtimeMs) : readFileSync(join(root, path)));
  }
  return hash.digest("hex");
}

const pathsIn = (list: string | undefined): string[] => (list ?? "").split("\0").filter((path) => path !== "");

function git(root: string, ...args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync("git", args, { cwd: root, encoding: "utf8", maxBuffer: OUTPUT_BYTES_MAX });
  return status === 0 ? stdout : undefined;
}
