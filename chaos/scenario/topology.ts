/** The distances between the nodes of a scenario, as plain data. */

/** One-way delays. In `regions`, half the round trip between the validators' regions, plus up to `jitter` of it. */
export type Topology =
  | { readonly type: "uniform"; readonly delayMs: readonly [number, number] }
  | {
      readonly type: "regions";
      readonly regions: readonly string[];
      readonly matrix: LatencyMatrix;
      readonly jitter: number;
      /** The round trips that it takes to open a connection, during which it carries nothing. Default: 0. */
      readonly connectRoundTrips?: number;
    };

export interface LatencyMatrix {
  readonly regions: readonly string[];
  /** Row: from; column: to; same order as `regions`. */
  readonly roundTripMs: readonly (readonly number[])[];
}
