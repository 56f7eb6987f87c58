/** HO26 Version 1 of the hidden module runs the same handlers, which ask for the version where the rules differ. */

import type { ModuleState } from "../../../../ledger/modules/interface.ts";
import { hiddenV1 } from "../api.ts";
import { state as latest } from "../state/index.ts";

export const state: ModuleState = { ...latest, api: hiddenV1 };
