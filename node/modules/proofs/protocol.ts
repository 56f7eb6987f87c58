/** NM9: what passes between a node, the thread that supervises a verifier, and the verifier's process. Jobs are answered in order. */

/** What the file that a node part names as `proofVerifier` exports. */
export interface ProofVerifierFile {
  /** May take long, to load and warm up. The verifier returns false for a damaged job. If it throws, its process ends. */
  createVerifier(): Promise<(job: Uint8Array) => boolean | Promise<boolean>>;
}

export const JOBS_IN_FLIGHT_MAX = 256;

/** Indices into the Int32Array that the node and the thread share. `answered` counts validation results, and is FAILED once there will be
 *  no more. Validation result number n stands at `verdicts + n % JOBS_IN_FLIGHT_MAX`. From `reason` on stands the text of the failure. */
export const SHARED = { answered: 0, verdicts: 1, reason: 1 + JOBS_IN_FLIGHT_MAX, words: 1 + JOBS_IN_FLIGHT_MAX + 256 } as const;
export const FAILED = -1;

export interface SupervisorOptions {
  readonly shared: SharedArrayBuffer;
  readonly command: string;
  readonly args: readonly string[];
  /** A process that takes longer for its oldest job, its start included, is killed. */
  readonly deadlineMs: number;
}

/** The process reads one line of hex for each job. It may print other lines than these. */
export const VERDICT_LINES = ["sealstone verdict false", "sealstone verdict true"] as const;
