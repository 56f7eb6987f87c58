/** FF14: finds the first commit certificate at or above a height, for clients that take no fast certificate. */

import { setTimeout as pause } from "node:timers/promises";
import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import { Height } from "../../../types/ids.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import type { Proofs } from "../../driver/unproven_blocks.ts";

export interface CommitCertificates {
  /** Undefined: none is stored yet, or the search goes on with the next call. */
  find(height: Height): Certificate | undefined;
  /** Resolves to undefined after `waitMsMax`, on abort, and at once if too many wait already. */
  wait(height: Height, signal: AbortSignal): Promise<Certificate | undefined>;
}

/** The wait ends before a gateway's deadline of 5 s. */
export const COMMIT_WAIT_LIMITS = { waitMsMax: 4_000, waitingMax: 512 } as const;
/** The stored certificates that one call of `find` reads. */
export const READS_MAX = 64;
const SEARCHES_KEPT = 4_096;
const POLL_MS = 25;

export function createCommitCertificates(options: {
  /** The certificate that made a stored height final. */
  readonly certificateAt: (height: Height) => Certificate | undefined;
  readonly proofs: Pick<Proofs, "checkEachWhile">;
  readonly waitMsMax: number;
  readonly waitingMax: number;
}): CommitCertificates {
  const { certificateAt, proofs, waitMsMax, waitingMax } = options;
  /** How far the search from a height has come. */
  const reached = createBoundedMap<Height, Height>(SEARCHES_KEPT);
  let waitingCount = 0;
  // SP14: a CC that is left unchecked is never stored.
  proofs.checkEachWhile(() => waitingCount > 0);

  function find(height: Height): Certificate | undefined {
    let at = reached.get(height) ?? height;
    for (let count = 0; count < READS_MAX; count++) {
      const certificate = certificateAt(at);
      if (certificate === undefined || certificate.ballot.kind === "commit") return certificate;
      // After a catch-up, all heights up to a certificate's own hold that certificate.
      at = Height.next(certificate.ballot.height);
      reached.set(height, at);
    }
    return undefined;
  }

  async function wait(height: Height, signal: AbortSignal): Promise<Certificate | undefined> {
    let found = find(height);
    if (found !== undefined || waitingCount >= waitingMax) return found;
    const endMs = performance.now() + waitMsMax;
    waitingCount += 1;
    try {
      while (found === undefined && performance.now() < endMs) {
        await pause(POLL_MS);
        if (signal.aborted) break;
        found = find(height);
      }
      return found;
    } finally {
      waitingCount -= 1;
    }
  }

  return { find, wait };
}
