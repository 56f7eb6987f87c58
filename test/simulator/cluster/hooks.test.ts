/** What tests may set on a simulated cluster: that it does what it says, and that a cluster where all of it lets everything pass is one without. */

import t from "tap";
import { scenario } from "../../../chaos/scenario/build.ts";
import type { TraceEvent } from "../../../chaos/trace/events.ts";
import { createTraceHash } from "../../../chaos/trace/hash.ts";
import { createSimulatedCluster, type SimulatedCluster } from "../../../simulator/cluster/cluster.ts";
import { payloadOf } from "../../support/chain.ts";
import { createFixture } from "../../support/simulator.ts";

function started(change: (cluster: SimulatedCluster) => void): {
  readonly cluster: SimulatedCluster;
  readonly events: readonly TraceEvent[];
  run(forMs: number): string;
} {
  const trace = createTraceHash();
  const events: TraceEvent[] = [];
  const fixture = createFixture(scenario("hooks", { validators: 4, application: "null", workload: { clients: 0 } }).build(), "fast");
  const observers = [trace.observe, (event: TraceEvent) => events.push(event)];
  const cluster = createSimulatedCluster({ fixture, observers, isShuffled: false, onActs: () => undefined });
  change(cluster);
  for (const { index } of cluster.nodes) cluster.startValidator(index);
  cluster.nodes[0]?.submit(payloadOf("work"), 0);
  const run = (forMs: number): string => {
    cluster.scheduler.run(cluster.scheduler.nowUs + forMs * 1_000, () => false);
    return trace.digest;
  };
  return { cluster, events, run };
}

t.test("hooks: all of them let everything pass, the trace is the same as without", async (t) => {
  const passing = started(({ hooks }) => {
    hooks.filter = () => true;
    hooks.intercept = () => false;
    hooks.receive = (_, input) => input;
    hooks.configure = (config) => config;
  });
  t.equal(passing.run(2_000), started(() => undefined).run(2_000));
  t.ok(passing.events.some(({ type }) => type === "finalized"));
});

t.test("filter: what it refuses is never sent, and nothing else is missing", async (t) => {
  const { events, run } = started(({ hooks }) => {
    hooks.filter = ({ from, kind }) => from !== 0 || kind !== "vote";
  });
  run(1_000);
  const votes = events.flatMap((event) => (event.type === "sent" && event.kind === "vote" ? [event.from] : []));
  t.same(new Set(votes), new Set([1, 2, 3]));
});

t.test("intercept: what the test takes over is left undone", async (t) => {
  let taken = 0;
  const { events, run } = started(({ hooks }) => {
    hooks.intercept = (node, effect) => node === 0 && effect.type === "signVote" && ++taken > 0;
  });
  run(1_000);
  t.ok(taken > 0);
  const signers = events.flatMap((event) => (event.type === "signedVote" ? [event.validator] : []));
  t.same(new Set(signers), new Set([1, 2, 3]));
});

t.test("inject: an input of the test reaches the machine, and passes `receive` on its way", async (t) => {
  const seen: string[] = [];
  const { cluster, run } = started(({ hooks }) => {
    hooks.receive = (node, input) => {
      if (node === 2 && input.type === "peerGone") seen.push(input.peer);
      return input;
    };
  });
  run(100);
  cluster.inject(2, { type: "peerGone", peer: cluster.peerOf(1) });
  run(100);
  t.same(seen, [cluster.peerOf(1)]);
});
