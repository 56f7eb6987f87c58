/** The simulator's cluster for tests that lead it step by step: no faults, workload or Byzantine validators but those of the test, which sees what every machine
 *  asks for and may hold back, change or make messages. Writes take no time, so between two runs nothing is half done. */

import { type ScenarioOptions, scenario } from "../../chaos/scenario/build.ts";
import type { Observer } from "../../chaos/trace/events.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import type { ReplicaConfig } from "../../engine/replica/config.ts";
import type { FinalityEntry, FinalizedBlock, Replica, ReplicaEffect, ReplicaInput } from "../../engine/replica/interface.ts";
import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import { createSimulatedCluster, type SimulatedCluster } from "../../simulator/cluster/cluster.ts";
import type { SimulatedDisk } from "../../simulator/cluster/disk.ts";
import type { Passing } from "../../simulator/cluster/hooks.ts";
import { signProposal, signVote } from "../../simulator/cluster/signing.ts";
import type { Application } from "../../types/application.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import type { Genesis } from "../../types/genesis.ts";
import { Height, type TransactionHash, type ValidatorIndex } from "../../types/ids.ts";
import type { PeerKey, Sender } from "../../types/sender.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import type { SignedVote, VotePayload } from "../../types/votes/vote.ts";
import { payloadOf } from "./chain.ts";
import { createFixture } from "./simulator.ts";

export const TEST_CONFIG: ReplicaConfig = {
  consensus: { deltaMsMin: 50, deltaMsMax: 2_000, heartbeatMs: 1_000, proposeDelayMs: 0, resendMs: 300, commonHeightsApart: 4_096 },
  pool: { countMax: 10_000, bytesMax: 10_000_000, senderCountMax: 10_000 },
  blockBytesMax: 100_000,
  blockTransactionsMax: 1_000,
  snapshotBlocks: 50,
  requestDeadlineMs: 500,
  syncDelayMs: 200,
  bodyGraceMs: 10,
  bodyRetryMs: 100,
  observerGraceMs: 250,
  republishMs: 1_000,
  takesBids: true,
};

export interface ClusterNode {
  /** From the number of validators on: an observer. */
  readonly index: ValidatorIndex;
  readonly peer: PeerKey;
  readonly isUp: boolean;
  /** Of a node that is down: as it was in the end. */
  readonly replica: Replica;
  readonly application: Application;
  readonly keygen: Keygen | undefined;
  readonly disk: SimulatedDisk;
  /** Over all its lives. */
  readonly finalized: readonly FinalizedBlock[];
  /** What the test did not take over, over all its lives. */
  readonly effects: readonly ReplicaEffect[];
}

export interface Cluster {
  readonly nodes: readonly ClusterNode[];
  readonly fixture: Fixture;
  /** For what is not here. */
  readonly simulated: SimulatedCluster;
  readonly nowMs: number;
  /** Runs until `until` holds (true) or the simulated time is over (false). */
  run(options: { readonly forMs: number; readonly until?: () => boolean }): boolean;
  submit(node: number, payload: Uint8Array): TransactionHash;
  crash(node: number): void;
  restart(node: number): void;
  /** What nodes that start from now on are configured with. */
  configure(change: Partial<ReplicaConfig>): void;
  /** Which messages pass; undefined lets all pass. */
  filter: ((passing: Passing) => boolean) | undefined;
  /** Takes an effect over (true) instead of having it performed. */
  intercept: ((node: ClusterNode, effect: ReplicaEffect) => boolean) | undefined;
  /** Gives a node's machine an input out of turn. */
  inject(node: ClusterNode, input: ReplicaInput): void;
  after(delayMs: number, act: () => void): void;
  signVote(node: ClusterNode, votePayload: VotePayload): SignedVote;
  signProposal(node: ClusterNode, unsigned: Omit<Proposal, "signature">): Proposal;
  senderOf(node: ClusterNode): Sender;
  answerOf(node: ClusterNode, request: SyncRequest): SyncResponse;
}

export interface ClusterOptions {
  readonly count: number;
  readonly seed: number;
  /** Left out: all have the same. */
  readonly weights?: readonly number[];
  /** Nodes that follow and never sign, after the validators. Only over the ledger. */
  readonly observers?: number;
  readonly finality?: "fast" | "standard";
  /** Left out: the latest. */
  readonly revision?: number;
  readonly delayMs?: readonly [number, number];
  /** EL5. Left out: ledgers reply within the step. */
  readonly ledgerMs?: readonly [number, number];
  readonly config?: Partial<ReplicaConfig>;
  /** Left out: nobody starts before `restart`. */
  readonly isDown?: boolean;
  /** Over the ledger; left out: over the null application. */
  readonly ledger?: { readonly sealing: ScenarioOptions["sealing"]; readonly genesis: (genesis: Genesis) => Genesis };
  /** Blocks of one answer to who catches up; left out: as nodes have it. */
  readonly answerBytesMax?: number;
  /** Changes what the cluster is made of. */
  readonly fixture?: (fixture: Fixture) => Fixture;
  /** What a node's machine gets instead of an input. */
  readonly receive?: (node: ClusterNode, input: ReplicaInput) => ReplicaInput;
  readonly observer?: Observer;
}

export function createCluster(options: ClusterOptions): Cluster {
  const fixture = fixtureOf(options);
  let config = { ...TEST_CONFIG, ...options.config };
  const simulated = createSimulatedCluster({
    fixture,
    observers: [failLoudly, options.observer ?? (() => undefined)],
    isShuffled: false,
    onActs: () => undefined,
  });
  const { scheduler, hooks } = simulated;
  const nodes = simulated.nodes.map((node) => new WatchedNode(node, simulated.peerOf(node.index)));
  const senderOf = ({ index, peer }: ClusterNode): Sender =>
    index < options.count ? { type: "validator", validator: index, peer } : { type: "relay", peer };

  const cluster: Cluster = {
    nodes,
    fixture,
    simulated,
    get nowMs() {
      return scheduler.nowUs / 1_000;
    },
    run({ forMs, until }) {
      const hasCome = scheduler.run(scheduler.nowUs + forMs * 1_000, until ?? never);
      // What was written just now is still to be acted on.
      scheduler.run(scheduler.nowUs, never);
      return hasCome || until === undefined;
    },
    submit(index, payload) {
      const parsed = simulated.parse(payload);
      if (!parsed.ok) throw new Error("payload does not parse");
      simulated.nodes[index]?.submit(payload, 0);
      return parsed.transaction.hash;
    },
    crash: (index) => simulated.stopValidator(index, { why: "crash", unsynced: "kept" }),
    restart: (index) => simulated.startValidator(index),
    configure(change) {
      config = { ...config, ...change };
    },
    filter: undefined,
    intercept: undefined,
    inject: ({ index }, input) => simulated.inject(index, input),
    after: (delayMs, act) => scheduler.after(delayMs * 1_000, act),
    signVote: ({ index }, votePayload) => signVote(fixture, index, votePayload),
    signProposal: ({ index }, unsigned) => signProposal(fixture, index, unsigned),
    senderOf,
    answerOf({ index }, request) {
      const answer = simulated.nodes[index]?.answer?.(request);
      if (answer === undefined) throw new Error(`node ${index} is down`);
      return answer;
    },
  };
  hooks.configure = () => config;
  hooks.filter = (passing) => cluster.filter?.(passing) ?? true;
  hooks.receive = (index, input) => {
    const node = nodes[index] as WatchedNode;
    node.remember();
    return options.receive?.(node, input) ?? input;
  };
  hooks.intercept = (index, effect) => {
    const node = nodes[index] as WatchedNode;
    if (cluster.intercept?.(node, effect) === true) return true;
    node.effects.push(effect);
    if (effect.type === "finalized") node.finalized.push(...effect.blocks);
    if (effect.type !== "gossipTransactions" || !isStarting) return false;
    early.push({ from: index, transactions: effect.transactions });
    return true;
  };
  // One starts after the other: what the first pass on has to wait for the last, or else they begin with views that they lose alone.
  const early: { readonly from: number; readonly transactions: readonly Uint8Array[] }[] = [];
  let isStarting = true;
  if (options.isDown !== true) for (const { index } of nodes) cluster.restart(index);
  isStarting = false;
  for (const { from, transactions } of early) {
    for (const { index } of nodes) if (index !== from) simulated.transmit(from, index, { type: "transactions", transactions });
  }
  return cluster;
}

const never = (): boolean => false;

function fixtureOf({
  count,
  weights = Array.from({ length: count }, () => 1),
  seed,
  observers = 0,
  delayMs = [1, 5],
  ledger,
  ledgerMs,
  answerBytesMax,
  fixture,
  finality,
  revision,
}: ClusterOptions): Fixture {
  const plan = scenario("test", {
    seed,
    weights,
    topology: { type: "uniform", delayMs },
    protocol: { syncMs: [0, 0], ...(ledgerMs && { ledgerMs }), ...(answerBytesMax === undefined ? {} : { answerBytesMax }) },
    application: ledger === undefined ? "null" : "ledger",
    workload: { clients: 0 },
    ...(finality === "fast" ? { finality } : {}),
    ...(revision === undefined ? {} : { revision }),
    ...(ledger?.sealing === undefined ? {} : { sealing: ledger.sealing }),
    ...(observers === 0 ? {} : { builders: Array.from({ length: observers }, () => ({})) }),
  }).build();
  const made = createFixture(plan, "fast", ledger?.genesis);
  return fixture?.(made) ?? made;
}

type SimulatedNode = SimulatedCluster["nodes"][number];

/** How often it is looked whether there is work. */
const WORK_MS = 2;

class WatchedNode implements ClusterNode {
  readonly index: ValidatorIndex;
  readonly peer: PeerKey;
  readonly finalized: FinalizedBlock[] = [];
  readonly effects: ReplicaEffect[] = [];
  readonly #node: SimulatedNode;
  #last: Replica | undefined;

  constructor(node: SimulatedNode, peer: PeerKey) {
    this.#node = node;
    this.index = node.index;
    this.peer = peer;
  }

  get isUp(): boolean {
    return this.#node.state === "up";
  }

  get replica(): Replica {
    return present(this.#node.replica ?? this.#last);
  }

  get application(): Application {
    return present(this.#node.application);
  }

  get keygen(): Keygen | undefined {
    return this.#node.keygen;
  }

  get disk(): SimulatedDisk {
    return this.#node.disk;
  }

  /** So that a node that goes down shows what it had come to. */
  remember(): void {
    this.#last = this.#node.replica;
  }
}

function present<Part>(part: Part | undefined): Part {
  if (part === undefined) throw new Error("the node has never started");
  return part;
}

/** A machine that stops by itself is a bug, unless the test is about that. */
function failLoudly(event: { readonly type: string }): void {
  if (event.type === "halted" || event.type === "refusedStart") throw new Error(JSON.stringify(event));
}

/** Has something to order wait all the time until it is told to stop. */
export function keepBusy(cluster: Cluster): () => void {
  let [isBusy, count] = [true, 0];
  const work = (): void => {
    if (!isBusy) return;
    for (const { index, isUp, replica } of cluster.nodes) {
      if (isUp && replica.status.poolTransactions < 2) cluster.submit(index, payloadOf(`work ${count++}`));
    }
    cluster.after(WORK_MS, work);
  };
  work();
  return () => {
    isBusy = false;
  };
}

/** What a node has stored of finality, by height. */
export function finalityOf({ disk: { store } }: ClusterNode): readonly FinalityEntry[] {
  return Array.from({ length: store.finalHeight }, (_, index) => store.finality(Height.of(index + 1)) as FinalityEntry);
}

/** The chain of one node as text, for comparison. */
export const chainOf = (node: ClusterNode): readonly string[] => finalityOf(node).map(({ height, blockHash }) => `${height}:${blockHash}`);

/** Heights at which two nodes differ in block or state root; empty when they agree. */
export function disagreements(nodes: readonly ClusterNode[]): readonly string[] {
  const found: string[] = [];
  const seen = new Map<Height, string>();
  for (const { index, disk } of nodes) {
    for (let height = Height.of(1); ; height = Height.next(height)) {
      const operation = disk.store.operation(height);
      if (operation === undefined) break;
      const result = `${operation.blockHash} ${operation.stateRoot}`;
      if ((seen.get(height) ?? result) !== result) found.push(`height ${height} at node ${index}`);
      seen.set(height, seen.get(height) ?? result);
    }
  }
  return found;
}
