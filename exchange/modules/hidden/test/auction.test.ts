/** Accounts, openings and the call auction on the real ledger. The model checks every block too. */

import t from "tap";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { Height } from "../../../../types/ids.ts";
import { tableLayoutOf } from "../../../../types/modules/table_layout.ts";
import { FREE_NONCE_MIN } from "../../../../types/sealing/key_holder.ts";
import { buildTransaction } from "../../../../types/transactions/transaction.ts";
import { BTC, COIN, DOLLAR, idOf, order as publicOrder, SPOT, USD } from "../../margin/sim/fixture.ts";
import { balanceOf } from "../../margin/sim/invariants.ts";
import { hidden } from "../api.ts";
import { encodeScalar } from "../crypto/scalars.ts";
import { slotsOfAction } from "../sim/actions.ts";
import { COLLECT_MS, HiddenFixture, HOLDERS, MARGIN_POOL, NAMES, PARAMETERS, AUCTION_POOL as pool, suite } from "../sim/fixture.ts";
import { runPlainAuction } from "../sim/plain_auction.ts";
import { proveToken } from "../sim/tokens.ts";
import { query } from "../sim/views.ts";
import { clear } from "../state/clearing.ts";
import { state } from "../state/index.ts";
import { encodeIntegers } from "../wire/lists.ts";
import { parsePoolList } from "../wire/pool_list.ts";
import { POOL_ACCOUNTS_MAX, POOLS_LIVE_MAX } from "../wire/terms.ts";

const LOT = 10_000;
const lotsAt = (levels) => Array.from({ length: 16 }, (_, level) => levels[level] ?? 0);
/** 30 lots trade at the fourth price. Bob's level fills two thirds. */
const BOOK = { alice: { 5: 10 }, bob: { 3: 30 }, carol: { 9: 12 }, dave: { 11: 18 } };

function funded(names, options = {}) {
  const fixture = new HiddenFixture(options);
  for (const [asset, grains] of Object.entries({ cash: 100 * DOLLAR, size: 100 * LOT })) {
    fixture.run(names.map((name) => [name, slotsOfAction(["deposit", fixture.owner(name, pool).deposit(asset, grains)])]));
  }
  return fixture;
}

function closed(book = BOOK, fixture = funded(Object.keys(book))) {
  const orders = Object.entries(book).map(([name, levels]) => [
    name,
    slotsOfAction(["order", fixture.owner(name, pool).order(lotsAt(levels))]),
  ]);
  fixture.run(orders);
  fixture.run([], { afterMs: COLLECT_MS });
  return fixture;
}

const lastResult = (fixture) => query(fixture.ledger, "resultsOf", { pool }).results[0];
const amountsOf = (fixture, name) => Object.values(fixture.owner(name, pool).held).map(({ amount }) => Number(amount));
const balance = (fixture, name, asset = USD) => balanceOf(fixture.ledger, { account: idOf(name), asset });

function freeTransaction(fixture, sender, action, { sequence, feeMax = 0n, operations = slotsOfAction(action) }) {
  const envelope = {
    chainId: fixture.ledger.chainId,
    sender: idOf(sender),
    nonce: FREE_NONCE_MIN + sequence,
    expiryHeight: Height.of(2 ** 40),
  };
  return buildTransaction({ payload: { ...envelope, feeMax, operations }, sign: () => new Uint8Array(64) });
}

t.test("HO1: only the venue opens and retires pools, on terms that keep rounding small", async (t) => {
  const fixture = new HiddenFixture();
  const terms = { market: SPOT, lots: 1, feePpm: 0, collectMs: 1_000 };
  const open = (change, sender = "venue") => fixture.send(sender, ["openPool", { ...terms, ...change }]);
  t.equal(open({}, "alice"), "notVenue");
  t.same(
    [{ market: 9 }, { lots: 0 }, { lots: 2 ** 30 }, { feePpm: 10_001 }, { collectMs: 999 }].map((change) => open(change)),
    ["badMarket", ...Array(4).fill("badTerms")],
  );
  t.same(
    Array.from({ length: 15 }, () => open({ market: BTC })),
    [...Array(14).fill("ok"), "tooManyPools"],
  );
  t.same(
    [
      ["alice", 1],
      ["venue", 1],
      ["venue", 1],
      ["venue", 99],
    ].map(([name, pool]) => fixture.send(name, ["retirePool", { pool }])),
    ["notVenue", "ok", "poolRetired", "poolNotFound"],
  );
  t.equal(query(fixture.ledger, "status", {}).pools, 16, "a listed pool does not open again under the same key");
  t.same(parsePoolList(" 1:5, 2:1:30 ,"), [
    { market: 1, lots: 5, feePpm: 0, collectMs: 10_000 },
    { market: 2, lots: 1, feePpm: 30, collectMs: 10_000 },
  ]);
  t.throws(() => new HiddenFixture({ parameters: { ...PARAMETERS, pools: "BTC" } }), /"BTC" is not MARKET:LOTS/);
});

t.test("HO1, HO2: an owner gets back what it paid in, and a closed account's proofs do not count again", async (t) => {
  const fixture = new HiddenFixture();
  const alice = () => fixture.owner("alice", pool);
  const [before, venueBefore] = [balance(fixture, "alice"), balance(fixture, "venue")];
  t.equal(fixture.send("alice", ["deposit", alice().deposit("cash", 0)]), "badAmount");
  t.equal(fixture.send("alice", ["deposit", alice().deposit("cash", 2 ** 48)]), "poolFull");
  t.equal(fixture.send("alice", ["deposit", fixture.owner("alice", MARGIN_POOL).deposit("size", 1)]), "wrongKind");
  t.equal(fixture.send("alice", ["deposit", alice().deposit("cash", 500)]), "ok");
  t.equal(fixture.send("alice", ["close", alice().close()]), "notEmpty");
  const twice = (action) => ["alice", [...slotsOfAction(action), ...slotsOfAction(action)]];
  const empty = new Uint8Array(0);
  const costly = [
    ["close", alice().close()],
    ["share", { request: 1, sharing: 1, proof: new Uint8Array(64), shares: empty }],
    ["reveal", { request: 1, amounts: empty }],
  ];
  t.same(fixture.run(costly.map(twice)), Array(3).fill("vetoed"), "HO9: what multiplies points stands alone");
  const withdrawal = alice().withdraw("cash", 500);
  t.same([fixture.send("bob", ["withdraw", withdrawal]), fixture.send("alice", ["withdraw", withdrawal])], ["noAccount", "ok"]);
  t.equal(fixture.send("alice", ["close", alice().close()]), "ok");
  t.same([balance(fixture, "alice") - before, balance(fixture, "venue") - venueBefore], [-7n, 7n]);
  fixture.send("alice", ["deposit", alice().deposit("cash", 500)]);
  t.equal(fixture.send("alice", ["withdraw", withdrawal]), "staleVersion");
});

t.test("HO1: a pool takes 64 accounts, and HO5: empty orders of 62 do not keep the other two from trading", async (t) => {
  const traders = Array.from({ length: 65 }, (_, index) => `trader ${index}`);
  const fixture = new HiddenFixture({ traders, parameters: { ...PARAMETERS, pools: `${SPOT}:1:0:20000` } });
  const codes = fixture.run(
    traders.map((name) => [name, slotsOfAction(["deposit", fixture.owner(name, pool).deposit("cash", 2 * DOLLAR)])]),
  );
  t.same(codes, [...Array(64).fill("ok"), "poolFull"]);
  fixture.send(traders[63], ["deposit", fixture.owner(traders[63], pool).deposit("size", LOT)]);
  const limits = { 62: { 3: 1 }, 63: { 11: 1 } };
  const orders = traders
    .slice(0, 64)
    .map((name, at) => [name, slotsOfAction(["order", fixture.owner(name, pool).order(lotsAt(limits[at] ?? {}))])]);
  // GW8 limits the proofs of a block, and HO9 those of 15 s.
  const results = [0, 16, 32, 48].flatMap((from) => fixture.run(orders.slice(from, from + 16), { afterMs: from === 32 ? 15_000 : 1 }));
  t.same(results, Array(64).fill("ok"));
  fixture.run([], { afterMs: 5_000 });
  fixture.open();
  t.match(lastResult(fixture), { outcome: "settled", orders: 64, volume: 1 });
  t.ok(
    tableLayoutOf(hidden.tables.orders).entriesMax >= POOLS_LIVE_MAX * POOL_ACCOUNTS_MAX,
    "every account of every pool can have an order",
  );
});

t.test("HO3, HO5 to HO7: with real proofs, hidden orders get the fills of a plain auction, and a token is refused", async (t) => {
  const fixture = closed(BOOK, funded(Object.keys(BOOK), { state }));
  t.equal(fixture.send("bob", ["deposit", fixture.owner("bob", pool).deposit("cash", 1)]), "locked");
  t.equal(fixture.send("bob", ["withdraw", fixture.owner("bob", pool).withdraw("cash", 1)]), "locked");
  const venueBefore = balance(fixture, "venue", COIN);
  fixture.open();
  t.match(lastResult(fixture), { outcome: "settled", price: 9_998, volume: 30, sums: lotsAt(Object.assign({}, ...Object.values(BOOK))) });
  // A lot is worth 999,800 scaled base units, and its fee is 332.93.
  t.same(amountsOf(fixture, "alice"), [110 * LOT, 100 * DOLLAR - 10 * 1_000_133]);
  t.same(amountsOf(fixture, "bob"), [100 * LOT + 30 * 6_666, 100 * DOLLAR - 30 * 666_756]);
  t.same(amountsOf(fixture, "dave"), [82 * LOT, 100 * DOLLAR + 18 * 999_467]);
  t.equal(balance(fixture, "venue", COIN) - venueBefore, 20n);
  t.equal(fixture.send("alice", ["withdraw", fixture.owner("alice", pool).withdraw("size", 110 * LOT)]), "ok");
  Object.assign(fixture.tools, { rangeProver: proveToken });
  t.equal(fixture.send("bob", ["withdraw", { ...fixture.owner("bob", pool).withdraw("cash", 1), note: new Uint8Array(0) }]), "badProof");
});

t.test("HO6: price and volume equal those of a plain auction on 2,000 drawn books", async (t) => {
  const { stream } = new HiddenFixture();
  const terms = { prices: [93, 95, 97, 99, 101, 103, 105, 107], mid: 100, lot: LOT, tickValue: 100, feePpm: 0 };
  const differing = Array.from({ length: 2_000 }, () => Array.from({ length: 16 }, () => stream.pick([0, 0, 0, 1, 2, 5]))).filter(
    (sums) => {
      const [ours, plain] = [clear(sums, terms), runPlainAuction([sums], terms)];
      return ours.price !== plain.price || ours.volume !== plain.volume;
    },
  );
  t.same(differing, []);
});

t.test("HO8: three orders are never opened, and an auction without an opening or a key unlocks its accounts", async (t) => {
  const { dave: _, ...three } = BOOK;
  const few = closed(three);
  t.same([lastResult(few).outcome, few.tables.requests.count, few.dueOf(0)], ["tooFewOrders", 0, []]);
  const late = closed();
  late.run([], { afterMs: 3_600_000 });
  late.run([], { afterMs: 2_000 });
  t.equal(lastResult(late), undefined, "a halt of the chain counts as two seconds");
  late.run([], { afterMs: 2_000 });
  t.same([lastResult(late).outcome, late.dueOf(0), late.owner("bob", pool).member.status], ["notOpened", [], "free"]);
  const replaced = closed();
  const { key } = replaced.pool(pool);
  replaced.share({ isFresh: true });
  replaced.run();
  t.same([lastResult(replaced).outcome, replaced.dueOf(0), replaced.pool(pool).key], ["retired", [], key]);
  t.equal(replaced.send("bob", ["deposit", replaced.owner("bob", pool).deposit("cash", 1)]), "poolRetired");
  t.equal(replaced.send("bob", ["withdraw", replaced.owner("bob", pool).withdraw("cash", 100 * DOLLAR)]), "ok");
  t.match(replaced.pool(3), { isLive: true, kind: "auction", key: query(replaced.ledger, "status", {}).key });
});

t.test("HO4, HO10, MK40: shares of two sharings never mix, and a restored ledger opens the same sums", async (t) => {
  const fixture = closed();
  const stale = fixture.dueOf(2);
  fixture.answer(0, 1);
  fixture.chain.addTwin();
  fixture.share({ isFresh: false });
  t.same(fixture.run([], { raw: stale }), ["unknownSender"]);
  fixture.answer(2, 3);
  t.equal(fixture.tables.requests.get({ request: 1 }).isCombined, false);
  fixture.answer(0);
  fixture.answer(1);
  t.match(lastResult(fixture), { outcome: "settled", volume: 30 });
});

t.test("HO11, MK41, MK42: a holder has one free try at each step, and nobody else has any", async (t) => {
  const fixture = closed();
  const isFree = (bytes) => fixture.ledger.check(fixture.parse(bytes)).ok;
  const [lie] = fixture.dueOf(3, (points) => suite.sharePoints({ secretShare: encodeScalar(5n), points }));
  const [honest] = fixture.dueOf(3);
  t.same(fixture.run([], { raw: [lie, honest] }), ["ok", "unknownSender"]);
  t.match(fixture.events, [{ name: "falseMessage", validator: idOf(HOLDERS[3]) }]);
  t.same([isFree(honest), fixture.dueOf(3)], [false, []]);
  fixture.answer(0, 1, 2);
  const sums = lotsAt(Object.assign({}, ...Object.values(BOOK)));
  const [right, wrong] = [sums, sums.with(3, 31)].map((each) => ["reveal", { request: 1, amounts: encodeIntegers(each) }]);
  const cases = [
    [HOLDERS[0], { sequence: 3 }],
    ["stranger", { sequence: 3 }],
    [HOLDERS[0], { sequence: 4 }],
    [HOLDERS[0], { sequence: 3, feeMax: 1n }],
    [HOLDERS[0], { sequence: 3, operations: [...slotsOfAction(right), ...slotsOfAction(right)] }],
  ];
  t.same(
    cases.map(([sender, how]) => isFree(freeTransaction(fixture, sender, right, how))),
    [true, false, false, false, false],
  );
  const falseAmounts = freeTransaction(fixture, HOLDERS[0], wrong, { sequence: 3 });
  t.same(fixture.run([], { raw: [falseAmounts, falseAmounts] }), ["ok", "unknownSender"]);
  t.same(
    [fixture.send("erin", wrong), lastResult(fixture), fixture.send("erin", right), fixture.send("erin", right)],
    ["wrongAmounts", undefined, "ok", "requestNotFound"],
  );
  const ahead = (request) =>
    isFree(freeTransaction(fixture, HOLDERS[1], ["reveal", { ...right[1], request }], { sequence: 2 * request + 1 }));
  t.same([1, 2, 65, 66].map(ahead), [false, true, true, false]);
});

t.test("HO1: a plan activates the module on a running chain, and its pools wait for a key", async (t) => {
  const fixture = new HiddenFixture({ parameters: null });
  fixture.chain.upgrade(plannedModuleOf(hidden, PARAMETERS));
  t.equal(fixture.chain.send("venue", slotsOfAction(["openPool", { market: SPOT, lots: 1, feePpm: 0, collectMs: 1_000 }])), "noSealingKey");
  fixture.run();
  t.same(
    query(fixture.ledger, "poolsFrom", { from: 1 }).pools.map(({ kind }) => kind),
    ["auction", "margin"],
  );
  t.equal(fixture.send(NAMES[0], ["deposit", fixture.owner(NAMES[0], pool).deposit("cash", 1)]), "ok");
});

t.test("HO5: a bid that crosses the public book and is cancelled before its auction moves no ladder", async (t) => {
  const mids = [1, 2].map((revision) => {
    const fixture = new HiddenFixture({ revision });
    const bid = publicOrder("buy", 10, 12_000, { market: SPOT });
    fixture.run([["venue", { type: "marketSet", market: SPOT, state: "open", batchMs: 5 * COLLECT_MS }]]);
    fixture.run([["maker", bid]], { afterMs: COLLECT_MS });
    fixture.run([["maker", { type: "cancel", subaccount: 0, market: SPOT, id: bid.id }]]);
    return fixture.tables.auctions.get({ pool })?.mid;
  });
  t.same(mids, [11_005, 10_000]);
});

t.test("HO5: a bid of ten dollars that lives for one block moves the mid within the spread", async (t) => {
  const fixture = new HiddenFixture({ revision: 2 });
  const tillMs = fixture.chain.timeMs + COLLECT_MS + 1;
  fixture.run([["maker", publicOrder("buy", 10, 10_008, { market: SPOT, tillMs })]], { afterMs: COLLECT_MS });
  t.equal(fixture.tables.auctions.get({ pool })?.mid, 10_009);
});
