/** Collects finality claims, from what honest validators save and report and from CCs and FCs, and finds the first two that conflict at a
 *  height. R7. */

import type { Fact } from "../trace/facts.ts";
import type { CheckedCluster, Interest } from "./checker.ts";
import { CERTIFICATE_FACTS, type ShownCertificates } from "./shown_certificates.ts";

export interface FinalClaim {
  readonly blockHash: string;
  readonly validator: number;
  /** The supporting certificate, as "CC of view 3"; undefined if the validator only saved or reported the block as final. */
  readonly proof: string | undefined;
}

export interface FinalConflict {
  readonly height: number;
  readonly first: FinalClaim;
  readonly second: FinalClaim;
}

export interface FinalClaims {
  /** The first conflict that this fact shows. The same answer for the same fact. */
  read(fact: Fact): FinalConflict | undefined;
}

/** Facts that say what is final. */
export const CLAIM_FACTS: readonly Interest[] = [...CERTIFICATE_FACTS, "finalized", "ordered"];

export function createFinalClaims({ honest }: Pick<CheckedCluster, "honest">, shown: ShownCertificates): FinalClaims {
  const claims: (FinalClaim | undefined)[] = [];
  let lastFact: Fact | undefined;
  let conflict: FinalConflict | undefined;

  function claim(height: number, next: FinalClaim): void {
    const first = claims[height];
    if (first === undefined) claims[height] = next;
    else if (first.blockHash !== next.blockHash) conflict ??= { height, first, second: next };
  }

  return {
    read(fact) {
      if (fact === lastFact) return conflict;
      lastFact = fact;
      conflict = undefined;
      if (fact.type === "saved" && honest.has(fact.validator)) {
        const { validator, durable } = fact;
        for (const { height, blockHash } of durable.finality) claim(height, { blockHash, validator, proof: undefined });
      } else if (fact.type === "finalized" && honest.has(fact.validator)) {
        const { validator, blocks } = fact;
        for (const { blockHash, header } of blocks) claim(header.height, { blockHash, validator, proof: undefined });
      } else if (fact.type === "ordered" && fact.isUnproven === true && honest.has(fact.validator)) {
        // SP14: clients see these results, and a crash may come before the block is saved.
        const { validator, blocks } = fact;
        for (const { blockHash, height } of blocks) claim(height, { blockHash, validator, proof: undefined });
      }
      for (const { certificate, fault, isFinality, name, validator } of shown.read(fact)) {
        const { height, blockHash, view } = certificate.ballot;
        if (isFinality && fault === undefined) claim(height, { blockHash, validator, proof: `${name} of view ${view}` });
      }
      return conflict;
    },
  };
}
