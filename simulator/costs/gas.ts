/** GW1: the gas of operations by name, for reports and the manual. */

import { operationNamesOf } from "../../chaos/combined/operations.ts";
import { declaredWeightsOf } from "../../types/fees/gas.ts";
import { GAS_DEFAULT } from "../../types/fees/work.ts";
import { costsIn } from "../../types/modules/costs.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { OPERATION_KINDS } from "../../types/transactions/transaction.ts";

/** Of the kernel and these modules, without slots and `weights`. The last version of a module counts. */
export function declaredGasOf(apis: readonly ModuleApi[]): ReadonlyMap<string, number> {
  const ofKernel = declaredWeightsOf([]);
  return new Map([
    ...Object.entries(OPERATION_KINDS)
      .map(([name, kind]) => [`ledger.${name}`, ofKernel.find((each) => each.kind === kind)?.gas ?? 1] as const)
      .filter(([name]) => operationNamesOf([]).includes(name)),
    ...apis.flatMap((api) => {
      const { gas } = costsIn(api);
      const legacy = Object.keys({ ...api.legacy?.operationNames, ...api.legacy?.transactionNames });
      return [
        ...legacy.map((name) => [`${api.name}.${name}`, gas[name] ?? 1] as const),
        ...Object.keys(api.operations).map((name) => [`${api.name}.${name}`, gas[name] ?? GAS_DEFAULT] as const),
      ];
    }),
  ]);
}
