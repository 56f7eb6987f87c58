/** UP15: compares the members of a venue file with a chain, whose genesis or whose plan has their parameters. */

import { type Compare, compareParameters } from "../../command/sdk/venue_changes.ts";

export const compare: Compare = async (context) => {
  const { members } = context.chain.genesis;
  return compareParameters(context, { present: members && { ...members, bondMin: members.bondMin ?? 0n } });
};
