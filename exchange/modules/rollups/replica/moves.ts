/** OR10: what a verifier sends next. It follows from the chain's state and the replica alone, so nothing else has to survive a crash. The
 *  chain refuses a move that it has had, so sending one twice costs only its fee. A `claim` is the exception. */

import type { AccountId } from "../../../../types/ids.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { RollupClaim, RollupDispute, RollupRecord, rollups } from "../api.ts";
import { midpointOf } from "../wire/terms.ts";
import type { Replica } from "./replica.ts";

export type OpenClaim = RollupClaim & { readonly claim: number };
export type OpenDispute = RollupDispute & { readonly claim: number; readonly challenger: AccountId };

/** The response to `stateOf`, with all open claims and disputes. */
export interface RollupView extends Pick<RollupRecord, "batches" | "finalBatches" | "finalSteps" | "finalRoot"> {
  readonly rollup: number;
  readonly disputeMs: number;
  readonly claims: readonly OpenClaim[];
  readonly disputes: readonly OpenDispute[];
}

type Operations = typeof rollups.operations;
export type MoveName = "dispute" | "bisect" | "choose" | "prove" | "settle" | "confirm" | "claim";

/** An operation of the module. `key` is the same whenever the same move is due, and `deadlineMs` is in dispute time. */
export type Move = {
  readonly [Name in MoveName]: {
    readonly operation: Name;
    readonly input: Values<Operations[Name]["fields"]>;
    readonly key: string;
    readonly deadlineMs: number;
  };
}[MoveName];

/** The part of a replica that decisions read. */
export type Roots = Pick<Replica, "first" | "last" | "rootAt" | "proveStep">;

export interface Verifier {
  readonly account: AccountId;
  readonly replica: Roots;
}

const NO_DEADLINE = Number.MAX_SAFE_INTEGER;

/** The moves that are due, the most urgent first. It leaves out what the replica has not reached, and never makes a claim. */
export function nextMoves(view: RollupView, verifier: Verifier): Move[] {
  const claims = new Map(view.claims.map((claim) => [claim.claim, claim]));
  const disputed = new Set(view.disputes.filter(({ challenger }) => challenger === verifier.account).map(({ claim }) => claim));
  const moves = [
    ...view.disputes.map((dispute) => moveInDispute(view, verifier, dispute, claims.get(dispute.claim))),
    ...view.claims.map((claim) => (disputed.has(claim.claim) ? undefined : moveOnClaim(view, verifier.replica, claim))),
  ];
  return moves.filter((move) => move !== undefined).sort((left, right) => left.deadlineMs - right.deadlineMs);
}

/** The claim of all that the replica has applied. Undefined if that is final, or if the account has claimed it already or has `openMax`
 *  claims open, each of which holds a bond. */
export function nextClaim(view: RollupView, { account, replica }: Verifier, openMax: number): Move | undefined {
  const { batches, steps } = replica.last;
  if (batches <= view.finalBatches || batches > view.batches || isFinalRootTrue(view, replica) !== true) return undefined;
  if (view.claims.filter(({ claimant }) => claimant === account).length >= openMax) return undefined;
  // Another account's claim is no substitute: its claimant could lose a dispute on purpose.
  if (view.claims.some((claim) => claim.claimant === account && claim.batches >= batches)) return undefined;
  const input = { rollup: view.rollup, batches, root: replica.rootAt(steps) };
  return { operation: "claim", input, key: `claim ${batches}`, deadlineMs: NO_DEADLINE };
}

/** Undefined if the replica cannot tell. After a false root has become final, no honest move can win. */
export const isFinalRootTrue = (view: RollupView, replica: Roots): boolean | undefined =>
  covers(replica, view.finalSteps, view.finalSteps) ? replica.rootAt(view.finalSteps) === view.finalRoot : undefined;

/** Whether the replica has the roots at both steps. */
const covers = ({ first, last }: Roots, low: number, high: number): boolean => first.steps <= low && low <= high && high <= last.steps;

function moveOnClaim({ rollup, disputeMs }: RollupView, replica: Roots, claim: OpenClaim): Move | undefined {
  if (!covers(replica, claim.steps, claim.steps)) return undefined;
  const input = { rollup, claim: claim.claim };
  const root = replica.rootAt(claim.steps);
  if (root === claim.root) {
    const isRipe = disputeMs >= claim.endsMs && claim.disputes === 0;
    return isRipe ? { operation: "confirm", input, key: `confirm ${claim.claim}`, deadlineMs: NO_DEADLINE } : undefined;
  }
  if (disputeMs >= claim.endsMs || !covers(replica, claim.fromSteps, claim.steps) || replica.rootAt(claim.fromSteps) !== claim.fromRoot)
    return undefined;
  return { operation: "dispute", input: { ...input, step: claim.steps, root }, key: `dispute ${claim.claim}`, deadlineMs: claim.endsMs };
}

function moveInDispute(view: RollupView, verifier: Verifier, dispute: OpenDispute, claim: OpenClaim | undefined): Move | undefined {
  const { account, replica } = verifier;
  const { challenger, turn, deadlineMs } = dispute;
  const of = { rollup: view.rollup, claim: dispute.claim };
  const name = `${dispute.claim} ${challenger}`;
  const settle: Move = { operation: "settle", input: { ...of, challenger }, key: `settle ${name}`, deadlineMs: NO_DEADLINE };
  if (claim === undefined) return challenger === account ? settle : undefined;
  if (view.disputeMs >= deadlineMs) {
    // A true claim is not confirmed while a challenger has walked away from it, whoever has made it.
    const isTrue = covers(replica, claim.steps, claim.steps) && replica.rootAt(claim.steps) === claim.root;
    return challenger === account || claim.claimant === account || (turn === "choose" && isTrue) ? settle : undefined;
  }
  if (
    account !== (turn === "choose" ? challenger : claim.claimant) ||
    dispute.low >= dispute.high ||
    !covers(replica, dispute.low, dispute.high)
  )
    return undefined;
  // Of a single step, the midpoint is its beginning.
  const step = midpointOf(dispute);
  const due = { key: `${turn} ${name} ${step}`, deadlineMs };
  if (turn === "prove") return { operation: turn, input: { ...of, challenger, step, ...replica.proveStep(step) }, ...due };
  const root = replica.rootAt(step);
  if (turn === "bisect") return { operation: turn, input: { ...of, challenger, step, root }, ...due };
  return { operation: turn, input: { ...of, step, root }, ...due };
}
