/** The symbols' part of a testnet. Parameters that are drawn from their types would not activate the module. */

import type { ModuleTestnet } from "../../../../testnet/modules/module_testnet.ts";

export const testnet: Partial<ModuleTestnet> = { parameters: { registrar: "1".repeat(64), assets: "1=USD" } };
