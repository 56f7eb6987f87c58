/** RV1: the module has no handlers. The kernel derives `changes` from its version. */

import { implement } from "../../../ledger/modules/interface.ts";
import { revision } from "../api.ts";

export const state = implement(revision, () => ({}));
