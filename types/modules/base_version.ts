/** UP17: the version that a template gets at an earlier revision unless it names one, and above which only a plan that asks for it raises a chain. */

import type { ModuleApi } from "./declaration.ts";
import { REVISION_MODULES } from "./revision.ts";

/** For a module of release 0.4.0, this is its latest version there. */
export function baseVersionOf(api: ModuleApi): number {
  if (REVISION_MODULES.includes(api)) return 1;
  return api.legacy?.serviceVersion ?? api.earlier?.[0]?.version ?? api.version;
}
