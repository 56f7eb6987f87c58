/** The rules of shards, one by one. The model checks every block of every test. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { validatorsOf } from "../../../../client/genesis.ts";
import { linked } from "../../../../client/operations.ts";
import { chainIdOf } from "../../../../crypto/hashes.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { createLedger } from "../../../../ledger/ledger.ts";
import { state as feesState } from "../../../../modules/fees/state/index.ts";
import { revisionStateOf } from "../../../../modules/revision/state/index.ts";
import { certify, genesisWith, header } from "../../../../test/client/fake_node.ts";
import { blockHeaderCodec } from "../../../../types/blocks/block.ts";
import { encodePayload } from "../../../../types/modules/layout.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { REVISIONS } from "../../../../types/revisions.ts";
import { bytesOfChunk } from "../../../../types/sync/chunk.ts";
import { certificateCodec } from "../../../../types/votes/vote.ts";
import * as market from "../../../client/market_operations.ts";
import { verifyHoldings, verifyOpenOrder } from "../../../client/market_proof.ts";
import { orderProofCodec, subaccountProofCodec } from "../../../types/markets/market_proof.ts";
import { encodeKeys } from "../../../types/venue/announcement.ts";
import { PARAMETERS as GUARDS } from "../../guards/sim/workload.ts";
import { state as guardsState } from "../../guards/state/index.ts";
import { state as lendingState } from "../../lending/state/index.ts";
import { state as marginState } from "../../margin/state/index.ts";
import { frozenMarketsOf, marketsOf } from "../../markets/state/index.ts";
import { state as oraclesState } from "../../oracles/state/index.ts";
import { encodeReporters } from "../../oracles/wire/feeds.ts";
import { state as settlementState } from "../../settlement/state/index.ts";
import { state as venueState } from "../../venue/state/index.ts";
import { shards } from "../api.ts";
import { ACME, account, buy, GOLD, GRAINS, lazyThreads, move, openFixture, PARAMETERS, sell, send, USD } from "./fixture.ts";

const DERIVATIVES = [
  { state: venueState, parameters: { keys: encodeKeys([account("venue")]), threshold: 1, guardian: account("agent"), delayMs: 0 } },
  {
    state: oraclesState,
    parameters: { reporters: encodeReporters(["ann", "bob", "cat", "issuer"].map(account).sort()), feeds: "ACME/USD:0,GOLD/USD:0" },
  },
  { state: marginState, parameters: { contracts: "", takerPpm: 0, makerPpm: 0, rebatePpm: 0 } },
];
const FAILED = "linkedOperationFailed";

/** Market 1 is on shard 1, where everybody has money. */
function openSplit(options) {
  const fixture = openFixture(options);
  fixture.moveNow(1, 1);
  fixture.fund(1);
  return fixture;
}

t.test("SH1: a plan activates shards and raises their number, and cannot lower it", async (t) => {
  const fixture = openFixture({ parameters: null, hasTwin: true });
  const plan = (count) => fixture.upgrade(plannedModuleOf(shards, { ...PARAMETERS, count }));
  t.equal(fixture.ledger.snapshot().manifest[0], 4);
  t.ok(plan(2));
  t.strictSame(fixture.run("ann", send(0, 1, USD, 5), send(0, 2, USD, 5)), ["ok", "shardNotFound"]);
  t.strictSame([plan(17), plan(1), plan(16)], [false, false, true]);
  fixture.must(["ann", send(1, 15, USD, 2)]);
  t.strictSame([fixture.holds("ann", 1, USD), fixture.holds("ann", 15, USD), fixture.ledger.snapshot().manifest[0]], [[3, 0], [2, 0], 5]);
});

t.test("SH2, MK35: the shard supplies the codes, links hold within a shard, and none spans two", async (t) => {
  const fixture = openSplit();
  t.strictSame(fixture.run("ann", sell(1, 1), sell(1, 1), sell(2, 1), sell(1, 2, { subaccount: 1 })), [
    "ok",
    "orderExists",
    "ok",
    "freeTooLow",
  ]);
  t.strictSame(fixture.run("ann", linked([send(1, 0, USD, 7), sell(1, 2), sell(1, 1)])), [FAILED, FAILED, "orderExists"]);
  t.strictSame(fixture.run("ann", linked([sell(1, 3), sell(2, 3)]), sell(1, 4)), [FAILED, "otherShard", "ok"]);
  t.strictSame(fixture.run("ann", linked([market.cancelAllOrders(), sell(2, 5, { size: 0 })])), [FAILED, "sizeZero"]);
  t.strictSame(
    fixture.ordersOf("ann").map(({ id }) => id),
    [1, 1, 4],
  );
  fixture.must(["ann", market.cancelAllOrders()]);
  t.strictSame(fixture.ordersOf("ann"), []);
});

t.test("SH2: a group cannot leave the hub, and a dry run leaves nothing behind", async (t) => {
  const fixture = openSplit({ hasTwin: true });
  const group = (isAllOrNone, ...operations) => ({ isAllOrNone, transactions: [fixture.parse(["ann", ...operations])] });
  const groups = [group(true, sell(1, 1)), group(false, sell(1, 2), send(0, 2, USD, 1), market.cancelAfter({ height: 99 }))];
  const [refused, tried] = fixture.ledger.query("dryRun", { height: 50, timeMs: fixture.timeMs, rules: 2, payee: account("bob"), groups });
  t.strictSame([fixture.ledger.describeCode(refused.result.failed.operationCodes[0]), tried.result.receipts[0].code], ["otherShard", 0]);
  fixture.block();
  t.strictSame([fixture.ordersOf("ann"), fixture.holds("ann", 2, USD)], [[], [0, 0]]);
});

t.test("SH2, SH8: rights, quote numbers, the venue's state, order limits and cancelAfter hold on a shard", async (t) => {
  const fixture = openSplit();
  const quote = (number) => market.quoteLayer({ market: 1, ask: { price: 100, size: 1 }, number });
  fixture.must(["agent", market.serve({ owner: account("ann") })], ["ann", quote(5), market.setOrderLimit({ units: 2_000 })]);
  t.strictSame(fixture.run("agent", sell(1, 1), send(0, 1, USD, 1)), ["noRight", "noRight"]);
  fixture.must(["ann", market.setAgent({ key: account("agent"), rights: "trade", market: 1 })]);
  const transfers = [send(0, 1, USD, 1), send(0, 1, GOLD, 1), send(0, 1, USD, 1, { toSubaccount: 1 })];
  t.strictSame(fixture.run("agent", transfers, quote(4), sell(1, 1, { size: 21 })), [
    "ok",
    "noRight",
    "noRight",
    "quoteTooOld",
    "orderAboveLimit",
  ]);
  fixture.must(["ann", market.cancelAfter({ height: fixture.ledger.height + 1 })]);
  const codes = fixture.block([
    ["venue", market.setMarketState({ market: 1, state: "cancelsOnly" })],
    ["bob", sell(1, 1)],
  ]);
  t.strictSame([codes[1], fixture.events.map(({ why, state }) => why ?? state)], [["marketClosed"], ["cancelsOnly", "silence"]]);
});

t.test("SH4: a transfer arrives in its block, and a subaccount with money elsewhere cannot close", async (t) => {
  const fixture = openFixture({ hasTwin: true });
  const close = market.closeSubaccount({ subaccount: 2 });
  const bad = [
    send(1, 1, USD, 1),
    send(0, 1, USD, 0),
    send(0, 1, 9, 1),
    send(0, 1, USD, 1, { toSubaccount: 2 }),
    send(0, 1, USD, GRAINS + 1),
  ];
  t.strictSame(fixture.run("ann", bad), ["sameShard", "sizeZero", "assetNotAdmitted", "subaccountNotFound", "freeTooLow"]);
  const opened = fixture.run("ann", market.openSubaccount({ subaccount: 2 }), send(0, 1, USD, 9, { toSubaccount: 2 }), close);
  t.strictSame([opened, fixture.run("ann", close)], [["ok", "ok", "subaccountNotEmpty"], ["subaccountNotEmpty"]]);
  const back = (grains) => send(1, 2, USD, grains, { subaccount: 2, toSubaccount: 0 });
  t.strictSame(fixture.run("ann", back(10), back(9), send(2, 0, USD, 9)), ["freeTooLow", "ok", "freeTooLow"]);
  t.strictSame(fixture.run("ann", close, market.openSubaccount({ subaccount: 2 }), back(1)), ["ok", "ok", "freeTooLow"]);
  fixture.must(["ann", send(2, 1, USD, 9, { toSubaccount: 2 })]);
  t.strictSame(fixture.holds("ann", 1, USD, 2), [9, 0]);
});

t.test("SH4: a full table of holdings refuses a transfer, but not one to a holding that the hub has", async (t) => {
  // The hub has 19 holdings.
  const fixture = openFixture({ limits: { holdingsMax: 20 } });
  const there = send(0, 1, USD, 1);
  t.strictSame(fixture.run("ann", Array(21).fill(there)).slice(19), ["ok", "noRoom"]);
  fixture.must(["ann", market.openSubaccount({ subaccount: 2 }), market.openSubaccount({ subaccount: 3 })]);
  const back = (toSubaccount) => send(1, 0, USD, 1, { toSubaccount });
  t.strictSame(fixture.run("ann", back(2), back(3)), ["ok", "noRoom"]);
  t.strictSame(fixture.run("ann", back(3), back(2), back(0)), ["noRoom", "ok", "ok"]);
  t.strictSame(
    [fixture.holds("ann", 1, USD), fixture.holds("ann", 0, USD, 2)],
    [
      [17, 0],
      [2, 0],
    ],
  );
});

t.test("SH4: a module's hook cannot transfer, since no receipt could take the shard's code", async (t) => {
  const fixture = openSplit({ others: DERIVATIVES.slice(0, 1), markets: { venue: moduleAccountOf(venueState.api.id) } });
  const { transfer } = shards.operations;
  const payload = encodePayload(transfer, { subaccount: 0, toSubaccount: 0, from: 1, to: 0, asset: USD, grains: 1 });
  fixture.must(["venue", slotsOf(venueState.api, "announce", { module: shards.id, operation: transfer.number, payload })]);
  fixture.block();
  const { code } = venueState.api.events.enacted.decode(fixture.result.moduleEvents[0].payload, 0);
  t.equal(fixture.ledger.describeCode(code), "noRight");
});

t.test("SH5, SH9: a move keeps priority and volumes, and ends an order whose id is taken, with its money free", async (t) => {
  const fixture = openSplit({ hasTwin: true });
  fixture.must(["ann", sell(2, 1), sell(1, 7)]);
  fixture.must(["bob", sell(2, 1)], ["ann", market.cancelOrder({ market: 2, id: 1 })]);
  // This order takes the slot before Bob's.
  fixture.must(["ann", sell(2, 2)], ["cat", buy(2, 1, { size: 1 })]);
  fixture.moveNow(2, 1, [["ann", sell(2, 7, { price: 101 })]]);
  t.match(
    [fixture.moves, fixture.events.at(-1)],
    [[{ name: "moved", orders: 2, ended: 1 }], { type: "gone", why: "room", id: 7, market: 2 }],
  );
  t.strictSame(fixture.holds("ann", 1, GOLD), [GRAINS / 10 + 10, 10]);
  const depth = new Map();
  fixture.markets().forEachChangedLevel((_, __, { price, size }) => depth.set(price, size));
  t.strictSame(Object.fromEntries(depth), { 100: 19, 101: 0 });
  t.equal(
    fixture
      .markets()
      .sharding.holdingsOf({ owner: account("bob"), number: 0 })
      .find(({ shard, asset }) => shard === 1 && asset === USD).volume,
    100,
  );
  fixture.must(["cat", buy(2, 1)]);
  t.strictSame(
    fixture.events.map(({ size }) => size),
    [9, 1],
  );
});

t.test("SH5: a cancel finds its order in the block of a move, and in the next", async (t) => {
  const fixture = openSplit();
  const cancel = (id) => [["ann", market.cancelOrder({ market: 2, id })]];
  fixture.must(["ann", sell(2, 1), sell(2, 2)]);
  t.strictSame(fixture.moveNow(2, 1, cancel(1)), [["ok"]]);
  t.match(fixture.moves, [{ name: "moved" }]);
  t.strictSame(fixture.block(cancel(2)), [["ok"]]);
  t.match(fixture.query("placement").markets[1], { market: 2, shard: 1, orders: 0 });
});

t.test("SH5: who may move and when, and a move that does not fit is dropped", async (t) => {
  const fixture = openFixture({ moveOrdersMax: 2, limits: { ordersCrowded: 7 } });
  t.strictSame(fixture.run("ann", move(1, 1)), ["notPlanner"]);
  const moves = [move(3, 1), move(1, 3), move(1, 0), move(1, 1), move(2, 1)];
  t.strictSame(fixture.run("venue", moves), ["marketNotFound", "shardNotFound", "sameShard", "ok", "moveTooSoon"]);
  fixture.block([["ann", sell(1, 1), sell(1, 2), sell(1, 3)]], { afterMs: PARAMETERS.noticeMs });
  t.match([fixture.moves, fixture.run("planner", move(1, 1))], [[{ reason: "tooManyOrders" }], ["moveTooSoon"]]);
  fixture.moveNow(1, 1, [["ann", market.cancelOrder({ market: 1, id: 3 })]]);
  t.match([fixture.moves, fixture.query("placement").markets[0]], [[{ reason: "noRoom" }], { shard: 0, orders: 2 }]);
});

t.test("SH14: only the busiest shard's gas counts for prices, and the load is by shard and market", async (t) => {
  const parameters = {
    ...Object.fromEntries(Object.keys(feesState.api.parameters.fields).map((name) => [name, 0])),
    weights: "markets.place=4",
  };
  // A transfer between shards runs on the hub, and has 16 gas from revision 1.
  for (const [revision, hub, paid] of [
    [0, 5, 8_000],
    [undefined, 20, 20_000],
  ]) {
    const fixture = openSplit({ others: [{ state: feesState, parameters }], revision });
    fixture.must(["ann", sell(1, 1), sell(1, 2), sell(2, 1), send(0, 1, USD, 1)]);
    t.equal(fixture.ledger.query("tariff").use.paid.gas, paid);
    t.strictSame(fixture.markets().sharding.lastLoad(), {
      shards: [hub, 8, 0],
      markets: [
        { market: 1, gas: 8 },
        { market: 2, gas: 4 },
      ],
    });
  }
});

t.test("SH11, SH12, MK34: a cancel on a shard has priority, and a damaged snapshot is refused without keeping its threads", async (t) => {
  const fixture = openSplit();
  fixture.must(["ann", sell(1, 1)]);
  const isPriority = (operation) => {
    const { bytes } = fixture.parse(["ann", operation]);
    return fixture.ledger.plain.priorityClaims(bytes, 0, bytes.length) !== undefined;
  };
  const cancels = [market.cancelOrder({ market: 1, id: 1 }), market.cancelAllOrders(), market.cancelOrder({ market: 1, id: 2 })];
  t.strictSame(cancels.map(isPriority), [true, true, false]);
  const [snapshot, shardThreads] = [fixture.ledger.snapshot(), lazyThreads()];
  const other = fixture.open({ shardThreads });
  const [plan, chunks] = [other.planOf(snapshot.manifest, snapshot.root), snapshot.chunks.map(bytesOfChunk)];
  t.ok(chunks.every((chunk, index) => plan.isChunk(index, chunk)));
  t.notOk(
    other.restore({
      ...snapshot,
      chunks: chunks.with(
        -8,
        chunks.at(-8).map((byte) => byte ^ 1),
      ),
    }),
  );
  t.strictSame([other.restore(snapshot), other.root, shardThreads.openCount], [true, fixture.ledger.root, 2]);
});

t.test("SH13: dividends and guards keep markets and money on the hub", async (t) => {
  const settlement = { state: settlementState, parameters: { offerDeposit: 1n, noticeSeconds: 1, allowsShortNotice: true } };
  const fixture = openSplit({ others: [...DERIVATIVES, settlement], later: [{ state: guardsState }] });
  const dividend = (asset, isPartial) =>
    slotsOf(settlementState.api, "dividend", { asset, payAsset: USD, amount: 1_000n, recordMs: fixture.timeMs + 10 ** 8, isPartial });
  const codes = [dividend(ACME, true), dividend(GOLD, false), dividend(GOLD, true)].map((slots) => fixture.run("issuer", slots)[0]);
  t.strictSame(codes, ["otherShard", "holdersOmitted", "ok"]);
  t.strictSame(
    fixture.block([
      ["planner", move(2, 1)],
      ["ann", send(0, 1, GOLD, 1), send(1, 0, GOLD, 1)],
    ]),
    [["staysOnHub"], ["staysOnHub", "ok"]],
  );
  const guards = plannedModuleOf(guardsState.api, GUARDS);
  t.notOk(fixture.upgrade(guards));
  t.match(fixture.result.moduleFailures[0].message, "move all markets there first");
  fixture.moveNow(1, 0);
  fixture.block([["planner", move(1, 2)]], { afterMs: PARAMETERS.gapMs });
  t.ok(fixture.upgrade(guards));
  const transfers = [send(0, 1, USD, 1), send(1, 0, USD, 1, { toSubaccount: 1 }), send(1, 0, USD, 1)];
  t.strictSame(fixture.block([["ann", transfers]], { afterMs: PARAMETERS.noticeMs }), [["guarded", "guarded", "ok"]]);
  t.match(fixture.moves, [{ name: "moveDropped", reason: "guarded" }]);
});

t.test("SH13: collateral is sold on the hub, and a margin subaccount has all its money there", async (t) => {
  const fixture = openSplit({ others: DERIVATIVES, later: [{ state: lendingState }] });
  const plan = (collateral) => fixture.upgrade(plannedModuleOf(lendingState.api, { collateral, periodSeconds: 5 }));
  t.notOk(plan("ACME/USD:1"));
  fixture.block([["planner", move(2, 1)]], { afterMs: PARAMETERS.gapMs });
  t.ok(plan("GOLD/USD:2"));
  fixture.block([], { afterMs: PARAMETERS.noticeMs });
  t.match(fixture.moves, [{ name: "moveDropped", market: 2, reason: "staysOnHub" }]);
  const list = slotsOf(lendingState.api, "setCollateral", { market: 1, feed: 1, haircutPpm: 300_000, capUnits: 10_000 });
  t.strictSame(fixture.run("venue", list, move(2, 1)), ["otherShard", "staysOnHub"]);

  const claim = (subaccount) => slotsOf(marginState.api, "deposit", { subaccount, asset: USD, grains: 10 ** 6 });
  const [there, back] = [send(0, 1, USD, 5, { subaccount: 1 }), send(1, 0, USD, 5, { subaccount: 1 })];
  const IN_USE = "subaccountInUse";
  t.strictSame(fixture.run("ann", claim(0), there, claim(1)), [IN_USE, "ok", IN_USE]);
  t.strictSame(fixture.run("ann", back, claim(1)), ["ok", IN_USE]);
  t.strictSame(fixture.run("ann", claim(1), there, send(1, 0, USD, 5, { toSubaccount: 1 })), ["ok", "noRight", "noRight"]);
});

t.test("SH12, E16: a successor chain inherits the shards, their cancelAfter heights and an announced move", async (t) => {
  const fixture = openSplit();
  fixture.must(["ann", sell(1, 1), market.cancelAfter({ height: fixture.ledger.height + 4 })], ["bob", sell(1, 1, { price: 101 })]);
  fixture.block([["planner", move(1, 2)]], { afterMs: PARAMETERS.gapMs });
  const { chainId, height, root: stateRoot } = fixture.ledger;
  const genesis = { ...fixture.genesis, timeMs: fixture.timeMs, balances: [], plan: undefined, origin: { chainId, height, stateRoot } };
  const options = { genesis, chainId: chainIdOf(genesis), modules: fixture.modules, readInheritance: () => fixture.ledger.snapshot() };
  const [next, twin] = [createLedger(options), createLedger({ ...options, shardThreads: lazyThreads() })];
  t.equal(twin.root, next.root);
  const seen = [1, 2, 3, PARAMETERS.noticeMs].map((afterMs) => {
    const block = { height: next.height + 1, timeMs: fixture.timeMs + afterMs, rules: 2, transactions: [], opened: [] };
    t.equal(twin.execute(block).stateRoot, next.execute(block).stateRoot);
    t.ok(twin.restore(next.snapshot()));
    const { sharding, book } = marketsOf(next);
    return `${sharding.shardOf(1)}: ${book({ market: 1, depth: 5 }).asks.map(({ price }) => price)}`;
  });
  t.strictSame(seen, ["1: 100,101", "1: 100,101", "1: 101", "2: 101"]);
});

t.test("SH12: a client verifies orders and holdings on any shard, and takes no shard's for another's", async (t) => {
  const fixture = openSplit();
  fixture.must(["ann", sell(1, 1), sell(2, 2)]);
  const [frozen, named] = [frozenMarketsOf(fixture.ledger.query("frozenState")), header({ executedRoot: fixture.ledger.root })];
  fixture.must(["ann", sell(1, 3)]);
  const genesis = genesisWith([]);
  const trust = { chainId: chainIdOf(genesis), validators: validatorsOf(genesis) };
  const signed = {
    header: blockHeaderCodec.encode(named),
    certificate: certificateCodec.encode(certify(genesis, named, { signers: [0, 1, 2] })),
  };
  const ann = { owner: account("ann"), number: 0 };
  for (const id of [1, 2]) {
    const proof = orderProofCodec.encode(frozen.proveOrder({ ...ann, id }));
    t.match(verifyOpenOrder({ ...ann, id }, { ...signed, proof }, trust), { ok: true, value: { market: id, size: 10 } });
  }
  const certified = { ...signed, proof: subaccountProofCodec.encode(frozen.proveSubaccount(ann, 1)) };
  t.strictSame(verifyHoldings({ ...ann, certified, shard: 1 }, trust).value[0], { asset: ACME, free: GRAINS / 10 - 10, reserved: 10 });
  t.equal(verifyHoldings({ ...ann, certified }, trust).reason, "wrongSubaccount");
});

t.test("X134: once a shard has many holdings, new ones open their like on the hub, where they have a fee", async (t) => {
  for (const revision of REVISIONS) {
    const others = revision === 0 ? [] : [{ state: revisionStateOf(revision), parameters: { recordDeposit: 50n, recordsMax: 0 } }];
    const fixture = openFixture({ limits: { freeHoldingsMax: 9 }, others, hasTwin: true, revision });
    const onHub = () => fixture.ledger.query("tableSizes").find(({ table }) => table === "holdings").count;
    /** What the operation adds on the hub, and what it costs more than the same operation a second time. */
    const effectOf = (operation) => {
      const before = onHub();
      const costs = [1, 2].map((id) => {
        const money = fixture.ledger.query("feeBalance", account("ann"));
        fixture.must(["ann", operation(id)]);
        return money - fixture.ledger.query("feeBalance", account("ann"));
      });
      return [onHub() - before, costs[0] - costs[1]];
    };
    const paid = revision === 0 ? [0, 0n] : [1, 50n];
    fixture.must(["ann", [2, 3, 4].map((subaccount) => market.openSubaccount({ subaccount }))]);
    fixture.moveNow(1, 1);
    t.same(
      effectOf(() => send(0, 1, USD, 10_000, { toSubaccount: 2 })),
      [0, 0n],
      "the shard has few",
    );
    fixture.fund(1);
    t.same(
      effectOf(() => send(0, 1, USD, 10_000, { toSubaccount: 3 })),
      paid,
      "a transfer to the shard",
    );
    t.same(
      effectOf((id) => buy(1, id, { subaccount: 3 })),
      paid,
      "an order opens the holding that it will be paid into",
    );
    t.same(
      effectOf(() => send(1, 0, USD, 1, { toSubaccount: 4 })),
      [1, paid[1]],
      "a transfer to the hub",
    );
  }
});
