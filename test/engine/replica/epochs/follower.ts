/** A machine with an empty store beside a cluster whose scenario is over. Its peers are functions, which answer at once. */

import { GENESIS_TIME_MS } from "../../../../chaos/workload/fixture.ts";
import type { ReplicaConfig } from "../../../../engine/replica/config.ts";
import type { Replica, ReplicaInput, ReplicaTimer } from "../../../../engine/replica/interface.ts";
import { createSlicedSyncServer } from "../../../../node/network/sync_server.ts";
import { assemble, emptyDisk } from "../../../../simulator/cluster/assembly.ts";
import { replicaConfigOf } from "../../../../simulator/cluster/cluster.ts";
import type { EpochScenario, Stage } from "../../../../simulator/epochs/scenario.ts";
import { assert } from "../../../../types/assert.ts";
import { MonotonicMs, TimestampMs, ValidatorIndex } from "../../../../types/ids.ts";
import type { PeerKey } from "../../../../types/sender.ts";
import type { PeerStatus, SyncResponse } from "../../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../../types/sync/sync_request.ts";
import { playEpochScenario } from "../../../support/simulator.ts";

export type Cluster = Stage["cluster"];

export interface Peer {
  readonly status: PeerStatus;
  readonly serve: (request: SyncRequest) => SyncResponse;
}

export interface Follower {
  readonly replica: Replica;
  readonly blamed: readonly PeerKey[];
  /** The input, and all that its requests bring. */
  take(input: ReplicaInput): void;
  /** For so many seconds peers tell how far they are, and the machine's timer for catching up fires. */
  listen(seconds: number): void;
}

export function clusterAfter(scenario: EpochScenario): Cluster {
  let cluster: Cluster | undefined;
  const { violation } = playEpochScenario({
    ...scenario,
    play(stage) {
      cluster = stage.cluster;
      scenario.play(stage);
    },
  });
  assert(cluster !== undefined && violation === undefined, `the story was played: ${violation?.detail}`);
  return cluster;
}

export function peerAt({ nodes }: Cluster, index: number): Peer {
  const node = nodes[index];
  assert(node?.replica !== undefined, "the node runs");
  const { replica, disk, status } = node;
  const limits = { answerBytesMax: 1_000_000, commonHeightsApart: 4_096 };
  const answer = createSlicedSyncServer({ store: disk.store, replica, currentStatus: () => status, ...limits });
  return {
    status,
    serve(request) {
      const slices = answer(request);
      for (let slice = slices.next(); ; slice = slices.next()) if (slice.done === true) return slice.value;
    },
  };
}

export function createTestOracle(
  { fixture }: Cluster,
  options: {
    readonly node: number;
    readonly peers: Readonly<Record<string, Peer>>;
    readonly config?: Partial<ReplicaConfig>;
    readonly resumesSigning?: boolean;
    /** Since genesis, by its clock. */
    readonly afterMs?: number;
  },
): Follower {
  const { node, peers, resumesSigning = false, afterMs = 10_000 } = options;
  const config = { ...replicaConfigOf(fixture.scenario), ...options.config };
  const self = ValidatorIndex.of(node);
  const assembly = assemble({ fixture, disk: emptyDisk(fixture, node), self, config, cheat: undefined, resumesSigning });
  assert(assembly.ok, "an empty store opens");
  const { replica } = assembly;
  const blamed: PeerKey[] = [];
  const timers = new Set<ReplicaTimer>();
  let nowMs = 0;

  function take(input: ReplicaInput): void {
    const waiting = [input];
    for (const next of waiting) {
      assert(waiting.length < 1_000, "answers do not bring requests without end");
      const moment = { nowMs: MonotonicMs.of(nowMs), wallMs: TimestampMs.of(GENESIS_TIME_MS + afterMs + nowMs) };
      for (const effect of replica.step(next, moment).effects) {
        if (effect.type === "penalize" && effect.sender.type !== "self") blamed.push(effect.sender.peer);
        if (effect.type === "setTimer") timers.add(effect.timer);
        if (effect.type !== "request") continue;
        const { requestId, request, candidates } = effect;
        const from = candidates[0] ?? (Object.keys(peers).at(-1) as PeerKey);
        waiting.push({ type: "response", requestId, from, response: (peers[from] as Peer).serve(request) });
      }
    }
  }

  take({ type: "start" });
  return {
    replica,
    blamed,
    take,
    listen(seconds) {
      for (const endMs = nowMs + seconds * 1_000; nowMs < endMs; nowMs += 1_000) {
        for (const [peer, { status }] of Object.entries(peers)) take({ type: "peerStatus", peer: peer as PeerKey, status });
        if (timers.delete("sync")) take({ type: "timer", timer: "sync" });
      }
    },
  };
}
