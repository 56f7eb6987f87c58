/** How a user chooses which runs are kept, and where (DB5, DB7). */

/** A directory for kept runs, or "off". */
export const KEPT_VARIABLE = "SEALSTONE_KEPT";

export interface KeepChoice {
  /** Keeps a run that passes too. */
  readonly keep?: boolean | undefined;
}
