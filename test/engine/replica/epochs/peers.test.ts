/** What peers say around a change of validators, on the simulated cluster: lies cost time, and nobody is blamed for the truth. */

import t from "tap";
import { expandEpochSeed } from "../../../../chaos/scenario/expand.ts";
import { seedWithFastFinality } from "../../../../chaos/scenario/finality.ts";
import { replaceFirst } from "../../../../simulator/epochs/staging.ts";
import { Height } from "../../../../types/ids.ts";
import type { PeerKey } from "../../../../types/sender.ts";
import { playEpochScenario, runScenario } from "../../../support/simulator.ts";
import { clusterAfter, createTestOracle, peerAt } from "./follower.ts";

t.setTimeout(600_000);

const ONE_REPLACED = { about: "", seats: 4, nodes: 5, epochs: 1, withinMs: 6_000 } as const;

t.test("E2: strangers who claim to be far ahead do not keep a newcomer from answering", async (t) => {
  const { violation } = playEpochScenario({
    ...ONE_REPLACED,
    name: "strangers-ahead",
    play(stage) {
      replaceFirst(stage);
      stage.after(100, () => {
        const status = { ...peerAt(stage.cluster, 0).status, finalHeight: Height.of(1_000_000) };
        for (const peer of ["a", "b", "c"] as PeerKey[]) stage.cluster.inject(4, { type: "peerStatus", peer, status });
      });
    },
  });
  t.equal(violation, undefined);
});

t.test("E11: a peer that began with a snapshot proves blocks of an earlier epoch by a later one, and is not blamed", async (t) => {
  const cluster = clusterAfter({
    ...ONE_REPLACED,
    name: "late-server",
    nodes: 6,
    snapshotBlocks: 16,
    joiningLead: 32,
    joiners: [5],
    withinMs: 12_000,
    play(stage) {
      replaceFirst(stage);
      stage.after(1, () => stage.crash(5));
      stage.after(3_500, () => stage.start(5));
    },
  });
  const late = peerAt(cluster, 5);
  t.match(late.serve({ type: "headers", fromHeight: Height.of(1), last: undefined }), { certificate: { ballot: { epoch: 1 } } });
  const follower = createTestOracle(cluster, { node: 3, peers: { late } });
  follower.listen(5);
  t.same(follower.blamed, []);
  t.match(follower.replica.status, { epoch: 1, executedHeight: cluster.nodes[5]?.disk.store.finalHeight });
});

t.test("E8: a penalty in the step that ends an epoch hits the offender, and not whoever gets its index", async (t) => {
  // In some seeds of this scenario, the equivocating commit vote of validator 3 completes the closing block's CC, and validator 4 takes
  // its index. Any change of timing moves them, so the test goes on to the first that has the step.
  const first = 1004;
  let found: number | undefined;
  for (let seed = first; seed < first + 40 && found === undefined; seed++) {
    const events = [];
    const scenario = { ...seedWithFastFinality(expandEpochSeed(128)), seed, revision: 2 };
    const { violation } = runScenario(scenario, { observers: [(event) => events.push(event)] });
    t.equal(violation, undefined, `seed ${seed}`);
    const endsEpoch = ({ atUs, validator }) =>
      events.some((event) => event.type === "epochBegan" && event.atUs === atUs && event.validator === validator);
    if (events.some((event) => event.type === "penalized" && endsEpoch(event))) found = seed;
  }
  t.not(found, undefined, "a seed has that step");
});
