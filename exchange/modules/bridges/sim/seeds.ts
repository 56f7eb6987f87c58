/** What `--module bridges` makes of a seed: its cluster gets a peer that is drawn like any other, and a bridge to it. */

import { expandEpochSeed, expandSeed } from "../../../../chaos/scenario/expand.ts";
import type { BridgePlan, RelayerPlan, Scenario } from "../../../../chaos/scenario/manifest.ts";
import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";

/** It has no fork: the faults of a seed can keep a report from the chain for longer than the hold, so BR57 need not hold. */
export function extendSeed(home: Scenario, withModules: (scenario: Scenario) => Scenario): Scenario {
  const stream = createStream(home.seed, "expand/bridge");
  const drawn = (stream.chance(0.5) ? expandEpochSeed : expandSeed)(stream.uint32());
  const { version: _, name: __, seed: ___, ties: ____, phases: peerPhases, ...peer } = withModules(drawn);
  const phases = { ...home.phases, faultsMs: Math.max(home.phases.faultsMs, peerPhases.faultsMs) };
  return { ...home, phases, clusters: [peer], bridge: sampleBridge(stream, phases.faultsMs) };
}

function sampleBridge(stream: Stream, faultsMs: number): BridgePlan {
  const strategies = ["honest", ...stream.shuffled(["honest", "honest", "lying"] as const).slice(stream.below(4))] as const;
  const relayers = strategies.map((strategy): RelayerPlan => {
    const down = { atMs: stream.below(faultsMs), forMs: stream.between(1, faultsMs) };
    return stream.chance(0.5) ? { strategy, down } : { strategy };
  });
  return {
    perSecond: stream.pick([4, 10, 30]),
    mix: { transfer: stream.between(1, 4), call: stream.below(3), pledge: 0 },
    validMs: stream.pick([1_000, 3_000, 600_000]),
    bucket: stream.pick([1, 3, 1_000]),
    relayers,
  };
}
