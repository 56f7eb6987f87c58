/** The refusals of admission on a chain with the fees module or priced work. They depend on the node's height, so they are never a peer's fault. */

import type { Refusal } from "../transactions/checks.ts";
import { BLOCK_GAS_MAX } from "./prices.ts";

export const BELOW_PRICES: Refusal = {
  code: "feeTooLow",
  canRetry: false,
  advice: "The offer does not cover the present prices. Sign again with the same nonce and the fee that GET /v1/fees advises.",
  uncovered: "prices",
};

/** GW1: the offer is below the cost of the transaction's gas even at the floors. */
export const belowGasOf = ({ gas, cost }: { readonly gas: number; readonly cost: number }): Refusal => ({
  ...BELOW_PRICES,
  advice: `The offer does not cover the gas of the operations. They have ${gas} gas, which costs ${cost} now. Sign again with the same nonce and that fee.`,
  uncovered: "gas",
});

/** Whether the offer might be enough at another height. */
export const isBelowPrices = (refusal: Refusal): boolean => refusal.uncovered !== undefined;

export const TOO_MUCH_GAS: Refusal = {
  code: "oversize",
  canRetry: false,
  advice: `The operations have more than the ${BLOCK_GAS_MAX} gas of a block. Split them into several transactions.`,
};
