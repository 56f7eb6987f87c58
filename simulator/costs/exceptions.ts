/** CO6 All that the check lets pass, each with its reason. It holds from revision 1 on. */

import { TRANSFERS_PER_GAS_MAX } from "./timing.ts";

/** GW6: an order in a contract takes about 25 µs and keeps 1 gas, which released SDKs assume. The manual advises a weight of 3. */
const CONTRACT_ORDERS = { operations: ["markets.place"], module: "margin", factor: 3 };

/** RW7: by table, why filling it shuts nobody out. */
export const UNPRICED_TABLES: Readonly<Record<string, string>> = {
  "programs.codes": "its last 64 places are for the deployers that a plan admits (VM15)",
  "programs.uploads": "its last 64 places are for the deployers that a plan admits (VM15)",
};

/** `modules` are those that are active. */
export function transfersPerGasMaxOf(operation: string, modules: readonly string[]): number {
  const { operations, module, factor } = CONTRACT_ORDERS;
  return TRANSFERS_PER_GAS_MAX * (operations.includes(operation) && modules.includes(module) ? factor : 1);
}
