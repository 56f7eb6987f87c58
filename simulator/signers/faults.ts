/** Injects the faults of a scenario's `signers`. Each strikes the node that is active at its time, and ends with the fault phase at the
 *  latest, except for `lose`. */

import type { FaultAction } from "../../chaos/scenario/manifest.ts";
import type { SignerFault } from "../../chaos/scenario/signer_plan.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import { type EffectCount, NO_EFFECT } from "../../chaos/verdict/effects.ts";
import { assert, unreachable } from "../../types/assert.ts";
import { emptyDisk } from "../cluster/assembly.ts";
import type { SimulatedCluster } from "../cluster/cluster.ts";
import { createMeter, type Meter } from "../cluster/fault_meters.ts";
import { meterOf } from "../cluster/fault_table.ts";
import { traceLeases } from "./lease_trace.ts";
import type { Pair, PairNode } from "./pairs.ts";

const CLOCK_OFFSET_MS = -60_000;
/** How long a lost node outlives its uplink. */
const DYING_US = [0, 200_000] as const;

export interface SignerFaults {
  /** Ends all faults, and prevents those still to come. */
  end(): void;
  /** Puts a new machine with an empty disk in the place of each lost node. Call it once the chain has gone on without them. */
  replaceLost(): void;
  /** EF2: by the index in `signers.faults`. */
  effects(): readonly EffectCount[];
}

export function beginSignerFaults(cluster: SimulatedCluster): SignerFaults {
  const { scheduler, fixture } = cluster;
  const endings = new Set<() => void>();
  const faults = fixture.scenario.signers?.faults ?? [];
  const meters = new Map<number, Meter>();
  let isOver = false;

  function strike(fault: SignerFault, index: number): void {
    const pair = cluster.pairs?.pairOf(fault.validator);
    assert(pair !== undefined, "the scenario's faults name validators with a signer");
    const active = pair.nodes.find(({ isActive }) => isActive) ?? (pair.nodes[0] as PairNode);
    const what = { type: "fault", fault: fault.type } as const;
    cluster.emit({ type: "signer", atUs: scheduler.nowUs, validator: fault.validator, node: active.node, what });
    const struck = { pair, active, id: fixture.scenario.faults.length + index };
    const meter = signerMeterOf(cluster, fault, struck);
    meters.set(index, meter);
    const lift = apply(cluster, fault, struck);
    meter.reach("applied");
    const end = (): void => {
      meter.reach("lifted");
      lift();
    };
    endings.add(end);
    if (fault.forMs !== undefined) scheduler.after(fault.forMs * 1_000, () => endings.delete(end) && end());
  }

  if (fixture.scenario.signers?.expectLease === true) traceLeases(cluster);
  for (const [index, fault] of faults.entries()) scheduler.after(fault.atMs * 1_000, () => isOver || strike(fault, index));
  return {
    end() {
      isOver = true;
      for (const end of endings) end();
      endings.clear();
    },
    replaceLost() {
      const nodes = fixture.scenario.signers?.validators.flatMap((validator) => cluster.pairs?.pairOf(validator)?.nodes ?? []) ?? [];
      for (const own of nodes.filter(({ isLost }) => isLost)) {
        own.isLost = false;
        Object.assign(cluster.nodes[own.node] ?? {}, { disk: emptyDisk(fixture, own.node) });
      }
    },
    effects: () => faults.map((_, index) => meters.get(index)?.read() ?? { count: 0, reason: isOver ? NO_EFFECT.late : NO_EFFECT.ended }),
  };
}

interface Struck {
  readonly pair: Pair;
  readonly active: PairNode;
  /** The fault's id in the network. */
  readonly id: number;
}

function signerMeterOf(cluster: SimulatedCluster, { type }: SignerFault, { pair, active, id }: Struck): Meter {
  const validator = active.node;
  const { counts } = pair.signer;
  switch (type) {
    case "kill":
      return meterOf(cluster, id, { type: "crash", validator, unsynced: "lost" });
    case "lose": {
      const count = Number(cluster.nodes[validator]?.state === "up");
      return { reach: () => undefined, read: () => (count > 0 ? { count } : { count, reason: "the node was not running" }) };
    }
    case "freeze":
      return meterOf(cluster, id, { type: "pause", validator });
    case "hungDisk":
      return meterOf(cluster, id, { type: "slowDisk", validator, syncMs: [0, 0] });
    case "wrongClock":
      return meterOf(cluster, id, { type: "clockSkew", validator, offsetMs: CLOCK_OFFSET_MS });
    case "isolate":
    case "partition":
      return meterOf(cluster, id, { type: "partition", groups: [] });
    case "stuckWorkers":
      return createMeter(() => pair.dropped.messages, "lifted", NO_EFFECT.unmatched);
    case "stuckLedger":
      return createMeter(
        () => cluster.nodes[validator]?.ledgerStall.count ?? 0,
        "lifted",
        "no reply of a ledger's thread was due meanwhile",
      );
    case "splitBrain":
      return createMeter(() => pair.dropped.reports, "lifted", "no report was due meanwhile");
    case "killSigner":
    case "signerPowerCut":
      return createMeter(() => counts.deaths, "lifted", "the signer wrote no safety record meanwhile");
    case "conflicts":
      return createMeter(() => counts.conflicts, "lifted", "the signer signed nothing meanwhile");
    case "hostile":
      return createMeter(() => counts.invented, "applied", "no running node held the lease and had voted");
    case "handover":
      return createMeter(() => counts.handovers, "lifted", "the signer could not be reached");
    default:
      return unreachable(type);
  }
}

/** Returns what ends the fault. */
function apply(
  cluster: SimulatedCluster,
  { type, atMs, forMs = Number.POSITIVE_INFINITY }: SignerFault,
  { pair: { signer }, active, id }: Struck,
): () => void {
  const { node } = active;
  const process = cluster.nodes[node];
  const { phases, protocol } = cluster.fixture.scenario;
  /** Checkers allow for the ordinary faults that they see: the auditor expects no responses from a paused node, for one. */
  function announced(action: FaultAction, end: () => void): () => void {
    const event = { type: "fault", index: id, fault: { when: { on: "time", atMs }, action } } as const;
    cluster.emit({ ...event, atUs: cluster.scheduler.nowUs, edge: "begin" });
    return () => {
      end();
      cluster.emit({ ...event, atUs: cluster.scheduler.nowUs, edge: "end" });
    };
  }
  switch (type) {
    case "kill": {
      // A node that another fault keeps down is left to that fault.
      const wasRunning = process?.state === "up";
      if (wasRunning) cluster.stopValidator(node, { why: "crash", unsynced: "lost" });
      return () => wasRunning && cluster.startValidator(node);
    }
    case "lose":
      return lose(cluster, active, atMs);
    case "freeze":
      process?.pause();
      return announced({ type: "pause", validator: node }, () => process?.resume());
    case "hungDisk": {
      const hangMs = Math.min(forMs, phases.faultsMs - atMs);
      const syncMs = [hangMs, hangMs] as const;
      process?.setDisk({ syncMs });
      return announced({ type: "slowDisk", validator: node, syncMs }, () => process?.setDisk({ syncMs: protocol.syncMs }));
    }
    case "wrongClock":
      process?.clock.skew(CLOCK_OFFSET_MS);
      return announced({ type: "clockSkew", validator: node, offsetMs: CLOCK_OFFSET_MS }, () => process?.clock.skew(0));
    case "stuckWorkers":
      active.stuckWorkers = {};
      return () => Object.assign(active, { stuckWorkers: undefined });
    case "stuckLedger":
      process?.ledgerStall.begin();
      return () => process?.ledgerStall.end();
    case "isolate":
    case "partition":
      if (type === "isolate") signer.cutOff.add(node);
      cluster.network.begin(id, { type: "partition", groups: [[...cluster.nodes.keys()].filter((other) => other !== node)] });
      cluster.refreshLinks();
      return () => {
        signer.cutOff.delete(node);
        cluster.network.end(id);
        cluster.refreshLinks();
      };
    case "splitBrain":
      active.isDeaf = true;
      return () => Object.assign(active, { isDeaf: false });
    case "killSigner":
    case "signerPowerCut":
      signer.diesAt = type === "killSigner" ? "after" : "before";
      return () => signer.start();
    case "conflicts":
      signer.isHolderHostile = true;
      return () => Object.assign(signer, { isHolderHostile: false });
    case "hostile": {
      const lease = active.client?.lease;
      if (lease === undefined || process?.state !== "up") return () => undefined;
      signer.takeInventedRequests({ node, lease });
      signer.cutOff.add(node);
      cluster.stopValidator(node, { why: "crash", unsynced: "lost" });
      return () => {
        signer.cutOff.delete(node);
        cluster.startValidator(node);
      };
    }
    case "handover": {
      const command = signer.connect(node, () => undefined);
      command?.send({ type: "handover" });
      return () => command?.close();
    }
    default:
      return unreachable(type);
  }
}

/** Nodes that are lost at the same time die together, like a site. Returns what ends the node at once. */
function lose(cluster: SimulatedCluster, own: PairNode, atMs: number): () => void {
  const die = (): void => {
    if (own.isLost) cluster.stopValidator(own.node, { why: "wipe", unsynced: "lost" });
  };
  own.isLost = true;
  cluster.scheduler.after(createStream(cluster.fixture.scenario.seed, `lose/${atMs}`).between(...DYING_US), die);
  return die;
}
