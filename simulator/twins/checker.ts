/** The invariants of every Twins scenario, computed independently of the product. An instance is honest if its validator runs only once.
 *  Honest instances must agree at every height, extend their chain, never equivocate, and never be reported or penalized. Across all
 *  instances there is one certificate per kind and view, and no view has both a commit and a timeout certificate. Views and validator
 *  indices are per epoch, and no block of an epoch is final above its closing block (E6). Keeps the first violation of each invariant. */

import type { Violation } from "../../chaos/checks/checker.ts";
import type { ConsensusEffect } from "../../consensus/interface.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import { type BlockHash, ZERO_HASH } from "../../types/ids.ts";
import type { Certificate, VotePayload } from "../../types/votes/vote.ts";
import { createFastChecker, type FastEvent } from "./fast_checker.ts";
import { activeValidatorsOf, instanceCountOf, instanceName, type TwinsScenario, validatorOf } from "./scenario.ts";
import { createTwinsSecrecyChecker } from "./secrecy_checker.ts";

/** `detail` is for people; instances are named as in scenario files. */
export type TwinsViolation = Pick<Violation, "invariant" | "kind" | "detail">;

export interface TwinsChecker {
  /** Observes each effect of an instance's core before it is performed. `epoch` defaults to the first. */
  effect(instance: number, effect: ConsensusEffect, epoch?: number): void;
  /** An instance took blocks as final that a peer proved to it. */
  final(instance: number, blocks: readonly FinalBlock[]): void;
  report(violation: TwinsViolation): void;
  isHonest(instance: number): boolean;
  readonly violations: readonly TwinsViolation[];
  /** Pieces of evidence that honest instances found. */
  readonly evidenceCount: number;
  readonly fastEvents: readonly FastEvent[];
  /** The height of the closing block, once an honest instance has finalized it. */
  readonly closingHeight: number | undefined;
  readonly isEndedByTail: boolean;
  /** Closing blocks that have a QC. */
  readonly certifiedClosings: number;
  /** The number of an instance's final blocks. */
  heightOf(instance: number): number;
}

export type FinalBlock = Extract<ConsensusEffect, { type: "finalize" }>["blocks"][number];

export function createTwinsChecker(scenario: TwinsScenario): TwinsChecker {
  const instances = instanceCountOf(scenario);
  const violations: TwinsViolation[] = [];
  const honest = Array.from({ length: instances }, (_, instance) => !scenario.twins.includes(validatorOf(scenario, instance)));
  const finals: BlockHash[][] = Array.from({ length: instances }, () => []);
  /** By height: who finalized first, and what. */
  const agreed: { readonly instance: number; readonly blockHash: BlockHash }[] = [];
  const certified = new Map<number, BlockHash>();
  const signed = new Map<number, BlockHash>();
  /** Whether each closing block that was proposed has a QC. */
  const closings = new Map<BlockHash, boolean>();
  let evidenceCount = 0;
  let closingHeight: number | undefined;
  let isEndedByTail = false;
  const fast = scenario.finality === "fast" ? createFastChecker(scenario, unsafe) : undefined;
  const secrecy = scenario.sealed && createTwinsSecrecyChecker(scenario, (detail) => unsafe("secrecy", detail));
  const nameOf = (instance: number): string => instanceName(scenario, instance);

  function report(violation: TwinsViolation): void {
    if (violations.every(({ invariant }) => invariant !== violation.invariant)) violations.push(violation);
  }

  function unsafe(invariant: TwinsViolation["invariant"], detail: string): void {
    report({ invariant, kind: "safety", detail });
  }

  function final(instance: number, blocks: readonly FinalBlock[]): void {
    const chain = finals[instance] as BlockHash[];
    for (const { blockHash, header } of blocks) {
      const isNext = header.height === chain.length + 1 && (chain.length === 0 || header.parentHash === chain.at(-1));
      if (honest[instance] === true && !isNext)
        unsafe(
          "ancestry",
          `instance ${nameOf(instance)} finalized height ${header.height} on top of ${chain.length} final blocks, not as their child`,
        );
      chain.push(blockHash);
      if (honest[instance] !== true) continue;
      validateEpoch(instance, header);
      secrecy?.final(instance, { blockHash, header });
      const first = agreed[header.height];
      agreed[header.height] ??= { instance, blockHash };
      if (first === undefined || first.blockHash === blockHash) continue;
      unsafe(
        "agreement",
        `at height ${header.height} instance ${nameOf(first.instance)} has final block ${short(first.blockHash)} and instance ${nameOf(instance)} has ${short(blockHash)}`,
      );
    }
  }

  function validateEpoch(instance: number, { height, epoch, end }: FinalBlock["header"]): void {
    const wanted = closingHeight !== undefined && height > closingHeight ? 1 : 0;
    if (epoch !== wanted)
      unsafe(
        "ancestry",
        `instance ${nameOf(instance)} finalized a block of epoch ${epoch} at height ${height}, which is of epoch ${wanted}`,
      );
    if (end !== undefined) closingHeight ??= height;
  }

  function certificate({ ballot }: Certificate): void {
    const { kind, view, epoch, blockHash } = ballot;
    if (closings.has(blockHash)) closings.set(blockHash, true);
    // FF12: a view may have a KC of each of its blocks.
    if (kind === "keep") return;
    const first = certified.get(slotOf(ballot));
    if (first === undefined) certified.set(slotOf(ballot), blockHash);
    else if (first !== blockHash)
      unsafe("oneCertificate", `view ${view} has two ${CERTIFICATES[kind]}s: of ${short(first)} and of ${short(blockHash)}`);
    const opposite = kind === "commit" ? "timeout" : "commit";
    if ((kind === "commit" || kind === "timeout") && certified.has(slotOf({ kind: opposite, view, epoch })))
      unsafe("commitExcludesTimeout", `view ${view} has both a commit certificate and a timeout certificate`);
  }

  function signature(instance: number, ballot: VotePayload): void {
    const { kind, view, epoch, blockHash } = ballot;
    if (kind === "fastVote" || kind === "keep") {
      if (fast === undefined) unsafe("signedOnce", `instance ${nameOf(instance)} signed a ${kind} ballot although fast finality is off`);
      return;
    }
    const known = (other: VotePayload["kind"]): BlockHash | undefined =>
      signed.get(slotOf({ kind: other, view, epoch }) * instances + instance);
    const own = known(kind);
    if (own !== undefined && own !== blockHash)
      unsafe("signedOnce", `instance ${nameOf(instance)} signed two ${kind} ballots in view ${view}`);
    if (kind !== "vote" && known(kind === "commit" ? "timeout" : "commit") !== undefined)
      unsafe("signedOnce", `instance ${nameOf(instance)} signed both a commit vote and a timeout in view ${view}`);
    const voted = known("vote");
    if (kind === "commit" && voted !== undefined && voted !== blockHash)
      unsafe("signedOnce", `instance ${nameOf(instance)} voted for one block and commit-voted for another in view ${view}`);
    if (kind === "vote" && own === undefined && known("timeout") !== undefined)
      unsafe("signedOnce", `instance ${nameOf(instance)} voted in view ${view} after its timeout`);
    signed.set(slotOf(ballot) * instances + instance, blockHash);
  }

  function proposal(instance: number, { view, epoch }: FinalBlock["header"], blockHash: BlockHash): void {
    const slot = slotOf({ kind: "proposal", view, epoch }) * instances + instance;
    const own = signed.get(slot);
    if (own !== undefined && own !== blockHash) unsafe("signedOnce", `instance ${nameOf(instance)} proposed two blocks in view ${view}`);
    signed.set(slot, blockHash);
  }

  function violationReport(instance: number, offender: number, what: string): void {
    if (scenario.twins.includes(offender)) return;
    unsafe("noHonestAccused", `instance ${nameOf(instance)} ${what} validator ${offender}, which runs only once and is honest`);
  }

  return {
    effect(instance, effect, epoch = 0) {
      fast?.effect(instance, effect);
      const holderOf = (validatorIndex: number): number => activeValidatorsOf(scenario.validators, epoch)[validatorIndex] ?? validatorIndex;
      if (effect.type === "castProposal" && effect.header.end?.closingHash === ZERO_HASH)
        closings.set(effect.blockHash, closings.get(effect.blockHash) ?? false);
      if (effect.type === "finalize") isEndedByTail ||= effect.tail !== undefined;
      if (effect.type === "broadcastCertificate") return certificate(effect.certificate);
      if (honest[instance] !== true) return;
      secrecy?.effect(instance, effect);
      if (effect.type === "castVote") signature(instance, effect.ballot);
      if (effect.type === "castProposal") proposal(instance, effect.header, effect.blockHash);
      if (effect.type === "persistEvidence") {
        evidenceCount++;
        const { first } = effect.evidence;
        violationReport(instance, holderOf("validator" in first ? first.validator : first.header.proposer), "keeps evidence against");
      }
      if (effect.type === "penalize" && effect.sender.type === "validator")
        violationReport(instance, holderOf(effect.sender.validator), `blames (${effect.reason})`);
    },
    final,
    report,
    isHonest: (instance) => honest[instance] === true,
    violations,
    get evidenceCount() {
      return evidenceCount;
    },
    get fastEvents() {
      return [...(fast?.reached ?? [])];
    },
    get closingHeight() {
      return closingHeight;
    },
    get isEndedByTail() {
      return isEndedByTail;
    },
    get certifiedClosings() {
      return [...closings.values()].filter(Boolean).length;
    },
    heightOf: (instance) => (finals[instance] as BlockHash[]).length,
  };
}

/** Final blocks as catch-up brings them. */
export const finalBlocksOf = (headers: readonly FinalBlock["header"][]): FinalBlock[] =>
  headers.map((header) => ({ blockHash: hashHeader(header), header }));

const CERTIFICATES = {
  vote: "quorum certificate",
  fastVote: "quorum certificate",
  commit: "commit certificate",
  timeout: "timeout certificate",
} as const;
/** A view has one QC, of either kind of vote. */
const KIND_NUMBERS = { vote: 0, fastVote: 0, commit: 1, timeout: 2, proposal: 3, keep: 4 } as const;

/** One number for each kind and view of the two epochs. */
const slotOf = ({ kind, view, epoch }: Pick<VotePayload, "view" | "epoch"> & { readonly kind: keyof typeof KIND_NUMBERS }): number =>
  (view * 2 + epoch) * 5 + KIND_NUMBERS[kind];

const short = (hash: BlockHash): string => hash.slice(0, 8);
