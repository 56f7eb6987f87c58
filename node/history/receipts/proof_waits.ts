/** CL31: holds requests for proofs until a certified state includes their block. */

import type { FastChoice } from "../../../types/rpc/values.ts";
import type { ServiceContext } from "../../modules/service.ts";

export interface ProofWait extends FastChoice {
  readonly height: number;
  readonly waitMs: number;
  readonly signal: AbortSignal;
}

export interface ProofWaits {
  /** Resolves when the state is there, after `waitMs`, or on abort. Undefined if it is there already, or if too many wait. */
  wait(wanted: ProofWait): Promise<void> | undefined;
  /** Call it when the certified state may have advanced. */
  noteFinal(): void;
  stop(): void;
}

/** With the waits for results and for certificates, this leaves a node connections for other requests. */
const PROOF_WAITS_MAX = 256;

export function createProofWaits({ certified, noteProofAwaited }: Pick<ServiceContext, "certified" | "noteProofAwaited">): ProofWaits {
  const waiting = new Map<() => void, ProofWait>();
  const isCertified = (wanted: ProofWait): boolean => (certified(wanted)?.frozen.height ?? 0) >= wanted.height;
  return {
    wait(wanted) {
      const { waitMs, signal } = wanted;
      const isMissing = !isCertified(wanted);
      noteProofAwaited?.({ isMissing });
      if (!isMissing || signal.aborted || waiting.size >= PROOF_WAITS_MAX) return undefined;
      return new Promise((resolve) => {
        const finish = (): void => {
          waiting.delete(finish);
          clearTimeout(deadline);
          signal.removeEventListener("abort", finish);
          resolve();
        };
        const deadline = setTimeout(finish, waitMs);
        signal.addEventListener("abort", finish);
        waiting.set(finish, wanted);
      });
    },
    noteFinal() {
      for (const [finish, wanted] of waiting) if (isCertified(wanted)) finish();
      // The new block may have named a state that this node has not kept.
      if (waiting.size > 0) noteProofAwaited?.({ isMissing: true });
    },
    stop() {
      for (const finish of waiting.keys()) finish();
    },
  };
}
