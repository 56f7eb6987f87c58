/** UP15: compares the builders of a venue file with a chain, whose genesis or whose plan has their bond. */

import { type Compare, compareParameters } from "../../command/sdk/venue_changes.ts";

export const compare: Compare = async (context) => {
  const bondMin = context.chain.genesis.parameters.builderBondMin;
  return compareParameters(context, { present: bondMin === 0n ? undefined : { bondMin } });
};
