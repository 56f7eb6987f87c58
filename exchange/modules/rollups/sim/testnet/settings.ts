/** What the options of a testnet choose for its rollup, and the rollup's terms. */

export interface RollupSettings {
  /** In each second. */
  readonly calls: number;
  readonly hasFalseClaims: boolean;
  /** Above 0, the sequencer makes no claims, and a false one covers at least so many steps. */
  readonly falseSteps: number;
  readonly killsSequencer: boolean;
}

export const CALLS_MAX = 5_000;
export const USERS = 4;
/** For each call of the vault. */
export const FUEL = 150_000;
export const TIMES = { periodMs: 10_000, forceMs: 4_000 } as const;
