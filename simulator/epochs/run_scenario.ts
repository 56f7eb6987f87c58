/** Runs a scenario with changing validator sets: the shipped replica on the simulator's links, disks and clocks. The same scenario always
 *  gives the same run. */

import type { Violation } from "../../chaos/checks/checker.ts";
import { createEpochChecks } from "../../chaos/checks/epochs.ts";
import type { SimulatedModule } from "../../chaos/module_sim.ts";
import { DEFAULT_MEMBERS, DEFAULT_PROTOCOL, DEFAULT_TOPOLOGY, DEFAULT_WORKLOAD, defaultPhases } from "../../chaos/scenario/defaults.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import type { Verdict } from "../../chaos/verdict/verdict.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import { changeOf } from "../../chaos/workload/key_change.ts";
import type { Genesis } from "../../types/genesis.ts";
import { type AccountId, Height } from "../../types/ids.ts";
import { memberRequestSigningBytes, signedMemberRequestCodec } from "../../types/members/member_request.ts";
import { buildTransaction, OPERATION_KINDS } from "../../types/transactions/transaction.ts";
import { createSimulatedCluster, type SimulatedCluster } from "../cluster/cluster.ts";
import { createFixture } from "../cluster/fixture.ts";
import { createEpochCounts } from "./counts.ts";
import type { EpochScenario, Stage } from "./scenario.ts";
import { sealedAccountsOf, sealedPlanOf, startSealedPlay, withCheats } from "./sealed_play.ts";
import { createWatch, isLiarBlamed, type Watch } from "./watch.ts";

/** `checks` may lack the violation. */
export interface EpochScenarioResult extends Omit<Verdict, "outcome"> {
  readonly violation: Violation | undefined;
  readonly simulatedMs: number;
  /** Highest final height. */
  readonly height: number;
}

const FEE_ASSET = 1;
const TRANSFER_MS = 40;
/** In the last epoch the chain has to go on for so many heights. */
const HEIGHTS_AFTER = 5;
const POLL_US = 20_000;

/** A run in steps, for callers that must wait for something outside simulated time. */
export interface EpochScenarioRun {
  readonly stage: Stage;
  /** Starts the nodes and the scenario's script. */
  start(): void;
  /** Advances time until `pauses` holds. Returns false if the scenario is over. */
  runUntil(pauses: () => boolean): boolean;
  /** Fails the run as if this node had halted. */
  fail(node: number, error: string): void;
  result(): EpochScenarioResult;
}

export function playEpochScenario(
  plan: EpochScenario,
  modules: readonly SimulatedModule[],
  observers: readonly ((event: TraceEvent) => void)[] = [],
): EpochScenarioResult {
  const run = beginEpochScenario(plan, modules, observers);
  run.start();
  run.runUntil(() => false);
  return run.result();
}

export function beginEpochScenario(
  plan: EpochScenario,
  modules: readonly SimulatedModule[],
  observers: readonly ((event: TraceEvent) => void)[],
): EpochScenarioRun {
  const fixture = fixtureOf(plan, modules);
  let violation: Violation | undefined;
  const check = createEpochChecks((found) => {
    violation ??= { ...found, atUs: cluster.scheduler.nowUs };
  }, fixture.validators.set.validators);
  const heights = new Array<number>(plan.nodes).fill(0);
  /** Nodes that have started from a snapshot by state sync. */
  const joined = new Set<number>();
  const [watch, counts] = [createWatch(), createEpochCounts()];
  const cluster: SimulatedCluster = createSimulatedCluster({
    fixture,
    isShuffled: false,
    onActs: () => undefined,
    onBuildable: (_, opportunity) => sealed?.onBuildable(opportunity),
    observers: [
      ...observers,
      (event) => (isLiarBlamed(plan, event) ? undefined : check(event)),
      watch.observe,
      counts.observe,
      (event) => {
        if (event.type === "finalized") heights[event.validator] = event.blocks.at(-1)?.header.height ?? 0;
        if (event.type === "started" && (event.restoredHeight ?? 0) > (heights[event.validator] as number)) joined.add(event.validator);
      },
    ],
  });
  const stage = createStage(cluster, plan, watch);
  let sealed: ReturnType<typeof startSealedPlay>;
  const { scheduler } = cluster;
  const endUs = (plan.withinMs ?? 40_000) * 1_000;
  let firstHeight: number | undefined;
  let isDone = false;
  const poll = (): void => {
    const running = cluster.nodes.filter(({ state }) => state === "up");
    const isThere =
      running.length >= plan.nodes - (plan.lost ?? 0) && running.every(({ index }) => (stage.epochOf(index) ?? 0) >= plan.epochs);
    if (isThere) firstHeight ??= Math.max(...heights);
    const goal = (firstHeight ?? Number.POSITIVE_INFINITY) + HEIGHTS_AFTER;
    isDone = isThere && sealed?.owed() === undefined && running.every(({ index }) => (heights[index] as number) >= goal);
    if (!isDone) scheduler.after(POLL_US, poll);
  };
  const isOver = (): boolean => isDone || violation !== undefined;
  return {
    stage,
    start() {
      for (let node = 0; node < plan.nodes; node++) cluster.startValidator(node);
      sendTransfers(stage, fixture, plan.transferMs ?? TRANSFER_MS);
      sealed = startSealedPlay(stage, plan);
      plan.play(stage);
      poll();
    },
    runUntil: (pauses) => scheduler.run(endUs, () => isOver() || pauses()) && !isOver(),
    fail: (validator, error) => cluster.emit({ type: "halted", atUs: scheduler.nowUs, validator, error }),
    result() {
      if (!isDone) violation ??= stuck(plan, stage, heights, scheduler.nowUs, sealed?.owed());
      const executing = (plan.stateSyncNodes ?? []).filter((node) => !joined.has(node));
      if (executing.length > 0) violation ??= beganWithGenesis(executing, scheduler.nowUs);
      violation ??= watch.unmet(scheduler.nowUs);
      return {
        ...counts.read({ isCutShort: violation !== undefined }),
        violation,
        simulatedMs: Math.round(scheduler.nowUs / 1_000),
        height: Math.max(...heights),
      };
    },
  };
}

function fixtureOf(plan: EpochScenario, modules: readonly SimulatedModule[]): Fixture {
  const scenario = { ...scenarioOf(plan), ...sealedPlanOf(plan) };
  const fixture = createFixture(scenario, {
    modules,
    tier: "fast",
    switches: plan.isActivatedByPlan ? {} : undefined,
    change: (genesis, accounts) =>
      withOwners(plan.isActivatedByPlan ? withoutBuilders(genesis) : genesis, [...accounts, ...sealedAccountsOf(plan)]),
  });
  return withCheats(fixture, plan);
}

function stuck(plan: EpochScenario, stage: Stage, heights: readonly number[], atUs: number, owed = ""): Violation {
  const places = heights.map((height, node) => `${node}: epoch ${stage.epochOf(node) ?? "-"}, height ${height}`);
  const detail = `Not all nodes got to epoch ${plan.epochs} and ${HEIGHTS_AFTER} heights further. ${places.join("; ")}. ${owed}`.trim();
  return { invariant: "progress", kind: "liveness", atUs, validators: [], detail };
}

function beganWithGenesis(validators: readonly number[], atUs: number): Violation {
  const detail = `State sync did not happen at nodes ${validators.join(", ")}.`;
  return { invariant: "progress", kind: "liveness", atUs, validators, detail };
}

function scenarioOf({
  name,
  seed = 1,
  seats,
  nodes,
  parameters,
  snapshotBlocks = 64,
  joiningLead,
  membersFromHeight,
}: EpochScenario): Scenario {
  const stateSync = joiningLead === undefined ? {} : { joiningLead, commonHeightsApart: snapshotBlocks };
  return {
    version: 1,
    name,
    seed,
    weights: new Array<number>(nodes).fill(1),
    topology: DEFAULT_TOPOLOGY,
    protocol: { ...DEFAULT_PROTOCOL, snapshotBlocks, ...stateSync },
    application: "ledger",
    members: { seats, fromHeight: membersFromHeight, parameters: { ...DEFAULT_MEMBERS, ...parameters }, changes: [] },
    workload: DEFAULT_WORKLOAD,
    faults: [],
    byzantine: [],
    phases: defaultPhases(nodes),
    ties: "fifo",
    expect: "pass",
  };
}

/** Each member is owned by the account of its key, and has money for fees. */
function withOwners(genesis: Genesis, accounts: readonly AccountId[]): Genesis {
  return {
    ...genesis,
    assets: [{ asset: FEE_ASSET, decimals: 2, issuer: ISSUER }],
    balances: accounts.map((account) => ({ account, asset: FEE_ASSET, amount: 1_000_000_000n })),
  };
}

const withoutBuilders = (genesis: Genesis): Genesis => ({ ...genesis, parameters: { ...genesis.parameters, builderBondMin: 0n } });

const ISSUER = "01".repeat(32) as AccountId;

function createStage(cluster: SimulatedCluster, { nodes }: EpochScenario, { onEvent, expect }: Watch): Stage {
  const { fixture, scheduler } = cluster;
  const nonces = new Array<number>(nodes).fill(0);
  const saveListeners: Parameters<Stage["onSave"]>[0][] = [];
  cluster.onSave = (node, durable, edge) => {
    for (const listener of saveListeners) listener(node, durable, edge);
  };
  const accountOf = (node: number): AccountId => fixture.storeKeys[node] as AccountId;

  function submit(bytes: Uint8Array): void {
    for (const { state, index } of cluster.nodes) if (state === "up") cluster.nodes[index]?.submit(bytes, 0);
  }

  const stage: Stage = {
    cluster,
    hooks: cluster.hooks,
    accountOf,
    onEvent,
    expect,
    join(node) {
      stage.ask(node, { ...changeOf(fixture, node, accountOf(node)), type: "register", address: "" });
      scheduler.after(300_000, () => {
        for (let other = 0; other < nodes; other++) {
          if (other !== node) stage.ask(other, { type: "approve", member: accountOf(node), isExpulsion: false });
        }
      });
    },
    leave: (node) => stage.ask(node, { type: "leave" }),
    expel(node) {
      for (let other = 0; other < nodes; other++) {
        if (other !== node) stage.ask(other, { type: "approve", member: accountOf(node), isExpulsion: true });
      }
    },
    nextNonce(node) {
      const nonce = nonces[node] as number;
      nonces[node] = nonce + 1;
      return nonce;
    },
    ask: (node, operation) => submit(stage.requestOf(node, operation)),
    requestOf(node, operation) {
      const nonce = stage.nextNonce(node);
      const request = {
        chainId: fixture.chainId,
        sender: accountOf(node),
        nonce,
        expiryHeight: Height.of(1_000_000),
        feeMax: 100_000n,
        operation,
      };
      const signature = fixture.ed25519.sign(fixture.ed25519SecretKeys[node] as Uint8Array, memberRequestSigningBytes(request));
      return signedMemberRequestCodec.encode({ request, signature });
    },
    epochOf: (node) => cluster.nodes[node]?.replica?.status.epoch,
    crash: (node, unsynced = "lost") => cluster.stopValidator(node, { why: "crash", unsynced }),
    start: (node) => cluster.startValidator(node),
    after: (ms, act) => scheduler.after(ms * 1_000, act),
    onSave: (listener) => void saveListeners.push(listener),
  };
  return stage;
}

/** Some traffic, so that blocks have content: the last node's account pays the first one's. */
function sendTransfers(
  { cluster, accountOf, nextNonce }: Stage,
  { chainId, ed25519, ed25519SecretKeys }: Fixture,
  transferMs: number,
): void {
  const payer = ed25519SecretKeys.length - 1;
  let turn = 0;
  const send = (): void => {
    cluster.scheduler.after(transferMs * 1_000, send);
    const bytes = buildTransaction({
      payload: {
        chainId,
        sender: accountOf(payer),
        nonce: nextNonce(payer),
        expiryHeight: Height.of(1_000_000),
        feeMax: 100n,
        operations: [
          { kind: OPERATION_KINDS.transfer, flags: 0, index: 0, asset: FEE_ASSET, account: accountOf(0), amount: 1n, reference: 0 },
        ],
      },
      sign: (message) => ed25519.sign(ed25519SecretKeys[payer] as Uint8Array, message),
    });
    const up = cluster.nodes.filter(({ state }) => state === "up");
    up[turn++ % up.length]?.submit(bytes, 0);
  };
  send();
}
