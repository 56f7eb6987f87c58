/** UP15: compares the hidden pools of a venue file with the parameters of a chain. */

import { type Compare, compareParameters } from "../../../command/sdk/venue_changes.ts";

const caution = 'The plan opens every pool that it lists, beside those that are live, and closes none. See "sealstone hidden --help".';

export const compare: Compare = async (context) => {
  const { differences, planned } = compareParameters(context);
  const hasPools = context.module.api.parameters.decode(context.module.planned.parameters, 0)?.pools !== "";
  return { differences: differences.map((each) => (hasPools || each.key.endsWith(".pools") ? { ...each, caution } : each)), planned };
};
