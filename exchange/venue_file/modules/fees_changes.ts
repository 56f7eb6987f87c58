/** UP15: compares the section `fees` of a venue file with a chain. */

import { type Compare, compareParameters } from "../../command/sdk/venue_changes.ts";

const keys = {
  transactionFloor: "chain.transactionFee",
  gasFloor: "chain.gasFee",
  transactionTarget: "fees.transactionsPerSecond",
  gasTarget: "fees.gasPerSecond",
  sealedTarget: "fees.sealedPerSecond",
  sealedFloor: "fees.sealedFee",
};

export const compare: Compare = async (context) => compareParameters(context, { keys });
