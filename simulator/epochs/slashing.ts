/** Shared actions and checks of the scenarios about slashing, stores and bonds (E21 to E24). */

import { changeOf } from "../../chaos/workload/key_change.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import { assert } from "../../types/assert.ts";
import { type AccountId, type BlockHash, type StoreId, View } from "../../types/ids.ts";
import { reportCodec, reportSigningBytes } from "../../types/members/member_report.ts";
import { keyProofBytes } from "../../types/members/member_request.ts";
import { ANY_STORE, type Member } from "../../types/members/members.ts";
import type { Evidence } from "../../types/votes/evidence.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import type { SignedVote } from "../../types/votes/vote.ts";
import { emptyDisk } from "../cluster/assembly.ts";
import type { SimulatedDisk } from "../cluster/disk.ts";
import { signVote } from "../cluster/signing.ts";
import type { SimulatedValidator } from "../cluster/simulated_validator.ts";
import type { Stage } from "./scenario.ts";

/** A script yields what it waits for: a duration in ms, or a condition. The chain is read at node 0. */
export type Script = (stage: Stage, seen: Seen) => Generator<number | (() => boolean), void, void>;

export interface Seen {
  /** By epoch. */
  readonly sets: ValidatorSet[];
  /** By node: the votes for blocks that its machine has signed. */
  readonly votes: readonly SignedVote[][];
}

const POLL_MS = 10;

/** Runs the script to its end. Only the keys of `guilty` may be slashed, each once, and only a validator's registered store may sign. */
export const scripted =
  (script: Script, guilty: readonly number[] = []) =>
  (stage: Stage): void => {
    const steps = script(stage, watchSigners(stage));
    let isOver = false;
    function goOn(isDue: () => boolean = () => true): void {
      if (!isDue()) return stage.after(POLL_MS, () => goOn(isDue));
      const step = steps.next();
      if (step.done === true) isOver = true;
      else if (typeof step.value === "number") stage.after(step.value, () => goOn());
      else goOn(step.value);
    }
    stage.after(300, () => goOn());
    const slashed = () =>
      ledgerOf(stage)
        .query("candidates")
        .convictions.map(({ ed25519PublicKey }) => ed25519PublicKey);
    stage.expect("each offender is slashed once, and nobody else.", () => slashed()?.join() === guilty.map(stage.accountOf).join());
    stage.expect("the scenario came to its end.", () => isOver);
  };

function watchSigners(stage: Stage): Seen {
  const seen: Seen = { sets: [stage.cluster.fixture.validators.set], votes: stage.cluster.nodes.map(() => []) };
  stage.onEvent((event) => {
    if (event.type === "saved") for (const { nextSet } of event.durable.boundaries ?? []) seen.sets[nextSet.epoch] = nextSet;
    if (event.type !== "signedVote") return;
    const { validator: node, vote } = event;
    if (vote.ballot.kind === "vote") seen.votes[node]?.push(vote);
    const named = seen.sets[vote.ballot.epoch]?.validators[vote.validator]?.seat?.store ?? ANY_STORE;
    demand(stage, "only the registered store of a validator signs.", named === ANY_STORE || named === nodeOf(stage, node).disk.storeId);
  });
  return seen;
}

/** Asserts a condition now. */
export function demand({ expect }: Stage, what: string, isTrue: boolean): void {
  if (!isTrue) expect(what, () => false);
}

export const nodeOf = ({ cluster }: Stage, node: number): SimulatedValidator => cluster.nodes[node] as SimulatedValidator;
const ledgerOf = (stage: Stage): Ledger => nodeOf(stage, 0).application as Ledger;
export const balanceOf = (stage: Stage, account: AccountId): bigint => ledgerOf(stage).query("feeBalance", account);
export const memberOf = (stage: Stage, node: number): Member | undefined =>
  ledgerOf(stage)
    .query("candidates")
    .all.find(({ id }) => id === stage.accountOf(node));
export const signsIn =
  ({ votes }: Seen, node: number, epoch: number) =>
  (): boolean =>
    votes[node]?.at(-1)?.ballot.epoch === epoch;

/** Double-vote evidence: the node's latest vote, which is of the first epoch, and a vote for another block. */
export function doubleVoteOf({ cluster }: Stage, { votes }: Seen, node: number): Extract<Evidence, { readonly type: "doubleVote" }> {
  const first = votes[node]?.at(-1);
  assert(first?.ballot.epoch === 0, "the offender has voted, in the first epoch");
  return {
    type: "doubleVote",
    first,
    second: signVote(cluster.fixture, node, { ...first.ballot, blockHash: "ee".repeat(32) as BlockHash }),
  };
}

interface Shown {
  readonly by: number;
  readonly evidence: Evidence;
  readonly set: ValidatorSet;
}

/** A report that node `by` has signed. */
export function violationReportOf(stage: Stage, { by, evidence, set }: Shown): Uint8Array {
  const { chainId, ed25519, ed25519SecretKeys } = stage.cluster.fixture;
  const unsigned = { chainId, key: stage.accountOf(by), content: { type: "accusation", evidence, set } } as const;
  const signature = ed25519.sign(ed25519SecretKeys[by] as Uint8Array, reportSigningBytes(unsigned));
  return reportCodec.encode({ ...unsigned, signature });
}

/** Submits such a report to node `to`. */
export function reportViolation(stage: Stage, shown: Shown & { readonly to: number }): void {
  nodeOf(stage, shown.to).submit(violationReportOf(stage, shown), 0);
}

/** The member's owner requests a rotation to the keys and current store of `node`. */
export function rotate(stage: Stage, { member, node }: { readonly member: number; readonly node: number }): void {
  const { fixture } = stage.cluster;
  const [owner, store] = [stage.accountOf(member), nodeOf(stage, node).disk.storeId];
  const message = keyProofBytes({ chainId: fixture.chainId, owner, store });
  const proof = {
    bls: fixture.bls.sign(fixture.blsSecretKeys[node] as Uint8Array, message),
    ed25519: fixture.ed25519.sign(fixture.ed25519SecretKeys[node] as Uint8Array, message),
  };
  stage.ask(member, { ...changeOf(fixture, node, owner), store, proof });
}

/** An empty disk with a new store id. `isRestored`: with signing stopped, as `store restore` leaves it. */
export function newDisk({ cluster }: Stage, node: number, { isRestored }: { readonly isRestored: boolean }): SimulatedDisk {
  const storeId = cluster.scheduler.nowUs.toString(16).padStart(32, "f") as StoreId;
  const disk = Object.assign(emptyDisk(cluster.fixture, node), { storeId });
  if (!isRestored) return disk;
  const stop = { type: "stopped", stop: { kind: "store", view: View.ZERO } } as const;
  disk.begin({ records: [], blocks: [], finality: [], operations: [], evidence: [], stop });
  disk.commit();
  return disk;
}

export function restart(stage: Stage, node: number, disk = nodeOf(stage, node).disk): void {
  stage.crash(node);
  nodeOf(stage, node).disk = disk;
  stage.start(node);
}
