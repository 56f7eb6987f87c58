/** FF14 on simulated clusters: a chain with fast finality keeps making what earlier clients need. */

import t from "tap";
import { FAST_RUN_MS_MAX } from "../../../consensus/pacemaker.ts";
import { createCertifiedAccounts } from "../../../node/rpc/readers/certified_accounts.ts";
import { payloadOf } from "../../support/chain.ts";
import { createCluster, keepBusy, TEST_CONFIG } from "../../support/cluster.ts";
import { certificate, header } from "./fake_core.ts";

const HOUR_MS = 3_600_000;
const isCommitted = ({ blockHash, certificate: { ballot } }) => ballot.kind === "commit" && ballot.blockHash === blockHash;

function start(options = {}) {
  const config = { consensus: { ...TEST_CONFIG.consensus, heartbeatMs: HOUR_MS } };
  const cluster = createCluster({ count: 4, seed: 3, finality: "fast", config, ...options });
  cluster.run({ forMs: 600 });
  return { cluster, node: cluster.nodes[0] };
}

t.test("FF14: with an hourly heartbeat, a slow load and its end get CCs without a lost view, and then the chain rests", async (t) => {
  const { cluster, node } = start();
  for (let count = 0; count < 8; count++) {
    cluster.submit(0, payloadOf(`payment ${count}`));
    cluster.run({ forMs: 900 });
  }
  cluster.run({ forMs: 60_000 });
  const blocks = node.finalized;
  const fast = blocks.filter((block) => !isCommitted(block));
  const waitsMs = fast.map(({ header }) => blocks.slice(header.height).find(isCommitted)?.header.timeMs - header.timeMs);
  t.ok(fast.length >= 7);
  t.ok(Math.max(...waitsMs) < FAST_RUN_MS_MAX + 100, `${waitsMs}`);
  t.equal(blocks.map(({ header }) => header.transactionCount).join(""), "011101110110", "transactions by block");
  t.equal(blocks.at(-1).header.view, blocks.length);
});

t.test("FF14: the last fast block gets a CC above it also if all validators restart", async (t) => {
  const { cluster, node } = start();
  cluster.submit(0, payloadOf("payment"));
  cluster.run({ forMs: 900 });
  t.notOk(isCommitted(node.finalized.at(-1)));
  for (const { index } of cluster.nodes) cluster.crash(index);
  for (const { index } of cluster.nodes) cluster.restart(index);
  t.ok(cluster.run({ forMs: 10_000, until: () => isCommitted(node.finalized.at(-1)) }));
});

t.test("FF14: leaders name every multiple of 16, but only with fast finality", async (t) => {
  // So many that a standard chain does not name them all by chance.
  const multiples = Array.from({ length: 12 }, (_, index) => 16 * (index + 1));
  function namedWith(finality: string): number[] {
    const { cluster, node } = start({ count: 7, delayMs: [1, 30], finality });
    keepBusy(cluster);
    cluster.run({ forMs: 60_000, until: () => node.finalized.length >= 202 });
    return multiples.map((multiple) => node.finalized.find(({ header }) => header.executedHeight >= multiple).header.executedHeight);
  }
  t.same(namedWith("fast"), multiples);
  t.notSame(namedWith("standard"), multiples);
});

t.test("FF14: a page of headers ends at a CC if it has one", async (t) => {
  const { cluster, node } = start();
  keepBusy(cluster);
  cluster.run({ forMs: 60_000, until: () => node.finalized.length >= 25 });
  const proofFrom = (fromHeight: number) => cluster.answerOf(node, { type: "headers", fromHeight, last: undefined }).certificate.ballot;
  const { height } = node.finalized.findLast(isCommitted).header;
  t.hasStrict(proofFrom(2), { kind: "commit", height });
  t.hasStrict(proofFrom(height + 1), { kind: "fastVote" });
});

t.test("FF14: the newest state under a CC is kept beside the newest of all", async (t) => {
  let height = 0;
  const accounts = createCertifiedAccounts(
    () => ({ height, count: 1 }),
    () => true,
  );
  /** Executes up to `to` in one step. Returns the heights that are proven with and without `fast`. */
  function execute(to: number, executedHeight: number, kind: string) {
    while (height < to) accounts.noteExecuted(++height, 10 * height);
    const ballot = { ...certificate.ballot, kind };
    const block = { blockHash: ballot.blockHash, header: { ...header, executedHeight }, certificate: { ...certificate, ballot } };
    accounts.noteFinal([block], 10 * height);
    return [accounts.encoded({ fast: 1 })?.frozen.height, accounts.encoded()?.frozen.height];
  }
  execute(1, 0, "commit");
  t.strictSame(execute(2, 1, "fastVote"), [1, undefined]);
  t.same(execute(3, 1, "commit"), [1, 1], "a CC over a header that names the same state");
  t.same(execute(4, 3, "fastVote"), [3, 1]);
  t.same(execute(18, 16, "commit"), [16, 16], "no step ended at 16");
});

t.test("FF14: a large state whose multiple no header under a CC named, is next frozen at the heights above the multiple too", async (t) => {
  let height = 0;
  const frozen = [];
  const freeze = () => {
    frozen.push(height);
    return { height, count: 512 * 10 };
  };
  const accounts = createCertifiedAccounts(freeze, () => true);
  function commit(to: number, executedHeight: number) {
    while (height < to) accounts.noteExecuted(++height, 10 * height);
    const ballot = { ...certificate.ballot, kind: "commit" };
    accounts.noteFinal([{ blockHash: ballot.blockHash, header: { ...header, executedHeight }, certificate: { ballot } }], 10 * height);
    return accounts.latest?.accounts.height;
  }
  t.same([commit(21, 17), commit(37, 33), commit(53, 48)], [undefined, 33, 48]);
  t.same(frozen, [16, 21, 32, 33, 34, 35, 37, 48, 53]);
});
