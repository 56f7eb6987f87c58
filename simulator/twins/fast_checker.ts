/** The invariants of fast finality in a Twins scenario. Thresholds come from the view model, not from the product.
 *
 *  FF3 a block is final only by a CC or by fast votes of weight F. Either excludes a TC of its view, and any certificate of another block.
 *  FF2, FF4, FF11 an honest instance signs no contradicting vote payloads.
 *  FF5, FF6 it keeps another block than its own only after giving up, and only if the signatures that exist beat its own. */

import type { Violation } from "../../chaos/checks/checker.ts";
import type { ConsensusEffect } from "../../consensus/interface.ts";
import type { BlockHash } from "../../types/ids.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import type { Certificate, VoteKind, VotePayload } from "../../types/votes/vote.ts";
import { RULES } from "../view_model/rules.ts";
import { instanceName, type TwinsScenario, validatorOf } from "./scenario.ts";

/** What a scenario can reach, with its words for the report. */
export const FAST_EVENTS = {
  fastCertificate: "an FC",
  quorumBelowFast: "a QC of fast votes below F",
  keep: "an honest keep",
  keptCertificate: "a KC",
  keptParent: "a proposal over a KC",
  beaten: "an honest keep against a beaten block",
} as const;
export type FastEvent = keyof typeof FAST_EVENTS;

export interface FastChecker {
  effect(instance: number, effect: ConsensusEffect): void;
  readonly reached: ReadonlySet<FastEvent>;
}

/** All that was signed in one view of one epoch. */
interface ViewHistory {
  readonly ballots: (VotePayload & { readonly validator: number })[];
  readonly proposers: Map<BlockHash, number>;
  readonly certified: VotePayload[];
  finalHash?: BlockHash;
}

/** For each kind, the earlier vote payloads that forbid it, whatever block they name. The pairs of R12 are in checker.ts. */
const FORBIDDEN_AFTER: Readonly<Record<VoteKind, readonly VoteKind[]>> = {
  vote: ["fastVote", "keep"],
  fastVote: ["vote", "fastVote", "timeout", "keep"],
  commit: ["keep"],
  timeout: ["fastVote"],
  keep: ["commit"],
};

export function createFastChecker(
  scenario: TwinsScenario,
  unsafe: (invariant: Violation["invariant"], detail: string) => void,
): FastChecker {
  const { faulty, slack, fast } = RULES.thresholdsOf(Array.from({ length: scenario.validators }, () => 1));
  const histories = new Map<number, ViewHistory>();
  const reached = new Set<FastEvent>();
  const isFinality = ({ ballot: { kind }, signers }: Certificate): boolean =>
    kind === "commit" || (kind === "fastVote" && Signers.indices(signers).length >= fast);

  function historyOf({ view, epoch }: Pick<VotePayload, "view" | "epoch">): ViewHistory {
    const history = histories.get(view * 2 + epoch) ?? { ballots: [], proposers: new Map(), certified: [] };
    histories.set(view * 2 + epoch, history);
    return history;
  }

  function checkCertificate(certificate: Certificate): void {
    const { ballot } = certificate;
    const history = historyOf(ballot);
    if (ballot.kind === "keep") reached.add("keptCertificate");
    if (ballot.kind === "fastVote") reached.add(isFinality(certificate) ? "fastCertificate" : "quorumBelowFast");
    if (isFinality(certificate)) history.finalHash ??= ballot.blockHash;
    history.certified.push(ballot);
    if (history.finalHash === undefined) return;
    const other = history.certified.find(({ blockHash }) => blockHash !== history.finalHash);
    if (other?.kind === "timeout") unsafe("commitExcludesTimeout", `view ${ballot.view} has a final block and a timeout certificate`);
    else if (other !== undefined)
      unsafe("oneCertificate", `view ${ballot.view} has a final block and a certificate of ${other.kind} ballots for another`);
  }

  function checkVotePayload(instance: number, ballot: VotePayload): void {
    const validator = validatorOf(scenario, instance);
    const history = historyOf(ballot);
    const own = history.ballots.filter((each) => each.validator === validator);
    if (own.some(({ kind, blockHash }) => kind === ballot.kind && blockHash === ballot.blockHash)) return;
    history.ballots.push({ ...ballot, validator });
    if (scenario.twins.includes(validator)) return;
    const fail = (why: string): void =>
      unsafe("signedOnce", `instance ${instanceName(scenario, instance)} signed a ${ballot.kind} ballot in view ${ballot.view} ${why}`);
    const earlier = own.find(({ kind }) => FORBIDDEN_AFTER[ballot.kind].includes(kind));
    if (earlier !== undefined) return fail(`after a ${earlier.kind} ballot`);
    const voted = own.find(({ kind }) => kind === "fastVote")?.blockHash;
    if (ballot.kind === "commit" && voted !== undefined && voted !== ballot.blockHash) fail("after a fast vote for another block");
    if (ballot.kind !== "keep") return;
    reached.add("keep");
    if (voted === undefined && !own.some(({ kind }) => kind === "timeout")) fail("before it gave up");
    if (voted === undefined || voted === ballot.blockHash) return;
    if (countAgainst(history, voted) > faulty + slack) reached.add("beaten");
    else fail("although the block of its fast vote is not beaten");
  }

  return {
    reached,
    effect(instance, effect) {
      if (effect.type === "castVote") checkVotePayload(instance, effect.ballot);
      if (effect.type === "broadcastCertificate") checkCertificate(effect.certificate);
      if (effect.type === "finalize" && !isFinality(effect.certificate))
        unsafe("ancestry", `instance ${instanceName(scenario, instance)} finalized a block without a CC or FC`);
      if (effect.type !== "castProposal") return;
      historyOf(effect.header).proposers.set(effect.blockHash, validatorOf(scenario, instance));
      if (effect.justification.parentCertificate?.ballot.kind === "keep") reached.add("keptParent");
    },
  };
}

function countAgainst({ ballots, proposers }: ViewHistory, block: BlockHash): number {
  const against = ballots.filter(({ kind, blockHash }) => kind === "timeout" || (kind === "fastVote" && blockHash !== block));
  const otherHeaders = [...proposers].filter(([hash, proposer]) => hash !== block && proposer === proposers.get(block));
  return new Set([...against.map(({ validator }) => validator), ...otherHeaders.map(([, proposer]) => proposer)]).size;
}
