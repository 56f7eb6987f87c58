/** Collects finality claims, from what honest validators save and report and from CCs and FCs, and finds the first two that conflict at a
 *  height. R7. */

import type { TraceEvent } from "../trace/events.ts";
import { ANY_COUNT, RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Interest } from "./checker.ts";
import { CERTIFICATE_EVENTS, type ShownCertificates } from "./shown_certificates.ts";

export interface FinalClaim {
  readonly blockHash: string;
  readonly validator: number;
  /** The supporting certificate, as "CC of view 3"; undefined if the validator only saved or reported the block as final. */
  readonly proof: string | undefined;
  /** SP14: nobody has shown a checked certificate for it yet. */
  readonly isUnproven?: true;
}

export interface FinalConflict {
  readonly height: number;
  readonly first: FinalClaim;
  readonly second: FinalClaim;
}

export interface FinalClaims {
  /** The first conflict that this trace event shows. The same answer for the same trace event. */
  read(event: TraceEvent): FinalConflict | undefined;
}

/** Trace events that say what is final. */
export const CLAIM_EVENTS: readonly Interest[] = [...CERTIFICATE_EVENTS, "finalized", "ordered"];

export function createFinalClaims({ honest, window }: Pick<CheckedCluster, "honest" | "window">, shown: ShownCertificates): FinalClaims {
  const claims = new RecentMap<number, FinalClaim>(ANY_COUNT, window);
  let lastEvent: TraceEvent | undefined;
  let conflict: FinalConflict | undefined;

  function claim(height: number, next: FinalClaim): void {
    const first = claims.get(height);
    if (first === undefined || (first.isUnproven === true && first.blockHash === next.blockHash)) claims.set(height, next);
    else if (first.blockHash !== next.blockHash) conflict ??= { height, first, second: next };
  }

  return {
    read(event) {
      if (event === lastEvent) return conflict;
      lastEvent = event;
      conflict = undefined;
      if (event.type === "saved" && honest.has(event.validator)) {
        const { validator, durable } = event;
        for (const { height, blockHash } of durable.finality) claim(height, { blockHash, validator, proof: undefined });
      } else if (event.type === "finalized" && honest.has(event.validator)) {
        const { validator, blocks } = event;
        for (const { blockHash, header } of blocks) claim(header.height, { blockHash, validator, proof: undefined });
      } else if (event.type === "ordered" && event.isUnproven === true && honest.has(event.validator)) {
        // SP14: clients see these results, and a crash may come before the block is saved.
        const { validator, blocks } = event;
        for (const { blockHash, height } of blocks) claim(height, { blockHash, validator, proof: undefined, isUnproven: true });
      }
      for (const { certificate, fault, isFinality, name, validator } of shown.read(event)) {
        const { height, blockHash, view } = certificate.ballot;
        if (isFinality && fault === undefined) claim(height, { blockHash, validator, proof: `${name} of view ${view}` });
      }
      return conflict;
    },
  };
}
