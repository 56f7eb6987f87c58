/** B9: what a proposer expects of a bid whose share rests on what its block brings. */

import * as fc from "fast-check";
import t from "tap";
import { AUCTION_LIMITS, createAuction } from "../../../engine/builder/auction.ts";
import { CREDIT_BLOCKS, CREDIT_FACTOR, CREDIT_HEIGHTS, createBuilderCredit, NEWCOMER_HEIGHTS } from "../../../engine/builder/credit.ts";
import { type AccountId, type BlockHash, Height, View } from "../../../types/ids.ts";
import { holds } from "../../support/property.ts";
import { named, offered } from "./builder_fixture.ts";

const builder = "b0".repeat(32) as AccountId;
const other = "b1".repeat(32) as AccountId;
const bidAt = (height: number, amount: bigint, value = 1n) => ({
  builder,
  height: Height.of(height),
  value,
  share: { amount, gain: 2n * amount },
});

t.test("B9: createBuilderCredit: who builds for us first is believed; without a share the value is all", async (t) => {
  const credit = createBuilderCredit();
  t.equal(credit.worthOf(bidAt(5, 900n)), 901n);
  t.equal(credit.worthOf({ ...bidAt(5, 900n), share: undefined }), 1n);
});

t.test("B9: createBuilderCredit: a share counts for twice what the last blocks paid on average", async (t) => {
  const credit = createBuilderCredit();
  credit.note({ builder, height: Height.of(10), paid: 100n });
  t.equal(credit.worthOf(bidAt(11, 900n)), 201n);
  t.equal(credit.worthOf(bidAt(11, 150n)), 151n, "less is believed as it is");
  credit.note({ builder, height: Height.of(12), paid: 0n });
  t.equal(credit.worthOf(bidAt(13, 900n)), 101n);
  for (let height = 13; height < 13 + CREDIT_BLOCKS; height++) credit.note({ builder, height: Height.of(height), paid: 30n });
  t.equal(credit.worthOf(bidAt(20, 900n)), 61n, "what lies further back does not count");
  t.equal(credit.worthOf(bidAt(16 + CREDIT_HEIGHTS, 900n)), 61n);
  t.equal(credit.worthOf(bidAt(17 + CREDIT_HEIGHTS, 900n)), 202n, "nor does what is long ago: it is a newcomer, and newcomers paid 100");
  credit.note({ builder: other, height: Height.of(18 + CREDIT_HEIGHTS), paid: 1n });
  t.equal(credit.count, 1, "and it is forgotten");
});

t.test(
  "B9: createBuilderCredit: newcomers are believed as far as the last of them paid, a little above who is known for no more",
  async (t) => {
    const credit = createBuilderCredit();
    credit.note({ builder: other, height: Height.of(4), paid: 1n });
    t.equal(credit.worthOf({ ...bidAt(5, 900n), builder: other }), 3n);
    t.equal(credit.worthOf(bidAt(5, 900n)), 4n);
    t.equal(credit.worthOf(bidAt(4 + NEWCOMER_HEIGHTS, 900n)), 4n);
    t.equal(credit.worthOf(bidAt(5 + NEWCOMER_HEIGHTS, 900n)), 901n);
    credit.note({ builder, height: Height.of(6), paid: 799n });
    t.equal(credit.worthOf({ ...bidAt(7, 9_000n), builder: "b2".repeat(32) as AccountId }), 802n);
  },
);

/** Every proposer in turn takes the best bid: of `accounts` that promise a fortune and pay 1, or of one that pays what it promises. Returns the share of
 *  blocks that lies won. */
function lying({
  validators,
  accounts,
  heights,
}: {
  readonly validators: number;
  readonly accounts: number;
  readonly heights: number;
}): number {
  const proposers = Array.from({ length: validators }, () => {
    const credit = createBuilderCredit();
    return { credit, auction: createAuction(AUCTION_LIMITS, credit.worthOf) };
  });
  let lies = 0;
  for (let height = 1; height <= heights; height++) {
    const { credit, auction } = proposers[height % validators] as (typeof proposers)[number];
    const parent = `block ${height}`;
    auction.advance({ height: Height.of(height - 1) });
    for (let at = 0; at <= accounts; at++) {
      const share = at === 0 ? { amount: 799n, gain: 1_000n } : { amount: 900_000n, gain: 10n ** 12n };
      const { bid, tailHashes } = offered({ builder: `builder ${at}`, height, parent, value: 1 });
      auction.offer({ bid: { ...bid, share }, tailHashes });
    }
    const request = { height: Height.of(height), parentHash: named<BlockHash>(parent), view: View.of(1), isUsable: () => true };
    const winner = auction.best(request)?.bid;
    if (winner === undefined) throw new Error("there are bids");
    const isHonest = winner.builder === named<AccountId>("builder 0");
    if (!isHonest) lies++;
    credit.note({ builder: winner.builder, height: winner.height, paid: isHonest ? 800n : 1n });
  }
  return lies / heights;
}

t.test("B9: one that promises falsely under many names: wins hardly a block from who pays", async (t) => {
  t.ok(lying({ validators: 4, accounts: 20, heights: 600 }) < 0.15);
  t.ok(lying({ validators: 40, accounts: 7, heights: 3_000 }) < 0.15);
});

t.test("B9: a builder that promises what it likes: wins few blocks for which it does not pay half of the price", async (t) => {
  const payments = fc.array(fc.bigInt({ min: 0n, max: 3_000n }), { minLength: 40, maxLength: 120 });
  const property = fc.property(fc.bigInt({ min: 10n, max: 1_000n }), payments, (price, paid) => {
    const credit = createBuilderCredit();
    let [won, spent] = [0n, 0n];
    for (const [index, amount] of paid.entries()) {
      if (credit.worthOf(bidAt(index + 1, 10n ** 12n, 0n)) <= price) continue;
      credit.note({ builder, height: Height.of(index + 1), paid: amount });
      won++;
      spent += amount;
    }
    return won <= 1n + BigInt(CREDIT_BLOCKS) + (CREDIT_FACTOR * spent) / price;
  });
  await holds(t, property, 300);
});
