/** L26: what a built block pays out of what it brings, so that nobody can make a builder pay for what others promised and did not give. Random blocks are
 *  in bundles.test.ts. */

import t from "tap";
import { builtBy, bundleFixture, openAccount } from "../../../test/ledger/bundle_fixture.ts";
import {
  ALICE,
  account,
  BOB,
  CAROL,
  ISSUER,
  type LedgerFixture,
  operation,
  transfer,
  VALIDATOR_ACCOUNT,
} from "../../../test/ledger/ledger_fixture.ts";
import type { BuiltBlock } from "../../../types/blocks/builder.ts";

const TIP = 50_000n;
const VALUE = 1n;
/** Four fifths of the tip. */
const share = { amount: (TIP * 4n) / 5n, gain: TIP };
const bond = (fixture: LedgerFixture): bigint => fixture.ledger.query("bidder", BOB)?.bond ?? 0n;

/** Bob's bond is enough, and what he builds is paid to Carol. */
function newFixture(): LedgerFixture {
  const fixture = bundleFixture({ revision: 0, rules: 2 });
  fixture.run([fixture.payload(BOB, [operation("builderRegister", { account: CAROL, amount: 60_000n })])]);
  return fixture;
}

/** What the block paid, and what builder and recipient have more or less afterwards. */
function run(fixture: LedgerFixture, plan: Omit<Parameters<LedgerFixture["runBundle"]>[0], "built">, terms: Partial<BuiltBlock> = {}) {
  const worth = (): bigint => bond(fixture) + fixture.ledger.query("feeBalance", CAROL);
  const before = worth();
  const { result, bundle } = fixture.runBundle({ ...plan, built: builtBy(BOB, { value: VALUE, share, ...terms }) });
  if (fixture.ledger.root !== fixture.model.root()) throw new Error("root differs from the model's");
  return { paid: result.paid, change: worth() - before, ran: bundle.map(({ isIncluded }) => isIncluded) };
}

t.test("L26: a group with a tip that runs: the proposer gets its share, the builder keeps the rest", async (t) => {
  const fixture = newFixture();
  const { paid, change, ran } = run(fixture, { groups: [[fixture.payload(ALICE, [transfer(CAROL, TIP)])]] });
  t.strictSame({ paid, ran }, { paid: VALUE + share.amount, ran: [true] });
  t.ok(change >= TIP - share.amount - VALUE);
});

t.test("L26: a searcher that empties its account in the sealed lane: the builder pays its certain value and no more", async (t) => {
  const fixture = newFixture();
  const proposer = fixture.ledger.query("feeBalance", VALIDATOR_ACCOUNT);
  const group = [fixture.payload(ALICE, [transfer(CAROL, TIP)], { nonce: 7 })];
  const lane = [fixture.sealed({ sender: ALICE, content: [transfer(ISSUER, 99_900n)], fee: 50 })];
  const { paid, change, ran } = run(fixture, { groups: [group], lane });
  t.strictSame({ paid, change, ran }, { paid: VALUE, change: -VALUE, ran: [false] });
  t.equal(fixture.ledger.query("feeBalance", VALIDATOR_ACCOUNT) - proposer, VALUE);
});

t.test("L26: what rests on one group is not owed because another ran: less comes in, so less is shared", async (t) => {
  const fixture = newFixture();
  const groups = [
    [fixture.payload(ALICE, [transfer(CAROL, TIP / 2n)])],
    [fixture.payload(ISSUER, [transfer(CAROL, TIP / 2n)], { feeMax: 1n })],
  ];
  const { paid, ran } = run(fixture, { groups });
  const fees = 13n - 6n;
  t.strictSame({ paid, ran }, { paid: VALUE + (share.amount * (TIP / 2n + fees)) / TIP, ran: [true, false] });
});

t.test("L26: unencrypted part and lane: what open transactions bring counts like a group's, what the lane brings does not", async (t) => {
  const fixture = newFixture();
  const lane = [fixture.sealed({ sender: ALICE, content: [transfer(CAROL, 40_000n)] })];
  t.equal(run(fixture, { groups: [], lane }).paid, VALUE);
  const tail = run(fixture, { groups: [], payloads: [fixture.payload(ALICE, [transfer(CAROL, 10_000n)])] });
  t.equal(tail.paid, VALUE + (share.amount * 10_007n) / TIP);
});

t.test("L24 L26: a recipient whose account is gone, or was opened again: what it got before does not count", async (t) => {
  const fixture = newFixture();
  const groups = [
    [fixture.payload(ALICE, [transfer(CAROL, 20_000n)])],
    [fixture.payload(CAROL, [operation("closeAccount", { asset: 7, account: BOB })])],
  ];
  t.equal(run(fixture, { groups }).paid, VALUE);
  const again = [[fixture.payload(BOB, [openAccount(CAROL), transfer(CAROL, 5_000n)])]];
  t.equal(run(fixture, { groups: again }).paid, VALUE + (share.amount * 5_000n) / TIP, "its fees went to nobody's account");
  t.equal(
    run(fixture, { groups: [[fixture.payload(BOB, [openAccount(account("dave"))])]] }, { share: { amount: 0n, gain: 0n } }).paid,
    VALUE,
  );
});
