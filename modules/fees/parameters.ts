/** FE1: the parameters under which every fee is the fixed fee of a genesis. Plans and testnets begin with them, and add targets. */

import type { ChainParameters } from "../../types/genesis.ts";

export function parametersFrom(fixed: Pick<ChainParameters, "feePerTransaction" | "feePerOperation">) {
  return {
    transactionFloor: fixed.feePerTransaction,
    transactionTarget: 0,
    gasFloor: fixed.feePerOperation,
    gasTarget: 0,
    sealedFloor: 0,
    sealedTarget: 0,
    blobFloor: 0,
    blobTarget: 0,
    weights: "",
  };
}
