/** The option `--clusters`, which a measured run, `up` and `export` share. */

import { integerOf, type OptionValues } from "../../command/options.ts";

export const CLUSTERS_MAX = 8;

export const CLUSTERS_OPTION = {
  clusters: {
    type: "string",
    value: "N",
    about: `chains side by side, up to ${CLUSTERS_MAX}, each with its own validators and all other options (default: 1)`,
  },
} as const;

/** Absent for one cluster, whose options and events stay as they are without the flag. */
export interface ClustersChoice {
  readonly clusters?: number | undefined;
}

/** Throws CommandFailure "usage". */
export function clustersOf(values: OptionValues<typeof CLUSTERS_OPTION>, fallback = 1): ClustersChoice {
  const clusters = integerOf(values.clusters, { name: "--clusters", min: 1, max: CLUSTERS_MAX, fallback });
  return clusters === 1 ? {} : { clusters };
}
