/** Urgent transactions that are timed while a chain is congested (FE6). A module that has such transactions sends them. */

export interface Timings {
  readonly cancelsMs: readonly number[];
  /** Cancels that were refused, or had no result in time. */
  readonly failed: number;
}

export interface Probes {
  /** Transactions that are known to be executed. */
  readonly executed: number;
  /** Cancels until `isOver` says so. */
  run(isOver: () => boolean): Promise<Timings>;
}
