/** Which height accounts are proved at: one that a final header names under a certificate of its own, and no older one than need be. */

import t from "tap";
import type { FinalizedBlock } from "../../../engine/replica/interface.ts";
import type { FrozenAccounts } from "../../../ledger/proofs/frozen_accounts.ts";
import { createUnprovenBlocks } from "../../../node/driver/unproven_blocks.ts";
import { type CertifiedAccounts, createCertifiedAccounts } from "../../../node/rpc/readers/certified_accounts.ts";
import { Height } from "../../../types/ids.ts";
import { createCluster, keepBusy, TEST_CONFIG } from "../../support/cluster.ts";

interface Shape {
  /** The height that its header names; one lower than its own when left out. */
  readonly names?: number;
  readonly isOwn?: boolean;
  readonly sealedCount?: number;
  readonly transactionCount?: number;
  readonly isReplayed?: boolean;
}

/** A node that executes blocks one by one; `count` records in its table. */
function nodeOf(count = 100) {
  let height = 0;
  const frozen: number[] = [];
  const accounts: CertifiedAccounts = createCertifiedAccounts(
    () => {
      frozen.push(height);
      return { height: Height.of(height), count } as FrozenAccounts;
    },
    () => false,
  );
  const execute = (
    nowMs: number,
    { names = height, isOwn = true, sealedCount = 0, transactionCount = sealedCount, isReplayed }: Shape = {},
  ): void => {
    accounts.noteNext({ height: Height.of(height + 1), sealedCount, transactionCount });
    height++;
    if (isReplayed) return;
    const blockHash = `block ${height}`;
    const header = { height, executedHeight: names, sealedCount, transactionCount };
    const certificate = { ballot: { kind: "commit", blockHash: isOwn ? blockHash : "a later one" } };
    accounts.noteFinal([{ blockHash, header, certificate } as unknown as FinalizedBlock], nowMs);
  };
  const latest = () => accounts.latest && [Number(accounts.latest.accounts.height), Number(accounts.latest.header.height)];
  return { accounts, execute, latest, frozen };
}

t.test("createCertifiedAccounts: a block later a header names what was frozen, and so on", async (t) => {
  const { execute, latest } = nodeOf();
  t.equal(latest(), undefined);
  execute(0);
  t.equal(latest(), undefined, "nobody has named height 1 yet");
  execute(10);
  t.same(latest(), [1, 2]);
  execute(20);
  t.same(latest(), [2, 3]);
});

t.test("createCertifiedAccounts: a height that headers pass over is given up, one that is named without a certificate waits", async (t) => {
  const { execute, latest, frozen } = nodeOf();
  execute(0);
  execute(10, { names: 0 });
  execute(20, { names: 2 });
  t.equal(latest(), undefined, "1 is never named");
  t.same(frozen, [1, 3]);
  execute(30, { names: 3, isOwn: false });
  t.equal(latest(), undefined);
  execute(40, { names: 3 });
  t.same(latest(), [3, 5]);
});

t.test("CL32: the first read after a block asks for a header, unless a stale proof will do", async (t) => {
  const { accounts } = nodeOf();
  const asked: number[] = [];
  accounts.onRead((height) => void asked.push(height));
  for (const [height, reads] of [[], [{ stale: 1 }], [{ stale: 1 }, undefined, { fast: 1 }], [{ fast: 1 }]].entries()) {
    accounts.noteExecuted(Height.of(height + 1), 0);
    for (const choice of reads) accounts.encoded(choice);
  }
  t.same(asked, [3, 4]);
});

t.test("CL32: the first header that names a sealed block's state, or the next one, certifies it, whatever was frozen before", async (t) => {
  for (const names of [2, 3]) {
    const { execute, latest, frozen } = nodeOf();
    execute(0);
    execute(10, { names: 0, sealedCount: 1 });
    execute(20, { names: 0, transactionCount: 17 });
    execute(30, { names, transactionCount: 17 });
    t.same(latest(), [names, 4]);
    const count = frozen.length;
    execute(40, { names, transactionCount: 17 });
    t.equal(frozen.length, count, "and then one state at a time is frozen again");
  }
});

t.test(
  "CL32: with a large table, a sealed block's state is kept during the rest, unless it and the next block are both large",
  async (t) => {
    for (const [sealedCount, transactionCount, named] of [
      [16, 17, 2],
      [17, 0, 2],
      [5_000, 16, 2],
      [17, 17, 1],
    ]) {
      const { execute, latest } = nodeOf(1_000_000);
      execute(0);
      execute(60, { sealedCount });
      execute(80, { transactionCount });
      t.equal(latest()[0], named);
    }
  },
);

t.test("CL32: during a rest, an open block's state is kept before an empty block, and before no other", async (t) => {
  const { execute, latest, frozen } = nodeOf(1_000_000);
  execute(0);
  for (const nowMs of [10, 20, 30]) execute(nowMs, { transactionCount: 1 });
  execute(40);
  t.same(
    [latest(), frozen],
    [
      [4, 5],
      [1, 4],
    ],
  );
});

t.test("CL32: a sealed block that was replayed at a start, is certified by the first header that names it", async (t) => {
  const { execute, latest } = nodeOf();
  execute(0, { sealedCount: 1, isReplayed: true });
  execute(10);
  t.same(latest(), [1, 2]);
});

t.test("createCertifiedAccounts: a large table is frozen less often", async (t) => {
  const { execute, latest, frozen } = nodeOf(512 * 100);
  for (let nowMs = 0; nowMs <= 200; nowMs += 10) execute(nowMs);
  t.same(frozen, [1, 11, 21]);
  t.same(latest(), [11, 12]);
});

/** A busy chain on which validator `followed` has a follower of events. Returns the most heights by which any node's proofs lagged, and the
 *  largest share of blocks whose certificate another validator checked. */
function runBusy(followed: number | undefined, proposeDelayMs: number) {
  const cluster = createCluster({ count: 4, seed: 14, delayMs: [4, 4], isDown: true });
  const certified = cluster.nodes.map((node) => {
    const accounts = createCertifiedAccounts(
      () => ({ height: node.replica.status.executedHeight, count: 1 }) as FrozenAccounts,
      () => false,
    );
    const unproven = createUnprovenBlocks({ pauseMs: 150, waitMsMax: 1 }, accounts.isStale, () => node.index === followed);
    const consensus = { ...TEST_CONFIG.consensus, proposeDelayMs };
    cluster.configure({ consensus: Object.defineProperty(consensus, "proofDelayMs", { get: () => unproven.delayMs, enumerable: true }) });
    cluster.restart(node.index);
    return accounts;
  });
  let lag = 0;
  cluster.intercept = ({ index, replica }, effect) => {
    if (effect.type !== "finalized") return false;
    certified[index].noteFinal(effect.blocks, cluster.nowMs);
    lag = Math.max(lag, replica.status.executedHeight - (certified[index].latest?.accounts.height ?? 0));
    return false;
  };
  cluster.run({ forMs: 600 });
  keepBusy(cluster);
  t.ok(cluster.run({ forMs: 3_000, until: () => cluster.nodes[0].finalized.length >= 40 }));
  const shares = cluster.nodes
    .filter(({ index }) => index !== followed)
    .map(({ finalized }) => finalized.filter((block) => block.certificate.ballot.blockHash === block.blockHash).length / finalized.length);
  return { lag, checked: Math.max(...shares) };
}

t.test("SP14: proofs keep up with a busy chain on which one validator checks every block", async (t) => {
  t.ok(runBusy(3, 0).lag <= 20, "where the named heights are never frozen, or named only by headers without a certificate");
  t.ok(runBusy(1, 10).lag <= 20, "where leaders wait before they propose");
});

t.test("SP14: proofs cost no further checks where all validators check the same heights", async (t) => {
  const { lag, checked } = runBusy(undefined, 0);
  t.ok(lag <= 8 && checked < 0.35, `${lag} heights behind, ${checked} checked`);
});

t.test("TH11: a height is proved although the ledger has left it before its block is stored", async (t) => {
  let height = 1;
  const accounts = createCertifiedAccounts(
    () => ({ height, count: 1 }) as FrozenAccounts,
    () => false,
  );
  accounts.noteProven(Height.of(height), 0);
  height = 2;
  for (const stored of [1, 2]) {
    const block = { header: { height: stored, executedHeight: stored - 1 }, certificate: { ballot: { kind: "commit" } } };
    accounts.noteFinal([block as unknown as FinalizedBlock], 10 * stored);
  }
  t.same([accounts.latest?.accounts.height, accounts.latest?.header.height], [1, 2]);
});

t.test("CL32: the first wait for a missing state asks for its header at once, as an awaited one", async (t) => {
  const { accounts } = nodeOf();
  const requests = [];
  accounts.onRead((height, how) => requests.push([height, how]));
  accounts.noteExecuted(Height.of(1), 0);
  accounts.noteAwaited({ isMissing: false });
  t.strictSame(requests, []);
  for (const _ of [1, 2]) accounts.noteAwaited({ isMissing: true });
  t.strictSame(requests, [[1, { isAwaited: true }]]);
});
