/** The previous release. Its nodes must run beside today's, and programs that follow its manual must keep working. */

import { spawnSync } from "node:child_process";
import { PROJECT_ROOT } from "../command/paths.ts";

/** The commit of release 0.7.0. */
export const PREVIOUS_RELEASE = "5910ddecb";

/** False in a shallow clone, and in an archive of the sources. */
export const hasCommit = (commit: string): boolean =>
  spawnSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: PROJECT_ROOT }).status === 0;
