/** Prechecks and the table of senders: their bounds, their recheck, and a ledger that does not reply. */

import t from "tap";
import { hashEach, hashTransaction } from "../../../crypto/hashes.ts";
import { BatchRows } from "../../../engine/mempool/batch_rows.ts";
import { ASKED_BYTES_MAX, PrecheckCache, RECHECK_BLOCKS } from "../../../engine/mempool/precheck_cache.ts";
import { IDLE_BLOCKS } from "../../../engine/mempool/sender_table.ts";
import { precheck } from "../../../engine/replica/ledger/precheck.ts";
import { BELOW_PRICES } from "../../../types/fees/refusals.ts";
import { ALICE, BOB, LedgerFixture, transfer } from "../../ledger/ledger_fixture.ts";
import { createBuiltCluster } from "../../support/built_cluster.ts";

function bookOf(fixture) {
  const open = [];
  const ask = (request, reply) => open.push(() => reply(structuredClone(precheck(fixture.ledger, request))));
  const book = new PrecheckCache({ ask, height: () => fixture.ledger.height, rows: new BatchRows() });
  const payment = (sender = ALICE) => fixture.parse(fixture.payload(sender, [transfer(BOB, 1n)]));
  return { book, open, payment, respond: () => open.splice(0).map((reply) => reply()) };
}

t.test("M10: a source that floods a slow ledger is refused as busy, and others are still prechecked", async (t) => {
  const { book, open, payment, respond } = bookOf(new LedgerFixture());
  const [flooding, late, other] = [payment(), payment(), payment()];
  for (let count = 0; count < 10_000; count++) book.fetch([flooding], { claims: "none", source: 1 });
  t.ok(open.length * 1_024 < ASKED_BYTES_MAX / 4);
  book.fetch([late], { claims: "none", source: 1 });
  book.fetch([other], { claims: "none", source: 2 });
  respond();
  t.match([book.check(late), book.check(other)], [{ refusal: { code: "busy", canRetry: true } }, { ok: true }]);
});

t.test("M11: a made-up sender takes no slot, and an idle one is forgotten", async (t) => {
  const { book, payment, respond } = bookOf(new LedgerFixture());
  book.fetch([payment(), payment(BOB), payment("ee".repeat(32))], { claims: "none", source: "self" });
  respond();
  t.equal(book.senders.size, 2);
  t.same(
    book.senders.prune(IDLE_BLOCKS, (sender) => sender === BOB),
    [BOB],
  );
});

t.test("M10, W7: modules are asked once for a height, and about unverified ones only until a hook checks a signature", async (t) => {
  const fixture = new LedgerFixture();
  const { book, payment, respond } = bookOf(fixture);
  let askedCount = 0;
  Object.assign(fixture.ledger.plain, { priorityClaims: () => void askedCount++, hookSignatureCount: () => Math.max(0, askedCount - 1) });
  const all = Array.from({ length: 5 }, () => payment());
  const counts = ["unverified", "all", "all"].map((claims) => {
    book.fetch(all, { claims, source: "self" });
    respond();
    return askedCount;
  });
  t.same(
    [counts, all.map((each) => book.find(each).hookSignatureCount)],
    [
      [2, 5, 5],
      [0, 1, 0, 0, 0],
    ],
  );
});

t.test("M10: a row without its precheck completes a proposal, and is no work", async (t) => {
  const cluster = createBuiltCluster({ count: 4, seed: 5 });
  cluster.generateKey();
  cluster.run({ forMs: 100 });
  const { leader } = cluster.nodes[0].replica.status;
  const node = cluster.nodes[(leader + 2) % 4];
  node.replica.prechecks.ask = (all, _, done) => all.length === 0 && done([]);
  const transactions = [cluster.transfer(1)];
  const hash = hashTransaction(transactions[0]);
  const source = { type: "peer", sender: cluster.senderOf(cluster.nodes[leader]) };
  cluster.inject(node, { type: "batch", source, transactions, hashes: hashEach(transactions) });
  cluster.run({ forMs: 1 });
  t.same([node.replica.isEntering(hash), node.replica.waiting.count], [true, 0]);
  const from = node.effects.length;
  cluster.submit(leader, transactions[0]);
  cluster.run({ forMs: 200 });
  const { blockHash } = node.finalized.find(({ receipts }) => receipts.some((receipt) => receipt.hash === hash));
  t.ok(node.effects.slice(from).some(({ type, ballot }) => type === "signVote" && ballot.blockHash === blockHash));
  t.notOk(node.effects.slice(from).some(({ type }) => type === "request"));
});

for (const [cause, refusal, blocks] of [
  ["a price rises", BELOW_PRICES, 3],
  ["anything else changes", { code: "feeOverflow", canRetry: false, advice: "" }, 2 * RECHECK_BLOCKS + 1],
]) {
  t.test(`M12: ${cause}, and objects and rows that no longer pass are dropped`, async (t) => {
    const cluster = createBuiltCluster({ count: 4, seed: 6 });
    cluster.generateKey();
    const node = cluster.nodes[1];
    const { replica, application } = node;
    cluster.filter = ({ from }) => from !== 1;
    const transactions = [cluster.transfer(1)];
    cluster.inject(node, {
      type: "batch",
      source: { type: "peer", sender: cluster.senderOf(cluster.nodes[0]) },
      transactions,
      hashes: hashEach(transactions),
    });
    const own = Array.from({ length: 4 }, () => replica.parse(cluster.transfer(2)).transaction);
    cluster.inject(node, { type: "transactions", source: { type: "client" }, transactions: own });
    cluster.submit(1, cluster.transfer(3));
    cluster.run({ forMs: 20 });
    t.equal(replica.waiting.count, 6);
    const { query } = application;
    application.query = (name, ...rest) => (name === "priceRises" && refusal === BELOW_PRICES ? 99 : query(name, ...rest));
    application.plain.check = () => ({ ok: false, refusal });
    const height = replica.status.executedHeight + blocks;
    cluster.run({ forMs: 120_000, until: () => replica.status.executedHeight >= height });
    t.same(
      node.effects.filter(({ type }) => type === "dropped").map((each) => each.refusal.code),
      new Array(6).fill(refusal.code),
    );
  });
}
