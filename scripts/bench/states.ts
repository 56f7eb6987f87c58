/** The modules of this release, loaded for the benchmarks that create a ledger. */

import { MODULES } from "../../modules/index.ts";
import { loadStates } from "../../node/modules/entry.ts";

export const STATES = await loadStates(MODULES);
