/** FF15: the module has no handlers. The kernel tells the engine from which height it is active. */

import { implement } from "../../../ledger/modules/interface.ts";
import { fastFinality } from "../api.ts";

export const state = implement(fastFinality, () => ({}));
