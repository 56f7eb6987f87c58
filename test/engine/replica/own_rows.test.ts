/** The same seeded requests go to a validator that makes rows of them and to one that keeps objects. Only its requests arrive, so its
 *  pools fill up, while the others order some of the same transactions, conflicting ones, and payments that empty accounts. */

import t from "tap";
import { createStream } from "../../../chaos/trace/streams.ts";
import { BatchRows } from "../../../engine/mempool/batch_rows.ts";
import { signedTransactionCodec } from "../../../types/transactions/transaction.ts";
import { createBuiltCluster } from "../../support/built_cluster.ts";
import { operationOf, userOf } from "../../support/sealed_cluster.ts";

function run(seed, ownRowsMin) {
  const pool = { countMax: seed % 2 === 0 ? 24 : 1_000, bytesMax: 1_000_000, senderCountMax: 16 };
  const cluster = createBuiltCluster({ count: 4, seed, config: { pool, ownRowsMin, republishMs: 1e9 } });
  cluster.generateKey();
  const node = cluster.nodes[1];
  // On half of the seeds, payments of 2 stand in for cancels.
  node.application.plain.priorityClaims = (bytes, start, end) => {
    const { payload } = signedTransactionCodec.decode(bytes.slice(start, end)).value ?? {};
    return seed > 3 && payload?.operations[0].amount === 2n
      ? [{ group: "test", key: `${payload.nonce % 8}`, rank: payload.nonce }]
      : undefined;
  };
  const other = cluster.nodes[0].replica;
  cluster.filter = ({ from, kind }) => from !== 1 || kind === "request";
  const stream = createStream(seed, "requests");
  const below = (bound) => Math.floor(stream.real() * bound);
  const { fee } = node.application.query("fees", node.replica.parse(cluster.transfer(0)).transaction);
  const pay = (user, amount, nonce = below(40)) =>
    cluster.sign(user, { nonce, feeMax: [100n, fee, fee, fee, 9_000n, 0n][below(6)], operations: [operationOf({ amount })] });
  const sent = [];
  const log = [];
  for (let round = 0; round < 24; round++) {
    const from = node.effects.length;
    const user = 1 + below(5);
    const request = Array.from({ length: 1 + below(14) }, () => pay(below(2) === 0 ? user : 1 + below(5), BigInt(1 + below(2))));
    sent.push(...request);
    if (below(5) === 0) request.push(cluster.seal(user, { nonce: below(40) }));
    cluster.inject(node, {
      type: "transactions",
      source: { type: "client" },
      transactions: request.map((bytes) => node.replica.parse(bytes).transaction),
    });
    const rest = cluster.balanceOf(node, user) - BigInt(below(30));
    const elsewhere = [
      sent[below(sent.length)],
      sent.at(-1),
      pay(user, 3n),
      pay(user, rest > 0n ? rest : 1n),
      pay(user, 1n, 256 + below(20)),
    ];
    cluster.submit(0, elsewhere[below(elsewhere.length)]);
    cluster.run({ forMs: 5 });
    cluster.run({ forMs: 20_000, until: () => other.waiting.count === 0 });
    cluster.run({ forMs: 20_000, until: () => node.replica.status.executedHeight >= other.status.executedHeight });
    cluster.run({ forMs: 50 });
    const results = node.effects.slice(from).filter(({ type }) => type === "admitted" || type === "dropped");
    log.push(...results.map(({ type, hash, refusal }) => `${type} ${refusal?.code} ${hash}`).sort());
    const { waiting, admitted, demoted } = node.replica.status.urgent;
    log.push(`priority ${demoted > 0} ${waiting} ${admitted} ${demoted}`);
    log.push(`waiting ${[1, 2, 3, 4, 5].map((each) => node.replica.waitingNoncesOf(userOf(each))).join(" ")}`);
  }
  return log;
}

t.test("M13, M2: as rows and as objects, the same transactions are admitted, refused, dropped and evicted", async (t) => {
  const { moveOut } = BatchRows.prototype;
  t.teardown(() => Object.assign(BatchRows.prototype, { moveOut }));
  let movedCount = 0;
  BatchRows.prototype.moveOut = function (row) {
    if (this.isOwn(row)) movedCount++;
    return moveOut.call(this, row);
  };
  const seen = new Set();
  for (let seed = 1; seed <= 6; seed++) {
    const log = run(seed, 1);
    t.same(log, run(seed, Number.POSITIVE_INFINITY), `seed ${seed}`);
    for (const line of log) seen.add(line.split(" ", 2).join(" "));
  }
  t.ok(movedCount > 50, "there were rows");
  t.ok(seen.has("priority true"), "some had priority, and lost it");
  const refused = ["undefined", "duplicate", "nonceConflict", "senderLimit", "poolFull", "insufficientForFee", "feeTooLow"];
  for (const code of refused) t.ok(seen.has(`admitted ${code}`), code);
  for (const code of ["evicted", "insufficientForFee", "nonceReplayed", "nonceTooOld"]) t.ok(seen.has(`dropped ${code}`), code);
});

t.test("M13, M6: rows promise their fees, also against a sealed transaction", async (t) => {
  const cluster = createBuiltCluster({ count: 4, seed: 1 });
  cluster.generateKey();
  const [node] = cluster.nodes;
  const parse = (bytes) => node.replica.parse(bytes).transaction;
  const { fee } = node.application.query("fees", parse(cluster.transfer(0)));
  cluster.submit(0, cluster.transfer(1, { amount: cluster.balanceOf(node, 1) - 11n * fee }));
  cluster.run({ forMs: 1_000 });
  const transactions = [...Array.from({ length: 11 }, () => cluster.transfer(1)), cluster.seal(1, { nonce: 99 })].map(parse);
  const from = node.effects.length;
  cluster.inject(node, { type: "transactions", source: { type: "client" }, transactions });
  cluster.run({ forMs: 5 });
  const codes = node.effects.slice(from).flatMap(({ type, refusal }) => (type === "admitted" ? [refusal?.code] : []));
  t.same(codes, [...new Array(10).fill(undefined), "insufficientForFee", "insufficientForFee"]);
});
