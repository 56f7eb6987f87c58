/** BF1 to BF6: what a user's file may build, on the real ledger. */

import t from "tap";
import type { BlockToBuild, BuilderDefinition, OpenTransaction } from "../../../engine/builder/definition.ts";
import { REST_MS_MIN } from "../../../engine/builder/file_builder.ts";
import { COIN, GRAINS, MARKET, rests } from "../../../exchange/modules/markets/test/market_fixture.ts";
import { TRANSACTION_KINDS } from "../../../types/application.ts";
import { promiseOf } from "../../../types/blocks/bid.ts";
import { Height } from "../../../types/ids.ts";
import { account, transfer } from "../../ledger/ledger_fixture.ts";
import { must } from "./bidding_fixture.ts";
import { BOND, BUILDER, createFileFixture, inThread, MAKER, TRADER } from "./file_fixture.ts";

const EMPTY = { groups: [], transactions: [] };
const first = (block: BlockToBuild) => block.transactions[0] as OpenTransaction;
const pay = (block: BlockToBuild, amount = 1n) => block.sign([transfer(MAKER, amount)]);

function start(build: (block: BlockToBuild) => unknown) {
  const fixture = createFileFixture(inThread({ name: "test", build } as BuilderDefinition));
  const pending = fixture.pending([MAKER, transfer(TRADER, 5n)], [TRADER, transfer(MAKER, 6n)]);
  const bundle = fixture
    .pending([MAKER, transfer(BUILDER, 50n)], [TRADER, transfer(BUILDER, 50n)])
    .map((each) => ({ ...each, isSignedForGroup: true }));
  const submitted = fixture.builder.submit({ from: Height.of(1), to: Height.of(9), tip: 100n, transactions: bundle });
  if (!submitted.ok) throw new Error(submitted.refusal.code);
  return { ...fixture, pending, bundle, id: submitted.id };
}

t.test("BF1: a file chooses the order and the bid, and a bundle that it takes counts as offered", async (t) => {
  const fixture = start((block) => ({ groups: [block.bundles[0]?.transactions], transactions: block.transactions.toReversed(), bid: 77n }));
  const offered = must(fixture.consider(fixture.pending));
  t.same([...offered.tailHashes], fixture.pending.map(({ hash }) => hash).reverse());
  t.same(
    fixture.groupsOf(offered)[0]?.map(({ hash }) => hash),
    fixture.bundle.map(({ hash }) => hash),
  );
  t.equal(promiseOf(offered.bid), 77n);
  t.equal(fixture.builder.statusOf(fixture.id)?.type, "offered");
  t.equal(fixture.builder.status.strategy, "test");
  t.equal(fixture.consider(fixture.pending), undefined, "the same bid is not made twice");
});

t.test("BF1: a file that returns pack() makes the bid of the plain builder", async (t) => {
  const [own, plain] = [inThread({ name: "test", build: (block) => block.pack() }), undefined].map((file) => {
    const fixture = createFileFixture(file);
    return must(fixture.consider(fixture.pending([MAKER, transfer(BUILDER, 500n)], [TRADER, transfer(MAKER, 6n)]))).bid;
  });
  t.same(own, plain);
});

t.test("L22: no builder bids away a payment that funds it, whether a searcher or its own file puts that into a group", async (t) => {
  const grouping = inThread({ name: "test", build: (block) => ({ groups: [block.transactions], transactions: [] }) });
  const promised = ({ file, tip }: { readonly file?: typeof grouping; readonly tip?: bigint }): bigint => {
    const fixture = createFileFixture(file);
    const transactions = fixture.pending([MAKER, transfer(BUILDER, 900n)]);
    if (tip !== undefined) t.ok(fixture.builder.submit({ from: Height.of(1), to: Height.of(9), tip, transactions }).ok);
    return promiseOf(must(fixture.consider(transactions)).bid);
  };
  const open = promised({});
  t.ok(open < 100n);
  t.same([promised({ tip: 900n }), promised({ tip: 0n }), promised({ file: grouping })], [open, open, open]);
});

t.test("BF1: simulate names gains and errors, the markets can be read, and nothing changes", async (t) => {
  let seen: unknown;
  const fixture = start((block) => {
    const groups = [block.bundles[0]?.transactions ?? [], [pay(block, 10n ** 20n)]];
    const { groups: parts } = block.simulate({ groups, transactions: [] });
    seen = {
      parts: parts.map(({ gain, error }) => [gain >= 100n, error]),
      asks: block.book(MARKET)?.asks,
      base: block.market(MARKET)?.base,
    };
  });
  fixture.chain.mustRun({ open: [[MAKER, rests(1, "sell", 100, 7)]] });
  const { root } = fixture.chain.ledger;
  t.equal(fixture.consider(fixture.pending), undefined);
  t.same(seen, {
    parts: [
      [true, undefined],
      [false, "insufficientFunds"],
    ],
    asks: [{ price: 100, size: 7, orders: 1 }],
    base: COIN,
  });
  t.same([fixture.chain.ledger.snapshot().root, fixture.failures], [root, []]);
});

const INVALID: readonly (readonly [name: string, build: (block: BlockToBuild) => unknown, message: RegExp])[] = [
  ["a promise", async () => EMPTY, /must not be async/],
  ["a result without groups", () => ({ transactions: [] }), /^the field groups is missing/],
  ["a result without transactions", () => ({ groups: [] }), /^the field transactions is missing/],
  ["a list with holes", () => ({ groups: new Array(1), transactions: [] }), /not a list of lists/],
  ["an empty group", () => ({ groups: [[]], transactions: [] }), /groups\[0\] is empty/],
  ["a transaction twice", (block) => ({ groups: [[first(block)]], transactions: [first(block)] }), /nonce \d+ of \w+ is used twice/],
  ["a part of a bundle", (block) => ({ ...EMPTY, groups: [block.bundles[0]?.transactions.slice(1)] }), /a part of a searcher's bundle/],
  ["a bundle outside a group", (block) => ({ ...EMPTY, transactions: block.bundles[0]?.transactions }), /transactions\[0\] is not one of/],
  ["its own transaction outside a group", (block) => ({ ...EMPTY, transactions: [pay(block)] }), /only a group can hold others/],
  ["too many groups", (block) => ({ ...EMPTY, groups: Array.from({ length: 65 }, () => [pay(block)]) }), /65 groups, and at most 64/],
  [
    "too many bytes",
    (block) => ({ ...EMPTY, groups: [[1, 2, 3].map(() => block.sign(new Array(400).fill(transfer(MAKER, 1n))))] }),
    /bytes in groups/,
  ],
  ["a group that fails", (block) => ({ ...EMPTY, groups: [[pay(block, 10n ** 20n)]] }), /groups\[0\] fails with insufficientFunds/],
  ["a bid above the bond", () => ({ ...EMPTY, bid: BOND + 1n }), /a bigint from 1 to 1000000/],
  ["a bid that is a number", () => ({ ...EMPTY, bid: 5 }), /a bigint from 1/],
];

for (const [name, build, message] of INVALID) {
  t.test(`BF2, BF5: ${name} makes no bid, and the failure says why`, async (t) => {
    const { consider, pending, failures, builder } = start(build);
    t.equal(consider(pending), undefined);
    t.match(failures, [{ kind: "invalidBlock", message, count: 1 }]);
    t.equal(builder.status.lastFailure, failures[0]);
  });
}

t.test("BF1: null makes no bid, and is no failure", async (t) => {
  const { consider, pending, failures } = start(() => null);
  t.same([consider(pending), failures], [undefined, []]);
});

t.test("BF2: groups are refused while the chain has no key", async (t) => {
  const { consider, pending, failures } = start((block) => ({ ...EMPTY, groups: [[first(block)]] }));
  t.equal(consider(pending, { hasKey: false }), undefined);
  t.match(failures, [{ message: /takesGroups is false/ }]);
});

t.test("BF2: a transaction that the chain would refuse is left out", async (t) => {
  const fixture = createFileFixture(inThread({ name: "test", build: ({ transactions }) => ({ groups: [], transactions, bid: 1n }) }));
  const pending = fixture.pending([account("nobody"), transfer(MAKER, 1n)], [MAKER, transfer(TRADER, 1n)]);
  t.same([...must(fixture.consider(pending)).tailHashes], [pending[1]?.hash]);
});

t.test("BF3: a validator's message is hidden from the file, and stands first", async (t) => {
  const fixture = start(({ transactions }) => ({ groups: [], transactions: transactions.slice(0, 1), bid: 1n }));
  const [open, other] = fixture.pending;
  const message = other && { ...other, bytes: Uint8Array.of(TRANSACTION_KINDS.keygen), keygen: {} as never };
  t.same([...must(fixture.consider([message, open].flatMap((each) => each ?? []))).tailHashes], [other?.hash, open?.hash]);
});

t.test("BF4: own transactions expire with their block, and take nonces that nothing pending has", async (t) => {
  const fixture = createFileFixture(
    inThread({ name: "test", build: (block) => ({ ...EMPTY, groups: [[pay(block), pay(block)]], bid: 1n }) }),
  );
  const termsOf = (offered: Parameters<typeof fixture.groupsOf>[0]) =>
    fixture
      .groupsOf(offered)
      .flat()
      .map(({ nonce, expiryHeight }) => [nonce, expiryHeight]);
  const parent = must(fixture.consider([]));
  t.same(termsOf(parent), [
    [1, 2],
    [2, 2],
  ]);
  t.same(termsOf(must(fixture.consider([], { above: parent }))), [
    [3, 3],
    [4, 3],
  ]);
  t.equal(fixture.execute(parent, []).bundle?.[0]?.isIncluded, true);
});

t.test("BF4: a block that costs the fee recipient more than it brings has a bid without a share", async (t) => {
  const deposit = [{ type: "subaccountOpen", subaccount: 0 }, transfer(MAKER, BigInt(GRAINS))] as const;
  const fixture = createFileFixture(inThread({ name: "test", build: (block) => ({ ...EMPTY, groups: [[block.sign(deposit)]], bid: 9n }) }));
  t.match(must(fixture.consider([])).bid, { value: 9n, share: { amount: 0n, gain: 0n } });
});

t.test("BF5: a call with wrong input throws inside the file", async (t) => {
  const { consider, pending } = start((block) => {
    for (const operations of [[], [{ type: "constructor" }], [{ type: "place" }], [{ ...transfer(MAKER, 1n), account: "x" }], [null]])
      t.throws(() => block.sign(operations as never), { message: /^sign\(\): (expected a list|operation 0 lacks)/ });
    t.throws(() => block.book(-1), { message: "book(): expected a whole number" });
    t.throws(() => block.simulate({ groups: [[]], transactions: [] }), { message: "simulate(): groups[0] is empty" });
  });
  t.equal(consider(pending), undefined);
});

t.test("BF6: after each timeout the file rests twice as long", async (t) => {
  const calledMs: number[] = [];
  const fixture = createFileFixture({
    name: "test",
    timeoutMs: 0,
    run({ terms }) {
      calledMs.push(terms.timeMs - fixture.chain.timeMs);
      return { type: "failed", failure: { kind: "timedOut", message: "" } };
    },
  });
  for (let afterMs = 0; afterMs < 8 * REST_MS_MIN; afterMs += REST_MS_MIN / 2) fixture.consider([], { afterMs });
  t.same(calledMs, [0, 1_000, 3_000, 7_000]);
});
