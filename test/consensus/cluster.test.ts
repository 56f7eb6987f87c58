/** Clusters of validators under seeded faults, with the simulator's checkers listening: agreement, one QC per view, CC(v) next to TC(v), anything
 *  signed twice or before its record is on disk, an honest validator reported (R12). Each run ends healed and must then make progress. */

import t from "tap";
import { createAgreementChecker } from "../../chaos/checks/agreement.ts";
import { createCommitExcludesTimeoutChecker } from "../../chaos/checks/commit_excludes_timeout.ts";
import { createDispatcher } from "../../chaos/checks/dispatcher.ts";
import { createFinalClaims } from "../../chaos/checks/final_claims.ts";
import { createNoCrashChecker } from "../../chaos/checks/no_crash.ts";
import { createNoHonestAccusedChecker } from "../../chaos/checks/no_honest_accused.ts";
import { createOneCertificateChecker } from "../../chaos/checks/one_certificate.ts";
import { createRecordedFirstChecker } from "../../chaos/checks/recorded_first.ts";
import { createShownCertificates } from "../../chaos/checks/shown_certificates.ts";
import { createSignedOnceChecker } from "../../chaos/checks/signed_once.ts";
import { scenario } from "../../chaos/scenario/build.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import type { Observer } from "../../chaos/trace/events.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import { View } from "../../types/ids.ts";
import { type Cluster, type ClusterNode, createCluster, keepBusy } from "../support/cluster.ts";
import { createPrng, type Prng } from "../support/prng.ts";
import { runScenario } from "../support/simulator.ts";

const SHAPES: readonly (readonly number[])[] = [[1, 1, 1, 1], [1, 1, 1, 1, 1, 1, 1], [3, 1, 2, 1, 1], [1]];
/** The most Byzantine weight that each shape bears. */
const BYZANTINE: readonly (readonly number[])[] = [[3], [5, 6], [2], []];
const HEALED_MS_MAX = 15_000;

const heightsOf = ({ nodes }: Cluster): readonly number[] => nodes.map(({ replica }) => replica.status.executedHeight);

/** Throws at the first violation. */
function checkersOf({ checked }: Fixture): Observer {
  const shown = createShownCertificates(checked);
  const checkers = [
    createNoCrashChecker(checked),
    createRecordedFirstChecker(checked),
    createSignedOnceChecker(checked),
    createNoHonestAccusedChecker(checked),
    createOneCertificateChecker(shown),
    createCommitExcludesTimeoutChecker(shown),
    createAgreementChecker(checked, createFinalClaims(checked, shown)),
  ];
  return createDispatcher(checkers, {
    validators: checked.weights.length,
    report: (_, { invariant, detail }) => {
      throw new Error(`${invariant}: ${detail}`);
    },
  });
}

/** Four phases of random faults, then calm; undefined when three more blocks became final everywhere, else what happened. */
function runFaults(seed: number, weights: readonly number[]): string | undefined {
  const prng = createPrng(seed + 1_000);
  let check: Observer = () => undefined;
  const cluster = createCluster({ count: weights.length, weights, seed, isDown: true, observer: (fact) => check(fact) });
  check = checkersOf(cluster.fixture);
  try {
    for (const { index } of cluster.nodes) cluster.restart(index);
    const stopCrashes = crashAnywhere(cluster, prng);
    for (let phase = 0; phase < 4; phase++) {
      const stopWork = prng.real() < 0.6 ? keepBusy(cluster) : () => undefined;
      const stopFaults = beginFaults(cluster, prng);
      cluster.run({ forMs: 200 + prng.below(1_000) });
      stopFaults();
      stopWork();
    }
    stopCrashes();
    return isHealed(cluster, prng.real() < 0.5) ? undefined : `seed ${seed}: no progress after healing`;
  } catch (error) {
    return `seed ${seed}: ${error instanceof Error ? error.message : String(error)}`;
  }
}

/** Messages get lost, doubled and late; links stay up, so nobody is told anew what he missed. */
function beginFaults({ simulated, nodes }: Cluster, prng: Prng): () => void {
  const all = nodes.map(({ index }) => index);
  const loss = prng.real() < 0.5 ? prng.real() * 0.3 : 0;
  const rest = { kinds: [], reorder: 0, reorderMs: 0 };
  simulated.network.begin(0, { type: "link", from: all, to: all, loss, duplicate: 0.1, extraDelayMs: [0, prng.below(100)], ...rest });
  const group = all.filter(() => prng.real() < 0.5);
  const others = all.filter((index) => !group.includes(index));
  if (prng.real() < 0.3) simulated.network.begin(1, { type: "partition", groups: [group, others] });
  return () => {
    simulated.network.end(0);
    simulated.network.end(1);
  };
}

/** Just before or after a write, so with or without it, and before anything that was to follow it. */
function crashAnywhere({ simulated, after, restart }: Cluster, prng: Prng): () => void {
  const chance = 0.01 * prng.real();
  simulated.onSave = (validator) => {
    if (prng.real() >= chance) return;
    simulated.stopValidator(validator, { why: "crash", unsynced: (["kept", "lost", "torn"] as const)[prng.below(3)] ?? "lost" });
    after(50 + prng.below(1_000), () => restart(validator));
  };
  return () => {
    simulated.onSave = () => undefined;
  };
}

function isHealed(cluster: Cluster, hasWork: boolean): boolean {
  for (const { index } of cluster.nodes) cluster.restart(index);
  cluster.simulated.refreshLinks();
  if (hasWork) keepBusy(cluster);
  const aim = Math.max(...heightsOf(cluster)) + 3;
  return cluster.run({ forMs: HEALED_MS_MAX, until: () => heightsOf(cluster).every((height) => height >= aim) });
}

t.test("R8: agreement and progress under loss, delay, partitions, crashes at any point of a step, and restarts", async (t) => {
  for (let seed = 0; seed < 200; seed++) {
    const failure = runFaults(seed, SHAPES[seed % SHAPES.length] as readonly number[]);
    if (failure !== undefined) t.fail(failure);
  }
  t.pass("200 seeds");
});

/** Byzantine validators that sign everything twice, while messages get lost and late. */
function withDoubleSigners(seed: number, shape: number): Scenario {
  const weights = SHAPES[shape] as readonly number[];
  const all = weights.map((_, index) => index);
  let plan = scenario(`seed ${seed}`, {
    seed,
    weights,
    application: "null",
    topology: { type: "uniform", delayMs: [1, 5] },
    protocol: { heartbeatMs: 1_000, proposeDelayMs: 0, resendMs: 300 },
    workload: { clients: 1, perSecond: 20, mix: { transfer: 1 } },
    phases: { faultsMs: 2_400, coreHeights: 3 },
  }).link({ from: all, to: all, loss: 0.1, duplicate: 0.1, extraDelayMs: [0, 20 * (seed % 5)] }, { atMs: 600, forMs: 1_200 });
  for (const byzantineValidator of BYZANTINE[shape] as readonly number[]) {
    plan = plan.byzantineValidator(byzantineValidator, "doubleVote").byzantineValidator(byzantineValidator, "equivocatingLeader");
    // Forgeries cost all others a check each, so they come in one run of each shape.
    if (seed % 4 === 0) plan = plan.byzantineValidator(byzantineValidator, "forgedVotes");
  }
  return plan.build();
}

t.test("R12: with Byzantine validators that sign everything twice, the honest agree, go on, and report nobody else", async (t) => {
  for (let seed = 0; seed < 60; seed++) {
    const { violation } = runScenario(withDoubleSigners(seed, seed % 3));
    if (violation !== undefined) t.fail(`seed ${seed}: ${violation.invariant}: ${violation.detail}`);
  }
  t.pass("60 seeds");
});

t.test("R12: the Byzantine validator's double votes and double proposals become evidence", async (t) => {
  const kinds = new Set<string>();
  for (let seed = 0; seed < 4; seed++) {
    runScenario(withDoubleSigners(seed, 0), {
      observers: [(fact) => fact.type === "evidence" && fact.validator !== 3 && kinds.add(fact.evidence.type)],
    });
  }
  t.same([...kinds].toSorted(), ["doubleProposal", "doubleVote"]);
});

t.test("R5: cut off from a quorum nothing becomes final; healed, everything goes on", async (t) => {
  const cluster = createCluster({ count: 4, seed: 4 });
  keepBusy(cluster);
  cluster.run({ forMs: 1_000 });
  const before = Math.min(...heightsOf(cluster));
  t.ok(before > 50, `${before} blocks in the first second`);
  cluster.filter = ({ from, to }) => from < 2 === to < 2;
  cluster.run({ forMs: 100 });
  const cut = Math.max(...heightsOf(cluster));
  cluster.run({ forMs: 60_000 });
  t.equal(Math.max(...heightsOf(cluster)), cut, "no progress for a minute");
  cluster.filter = undefined;
  t.ok(cluster.run({ forMs: 15_000, until: () => heightsOf(cluster).every((height) => height >= cut + 3) }));
});

t.test("pacing: an idle chain makes one block per heartbeat, with at most two votes each, and loses no view", async (t) => {
  const cluster = createCluster({ count: 4, seed: 5 });
  cluster.run({ forMs: 30_500 });
  const height = Math.min(...heightsOf(cluster));
  t.ok(height >= 27 && height <= 31, `${height} blocks in 30 s`);
  for (const { effects, replica } of cluster.nodes) {
    const payloads = effects.flatMap((effect) => (effect.type === "signVote" ? [effect.ballot.kind] : []));
    const counts = ["vote", "commit"].map((kind) => payloads.filter((other) => other === kind).length);
    t.ok(
      counts.every((count) => count <= height && count > height / 2),
      `${counts} votes, fewer where a certificate came first`,
    );
    t.notOk(payloads.includes("timeout"));
    t.equal(replica.status.view, height + 1);
    t.equal(replica.status.waitingFor, "idle");
  }
});

t.test("pacing: the last block with work becomes final by itself, without another block", async (t) => {
  const cluster = createCluster({ count: 4, seed: 6 });
  const stop = keepBusy(cluster);
  cluster.run({ forMs: 300 });
  stop();
  cluster.run({ forMs: 50 });
  for (const { disk, replica } of cluster.nodes) {
    t.equal(disk.store.sizes.pendingBlocks, 0, "nothing certified is left unfinal");
    t.equal(replica.status.waitingFor, "idle");
  }
});

t.test("leaders: a validator that is down costs ever fewer views", async (t) => {
  const cluster = createCluster({ count: 4, seed: 7 });
  keepBusy(cluster);
  cluster.run({ forMs: 10 });
  cluster.crash(3);
  cluster.run({ forMs: 5_000 });
  const running = cluster.nodes.slice(0, 3);
  const lost = running.map(({ replica: { status } }) => status.view - status.executedHeight);
  const blocks = (running[0] as ClusterNode).replica.status.executedHeight;
  t.ok(blocks > 200, `${blocks} blocks in 5 s with one of four down`);
  t.ok(Math.max(...lost) < blocks / 20, `${lost} views lost; without pauses it would be every third`);
});

t.test("R10: memory of a core follows what is not final, not what happened", async (t) => {
  const cluster = createCluster({ count: 4, seed: 9 });
  keepBusy(cluster);
  cluster.run({ forMs: 3_000 });
  for (const node of cluster.nodes) {
    t.ok(node.replica.status.executedHeight > 200);
    const { records } = node.disk.store.sizes;
    t.ok(records < 12, `${records} records above the last final view`);
    const held = cluster.answerOf(node, { type: "timeoutCertificates", fromView: View.ZERO, toView: View.of(1_000_000) });
    t.same(held, { type: "timeoutCertificates", certificates: [] });
  }
});
