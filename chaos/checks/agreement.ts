/** Agreement: all honest validators and all valid CCs and FCs name the same final block at each height (R7). Each
 *  validator's final chain grows one height at a time, is written before it is reported (R9), and resumes after a restart from what was
 *  synced. */

import type { TraceEventOf } from "../trace/events.ts";
import { outlastsPowerCut } from "../trace/lasting.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { createHeaderHasher } from "./final_chain.ts";
import { CLAIM_EVENTS, type FinalClaim, type FinalClaims, type FinalConflict } from "./final_claims.ts";
import { brief, reporterOf } from "./violations.ts";
import { wipedBy } from "./wiped.ts";

interface Progress {
  savedHeight: number;
  /** The final height that must survive any crash (V4). */
  lastingHeight: number;
  shownHeight: number;
  isWiped: boolean;
  isDown: boolean;
}

const reportViolation = reporterOf("agreement", "safety");

export function createAgreementChecker({ honest, weights }: Pick<CheckedCluster, "honest" | "weights">, claims: FinalClaims): Checker {
  const progress = weights.map((): Progress => ({ savedHeight: 0, lastingHeight: 0, shownHeight: 0, isWiped: false, isDown: false }));
  const hashOf = createHeaderHasher();
  const progressOf = (validator: number): Progress => progress[validator] as Progress;

  function onStarted({ atUs, validator, finalHeight, life }: TraceEventOf<"started">): Violation | undefined {
    const own = progressOf(validator);
    const before = own.isWiped ? 0 : own.lastingHeight;
    own.isWiped = own.isDown = false;
    own.savedHeight = own.lastingHeight = own.shownHeight = finalHeight;
    if (finalHeight >= before) return undefined;
    const detail = `Validator ${validator} began life ${life} at final height ${finalHeight} after it had synced height ${before} as final.`;
    return reportViolation(atUs, [validator], detail);
  }

  function onSaved({ atUs, validator, durable }: TraceEventOf<"saved">): Violation | undefined {
    const own = progressOf(validator);
    for (const { height, blockHash, certificate } of durable.finality) {
      const refuse = (what: string): Violation =>
        reportViolation(atUs, [validator], `Validator ${validator} saved block ${brief(blockHash)} of height ${height} as final ${what}.`);
      if (height !== own.savedHeight + 1) return refuse(`right after height ${own.savedHeight}`);
      own.savedHeight = height;
      const { ballot } = certificate;
      // The weight of an FC depends on its epoch, so finality_proofs.ts checks it.
      const isFinalityKind = ballot.kind === "commit" || ballot.kind === "fastVote";
      const isProof = isFinalityKind && ballot.height >= height && (ballot.height > height || ballot.blockHash === blockHash);
      if (!isProof) return refuse("with a certificate that is no CC of it or of a descendant");
    }
    // A real validator reports at its next start what is left of an interrupted save. That save synced nothing.
    if (!own.isDown && outlastsPowerCut(durable)) own.lastingHeight = own.savedHeight;
    return undefined;
  }

  function onFinalized({ atUs, validator, blocks }: TraceEventOf<"finalized">): Violation | undefined {
    const own = progressOf(validator);
    for (const { blockHash, header } of blocks) {
      const { height } = header;
      const refuse = (what: string): Violation =>
        reportViolation(atUs, [validator], `Validator ${validator} reported height ${height} as final ${what}.`);
      if (height !== own.shownHeight + 1) return refuse(`right after height ${own.shownHeight}`);
      if (height > own.savedHeight) return refuse(`when height ${own.savedHeight} was the last on its disk`);
      own.shownHeight = height;
      if (hashOf(header) !== blockHash) return refuse(`under hash ${brief(blockHash)}, which is not its header's`);
    }
    return undefined;
  }

  return {
    invariant: "agreement",
    interests: [...CLAIM_EVENTS, "started", "stopped", "fault"],
    observe(event) {
      const conflict = claims.read(event);
      if (conflict !== undefined) return violationOf(conflict, event.atUs);
      const wiped = wipedBy(event);
      if (wiped !== undefined) progressOf(wiped).isWiped = true;
      if (!("validator" in event) || !honest.has(event.validator)) return undefined;
      if (event.type === "stopped") progressOf(event.validator).isDown = true;
      switch (event.type) {
        case "started":
          return onStarted(event);
        case "saved":
          return onSaved(event);
        case "finalized":
          return onFinalized(event);
        default:
          return undefined;
      }
    },
  };
}

/** Checks only that finality claims agree. Used within one epoch, whose certificates above its closing block say nothing about the next
 *  epoch's heights. */
export function createConflictChecker(claims: FinalClaims): Checker {
  return {
    invariant: "agreement",
    interests: CLAIM_EVENTS,
    observe(event) {
      const conflict = claims.read(event);
      return conflict && violationOf(conflict, event.atUs);
    },
  };
}

function violationOf(conflict: FinalConflict, atUs: number): Violation {
  return { ...reportViolation(atUs, [conflict.first.validator, conflict.second.validator], describeConflict(conflict)), isConflict: true };
}

/** Describes two conflicting final blocks of one height. */
export function describeConflict({ height, first, second }: FinalConflict): string {
  const say = ({ blockHash, validator, proof }: FinalClaim): string =>
    proof === undefined
      ? `validator ${validator} has block ${brief(blockHash)} as final`
      : `validator ${validator} shows the ${proof} for block ${brief(blockHash)}`;
  return `At height ${height}, ${say(first)} and ${say(second)}.`;
}
