/** Attribution (accountable safety): when two proven blocks conflict, the signatures seen so far implicate at least a third of the weight,
 *  and no honest validator. Two quorums overlap in more than a third, so the two conflicting certificates identify the offenders: CC
 *  against CC or QC against CC of one view, or CC(v) against the TC(v) that a later chain needed. An FC counts like a CC, except against a
 *  KC of another block, where no pair of vote payloads need be evidence. An unproven block can conflict without any evidence.
 *  R8, R12, FF11, SP14. */

import { hashHeader } from "../../crypto/hashes.ts";
import type { Durable } from "../../engine/replica/interface.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { namesBlock } from "../../types/votes/skip.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import type { TraceEvent } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { areEvidence, isGivingUp, isVote } from "../trace/vote_kinds.ts";
import type { Offence } from "../verdict/verdict.ts";
import { describeConflict } from "./agreement.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { VIEWS_MAX } from "./checker.ts";
import { CLAIM_EVENTS, type FinalClaims, type FinalConflict } from "./final_claims.ts";
import { isAgainst } from "./no_fc_proofs.ts";
import { createQuorum, type Quorum } from "./quorum.ts";
import { holderOf } from "./sets.ts";
import type { ShownCertificates } from "./shown_certificates.ts";
import { brief, reporterOf } from "./violations.ts";

export type { Offence };

export interface AttributionChecker extends Checker {
  /** The first offence of each offender so far, sorted by validator. */
  readonly offences: readonly Offence[];
}

/** What was signed in one view. */
interface Signatures {
  /** The distinct vote payloads of each validator. */
  readonly ballots: Map<number, VotePayload[]>;
  /** The proposer of each header, by its hash. */
  readonly proposers: Map<string, number>;
  /** The blocks with an FC, and those with a KC. */
  readonly fast: Set<string>;
  readonly kept: Set<string>;
}

const reportViolation = reporterOf("attribution", "safety");

export function createAttributionChecker(
  cluster: Pick<CheckedCluster, "honest" | "weights" | "membership" | "window">,
  sources: { readonly shown: ShownCertificates; readonly claims: FinalClaims },
): AttributionChecker {
  const { honest, weights, membership } = cluster;
  const { shown, claims } = sources;
  const quorum = createQuorum(weights, membership?.seats);
  const views = new RecentMap<number, Signatures>(VIEWS_MAX, cluster.window);
  const offenders = new Map<number, Offence>();
  /** Views with an FC, and a KC of another block. */
  const contested = new Map<number, Signatures>();
  let isBroken = false;

  function inView(view: number): Signatures {
    const known = views.get(view);
    if (known !== undefined) return known;
    const signed: Signatures = { ballots: new Map(), proposers: new Map(), fast: new Set(), kept: new Set() };
    views.set(view, signed);
    return signed;
  }

  function note(signer: number, ballot: VotePayload): void {
    const { ballots } = inView(ballot.view);
    const earlier = ballots.get(signer) ?? [];
    if (earlier.some(({ kind, blockHash }) => kind === ballot.kind && blockHash === ballot.blockHash)) return;
    ballots.set(signer, [...earlier, ballot]);
    const other = offenders.has(signer) ? undefined : earlier.find((each) => areContradictory(each, ballot));
    if (other !== undefined) offenders.set(signer, { validator: signer, view: ballot.view, what: describePair(other, ballot) });
  }

  function noteHeader({ view, proposer }: BlockHeader, blockHash: string): void {
    inView(view).proposers.set(blockHash, holderOf(cluster, proposer));
  }

  /** Other checkers verify the signatures that an honest validator stores. */
  function noteSaved({ blocks, beaten = [] }: Durable): void {
    for (const { block, blockHash } of blocks) noteHeader(block.header, blockHash);
    for (const { votes, headers } of beaten) {
      for (const { validator, ballot } of votes) note(holderOf(cluster, validator), ballot);
      for (const { header } of headers) noteHeader(header, hashHeader(header));
    }
  }

  function gather(event: TraceEvent): void {
    if (event.type === "signedVote" && (event.vote.ballot.kind !== "keep" || namesBlock(event.vote.ballot)))
      note(event.validator, event.vote.ballot);
    if (event.type === "saved" && honest.has(event.validator)) noteSaved(event.durable);
    for (const { certificate, fault, isFinality } of shown.read(event)) {
      if (fault !== undefined) continue;
      for (const signer of quorum.signersOf(certificate.signers) ?? []) note(signer, certificate.ballot);
      const { kind, view, blockHash } = certificate.ballot;
      const signed = inView(view);
      if (kind === "keep") signed.kept.add(blockHash);
      if (kind === "fastVote" && isFinality) signed.fast.add(blockHash);
      if (signed.fast.size > 0 && [...signed.kept].some((hash) => !signed.fast.has(hash))) contested.set(view, signed);
    }
  }

  function offencesSoFar(): readonly Offence[] {
    const all = new Map(offenders);
    for (const [view, signed] of contested)
      for (const offence of offencesOfKeeps(view, signed, quorum)) if (!all.has(offence.validator)) all.set(offence.validator, offence);
    return [...all.values()].sort((left, right) => left.validator - right.validator);
  }

  function validate(conflict: FinalConflict, atUs: number): Violation | undefined {
    const offences = offencesSoFar();
    const said = offences.map(({ validator, view, what }) => `${validator} (view ${view}: ${what})`).join(", ") || "nobody";
    const innocent = offences.filter(({ validator }) => honest.has(validator)).map(({ validator }) => validator);
    const weight = quorum.weightOf(offences.map(({ validator }) => validator));
    const broken = describeConflict(conflict);
    if (innocent.length > 0) return reportViolation(atUs, innocent, `${broken} The signatures implicate honest validators: ${said}.`);
    if (quorum.isThird(weight)) return undefined;
    const detail = `${broken} The signatures implicate only a weight of ${weight} of ${quorum.total}: ${said}.`;
    return reportViolation(atUs, [conflict.first.validator, conflict.second.validator], detail);
  }

  return {
    invariant: "attribution",
    interests: [...CLAIM_EVENTS, "signedVote"],
    observe(event) {
      gather(event);
      const conflict = isBroken ? undefined : claims.read(event);
      if (conflict === undefined || conflict.first.isUnproven === true || conflict.second.isUnproven === true) return undefined;
      isBroken = true;
      return validate(conflict, event.atUs);
    },
    observed() {
      const count = offencesSoFar().length;
      return count === 0 ? undefined : { count };
    },
    get offences() {
      return offencesSoFar();
    },
  };
}

/** Evidence, or a vote and a commit vote for different blocks (R4). */
function areContradictory(left: VotePayload, right: VotePayload): boolean {
  return areEvidence(left, right) || (!isGivingUp(left.kind) && !isGivingUp(right.kind) && left.blockHash !== right.blockHash);
}

function describePair(first: VotePayload, second: VotePayload): string {
  if (first.kind === second.kind) return `${first.kind} for both ${brief(first.blockHash)} and ${brief(second.blockHash)}`;
  const inOrder = isGivingUp(first.kind) || isVote(second.kind) ? [second, first] : [first, second];
  return inOrder.map(({ kind, blockHash }) => (kind === "timeout" ? kind : `${kind} for ${brief(blockHash)}`)).join(" and ");
}

/** FC(A) against KC(B). If A cannot be fast-finalized, more than a third signed both for and against it, by vote payloads or by two
 *  headers. If it is not, whoever voted for A and kept B broke FF6. */
function* offencesOfKeeps(view: number, { ballots, proposers, fast }: Signatures, quorum: Quorum): Generator<Offence> {
  for (const finalHash of fast) {
    const opponents = new Set([...ballots].flatMap(([signer, own]) => (own.some((each) => isAgainst(each, finalHash)) ? [signer] : [])));
    const proposer = proposers.get(finalHash);
    if (proposer !== undefined && [...proposers.values()].filter((each) => each === proposer).length > 1) {
      opponents.add(proposer);
      yield { validator: proposer, view, what: "two headers" };
    }
    if (quorum.isBeating(quorum.weightOf(opponents))) continue;
    for (const [validator, own] of ballots) {
      const keep = own.find(({ kind, blockHash }) => kind === "keep" && blockHash !== finalHash);
      if (keep === undefined || !own.some(({ kind, blockHash }) => kind === "fastVote" && blockHash === finalHash)) continue;
      yield { validator, view, what: `keep for ${brief(keep.blockHash)} while ${brief(finalHash)} was not beaten` };
    }
  }
}
