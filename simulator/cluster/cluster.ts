/** A simulated cluster: validators, their links, and the trace events emitted to observers. faults.ts injects the faults and run.ts drives
 *  the phases. */

import { createSimulatedNetwork, type SimulatedNetwork } from "../../chaos/network/network.ts";
import { kindOf, sizeOf, throughCodec, viewOf } from "../../chaos/network/wire.ts";
import { nodeCountOf } from "../../chaos/scenario/check.ts";
import { MESSAGE_KINDS, type MessageKind, type Scenario } from "../../chaos/scenario/manifest.ts";
import { validatorOfNode } from "../../chaos/scenario/signer_plan.ts";
import type { Observer, TraceEvent, WireMessage } from "../../chaos/trace/events.ts";
import { RecentMap } from "../../chaos/trace/recent_map.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import { createScheduler, type Scheduler } from "../../chaos/workload/scheduler.ts";
import { pushedTransactionsMaxFor } from "../../consensus/distance.ts";
import type { ReplicaConfig } from "../../engine/replica/config.ts";
import type { Durable, ReplicaInput } from "../../engine/replica/interface.ts";
import type { ParseResult } from "../../types/application.ts";
import type { Opportunity } from "../../types/blocks/building.ts";
import { Height } from "../../types/ids.ts";
import { BLOCK_TRANSACTIONS_MAX, COMMON_HEIGHTS_APART } from "../../types/limits.ts";
import type { PeerKey } from "../../types/sender.ts";
import { Pairs } from "../signers/pairs.ts";
import { type ByzantineAct, createByzantineNodes } from "./byzantine_nodes.ts";
import { checkpointFor } from "./checkpoints.ts";
import { Handshakes } from "./handshakes.ts";
import type { Hooks } from "./hooks.ts";
import type { Host } from "./host.ts";
import { reportLinks } from "./link_reports.ts";
import { createPeers } from "./peers.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";
import { startAllStateSync } from "./state_sync.ts";
import { startStatusExchange } from "./status_exchange.ts";
import { createTransactionChecker } from "./transaction_checker.ts";
import { createSimulatedValidator } from "./validator.ts";

export interface SimulatedCluster {
  readonly fixture: Fixture;
  readonly scheduler: Scheduler;
  readonly network: SimulatedNetwork;
  /** Validators, then builders, then the second nodes of validators with a signer. */
  readonly nodes: readonly SimulatedValidator[];
  /** Undefined unless validators have remote signers. */
  readonly pairs: Pairs | undefined;
  /** For tests. */
  readonly hooks: Hooks;
  /** Injects an input into a node's replica without a message. For tests. */
  inject(node: number, input: ReplicaInput): void;
  peerOf(node: number): PeerKey;
  emit(event: TraceEvent): void;
  parse(bytes: Uint8Array): ParseResult;
  /** Sends one message over the link between two nodes. */
  transmit(from: number, to: number, message: WireMessage): void;
  /** Called before and after each write. */
  onSave: (validator: number, durable: Durable, edge: "before" | "after") => void;
  startValidator(index: number): void;
  stopValidator(index: number, how: Parameters<SimulatedValidator["stop"]>[0]): void;
  /** Drops what is in flight on these links and brings them up anew. */
  resetLinks(from: readonly number[], to: readonly number[]): void;
  /** Updates the links after a fault changed; the ends of each new link greet each other. */
  refreshLinks(): void;
  /** EF2: the open connections that were reset so far, and the effects of each Byzantine role of the scenario. */
  readonly counts: { readonly resets: number; readonly byzantine: readonly number[] };
}

export interface ClusterOptions {
  readonly fixture: Fixture;
  readonly observers: readonly Observer[];
  readonly isShuffled: boolean;
  /** The clock that it shares with other clusters, in place of one of its own. */
  readonly scheduler?: Scheduler;
  readonly onActs: (act: ByzantineAct) => void;
  /** Called when a builder's node learns of a block that it may bid for. If omitted, nobody bids. */
  readonly onBuildable?: (node: number, opportunity: Opportunity) => void;
}

/** An upper bound on the number of message kinds; a power of two. */
const KINDS_MAX = 32;
/** Of each link. They cover about a thousand views. */
const SEQUENCES_KEPT = 4_096;
/** A link that can come up takes this long to do so. */
const LINK_UP_US = 2_000;

export function createSimulatedCluster(options: ClusterOptions): SimulatedCluster {
  const { fixture, observers } = options;
  const { scenario } = fixture;
  const nodeCount = nodeCountOf(scenario);
  const scheduler = options.scheduler ?? createScheduler(options.isShuffled ? createStream(scenario.seed, "ties") : undefined, nodeCount);
  const network = createSimulatedNetwork({ seed: scenario.seed, count: nodeCount, topology: scenario.topology });
  const nextSequence = createSequences(nodeCount * nodeCount);
  /** Grows whenever what is in flight on a link is lost. */
  const epochs = new Uint32Array(nodeCount * nodeCount);
  const isUp = new Uint8Array(nodeCount * nodeCount);
  const handshakes = new Handshakes(network, scheduler, refreshLinks);
  const isLinked = (from: number, to: number): boolean => isUp[from * nodeCount + to] === 1;

  const emit = (event: TraceEvent): void => {
    if (event.type === "epochBegan") byzantineNodes.noteEpoch(event);
    pairs?.observe(event);
    for (const observer of observers) observer(event);
  };

  function transmit(from: number, to: number, message: WireMessage, extraDelayUs: number, onDelivered?: () => void): void {
    if (pairs === undefined) return transmitToNode(from, to, message, extraDelayUs, onDelivered);
    for (const node of pairs.receiversOf(message, { from, to })) transmitToNode(from, node, message, extraDelayUs, onDelivered);
  }

  function transmitToNode(from: number, to: number, original: WireMessage, extraDelayUs: number, onDelivered?: () => void): void {
    const kind = kindOf(original);
    if (host.hooks.filter?.({ from, to, kind, message: original }) === false) return;
    const view = viewOf(original);
    const link = from * nodeCount + to;
    const nth = nextSequence(link, kind, view);
    const { nowUs: atUs } = scheduler;
    const dispatch = { from, to, kind, view, nth, bytes: sizeOf(original), isUnheard: !isRunning(to) };
    const delays = handshakes.isUnderWay(from, to) ? [] : network.delays(dispatch, atUs);
    const delaysUs = extraDelayUs === 0 ? delays : delays.map((delay) => delay + extraDelayUs);
    const message = fixture.tier === "bls" ? throughCodec(original) : original;
    if (network.wasShaped && !handshakes.isUnderWay(from, to))
      emit({ type: "sent", atUs, from, to, kind, view, nth, message, delaysUs, isShaped: true });
    else emit({ type: "sent", atUs, from, to, kind, view, nth, message, delaysUs });
    const epoch = epochs[link] as number;
    const { life } = nodes[to] as SimulatedValidator;
    const deliver = (): void => {
      const receiver = nodes[to] as SimulatedValidator;
      if (receiver.life !== life || epochs[link] !== epoch || (receiver.state !== "up" && receiver.state !== "paused")) return;
      if (network.hold(from, to, deliver)) return;
      emit({ type: "delivered", atUs: scheduler.nowUs, from, to, kind, view, nth, message });
      onDelivered?.();
      receiver.receive(message, from);
      stateSyncs[to]?.observe(message, from);
    };
    for (const delayUs of delaysUs) scheduler.after(delayUs, deliver);
  }

  const host: Host = {
    fixture,
    scheduler,
    transactions: createTransactionChecker(fixture),
    hooks: {},
    emit,
    transmit,
    onSave: (validator, durable, edge) => cluster.onSave(validator, durable, edge),
    ...createPeers(scenario, { isSigning: (node) => nodes[node]?.isSigning === true, isUp: isLinked, pairs: () => pairs }),
  };
  const reconnect = (node: number): void => renewLinks([node], [...nodes.keys()]);
  const pairs: Pairs | undefined = scenario.signers && new Pairs({ host, nodeAt: (node) => nodes[node] as SimulatedValidator, reconnect });

  const byzantineNodes = createByzantineNodes({ host, network, stateOf: (node) => nodes[node]?.state, onActs: options.onActs });
  const counts = { resets: 0, byzantine: byzantineNodes.effects };
  const { nodes, configs } = createNodes(host, byzantineNodes, options);

  const isRunning = (index: number): boolean => nodes[index]?.state === "up" || nodes[index]?.state === "paused";

  function refreshLinks(): void {
    // A link comes up when both ends run and can reach each other, and goes down when one of them stops.
    for (let left = 0; left < nodeCount; left++) {
      for (let right = left + 1; right < nodeCount; right++) {
        const canConnect = isRunning(left) && isRunning(right) && network.isOpen(left, right) && network.isOpen(right, left);
        if (canConnect) handshakes.open(left, right);
        else handshakes.close(left, right);
        const isOpen = canConnect && !handshakes.isUnderWay(left, right);
        if (isOpen === (isUp[left * nodeCount + right] === 1)) continue;
        isUp[left * nodeCount + right] = isUp[right * nodeCount + left] = isOpen ? 1 : 0;
        if (isOpen) bringUp(left, right);
        else takeDown(left, right);
      }
    }
  }

  function renewLinks(from: readonly number[], to: readonly number[]): void {
    // This takes no handshake, since a standby has its connections before it takes over.
    for (const left of from) {
      for (const right of to) {
        if (isLinked(left, right)) counts.resets++;
        for (const link of [left * nodeCount + right, right * nodeCount + left]) {
          epochs[link] = (epochs[link] as number) + 1;
          isUp[link] = 0;
        }
      }
    }
    refreshLinks();
  }

  function bringUp(left: number, right: number): void {
    scheduler.after(LINK_UP_US, () => {
      if (isUp[left * nodeCount + right] === 0) return;
      if (isRunning(left)) nodes[left]?.greet(right);
      if (isRunning(right)) nodes[right]?.greet(left);
      for (const node of [left, right]) reportLinks(host, nodes, node);
    });
  }

  function takeDown(left: number, right: number): void {
    // A partition is noticed only much later, by silence, whereas a process that exits closes its links at once.
    if (isRunning(left) && !isRunning(right)) nodes[left]?.notePeerGone(right);
    if (isRunning(right) && !isRunning(left)) nodes[right]?.notePeerGone(left);
    for (const node of [left, right]) reportLinks(host, nodes, node);
  }

  network.onRelease((act) => scheduler.after(0, act));
  startStatusExchange({ scheduler, nodes, emit, isLinked });
  const stateSyncs = startAllStateSync({ host, nodes, configs, restart: (index, change) => restartWith(cluster, index, change) });
  const cluster: SimulatedCluster = {
    fixture,
    scheduler,
    network,
    nodes,
    pairs,
    hooks: host.hooks,
    inject: (node, input) => nodes[node]?.input(input),
    peerOf: host.peerOf,
    emit,
    parse: host.transactions.parse,
    transmit: (from, to, message) => transmit(from, to, message, 0),
    onSave: () => undefined,
    startValidator(index) {
      if (pairs?.isLost(index) !== true) nodes[index]?.start();
      refreshLinks();
    },
    stopValidator(index, how) {
      nodes[index]?.stop(how);
      for (let other = 0; other < nodeCount; other++) epochs[other * nodeCount + index] = (epochs[other * nodeCount + index] as number) + 1;
      refreshLinks();
    },
    resetLinks(from, to) {
      for (const left of from) for (const right of to) handshakes.close(left, right);
      renewLinks(from, to);
    },
    refreshLinks,
    counts,
  };
  return cluster;
}

/** Validators, then builders. */
function createNodes(host: Host, byzantineNodes: ReturnType<typeof createByzantineNodes>, options: ClusterOptions) {
  const { fixture } = host;
  const { scenario } = fixture;
  const config = replicaConfigOf(scenario);
  /** What each node was last started with. */
  const configs: ReplicaConfig[] = [];
  function configure(index: number): ReplicaConfig {
    const own = { ...config, checkpoint: checkpointFor(fixture, nodes, index) };
    configs[index] = host.hooks.configure?.(own) ?? own;
    return configs[index];
  }
  const nodes: readonly SimulatedValidator[] = Array.from({ length: nodeCountOf(scenario) }, (_, index) => {
    const onBuildable = (opportunity: Opportunity): void => options.onBuildable?.(index, opportunity);
    return createSimulatedValidator({
      index,
      host,
      config: () => configure(index),
      byzantineValidator: (machine) => byzantineNodes.machineOf(index, machine),
      ...(validatorOfNode(scenario, index) === undefined ? { onBuildable } : {}),
    });
  });
  return { nodes, configs };
}

function restartWith(cluster: SimulatedCluster, index: number, change: () => void): void {
  cluster.stopValidator(index, { why: "upgrade", unsynced: "kept" });
  change();
  cluster.startValidator(index);
}

/** Counts the messages of each link by kind and view. */
function createSequences(links: number): (link: number, kind: MessageKind, view: number) => number {
  const sequences = Array.from({ length: links }, () => new RecentMap<number, number>(SEQUENCES_KEPT));
  return (link, kind, view) => {
    const key = view * KINDS_MAX + MESSAGE_KINDS.indexOf(kind);
    const sequence = sequences[link]?.get(key) ?? 0;
    sequences[link]?.set(key, sequence + 1);
    return sequence;
  };
}

/** A node's default configuration, with the scenario's timings applied. */
export function replicaConfigOf({ protocol }: Scenario): ReplicaConfig {
  const { deltaMsMin, deltaMsMax, heartbeatMs, proposeDelayMs, resendMs, newRulesFromHeight: from } = protocol;
  const newRulesFromHeight = from === undefined || from === 0 ? undefined : Height.of(from);
  return {
    consensus: {
      deltaMsMin,
      deltaMsMax,
      roundTripMs: protocol.roundTripMs,
      heartbeatMs,
      proposeDelayMs,
      resendMs,
      newRulesFromHeight,
      proofDelayMs: protocol.proofDelayMs,
      commonHeightsApart: protocol.commonHeightsApart ?? COMMON_HEIGHTS_APART,
    },
    // M13: simulated clients send one transaction at a time, so runs with a ledger thread make rows of single ones.
    ownRowsMin: protocol.ledgerMs === undefined ? undefined : 1,
    pool: { countMax: protocol.poolTransactionsMax, bytesMax: 4 * 1024 * 1024, senderCountMax: 256 },
    blockBytesMax: 1024 * 1024,
    blockTransactionsMax: Math.min(protocol.blockTransactionsMax, BLOCK_TRANSACTIONS_MAX),
    pushedTransactionsMax: pushedTransactionsMaxFor(protocol),
    snapshotBlocks: protocol.snapshotBlocks,
    requestDeadlineMs: 2_000,
    syncDelayMs: 500,
    bodyGraceMs: 10,
    bodyRetryMs: 100,
    observerGraceMs: 250,
    republishMs: 2_000,
    takesBids: true,
  };
}
