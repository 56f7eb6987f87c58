/** `expectLease`: traces each grant, and what is wrong with each node of a signer. It reads the simulated machines and their network,
 *  and not what a node reports, so that chaos/checks/lease.ts can check the reports too. */

import type { NodeFault, NodeHealth, SignerEvent } from "../../chaos/trace/signer_events.ts";
import { isQuorum } from "../../types/votes/validator_set.ts";
import type { SimulatedCluster } from "../cluster/cluster.ts";
import type { SimulatedValidator } from "../cluster/simulated_validator.ts";
import type { Pair, PairNode } from "./pairs.ts";

const SAMPLE_US = 50_000;
/** Shorter writes and silences are not traced. A node's links are looked at only when it reports. */
const USUAL_US = 400_000;
/** Well within the 64 blocks of RS12. */
const FOLLOWING_BLOCKS = 48;

export function traceLeases(cluster: SimulatedCluster): void {
  const { scheduler, fixture } = cluster;
  const pairs = (fixture.scenario.signers?.validators ?? []).flatMap((validator) => cluster.pairs?.pairOf(validator) ?? []);
  const traced = new Map<number, NodeHealth>();
  const emit = ({ validator }: Pair, node: number, what: SignerEvent): void =>
    cluster.emit({ type: "signer", atUs: scheduler.nowUs, validator, node, what });

  function sample(pair: Pair): void {
    for (const own of pair.nodes) {
      const before = traced.get(own.node);
      const health = healthOf(cluster, { pair, own, before });
      if (JSON.stringify(health) === JSON.stringify(before)) continue;
      traced.set(own.node, health);
      emit(pair, own.node, { type: "health", ...health });
    }
  }

  function sampleAll(): void {
    for (const pair of pairs) sample(pair);
    scheduler.after(SAMPLE_US, sampleAll);
  }

  for (const pair of pairs) {
    pair.signer.onGrant = (node) => {
      sample(pair);
      emit(pair, node, { type: "granted" });
    };
  }
  sampleAll();
}

function healthOf(
  { nodes, pairs, scheduler: { nowUs }, fixture }: SimulatedCluster,
  { pair, own, before }: { readonly pair: Pair; readonly own: PairNode; readonly before: NodeHealth | undefined },
): NodeHealth {
  const process = nodes[own.node] as SimulatedValidator;
  const faults: Partial<Record<NodeFault, number>> = {};
  function note(fault: NodeFault, isPresent: boolean, sinceUs = before?.faults[fault] ?? nowUs): void {
    if (isPresent) faults[fault] = sinceUs;
  }
  if (process.replica === undefined) {
    // The end of a connection that was already cut does not reach the signer.
    note(pair.signer.cutOff.has(own.node) || before?.faults.noSigner !== undefined ? "noSigner" : "gone", true);
    return { faults, isFollowing: false, hasQuorum: false };
  }
  const { writeSinceUs = nowUs, ledgerStall, machineStatus } = process;
  const reached = pairs?.reachedBy(own.node) ?? [];
  const hasHeard = own.heardUs > own.activeSinceUs;
  note("frozen", process.state === "paused");
  note("noSigner", own.isDeaf || !pair.signer.isReachedBy(own.node));
  note("hungWrite", nowUs - writeSinceUs > USUAL_US && process.inputQueueLength > 0, writeSinceUs);
  note("hungWorker", own.stuckWorkers?.sinceUs !== undefined, own.stuckWorkers?.sinceUs);
  note("hungLedger", ledgerStall.sinceUs !== undefined, ledgerStall.sinceUs);
  note("diverged", machineStatus.hasDiverged);
  const { weights } = fixture.scenario;
  const weightOf = (some: Iterable<number>): number => [...some].reduce((sum, validator) => sum + (weights[validator] ?? 0), 0);
  const isQuorumWith = (others: readonly number[]): boolean =>
    isQuorum(weightOf(new Set([pair.validator, ...others])), weightOf(weights.keys()));
  if (!isQuorumWith([])) {
    note("noLink", own.isActive && hasHeard && nowUs - own.heardUs > USUAL_US, own.heardUs);
    note("noFirstLink", own.isActive && !hasHeard, own.activeSinceUs);
    note("unconnected", !own.isActive && reached.length === 0);
  }
  const highest = Math.max(...nodes.map(({ application }) => application?.height ?? 0));
  const isFollowing = !own.isDialing && machineStatus.executedHeight + FOLLOWING_BLOCKS >= highest;
  return { faults, isFollowing, hasQuorum: isQuorumWith(reached) };
}
