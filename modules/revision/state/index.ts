/** RV1: the module has no handlers. The kernel derives `changes` from its version (RV2), answers the engine from its height (RV3), and
 *  checks each raise (RV4). */

import { implement } from "../../../ledger/modules/interface.ts";
import { revision } from "../api.ts";

export const state = implement(revision, () => ({}));
