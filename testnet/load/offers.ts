/** What the testnet's generators offer. They sign ahead and follow no advice, so where prices move they offer the highest there are. */

import { fees } from "../../types/fees/fees.ts";
import { costAt, fixedPrices, PRICE_MULTIPLE_MAX, perDimension } from "../../types/fees/prices.ts";
import { parseWeightList } from "../../types/fees/weight_list.ts";
import type { Genesis } from "../../types/genesis.ts";

type Chain = Pick<Genesis, "parameters" | "plan">;

/** Undefined unless genesis activates the module `fees`. */
export function feeParametersOf({ plan }: Chain) {
  const bytes = plan?.modules.find(({ id }) => id === fees.id)?.parameters;
  return bytes && fees.parameters.decode(bytes, 0);
}

/** The offer for so many slots, in floors. Without the module it is exactly the fixed fee. */
export function offerOf(
  genesis: Chain,
  { slots, floors = PRICE_MULTIPLE_MAX }: { readonly slots: number; readonly floors?: number },
): number {
  const planned = feeParametersOf(genesis);
  if (planned === undefined) return costAt(fixedPrices(genesis.parameters), slots, "open");
  const heaviest = Math.max(1, ...(parseWeightList(planned.weights) ?? []).map(({ gas }) => gas));
  return costAt(
    perDimension((dimension) => floors * planned[`${dimension}Floor`]),
    slots * heaviest,
    "sealed",
  );
}
