/** SB4: a linked process that keeps another one out has to prove the key again. Answering pings takes no key, so a hostile node would
 *  otherwise keep the validator's links after its signer has shut it out. */

import type { ValidatorIndex } from "../../types/ids.ts";

export interface FreshProofs {
  /** `challenger` was refused because `holder` is alive; both are sessions. Returns true if the holder's connection is to be closed. */
  noteRefusal(validator: ValidatorIndex, sessions: { readonly holder: string; readonly challenger: string }): boolean;
  /** True while the validator's link is kept for another session, whose connection was closed. */
  isKeptFrom(validator: ValidatorIndex, session: string): boolean;
}

interface Dispute {
  readonly holder: string;
  readonly challenger: string;
  readonly sinceMs: number;
  closedMs: number | undefined;
}

/** `waitMs` is how long a challenger has to persist, and then how long the holder has to connect again. */
export function createFreshProofs({ waitMs, nowMs }: { readonly waitMs: number; readonly nowMs: () => number }): FreshProofs {
  const disputes = new Map<ValidatorIndex, Dispute>();
  return {
    noteRefusal(validator, { holder, challenger }) {
      const dispute = disputes.get(validator);
      if (dispute?.holder !== holder || dispute.challenger !== challenger) {
        disputes.set(validator, { holder, challenger, sinceMs: nowMs(), closedMs: undefined });
        return false;
      }
      if (dispute.closedMs !== undefined || nowMs() - dispute.sinceMs < waitMs) return false;
      dispute.closedMs = nowMs();
      return true;
    },
    isKeptFrom(validator, session) {
      const dispute = disputes.get(validator);
      return dispute?.closedMs !== undefined && session !== dispute.holder && nowMs() - dispute.closedMs < waitMs;
    },
  };
}
