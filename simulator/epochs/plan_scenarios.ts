/** Scenarios in which an upgrade plan gives a running chain members, builders, epoch rules 2 (E45) or fast finality (FF15). */

import { BUILDER_BOND_MIN } from "../../chaos/workload/genesis.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { TRANSACTION_KINDS } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { type BlockHash, Epoch, Height, View } from "../../types/ids.ts";
import type { Values } from "../../types/modules/declaration.ts";
import { fastFinality } from "../../types/modules/fast_finality.ts";
import { type PlannedModule, planOperations, planSigningBytes } from "../../types/modules/upgrade_plan.ts";
import { buildTransaction } from "../../types/transactions/transaction.ts";
import { timeoutPayload } from "../../types/votes/vote.ts";
import { signVote } from "../cluster/signing.ts";
import type { EpochScenario, Stage } from "./scenario.ts";
import { nodeOf, type Script, scripted, violationReportOf } from "./slashing.ts";
import { onFinal } from "./staging.ts";
import { askTooEarly, BYZANTINE, replaceAfterSwitch, SWITCH_HEIGHT } from "./switch_scenarios.ts";

const PAYER = 2;

/** The entries for the scenario's members, and for its builders if it has some. */
function plannedMembersOf(stage: Stage): readonly PlannedModule[] {
  const { modules, scenario } = stage.cluster.fixture;
  const planned = (name: string, parameters: Values): PlannedModule => {
    const api = modules.find((module) => module.name === name)?.state?.api;
    assert(api !== undefined, "the simulator has the modules that the plan names");
    return plannedModuleOf(api, parameters);
  };
  const members = planned("members", { bondMin: 0n, ...scenario.members?.parameters });
  const builders = scenario.builders === undefined ? [] : [planned("builders", { bondMin: BUILDER_BOND_MIN })];
  return [members, ...builders];
}

/** All validators but the last sign a plan for SWITCH_HEIGHT. */
function submitPlan(stage: Stage, modules: readonly PlannedModule[]): void {
  const { chainId, ed25519, ed25519SecretKeys, genesis } = stage.cluster.fixture;
  const signBy = (node: number, message: Uint8Array): Uint8Array => ed25519.sign(ed25519SecretKeys[node] as Uint8Array, message);
  const plan = { name: "upgrade", sequence: 1, height: SWITCH_HEIGHT, modules };
  const signatures = genesis.validators.slice(0, -1).map((_, node) => ({
    publicKey: stage.accountOf(node),
    signature: signBy(node, planSigningBytes(chainId, plan)),
  }));
  const terms = { chainId, sender: stage.accountOf(PAYER), nonce: stage.nextNonce(PAYER), expiryHeight: Height.of(SWITCH_HEIGHT) };
  const payload = { ...terms, feeMax: 10_000n, operations: planOperations({ plan, signatures }) };
  stage.after(200, () => stage.cluster.nodes[PAYER]?.submit(buildTransaction({ payload, sign: (message) => signBy(PAYER, message) }), 0));
}

/** Node 0 restarts two heights below the plan's, node 1 one height below, and so on up to node 4. */
function restartAroundPlan(stage: Stage, downMs = 50): void {
  const restarted = new Set<number>();
  onFinal(stage, (node, { height }) => {
    if (node > 4 || height !== SWITCH_HEIGHT - 2 + node || restarted.has(node)) return;
    restarted.add(node);
    stage.after(1, () => stage.crash(node, "kept"));
    stage.after(1 + downMs, () => stage.start(node));
  });
  stage.expect("Five nodes restart around the plan's height.", () => restarted.size === 5);
}

/** Node 5 knows only genesis until the others have changed their set. */
function joinLate(stage: Stage): void {
  stage.after(1, () => stage.crash(5));
  const start = (): void => (stage.epochOf(1) === 1 ? stage.after(1_500, () => stage.start(5)) : stage.after(100, start));
  start();
}

function playPlan(stage: Stage): void {
  submitPlan(stage, plannedMembersOf(stage));
  replaceAfterSwitch(stage);
}

/** FF11: a timeout and a fast vote of the Byzantine validator in one view. */
function fastPairOf({ cluster: { fixture } }: Stage, view: View) {
  const timeout = timeoutPayload(Epoch.ZERO, view);
  const fastVote = { ...timeout, kind: "fastVote", height: Height.of(1), blockHash: "ee".repeat(32) as BlockHash } as const;
  return { type: "doubleVote", first: signVote(fixture, BYZANTINE, timeout), second: signVote(fixture, BYZANTINE, fastVote) } as const;
}

const equivocatesAfterPlan: Script = function* (stage, { votes }) {
  yield () => (votes[0]?.at(-1)?.ballot.height ?? 0) > SWITCH_HEIGHT + 10;
  const { first, second } = fastPairOf(stage, View.of(nodeOf(stage, 0).status.view + 3));
  for (const vote of [first, second]) stage.cluster.transmit(BYZANTINE, 0, { type: "vote", vote });
  yield () => stage.epochOf(0) === 1;
};

const BY_PLAN = { seats: 4, epochs: 1, isActivatedByPlan: true } as const;

export const PLAN_SCENARIOS: readonly EpochScenario[] = [
  {
    ...BY_PLAN,
    name: "members-by-plan",
    about:
      "A plan activates members and one is replaced; nodes restart from snapshots around its height, and another replays from genesis.",
    nodes: 6,
    snapshotBlocks: 1,
    liars: [BYZANTINE],
    play(stage) {
      playPlan(stage);
      askTooEarly(stage, "membersOff");
      restartAroundPlan(stage);
      joinLate(stage);
    },
  },
  {
    ...BY_PLAN,
    name: "joins-after-plan",
    about: "A node that knows only genesis begins with a snapshot of the second set of a chain that got members by a plan.",
    nodes: 6,
    snapshotBlocks: 16,
    joiningLead: 32,
    stateSyncNodes: [5],
    play(stage) {
      playPlan(stage);
      joinLate(stage);
    },
  },
  {
    ...BY_PLAN,
    name: "builders-by-plan",
    about: "One plan activates members and builders on a chain with sealing; nodes replay their blocks around its height.",
    nodes: 5,
    sealing: { hasBuilder: true, isResending: true },
    play(stage) {
      playPlan(stage);
      // A leader that misses a turn is skipped for hundreds of heights, and the builder must pay every one.
      restartAroundPlan(stage, 1);
    },
  },
  {
    name: "epoch-rules-by-plan",
    about: "A plan starts epoch rules 2 on a chain that has members, so validators that stay prove their readiness too.",
    seats: 4,
    nodes: 5,
    epochs: 1,
    snapshotBlocks: 1,
    parameters: { epochRules2FromHeight: undefined },
    play(stage) {
      playPlan(stage);
      restartAroundPlan(stage);
      const proofs = new Set<string>();
      stage.onSave((_, { blocks }) => {
        for (const bytes of blocks.flatMap(({ block }) => block.transactions))
          if (bytes[0] === TRANSACTION_KINDS.readinessProof) proofs.add(bytes.join());
      });
      stage.expect("A quorum of the next set has proved its readiness.", () => proofs.size >= 3);
    },
  },
  {
    name: "fast-finality-by-plan",
    about: "Below the plan for fast finality, no pool and no block takes evidence with a fast vote. Above it, such evidence slashes.",
    seats: 5,
    nodes: 5,
    epochs: 1,
    snapshotBlocks: 1,
    liars: [BYZANTINE],
    play(stage) {
      const { set } = stage.cluster.fixture.validators;
      submitPlan(stage, [plannedModuleOf(fastFinality)]);
      askTooEarly(stage, "fastFinalityOff", violationReportOf(stage, { by: 1, evidence: fastPairOf(stage, View.of(1)), set }));
      restartAroundPlan(stage);
      scripted(equivocatesAfterPlan, [BYZANTINE])(stage);
    },
  },
];
