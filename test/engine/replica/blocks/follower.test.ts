/** A node that follows the chain without a vote has nothing to ask for but what nobody sends it: without a link, what sealed lanes turned out to be.
 *  Transactions reach it long after the blocks that order them, as on a busy machine, where their signatures wait for a worker. */

import t, { type Test } from "tap";
import type { Passing } from "../../../../simulator/cluster/hooks.ts";
import { type ClusterNode, disagreements } from "../../../support/cluster.ts";
import { createSealedCluster, type SealedCluster } from "../../../support/sealed_cluster.ts";

const VALIDATORS = 4;
const LATE_MS = 60;
const SECONDS = 20;
const SYNC_DELAY_MS = 500;
/** What a node gets over a link alone. */
const DECRYPTION = new Set<string>(["shares", "seeds", "openingRequest", "proofRequest", "proofs"]);

interface Following {
  readonly cluster: SealedCluster;
  readonly observer: ClusterNode;
  /** What the observer has asked for since it was there. */
  asked(): readonly string[];
  /** Twenty transactions a second. Returns by how many seconds the observer was behind at most. */
  work(expiresAfter?: number): number;
}

/** `passes`: does this message reach the observer? */
function follow(seed: number, passes: (passing: Passing, following: Following) => boolean, options = {}): Following {
  const cluster = createSealedCluster({ count: VALIDATORS, observers: 1, seed, config: { syncDelayMs: SYNC_DELAY_MS }, ...options });
  const [validator, observer] = [cluster.nodes[0], cluster.nodes[VALIDATORS]] as [ClusterNode, ClusterNode];
  cluster.generateKey();
  cluster.run({ forMs: 2_000 });
  const before = observer.effects.length;
  const following: Following = {
    cluster,
    observer,
    asked: () => observer.effects.slice(before).flatMap((effect) => (effect.type === "request" ? [effect.request.type] : [])),
    work(expiresAfter = 300) {
      const heights: number[] = [];
      let behindMax = 0;
      for (let round = 0; round < 20 * SECONDS; round++) {
        cluster.submitSealed(round % VALIDATORS, round % 8, { expiresAfter });
        cluster.run({ forMs: 50 });
        heights.push(validator.finalized.length);
        behindMax = Math.max(behindMax, heights.filter((height) => height > observer.finalized.length).length / 20);
      }
      cluster.run({ forMs: 3_000 });
      return behindMax;
    },
  };
  cluster.filter = (passing) => passing.to !== VALIDATORS || passes(passing, following);
  return following;
}

/** Holds transactions for the observer up, and lets everything else pass. */
function delayTransactions({ from, message }: Passing, { cluster, observer }: Following): boolean {
  if (message.type !== "transactions") return true;
  const transactions = message.transactions.flatMap((bytes) => {
    const parsed = observer.replica.parse(bytes);
    return parsed.ok ? [parsed.transaction] : [];
  });
  const source = { type: "peer", sender: cluster.senderOf(cluster.nodes[from] as ClusterNode) } as const;
  cluster.after(LATE_MS, () => cluster.inject(observer, { type: "transactions", source, transactions }));
  return false;
}

function followed(t: Test, { cluster, observer }: Following): void {
  const [validator] = cluster.nodes as [ClusterNode];
  t.ok(validator.replica.status.executedHeight > 5 * SECONDS, "blocks came all the time");
  // A heartbeat's block may be on its way.
  const isLevel = () => observer.replica.status.executedHeight === validator.replica.status.executedHeight;
  if (!isLevel()) cluster.run({ forMs: 100, until: isLevel });
  t.equal(observer.replica.status.executedHeight, validator.replica.status.executedHeight, "the observer has executed them all");
  t.same(disagreements(cluster.nodes), []);
}

t.test("observer: transactions come long after their blocks, it waits for them and asks for nothing", async (t) => {
  // A QC reaches the observer after three message delays, so at 3 to 5 ms each it cannot overtake the proposal.
  const following = follow(1, delayTransactions, { delayMs: [3, 5] });
  following.work();
  followed(t, following);
  t.same(following.asked(), []);
});

t.test("observer: a QC overtakes its proposal, it asks for that block once, and for no other", async (t) => {
  const proposed = new Set<number>();
  const overtaken = new Set<string>();
  const receive = ({ index }, input) => {
    if (index !== VALIDATORS) return input;
    if (input.type === "proposal") proposed.add(input.proposal.header.view);
    if (input.type === "certificate" && !proposed.has(input.certificate.ballot.view)) overtaken.add(input.certificate.ballot.blockHash);
    return input;
  };
  const following = follow(1, delayTransactions, { delayMs: [1, 5], receive });
  const { effects, finalized } = following.observer;
  const before = effects.length;
  overtaken.clear();
  following.work();
  followed(t, following);
  t.ok(overtaken.size > 0, "some proposals were overtaken");
  t.same(
    effects.slice(before).flatMap(({ type, request }) => (type === "request" ? request : [])),
    [...overtaken].map((hash) => ({ type: "block", hash })),
  );
  // The share depends only on the drawn delays: by seed, 2 to 10 of 800 blocks.
  t.ok(overtaken.size <= finalized.length / 50);
});

t.test("observer: a transaction never comes, it is asked for", async (t) => {
  const following = follow(2, ({ kind }) => kind !== "transactions");
  const { cluster, observer } = following;
  const hash = cluster.submitSealed(0, 0);
  const isExecuted = () => observer.finalized.some(({ receipts }) => receipts.some((receipt) => receipt.hash === hash));
  t.ok(cluster.run({ forMs: 1_000, until: isExecuted }));
  t.ok(following.asked().length <= 2);
});

t.test(
  "observer without a link: sealed blocks with empty ones between, a few requests a second bring the decryption results of many",
  async (t) => {
    const following = follow(3, ({ kind }) => !DECRYPTION.has(kind));
    const behindMax = following.work();
    followed(t, following);
    const asked = following.asked();
    t.same([...new Set(asked.filter((type) => type !== "block"))], ["blocks"]);
    t.ok(asked.length <= 3 * SECONDS, `${asked.length} requests`);
    t.ok(behindMax < 2, `never two seconds behind: ${behindMax}`);
  },
);

t.test("observer without a link: transactions expire too far above its height to be pooled, it does not poll for them", async (t) => {
  const following = follow(3, ({ kind }) => !DECRYPTION.has(kind));
  following.work(1_020);
  followed(t, following);
  const asked = following.asked();
  t.ok(asked.length <= 3 * 20 * SECONDS, `at most three requests for each: ${asked.length} in all`);
});
