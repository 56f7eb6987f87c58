/** TN46: the option `--regions` of `testnet`, `testnet up` and `chaos`, and the round trips between its regions. */

import type { LatencyMatrix, Topology } from "../../chaos/scenario/manifest.ts";
import { usageFailure } from "../../command/failure.ts";

export type RegionsTopology = Extract<Topology, { readonly type: "regions" }>;

export interface RegionsChoice {
  /** The validators take these in turn. By default nothing is delayed. */
  readonly regions?: readonly string[] | undefined;
}

/** Round figures for data centres in Frankfurt, Virginia, Tokyo, São Paulo and Sydney. */
const MATRIX: LatencyMatrix = {
  regions: ["eu", "us", "asia", "sa", "au"],
  roundTripMs: [
    [2, 90, 230, 200, 280],
    [90, 2, 150, 120, 200],
    [230, 150, 2, 260, 110],
    [200, 120, 260, 2, 300],
    [280, 200, 110, 300, 2],
  ],
};
const JITTER = 0.02;
const NAMES = MATRIX.regions.join(", ");

export const REGIONS_OPTION = {
  regions: {
    type: "string",
    value: "LIST",
    about: `place the validators in these regions in turn, with the delays between them: ${NAMES}`,
  },
} as const;

/** Throws CommandFailure "usage". */
export function regionsOf(values: { readonly regions?: string | undefined }, validators?: number): RegionsChoice {
  if (values.regions === undefined) return {};
  const regions = values.regions.split(",").map((name) => name.trim().toLowerCase());
  const unknown = regions.find((name) => !MATRIX.regions.includes(name));
  if (unknown !== undefined)
    throw usageFailure(`--regions takes a list such as eu,us,asia, and ${JSON.stringify(unknown)} is none of ${NAMES}`);
  if (validators !== undefined) requireValidators(regions, validators);
  return { regions };
}

/** Throws CommandFailure "usage" if a region would stay empty, since the run would then show less distance than was asked for. */
export function requireValidators(regions: readonly string[], validators: number): void {
  if (regions.length > validators)
    throw usageFailure(`--regions names ${regions.length} regions, more than the validators (${validators})`);
}

export function topologyOf(regions: readonly string[], validators: number): RegionsTopology {
  requireValidators(regions, validators);
  // The checkers derive their deadlines from the longest round trip of the matrix, so it has no unused region.
  const isUsed = (_: unknown, index: number): boolean => regions.includes(MATRIX.regions[index] ?? "");
  return {
    type: "regions",
    regions: Array.from({ length: validators }, (_, index) => regions[index % regions.length] ?? ""),
    matrix: { regions: MATRIX.regions.filter(isUsed), roundTripMs: MATRIX.roundTripMs.filter(isUsed).map((row) => row.filter(isUsed)) },
    jitter: JITTER,
  };
}

/** Nodes that are numbered after the validators take the validators' regions in turn, as in the simulator. */
export function oneWayMsOf({ regions, matrix }: RegionsTopology, { from, to }: { readonly from: number; readonly to: number }): number {
  const indexOf = (node: number): number => matrix.regions.indexOf(regions[node % regions.length] ?? "");
  return (matrix.roundTripMs[indexOf(from)]?.[indexOf(to)] ?? 0) / 2;
}

export const longestRoundTripMsOf = (regions: readonly string[]): number =>
  Math.max(...topologyOf(regions, regions.length).matrix.roundTripMs.flat());

export function describeRegions(names: readonly string[], validators: number): string {
  const { regions, matrix } = topologyOf(names, validators);
  const placed = matrix.regions.map((name) => `${name} (${regions.flatMap((own, index) => (own === name ? index : [])).join(", ")})`);
  return `Validators in ${placed.join(", ")}, with round trips of up to ${longestRoundTripMsOf(names)} ms`;
}
