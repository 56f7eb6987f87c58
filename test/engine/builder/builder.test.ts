/** T1 to T4 and the whole way of a bundle: submitted, bid with, sealed, opened, and told what became of it. */

import t from "tap";
import { bidHashOf } from "../../../crypto/hashes.ts";
import { AUCTION_LIMITS } from "../../../engine/builder/auction.ts";
import { faultOfBid, faultOfTail, sealCheckOf, signatureCheckOf } from "../../../engine/builder/bid_rules.ts";
import { BUILDER_LIMITS } from "../../../engine/builder/builder.ts";
import type { BundleId } from "../../../engine/builder/bundle.ts";
import type { FinalOutcome } from "../../../engine/builder/interface.ts";
import { STRATEGIES } from "../../../engine/builder/strategies.ts";
import type { Strategy } from "../../../engine/builder/strategy.ts";
import type { FinalizedBlock } from "../../../engine/replica/interface.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import { AssertionError } from "../../../types/assert.ts";
import { hasBundle, promiseOf } from "../../../types/blocks/bid.ts";
import type { BundleGroup } from "../../../types/blocks/building.ts";
import { bytesEqual } from "../../../types/bytes.ts";
import { type BidHash, View, ZERO_HASH } from "../../../types/ids.ts";
import { LATEST_RULES } from "../../../types/protocol_rules.ts";
import type { KeyId } from "../../../types/sealing/sealing.ts";
import {
  ACCOUNT,
  createFixture,
  DOMAIN,
  finalOf,
  key,
  must,
  openedOf,
  opportunityOf,
  ran,
  reasonOf,
  receipt,
  START_MS,
  sign,
  suite,
  typeOf,
} from "./bidding_fixture.ts";
import { named, TOY_CODES } from "./builder_fixture.ts";

/** As the toy application says of what fails. */
const failedOperations = [{ index: 0, code: 1 }];

t.test(
  "consider: a bid is well-formed, signed, names its unencrypted part, and its bundle opens to the groups under its label",
  async (t) => {
    const fixture = createFixture();
    const open = [fixture.tx({ sender: "a" }), fixture.tx({ sender: "b", nonce: 4, operations: 3 })];
    const groups = [[fixture.tx({ sender: "s" }, { pays: 40n })], [fixture.tx({ sender: "u" }), fixture.tx({ sender: "v" })]];
    const [first, second] = groups.map((group) => fixture.submit(group));
    const offered = must(fixture.consider({ transactions: open, height: 3, view: 7 }));
    const { bid, tailHashes } = offered;
    t.equal(promiseOf(bid), 40n, "half of 20 from the tail and 60 from the bundle");
    t.same([bid.height, bid.parentHash, bid.builder, bid.expiryView], [3, named("genesis"), ACCOUNT, 7 + BUILDER_LIMITS.expiryViews]);
    t.same(
      tailHashes.slice(),
      open.map(({ hash }) => hash),
    );
    t.equal(faultOfTail(bid, open), undefined);
    const header = {
      ...bid,
      rules: LATEST_RULES,
      view: View.of(7),
      bidHash: bidHashOf(bid),
      bundleCount: 1,
      transactionCount: 2,
      sealedCount: 0,
    };
    t.equal(faultOfBid(bid, header), undefined);
    const check = signatureCheckOf(DOMAIN, bid);
    t.ok(bytesEqual(sign(check.message), check.signature));
    t.same(
      openedOf(offered),
      groups.map((group) => group.map(({ bytes }) => bytes)),
    );
    const carried = sealCheckOf(DOMAIN.chainId, { ...bid, value: 41n });
    t.notOk(
      suite.check({ publicKey: key.publicKey, label: carried?.label ?? bid.bundle, sealed: bid.bundle }),
      "it passes under no other bid",
    );
    t.same(fixture.builder.statusOf(first as BundleId), { type: "offered", height: 3, sequence: bid.sequence, value: 40n });
    t.equal(typeOf(fixture.builder, second as BundleId), "offered");
  },
);

t.test("consider: nothing to gain, nothing to spend, or no such height: no bid", async (t) => {
  const fixture = createFixture();
  const transactions = [fixture.tx({ sender: "a" })];
  t.equal(fixture.consider(), undefined);
  t.equal(fixture.consider({ transactions, spendable: 0n }), undefined);
  t.equal(fixture.consider({ transactions, height: BUILDER_LIMITS.heightsMax + 1 }), undefined);
  fixture.builder.onFinal(finalOf({ height: 4 }));
  t.equal(fixture.consider({ transactions, height: 4 }), undefined);
  t.ok(fixture.consider({ transactions, height: 5 }));
});

t.test("consider: a block that brings too little to bid for, its bundles are told so, and offered once it brings more", async (t) => {
  for (const [name, strategy] of Object.entries(STRATEGIES)) {
    const fixture = createFixture({ strategy });
    const id = fixture.submit([fixture.tx({ sender: "s" }, { pays: 1n })], { tip: 1 });
    t.equal(fixture.consider(), undefined, name);
    t.same(reasonOf(fixture.builder, id), { type: "noBid", gain: 1n });
    t.ok(fixture.consider({ transactions: [fixture.tx({ sender: "a" })] }));
    t.equal(typeOf(fixture.builder, id), "offered");
  }
});

t.test("consider: without a key, or on a chain without sealing, there is an unencrypted part and no bundle", async (t) => {
  for (const fixture of [createFixture({ isSealing: false }), createFixture()]) {
    const id = fixture.submit([fixture.tx({ sender: "s" })]);
    const { bid } = must(fixture.consider({ transactions: [fixture.tx({ sender: "a" })], key: undefined }));
    t.same([hasBundle(bid), bid.keyId, bid.tailCount], [false, ZERO_HASH, 1]);
    t.same(reasonOf(fixture.builder, id), { type: "cannotSeal" });
  }
});

t.test("T1: consider: sequences ascend over all bids, and a restart begins above them", async (t) => {
  const fixture = createFixture();
  const transactions = [fixture.tx({ sender: "a" })];
  const sequences: number[] = [];
  for (const [height, nowMs] of [
    [1, START_MS],
    [1, START_MS],
    [2, START_MS - 5_000],
    [2, START_MS + 1],
  ] as const) {
    sequences.push(must(fixture.consider({ transactions, height, nowMs })).bid.sequence);
  }
  const first = START_MS * 1_000;
  t.same(sequences, [first, first + 1, first + 2, first + 1_000]);
  const restarted = createFixture();
  const again = must(restarted.consider({ transactions: [restarted.tx({ sender: "a" })], height: 2, nowMs: START_MS + 2 }));
  t.ok(again.bid.sequence > (sequences.at(-1) ?? 0));
  t.throws(() => fixture.consider({ transactions, nowMs: 2 ** 52 }), AssertionError);
});

t.test("T2: consider: at most bidsMax bids for one height, and a strategy that bids beyond the bond is stopped", async (t) => {
  t.ok(BUILDER_LIMITS.bidsMax <= AUCTION_LIMITS.triesMax);
  const fixture = createFixture({ limits: { bidsMax: 3 } });
  const transactions = [fixture.tx({ sender: "a" })];
  for (const parent of ["x", "y", "x"]) t.ok(fixture.consider({ transactions, parent }));
  t.equal(fixture.consider({ transactions, parent: "x" }), undefined);
  t.ok(fixture.consider({ transactions, parent: "x", view: 2 }), "what stands still goes to the next leader");
  t.equal(fixture.builder.status.bids, 3);
  t.ok(fixture.consider({ transactions, height: 2 }));

  const careless = createFixture({ strategy: { name: "careless", valueOf: () => 11n } });
  t.throws(() => careless.consider({ transactions: [careless.tx({ sender: "a" })], spendable: 10n }), AssertionError);
});

t.test("T3: consider: what is in our bid in an ancestor is in no bid above it, but is where that block is none", async (t) => {
  const fixture = createFixture();
  const group = [fixture.tx({ sender: "s", nonce: 1 }, { pays: 30n }), fixture.tx({ sender: "u" })];
  const id = fixture.submit(group, { tip: 20 });
  const conflicting = fixture.submit([fixture.tx({ sender: "u", variant: 1 })]);
  const below = must(fixture.consider({ height: 1 }));
  t.equal(openedOf(below)?.length, 1);
  const same = fixture.tx({ sender: "s", nonce: 1, variant: 2 });
  const other = fixture.tx({ sender: "a" });
  const above = must(fixture.consider({ height: 2, parent: "ours", transactions: [same, other], ancestorBids: [bidHashOf(below.bid)] }));
  t.same([hasBundle(above.bid), above.tailHashes.slice()], [false, [other.hash]]);
  const elsewhere = must(fixture.consider({ height: 2, parent: "theirs", ancestorBids: [named<BidHash>("their bid")] }));
  t.equal(openedOf(elsewhere)?.length, 1);
  t.equal(typeOf(fixture.builder, id), "offered");
  t.equal(typeOf(fixture.builder, conflicting), "pending");
});

t.test("T4: resend: the bid that stands goes to each new leader once, while expiry and key allow", async (t) => {
  const fixture = createFixture({ strategy: STRATEGIES.plain });
  fixture.submit([fixture.tx({ sender: "s" })]);
  const { keyId } = key;
  const first = must(fixture.consider({ view: 1 }));
  const resend = (view: number, given: { readonly keyId?: KeyId | undefined; readonly parent?: string } = {}) =>
    fixture.builder.resend({ opportunity: opportunityOf({ view, ...given }), keyId: "keyId" in given ? given.keyId : keyId });
  t.equal(resend(1), undefined, "that leader has it");
  t.equal(resend(2), first);
  t.equal(resend(2), undefined);
  t.equal(resend(3, { parent: "other" }), undefined);
  t.equal(resend(3, { keyId: undefined }), undefined);
  t.equal(resend(3, { keyId: named<KeyId>("next key") }), undefined);
  t.equal(fixture.consider({ view: 3 }), first, "consider sends it again as well, when there is nothing better");
  t.equal(fixture.consider({ view: 3 }), undefined);
  t.equal(fixture.builder.status.resent, 2);
  const expired = 1 + BUILDER_LIMITS.expiryViews + 1;
  t.equal(resend(expired), undefined);
  const next = must(fixture.consider({ view: expired }));
  t.ok(next.bid.sequence > first.bid.sequence, "then there is a new one");
  t.equal(promiseOf(next.bid), promiseOf(first.bid));
});

t.test("T4: consider: a bid that the bond covers no more does not stand", async (t) => {
  const fixture = createFixture({ strategy: STRATEGIES.plain });
  const transactions = [fixture.tx({ sender: "a" }, { pays: 100n })];
  t.equal(promiseOf(must(fixture.consider({ transactions })).bid), 80n);
  const lower = must(fixture.consider({ transactions, spendable: 50n, view: 2 }));
  t.equal(promiseOf(lower.bid), 50n);
});

t.test("consider: plain bids again with a tenth more, aggressive with every transaction; both stay within their gain", async (t) => {
  for (const strategy of Object.values<Strategy>(STRATEGIES)) {
    const fixture = createFixture({ strategy });
    const waiting: ParsedTransaction[] = [];
    const values: bigint[] = [];
    for (let index = 0; index < 20; index++) {
      waiting.push(fixture.tx({ sender: `s${index}` }, { pays: 100n }));
      const offered = fixture.consider({ transactions: [...waiting] });
      if (offered === undefined) continue;
      t.ok(promiseOf(offered.bid) <= 100n * BigInt(waiting.length));
      t.ok(promiseOf(offered.bid) > (values.at(-1) ?? 0n));
      values.push(promiseOf(offered.bid));
    }
    t.equal(values.length, BUILDER_LIMITS.bidsMax);
  }
});

t.test(
  "onFinal: our bundle ran: its group index is reported, conflicting bundles for its nonces are over, and the payment is counted",
  async (t) => {
    const fixture = createFixture();
    const [a, b] = [fixture.tx({ sender: "a" }, { pays: 90n }), fixture.tx({ sender: "b" }, { pays: 30n })];
    const ids = [fixture.submit([a]), fixture.submit([b])];
    const conflicting = fixture.submit([fixture.tx({ sender: "b", variant: 1 }), fixture.tx({ sender: "c" })], { tip: 1 });
    const { bid } = must(fixture.consider());
    const failed: BundleGroup = { hashes: [b.hash], result: { isIncluded: false, failed: receipt(b, TOY_CODES.failed), position: 0 } };
    fixture.builder.onFinal(finalOf({ bidHash: bidHashOf(bid), bundle: [ran([a]), failed] }));
    t.same(fixture.builder.statusOf(ids[0] as BundleId), { type: "included", height: 1, blockHash: named("block 1"), group: 0 });
    t.same(fixture.builder.statusOf(ids[1] as BundleId), {
      type: "pending",
      last: { type: "executionFailed", height: 1, position: 0, code: TOY_CODES.failed, operations: [{ index: 0, code: TOY_CODES.failed }] },
    });
    t.equal(typeOf(fixture.builder, conflicting), "pending");
    const { won, lost, paid, open, failed: failures } = fixture.builder.status;
    t.same({ won, lost, paid, open, failures }, { won: 1, lost: 0, paid: 1n, open: 0, failures: 0 });
    fixture.builder.onFinal(finalOf({ bidHash: bidHashOf(bid) }));
    t.equal(fixture.builder.status.won, 1, "each height once");
    const again = must(fixture.consider({ height: 2 }));
    t.equal(openedOf(again)?.length, 1, "what failed is tried again while it can stand");
    fixture.builder.onFinal(finalOf({ height: 2, bidHash: bidHashOf(again.bid), bundle: [ran([b])] }));
    t.same(reasonOf(fixture.builder, conflicting), { type: "conflict", with: { type: "bundle", id: ids[1] } });
  },
);

t.test("onFinal: somebody else built: bundles wait on, or end with the lost auction; losses are reported to the strategy", async (t) => {
  const reported: number[] = [];
  const fixture = createFixture({
    strategy: {
      name: "listening",
      valueOf: ({ losses }) => {
        reported.push(losses);
        return 1n;
      },
    },
  });
  const [short, long] = [fixture.submit([fixture.tx({ sender: "a" })], { to: 1 }), fixture.submit([fixture.tx({ sender: "b" })])];
  fixture.consider();
  fixture.builder.onFinal(finalOf({}));
  t.same(fixture.builder.statusOf(short), { type: "notIncluded", reason: { type: "lostAuction", height: 1 } });
  t.same(fixture.builder.statusOf(long), { type: "pending", last: { type: "lostAuction", height: 1 } });
  fixture.consider({ height: 2 });
  fixture.builder.onFinal(finalOf({ height: 2 }));
  fixture.builder.onFinal(finalOf({ height: 3 }));
  t.same(reported, [0, 1]);
  t.equal(fixture.builder.status.lost, 2, "a block that we did not bid for is nobody's loss");
  for (let height = 4; height < 40; height++) {
    fixture.consider({ height });
    fixture.builder.onFinal(finalOf({ height }));
  }
  t.equal(fixture.builder.status.recentLosses <= 16, true);
});

t.test("onFinal: a bundle that did not open, and a group that is unfit", async (t) => {
  const fixture = createFixture();
  const [lost, unfit] = [fixture.tx({ sender: "a" }), fixture.tx({ sender: "b" })];
  const ids = [fixture.submit([lost]), fixture.submit([unfit])];
  const first = must(fixture.consider());
  fixture.builder.onFinal(finalOf({ bidHash: bidHashOf(first.bid), failed: true }));
  for (const id of ids) t.same(fixture.builder.statusOf(id), { type: "pending", last: { type: "unopened", height: 1 } });
  t.equal(fixture.builder.status.failed, 1);
  const second = must(fixture.consider({ height: 2 }));
  fixture.builder.onFinal(
    finalOf({ height: 2, bidHash: bidHashOf(second.bid), bundle: [ran([lost]), { hashes: [unfit.hash], result: "unfit" }] }),
  );
  t.same(
    ids.map((id) => typeOf(fixture.builder, id)),
    ["included", "notIncluded"],
  );
  t.same(reasonOf(fixture.builder, ids[1] as BundleId), { type: "unfit" });
});

t.test(
  "onFinal: the same bundle in another builder's block is included too; parts of one are ordered apart, refused ones are not",
  async (t) => {
    const fixture = createFixture();
    const pair = [fixture.tx({ sender: "a", nonce: 0 }), fixture.tx({ sender: "a", nonce: 1 })];
    const [b, c] = [fixture.tx({ sender: "b" }), fixture.tx({ sender: "c" })];
    const [whole, apart, refused] = [fixture.submit(pair), fixture.submit([b, fixture.tx({ sender: "d" })]), fixture.submit([c])];
    const receipts = [receipt(b), { hash: c.hash, code: TOY_CODES.needsOther, operationCodes: [] }];
    fixture.builder.onFinal(
      finalOf({ bidHash: named<BidHash>("their bid"), bundle: [ran([fixture.tx({ sender: "e" })]), ran(pair)], receipts }),
    );
    t.same(fixture.builder.statusOf(whole), { type: "included", height: 1, blockHash: named("block 1"), group: 1 });
    t.same(reasonOf(fixture.builder, apart), { type: "orderedApart", height: 1, transaction: b.hash });
    t.equal(typeOf(fixture.builder, refused), "pending");
  },
);

t.test("P4: an evicted bundle is not reported as notIncluded while a bid can still include it", async (t) => {
  for (const hasWon of [true, false]) {
    const fixture = createFixture({ limits: { bundles: { ...BUILDER_LIMITS.bundles, countMax: 1 } } });
    const low = fixture.tx({ sender: "a" });
    const id = fixture.submit([low], { tip: 1 });
    const { bid } = must(fixture.consider({ height: 2 }));
    fixture.submit([fixture.tx({ sender: "b" }, { pays: 50n })], { tip: 50 });
    fixture.builder.onFinal(finalOf({ height: 1 }));
    t.same(fixture.builder.statusOf(id), { type: "pending", last: { type: "evicted" } });
    fixture.builder.onFinal(finalOf({ height: 2, ...(hasWon && { bidHash: bidHashOf(bid), bundle: [ran([low])] }) }));
    t.match(fixture.builder.statusOf(id), hasWon ? { type: "included" } : { type: "notIncluded", reason: { type: "evicted" } });
  }
});

t.test("onFinal: a bundle in an earlier bid of ours, where a later one was taken without it, found no room", async (t) => {
  const fixture = createFixture();
  const bytes = 40_000;
  const low = fixture.submit([fixture.tx({ sender: "a", bytes })]);
  t.ok(fixture.consider());
  const winner = fixture.tx({ sender: "b", bytes }, { pays: 50n });
  const high = fixture.submit([winner], { tip: 50 });
  const { bid } = must(fixture.consider());
  t.same([typeOf(fixture.builder, low), typeOf(fixture.builder, high)], ["offered", "offered"]);
  fixture.builder.onFinal(finalOf({ bidHash: bidHashOf(bid), bundle: [ran([winner])] }));
  t.equal(typeOf(fixture.builder, high), "included");
  t.same(fixture.builder.statusOf(low), { type: "pending", last: { type: "noRoom" } });
});

t.test("T5: consider: bundles are measured by themselves, also those for later heights; a declared tip buys no place", async (t) => {
  const fixture = createFixture({ limits: { measuredMax: 8, bundles: { ...BUILDER_LIMITS.bundles, countMax: 8 } } });
  const nothing = (index: number) => fixture.tx({ sender: `liar ${index}` }, { pays: 1n, fails: true });
  const liars = Array.from({ length: 8 }, (_, index) => fixture.submit([nothing(index)], { tip: 1e15, from: 200, to: 240 }));
  const first = fixture.submit([fixture.tx({ sender: "honest" }, { pays: 9n })], { tip: 7 });
  t.same(reasonOf(fixture.builder, liars[0] as BundleId), { type: "evicted" }, "the oldest that nobody has measured");
  fixture.consider();
  const failed = { type: "simulationFailed", position: 0, code: TOY_CODES.failed, operations: failedOperations };
  for (const id of liars.slice(1)) t.same(reasonOf(fixture.builder, id), failed, "long before its height");
  t.equal(typeOf(fixture.builder, first), "offered");
  for (let index = 8; index < 30; index++) fixture.submit([nothing(index)], { tip: 1e15, from: 200, to: 240 });
  t.equal(typeOf(fixture.builder, first), "offered", "what was measured stays");
  t.equal(fixture.builder.status.bundles.count, 8);
});

t.test("onFinal: a public transaction that took a bundle's nonce is named, where it was seen to wait", async (t) => {
  const fixture = createFixture();
  const conflicting = fixture.tx({ sender: "a", variant: 1 }, { pays: 1n });
  const [seen, other] = [fixture.submit([fixture.tx({ sender: "a" })]), fixture.submit([fixture.tx({ sender: "b" })])];
  fixture.consider({ transactions: [conflicting] });
  const refused = { hash: conflicting.hash, code: TOY_CODES.needsOther, operationCodes: [] };
  fixture.builder.onFinal(finalOf({ height: 1, receipts: [refused] }));
  t.equal(typeOf(fixture.builder, seen), "pending", "refused, it used no nonce");
  fixture.builder.onFinal(finalOf({ height: 2, receipts: [receipt(conflicting)] }));
  t.same(reasonOf(fixture.builder, seen), { type: "conflict", with: { type: "transaction", hash: conflicting.hash } });
  t.equal(typeOf(fixture.builder, other), "pending");
});

t.test("FinalOutcome: the machine's own record of a final block fits", async (t) => {
  const fits = (block: FinalizedBlock): FinalOutcome => block;
  t.type(fits, "function");
});

t.test("createBuilder: a limit of zero is our own error", async (t) => {
  t.throws(() => createFixture({ limits: { bidsMax: 0 } }), AssertionError);
});
