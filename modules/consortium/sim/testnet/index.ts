/** The consortium on a testnet, whose application is edited too often for its hash to be part of the chain id. */

import type { ModuleTestnet } from "../../../../testnet/modules/module_testnet.ts";
import { NO_CODE } from "../../../../types/modules/consortium.ts";

export const testnet: Partial<ModuleTestnet> = { parameters: NO_CODE };
