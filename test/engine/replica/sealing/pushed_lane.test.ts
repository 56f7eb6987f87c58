/** A faulty validator makes its successor order a sealed transaction that no honest pool accepts. */

import t from "tap";
import { hashTransaction } from "../../../../crypto/hashes.ts";
import { entryOf } from "../../../../types/sealing/envelope.ts";
import { signList } from "../../../../types/sealing/inclusion_list.ts";
import { createSealedCluster } from "../../../support/sealed_cluster.ts";

const FAULTY = 3;

t.test("LT7: a leader publishes its lane without what it knows only from a lost block, for which peers would penalize it", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 1, config: { pushedTransactionsMax: 256 } });
  cluster.generateKey();
  const [leader, , , faulty] = cluster.nodes;
  cluster.run({ forMs: 10_000, until: () => cluster.nodes.every(({ replica }) => replica.status.view % 4 === FAULTY) });
  const envelopes = [cluster.seal(0, { fee: 0 }), cluster.seal(1)].map((bytes) => leader.replica.parse(bytes).transaction);
  t.match(leader.application.check(envelopes[0]), { refusal: { code: "feeTooLow" } });
  faulty.application.check = () => ({ ok: true });
  const { domain, ed25519, ed25519SecretKeys } = cluster.fixture;
  const sign = (message: Uint8Array) => ed25519.sign(ed25519SecretKeys[FAULTY], message);
  const entries = envelopes.map(({ hash, sealed }) => entryOf(hash, sealed)).sort((left, right) => (left.id < right.id ? -1 : 1));
  const published = new Set<string>();
  cluster.intercept = (node, { type, transactions, message }) => {
    if (node === leader && type === "gossipTransactions") for (const bytes of transactions) published.add(hashTransaction(bytes));
    if (node === faulty && message?.type === "list") message.list = signList({ domain, list: { ...message.list, entries }, sign });
    return node === faulty && type === "gossipTransactions";
  };
  // Only the next leader gets the faulty one's block, and then needs its list.
  cluster.filter = ({ from, to, kind }) => (from === FAULTY ? to === 0 || kind !== "proposal" : from !== 1 || kind !== "list");
  const [unpaid, paid] = envelopes.map(({ bytes }) => cluster.hand(FAULTY, bytes));
  const ordering = () => leader.finalized.find(({ receipts }) => receipts.some(({ hash }) => hash === unpaid));
  cluster.run({ forMs: 5_000, until: () => ordering() !== undefined });
  t.equal(ordering()?.header.proposer, 0);
  t.same([published.has(paid), published.has(unpaid)], [true, false]);
});
