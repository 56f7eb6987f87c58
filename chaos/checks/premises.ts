/** The premises of the machine-checked proof (consensus/proof/premises.ts), checked against all signatures so far whenever an honest
 *  validator signs, or takes a block for final before the check. A run that passes is one of the histories that the proof covers. */

import { PREMISE_IDS, PREMISES, type PremiseId } from "../../consensus/proof/premises.ts";
import type { BlockHash } from "../../types/ids.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEvent } from "../trace/events.ts";
import type { SignedPayload } from "../trace/signer_events.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { createHeaderHasher } from "./final_chain.ts";
import { createSets } from "./sets.ts";
import { isSame, type Named, type Signed, SignedHistory } from "./signed_history.ts";
import { rolledBackBy } from "./suspects.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("premises", "safety");

type By = { readonly atUs: number; readonly validator: number };
type Test = (block: Named) => boolean;
const everyVoted = ({ vote, fastVote }: Signed, test: Test): boolean => vote.every(test) && fastVote.every(test);
const everySupported = (own: Signed, test: Test): boolean => everyVoted(own, test) && own.keep.every(test);

const HOLDS: Record<PremiseId, (own: Signed, history: SignedHistory, validator: number) => boolean> = {
  "R1.once": ({ proposal }) => proposal.length <= 1,
  "R2.once": (own) => everyVoted(own, (block) => everyVoted(own, (other) => isSame(block, other))),
  "R2.parent": (own, history) => everyVoted(own, (block) => history.hasCertifiedParent(block)),
  "R2.skipped": (own, history) => everyVoted(own, (block) => history.skipsOnlyTcs(block)),
  "R4.certified": ({ commit }, history) => commit.every((block) => history.hasQc(block)),
  "R4.once": ({ commit }) => commit.length <= 1,
  "R8.timeout": ({ commit, timeout }) => commit.length === 0 || timeout.length === 0,
  "SP14.quorum": ({ finalEarly }, history) => finalEarly.every((block) => history.hasSentCommits(block)),
  "SP14.end": ({ finalEarly }, history) => !finalEarly.some((block) => history.endsEpoch(block)),
  "FF4.timeout": ({ fastVote, timeout }) => fastVote.length === 0 || timeout.length === 0,
  "FF6.justified": ({ keep }, history) => keep.every((block) => history.hasCertifiedParent(block) && history.skipsOnlyTcs(block)),
  "FF6.proof": ({ fastVote, keep }, history) =>
    fastVote.every((block) => keep.every((kept) => isSame(kept, block)) || history.hasNoFcProof(block)),
  "FF9.keep": ({ commit, keep, rejection, skip }) => commit.length === 0 || keep.length + rejection.length + skip.length === 0,
  "FF16.invalid": ({ fastVote, rejection }, history, validator) =>
    rejection.length === 0 || fastVote.every((block) => history.hasFoundInvalid(validator, block)),
  "FF17.skip": ({ fastVote, skip }, history) =>
    skip.length === 0 || fastVote.every((block) => history.hasNoFcProof(block) || history.isUnanimous(block)),
  "E5.tail": (own, history) => everySupported(own, (block) => history.fitsEpochEnd(block)),
  "E8.base": (own, history) => everySupported(own, (block) => history.fitsEpochStart(block)),
};

/** The premises that a validator's signatures of one view break. */
export function brokenPremises(history: SignedHistory, validator: number, at: Pick<Named, "epoch" | "view">): readonly PremiseId[] {
  const own = history.signedBy(validator, at);
  return PREMISE_IDS.filter((id) => !HOLDS[id](own, history, validator));
}

export function createPremisesChecker(cluster: CheckedCluster, scenario: Pick<Scenario, "members">): Checker {
  const honest = new Set(cluster.honest);
  const sets = createSets(cluster, scenario);
  const history = new SignedHistory({ genesisHash: cluster.genesisHash, honest, epochs: sets.epochs, window: cluster.window });
  const hashOf = createHeaderHasher();

  function validate({ atUs, validator }: By, block: Named, verb: string): Violation | undefined {
    if (cluster.window?.isOldView(block.view) === true) return undefined;
    const broken = brokenPremises(history, validator, block);
    if (broken.length === 0) return undefined;
    const what = `Validator ${validator} ${verb} (${brief(block.blockHash)}) in view ${block.view} of epoch ${block.epoch}.`;
    return reportViolation(atUs, [validator], [what, ...broken.map((id) => `That breaks ${id}: "${PREMISES[id].says}"`)].join(" "));
  }

  function onSigned(by: By, payload: SignedPayload): Violation | undefined {
    if (!honest.has(by.validator) || !history.addSignature(by.validator, payload)) return undefined;
    return validate(by, payload, `signed a ${payload.kind}`);
  }

  function onFinalEarly(by: By, blockHash: string): Violation | undefined {
    const { atUs, validator } = by;
    if (!honest.has(validator)) return undefined;
    const block = history.addFinalEarly(validator, blockHash);
    if (block !== undefined) return validate(by, block, "executed an unproven block");
    return reportViolation(atUs, [validator], `Validator ${validator} executed block ${brief(blockHash)}, which nobody has stored.`);
  }

  return {
    invariant: "premises",
    interests: ["signedVote", "signedProposal", "ordered", "saved", "validated", "fault", "signer"],
    observe(event) {
      if (event.type === "signedVote") return onSigned(event, event.vote.ballot);
      if (event.type === "signedProposal") {
        const { header } = event.proposal;
        const blockHash = hashOf(header) as BlockHash;
        history.addHeader(blockHash, header);
        return onSigned(event, { kind: "proposal", epoch: header.epoch, view: header.view, height: header.height, blockHash });
      }
      if (event.type === "ordered" && event.isUnproven === true)
        return event.blocks.map(({ blockHash }) => onFinalEarly(event, blockHash)).find((violation) => violation !== undefined);
      sets.read(event);
      if (event.type === "saved") for (const { blockHash, block } of event.durable.blocks) history.addHeader(blockHash, block.header);
      if (event.type === "validated" && (event.verdict === "invalid" || event.verdict === "tooMuchGas"))
        history.addInvalid(event.validator, event.blockHash);
      const faulty = newlyFaultyOf(event);
      if (faulty !== undefined) honest.delete(faulty);
      return undefined;
    },
  };
}

/** A validator is faulty from an undetectable rollback on, and once a hostile node uses its signer. */
function newlyFaultyOf(event: TraceEvent): number | undefined {
  if (event.type !== "signer") return rolledBackBy(event)?.validator;
  return event.what.type === "fault" && event.what.fault === "hostile" ? event.validator : undefined;
}
