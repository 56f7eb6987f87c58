/** OR7 bisection with chess clocks, and OR8 the one step that ends it. OR12: a move that names another step than the due one is refused. */

import { assert } from "../../../../types/assert.ts";
import { type ChainId, ZERO_HASH } from "../../../../types/ids.ts";
import type { BatchRecord, DisputeKey, RollupClaim, RollupDispute, RollupRecord } from "../api.ts";
import { CALL_PROOF_BYTES, provenCall } from "../crypto/calls_root.ts";
import { IncompleteWitness, rootOfTree } from "../crypto/tree.ts";
import { decodeWitness } from "../crypto/witness.ts";
import { freeLeavesOf } from "../earlier/bounds.ts";
import { type Entry, type Machine, step } from "../replica/step.ts";
import { midpointOf, stakeOf } from "../wire/terms.ts";
import { removeClaim } from "./claims.ts";
import { addTotals, type Context, type Input, nowOf, payStake, takeStake } from "./context.ts";

interface Open {
  readonly key: DisputeKey;
  readonly record: RollupRecord;
  readonly claim: RollupClaim;
  readonly dispute: RollupDispute;
}

const claimantsTurn = ({ low, high }: { readonly low: number; readonly high: number }) => (high - low > 1 ? "bisect" : "prove");

/** The rollup and the claim, if the sender may dispute it now. */
export function findDisputable(context: Context, { rollup, claim: number, step, root }: Input<"dispute">) {
  const { tables } = context;
  const key = { rollup, claim: number, challenger: context.sender.id };
  const [record, claim] = [tables.rollups.get({ rollup }), tables.claims.get(key)];
  if (record === undefined || claim === undefined) return "claimNotFound";
  if (nowOf(context) >= claim.endsMs) return "periodOver";
  if (step !== claim.steps || root === claim.root) return "notDisputed";
  return tables.disputes.has(key) ? "alreadyDisputing" : { key, record, claim };
}

export function dispute(context: Context, input: Input<"dispute">) {
  const found = findDisputable(context, input);
  if (typeof found === "string") return found;
  const [{ tables, emit }, { key, record, claim }] = [context, found];
  takeStake(context, stakeOf(record.bond));
  const range = { low: claim.fromSteps, lowRoot: claim.fromRoot, high: claim.steps, highRoot: claim.root, middleRoot: ZERO_HASH };
  tables.disputes.put(key, {
    ...range,
    turn: claimantsTurn(range),
    deadlineMs: nowOf(context) + record.periodMs,
    otherMs: record.periodMs,
  });
  tables.claims.put(key, { ...claim, disputes: claim.disputes + 1 });
  emit.disputed(key);
  return "ok";
}

/** The dispute in which this move of the sender is due. */
export function findDue(context: Context, turn: RollupDispute["turn"], move: DisputeKey & { readonly step: number }) {
  const { tables } = context;
  const key = { rollup: move.rollup, claim: move.claim, challenger: move.challenger };
  const [record, claim, dispute] = [tables.rollups.get(key), tables.claims.get(key), tables.disputes.get(key)];
  if (record === undefined || claim === undefined) return "claimNotFound";
  if (dispute === undefined) return "disputeNotFound";
  if (turn !== "choose" && context.sender.id !== claim.claimant) return "notClaimant";
  if (dispute.turn !== turn || move.step !== midpointOf(dispute)) return "wrongMove";
  return nowOf(context) >= dispute.deadlineMs ? "clockRunOut" : { key, record, claim, dispute };
}

/** The mover's clock stops, and the other one runs on. */
function passTurn(context: Context, { key, dispute }: Open, changes: Partial<RollupDispute>): void {
  const nowMs = nowOf(context);
  context.tables.disputes.put(key, { ...dispute, ...changes, deadlineMs: nowMs + dispute.otherMs, otherMs: dispute.deadlineMs - nowMs });
}

export function bisect(context: Context, input: Input<"bisect">) {
  const open = findDue(context, "bisect", input);
  if (typeof open === "string") return open;
  passTurn(context, open, { middleRoot: input.root, turn: "choose" });
  context.emit.bisected(input);
  return "ok";
}

export function choose(context: Context, input: Input<"choose">) {
  const open = findDue(context, "choose", { ...input, challenger: context.sender.id });
  if (typeof open === "string") return open;
  const { low, high, middleRoot } = open.dispute;
  const half = input.root === middleRoot ? { low: input.step, lowRoot: middleRoot, high } : { low, high: input.step, highRoot: middleRoot };
  passTurn(context, open, { ...half, middleRoot: ZERO_HASH, turn: claimantsTurn(half) });
  context.emit.chosen({ ...open.key, ...half });
  return "ok";
}

/** The dispute and what the claimant shows, if this counts as its one attempt. */
export function findProvable(context: Context, input: Input<"prove">) {
  const open = findDue(context, "prove", input);
  if (typeof open === "string") return open;
  const batch = context.tables.batches.get(input);
  const shown = batch && entryOf(context, input, batch);
  return shown === undefined ? "badEntry" : { ...open, shown };
}

export function prove(context: Context, input: Input<"prove">) {
  const open = findProvable(context, input);
  if (typeof open === "string") return open;
  const program = context.programs.codeOf(open.record.code);
  assert(program !== undefined, "VM6: code is kept for ever");
  const scope = { chainId: open.record.chainId as ChainId, rollup: input.rollup };
  const signing = { verifyEd25519: context.verifyEd25519, hasNoKeys: !context.changes.presentKeys };
  const machine = { ...scope, ...signing, program, freeLeaves: freeLeavesOf(context, input.rollup, open.record) };
  resolve(context, open, { isDefended: holds(machine, open.dispute, open.shown), isTimeout: false });
  return "ok";
}

export interface Shown {
  readonly entry: Entry;
  readonly witness: Uint8Array;
  readonly timeMs: number;
}

function entryOf({ tables }: Context, { rollup, step, proof }: Input<"prove">, batch: BatchRecord): Shown | undefined {
  const index = step - batch.firstStep;
  if (index < 0 || index >= batch.inbox + batch.calls) return undefined;
  const isInbox = index < batch.inbox;
  const entry = isInbox ? tables.inbox.get({ rollup, entry: batch.firstInbox + index }) : provenCall(proof, index - batch.inbox, batch);
  return entry && { entry, witness: proof.subarray(isInbox ? 0 : CALL_PROOF_BYTES), timeMs: batch.timeMs };
}

/** Whether the step leads from the root that both sides accept to the claimant's. */
function holds(machine: Machine, dispute: RollupDispute, { entry, witness, timeMs }: Shown): boolean {
  const before = decodeWitness(witness);
  if (before === undefined || rootOfTree(before.tree) !== dispute.lowRoot) return false;
  try {
    return rootOfTree(step(machine, before.tree, entry, timeMs).tree) === dispute.highRoot;
  } catch (error) {
    if (error instanceof IncompleteWitness) return false;
    throw error;
  }
}

export function settle(context: Context, key: Input<"settle">) {
  const { tables, emit } = context;
  const [record, claim, dispute] = [tables.rollups.get(key), tables.claims.get(key), tables.disputes.get(key)];
  if (record === undefined || dispute === undefined) return "disputeNotFound";
  if (claim === undefined) {
    tables.disputes.delete(key);
    payStake(context, key.challenger, stakeOf(record.bond));
    emit.resolved({ ...key, outcome: "refunded", isTimeout: false, step: dispute.low, reward: 0n });
    return "ok";
  }
  if (nowOf(context) < dispute.deadlineMs) return "clockRunning";
  resolve(context, { key, record, claim, dispute }, { isDefended: dispute.turn === "choose", isTimeout: true });
  return "ok";
}

/** OR8: the winner gets half of the loser's stake. The rest is burnt, or disputing oneself would be free. */
function resolve(context: Context, open: Open, { isDefended, isTimeout }: Readonly<Record<"isDefended" | "isTimeout", boolean>>): void {
  const [{ tables, emit }, { key, record, claim }] = [context, open];
  const stake = stakeOf(record.bond);
  const lost = isDefended ? stake : record.bond;
  const reward = lost / 2n;
  tables.disputes.delete(key);
  addTotals(context, { staked: reward - lost, burnt: lost - reward });
  if (isDefended) {
    tables.claims.put(key, { ...claim, disputes: claim.disputes - 1 });
    payStake(context, claim.claimant, reward);
  } else {
    removeClaim(context, key, { ...record, refuted: record.refuted + 1 });
    payStake(context, key.challenger, stake + reward);
  }
  emit.resolved({ ...key, outcome: isDefended ? "defended" : "refuted", isTimeout, step: open.dispute.low, reward });
}
