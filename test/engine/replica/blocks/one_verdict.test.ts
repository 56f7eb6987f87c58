/** FF13: validators that have executed more, restarted or state-synced reach the same validation result. Most tests let a leader name its
 *  parent's executed height, which is the oldest state that a header may name. */

import t from "tap";
import type { TraceEvent } from "../../../../chaos/trace/events.ts";
import type { Fixture } from "../../../../chaos/workload/fixture.ts";
import { bidHashOf, hashHeader } from "../../../../crypto/hashes.ts";
import type { ReplicaEffect } from "../../../../engine/replica/interface.ts";
import { chooseSnapshot, replayStore } from "../../../../node/machine/recovery_start.ts";
import { createMemoryStore } from "../../../../storage/memory_store.ts";
import { withInstead } from "../../../../testnet/faults/instead.ts";
import { type Block, blockCodec, type Proposal } from "../../../../types/blocks/block.ts";
import { BLOCK_GAS_MAX } from "../../../../types/fees/prices.ts";
import { Height, type StateRoot, TimestampMs } from "../../../../types/ids.ts";
import { blockOf, IDENTITY, scriptedSaves, snapshotOf } from "../../../storage/fixtures.ts";
import { BOND, createBuiltCluster } from "../../../support/built_cluster.ts";
import { payloadOf } from "../../../support/chain.ts";
import { type Cluster, type ClusterNode, createCluster, finalityOf, TEST_CONFIG } from "../../../support/cluster.ts";
import { useGasCounter } from "../../../support/gas_counter.ts";
import { readCorpusScenario, runScenario } from "../../../support/simulator.ts";

type SignProposal = Extract<ReplicaEffect, { type: "signProposal" }>;

/** Withholds the next proposal with a transaction and all later votes, so that the cluster stays in that view. */
function nextProposal(cluster: Cluster, transaction: Uint8Array) {
  let taken: { readonly leader: ClusterNode; readonly effect: SignProposal } | undefined;
  cluster.intercept = (leader, effect) => {
    if (effect.type === "signProposal" && effect.header.transactionCount > 0) taken ??= { leader, effect };
    return taken !== undefined && (effect.type === "signProposal" || effect.type === "signVote");
  };
  cluster.submit(0, transaction);
  cluster.run({ forMs: 50 });
  if (taken === undefined) throw new Error("nothing was proposed");
  const { leader, effect } = taken;
  const { executedHeight, executedRoot } = (leader.disk.store.blockByHash(effect.header.parentHash) as Block).header;
  const { transactionHashes, lists } = effect;
  const unsigned = { ...effect.justification, transactionHashes, lists, header: { ...effect.header, executedHeight, executedRoot } };
  return { leader, unsigned, voters: cluster.nodes.filter((node) => node !== leader) as [ClusterNode, ClusterNode, ClusterNode] };
}

function resultsOn(cluster: Cluster, unsigned: Omit<Proposal, "signature">, voters: readonly ClusterNode[]) {
  const leader = cluster.nodes[unsigned.header.proposer] as ClusterNode;
  const proposal = cluster.signProposal(leader, unsigned);
  for (const node of voters) cluster.inject(node, { type: "proposal", from: cluster.senderOf(leader), proposal });
  cluster.run({ forMs: 3_000 });
  const blockHash = hashHeader(proposal.header);
  return voters.map(({ effects }) => effects.flatMap((e) => (e.type === "validated" && e.blockHash === blockHash ? e.verdict : [])).at(-1));
}

function restart(cluster: Cluster, { index }: ClusterNode): void {
  cluster.crash(index);
  cluster.restart(index);
}

/** Transactions have more gas than a block in the states that `isHeavy` selects. */
const withWeights = (isHeavy: (height: number) => boolean) => (fixture: Fixture) => ({
  ...fixture,
  createApplication() {
    const inner = fixture.createApplication();
    const counter = () => (isHeavy(inner.height) ? () => BLOCK_GAS_MAX + 1 : undefined);
    useGasCounter(inner, counter);
    return inner;
  },
});

for (const [value, outcome] of [
  [BOND, "valid"],
  [BOND + 1n, "invalid"],
] as const) {
  t.test(`FF13, B2: a bid is ${outcome} also for a validator that has restarted just after a snapshot`, async (t) => {
    const cluster = createBuiltCluster({ count: 4, seed: 1, config: { snapshotBlocks: 1 } });
    cluster.generateKey();
    cluster.registerBuilder();
    cluster.run({ forMs: 2_500 });
    const { leader, unsigned, voters } = nextProposal(cluster, cluster.transfer(1));
    const { bid } = cluster.bid({ ...cluster.opportunityAt(leader), value, tail: [parsed(leader, cluster.transfer(1, { nonce: 100 }))] });
    t.ok(voters[0].disk.store.snapshots.heights.some((height) => height > unsigned.header.executedHeight));
    restart(cluster, voters[0]);
    const built = { ...unsigned, bid, header: { ...unsigned.header, bidHash: bidHashOf(bid) } };
    t.same(resultsOn(cluster, built, voters), [outcome, outcome, outcome]);
  });
}

function parsed({ replica }: ClusterNode, bytes: Uint8Array) {
  const result = replica.parse(bytes);
  if (!result.ok) throw new Error("the transaction does not parse");
  return result.transaction;
}

t.test("FF13, FE13: gas has the weights of the header's executed height, also after a change of weights and a restart", async (t) => {
  const cluster = createCluster({ count: 4, seed: 2, config: { snapshotBlocks: 1 }, fixture: withWeights((height) => height < 3) });
  cluster.run({ forMs: 10_000, until: () => cluster.nodes.every(({ application }) => application.height === 3) });
  const { unsigned, voters } = nextProposal(cluster, payloadOf("heavy until height 3"));
  t.equal(unsigned.header.executedHeight, 2);
  restart(cluster, voters[0]);
  t.same(resultsOn(cluster, unsigned, voters), ["tooMuchGas", "tooMuchGas", "tooMuchGas"]);
});

t.test("FF13, FE13: while weights change with every block, all find an honest leader's blocks valid", async (t) => {
  const consensus = { ...TEST_CONFIG.consensus, proofDelayMs: 50 };
  const fixture = withWeights((height) => height % 3 === 1);
  const cluster = createBuiltCluster({ count: 4, seed: 3, delayMs: [1, 20], config: { consensus }, fixture });
  for (let round = 0; round < 200; round++) {
    cluster.submit(round % 4, cluster.transfer(round % 7));
    cluster.run({ forMs: 15 });
  }
  const results = cluster.nodes.flatMap(({ effects }) => effects.flatMap((effect) => (effect.type === "validated" ? effect.verdict : [])));
  t.same([...new Set(results.filter((outcome) => outcome !== "later"))], ["valid"]);
});

t.test("FF13: a wrong root of genesis is invalid also after the first block is executed", async (t) => {
  const cluster = createCluster({ count: 4, seed: 4 });
  cluster.run({ forMs: 10_000, until: () => cluster.nodes.every(({ application }) => application.height === 1) });
  const { unsigned, voters } = nextProposal(cluster, payloadOf("first"));
  const header = { ...unsigned.header, executedRoot: "ab".repeat(32) as StateRoot };
  t.equal(header.executedHeight, 0);
  t.same(resultsOn(cluster, { ...unsigned, header }, voters), ["invalid", "invalid", "invalid"]);
});

t.test("FF13: the only voter restarts, and still serves the block and its transactions", async (t) => {
  const cluster = createCluster({ count: 4, seed: 5 });
  cluster.run({ forMs: 2_500 });
  const { leader, unsigned, voters } = nextProposal(cluster, payloadOf("held by one"));
  const [voter, ...others] = voters;
  t.same(resultsOn(cluster, unsigned, [voter]), ["valid"]);
  for (const { index } of cluster.nodes) cluster.crash(index);
  for (const { index } of voters) cluster.restart(index);
  t.match(cluster.answerOf(voter, { type: "block", hash: hashHeader(unsigned.header) }), { block: { header: { proposer: leader.index } } });
  t.same(resultsOn(cluster, unsigned, others), ["valid", "valid"]);
});

t.test("FF13, E31: a node that restarts soon after state sync still knows the root of its snapshot", async (t) => {
  const cluster = createCluster({ count: 4, seed: 6, config: { snapshotBlocks: 4 } });
  const [node] = cluster.nodes as [ClusterNode];
  cluster.run({ forMs: 20_000, until: () => node.disk.store.finalHeight === 5 });
  const { fixture } = cluster;
  const { store: served } = node.disk;
  const snapshot = served.snapshots.at(Height.of(4));
  const finality = finalityOf(node);
  const [last] = finality.slice(4);
  if (snapshot === undefined || last === undefined) throw new Error("the chain is too short");
  const blocks = finality.map(({ blockHash }) => ({ blockHash, block: served.blockByHash(blockHash) as Block }));
  const empty = createMemoryStore({ identity: { chainId: fixture.chainId, validatorKey: "00" } });
  for (const name of [...snapshot.names, snapshot.keygenName])
    await empty.snapshots.keepPart(name, served.snapshots.part(name) as Uint8Array);
  for (const { blockHash, block } of blocks) await empty.snapshots.keepPart(blockHash, blockCodec.encode(block));
  empty.adoptNow({ snapshot, blocks: blocks.slice(0, 4).map(({ blockHash }) => blockHash), certificate: last.certificate, boundaries: [] });
  const joined = empty.reopen();
  joined.saveNow({ records: [], blocks: blocks.slice(4), finality: [last], operations: [], evidence: [] });
  const { result } = replayStore({
    store: joined.reopen(),
    application: fixture.createApplication(),
    sealing: undefined,
    verifyEd25519: fixture.ed25519.verify,
    validators: fixture.validators.set,
    chainId: fixture.chainId,
    genesisTimeMs: TimestampMs.of(0),
    genesisRules: fixture.genesis.parameters.rules,
    commonHeightsApart: 4,
  });
  t.equal(result.ok && result.recovered.roots.find(({ height }) => height === 4)?.root, snapshot.root);
});

t.test("FF13: chooseSnapshot: a pruned store has none of a certified state, it takes one that is 63 heights back", async (t) => {
  const filled = createMemoryStore({ identity: IDENTITY });
  for (const save of scriptedSaves(100)) filled.saveNow(save);
  for (const height of [36, 37, 38, 100]) filled.saveSnapshotNow(snapshotOf(height));
  filled.pruneTo(Height.of(20));
  const store = filled.reopen();
  const head = blockOf(100);
  chooseSnapshot(withInstead(store, { blockAt: () => ({ ...head, header: { ...head.header, executedHeight: Height.of(10) } }) }));
  t.equal(store.recovered.snapshot?.height, 37);
});

t.test("EL4: a validator whose ledger lags executes the closing block without validating it, and no check objects", async (t) => {
  const lastVerdicts = new Map<number, string>();
  const observe = (event: TraceEvent): void => {
    if (event.type === "validated" && event.header.end !== undefined) lastVerdicts.set(event.validator, event.verdict);
  };
  const { violation } = runScenario(readCorpusScenario("closing_behind_slow_ledger").scenario, { observers: [observe] });
  t.same(new Set(lastVerdicts.values()), new Set(["valid", "later"]));
  t.equal(violation, undefined);
});
