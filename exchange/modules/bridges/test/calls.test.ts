/** Calls as remote accounts, and pledges, between two ledgers with signed headers. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { linked, openAccount, pend, registerAsset, transfer, voidPending } from "../../../../client/operations.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { implement } from "../../../../ledger/modules/interface.ts";
import { state as feesState } from "../../../../modules/fees/state/index.ts";
import { revisionStateOf } from "../../../../modules/revision/state/index.ts";
import { gasSlot } from "../../../../types/fees/work.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { defineModule } from "../../../../types/modules/declaration.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { admitAsset, openMarket } from "../../../client/market_operations.ts";
import { eventsOf, op as lendingOp, supply, withdraw } from "../../lending/sim/fixture.ts";
import { DOLLAR, ETH, order } from "../../margin/sim/fixture.ts";
import { state as shardsState } from "../../shards/state/index.ts";
import { state as statementsState } from "../../statements/state/index.ts";
import { remoteAccountOf } from "../crypto/packets.ts";
import { evidenceCodec } from "../wire/evidence.ts";
import { encodeCallOperations } from "../wire/packet.ts";
import { CALL_GAS_MAX } from "../wire/terms.ts";
import { BRIDGE, COIN, checkBacking, idOf, op, openPair, relay, USD, VOUCHER } from "./fixture.ts";

const START = 10n ** 18n;
/** The first free number. */
const MARKET = 4;
const REMOTE = remoteAccountOf(BRIDGE, idOf("alice"));
const pay = (name, amount, asset = VOUCHER) => transfer({ to: idOf(name), asset, amount });

function openCalls(options) {
  const pair = openPair(options);
  pair.peer.must(["venue", [USD, VOUCHER].map((asset) => openAccount({ account: REMOTE, asset }))]);
  const call = (operations, { amount = 0n, gas = operations.length, sender = "alice" } = {}) =>
    pair.home.send(sender, op("call", { asset: COIN, amount, gas, operations: encodeCallOperations(operations) }));
  /** The result of the last packet, with the name of its operation's code. */
  const outcome = () => {
    pair.settle();
    const { result, code, slot } = pair.peer.events.findLast(({ name }) => name === "received");
    return code === 0 ? result : `${pair.peer.ledger.describeCode(code)} at ${slot}`;
  };
  return { ...pair, call, outcome };
}

t.test("BR9, MK30: a call runs all or none as the remote account, and its tokens are refunded if it fails", async (t) => {
  const { home, peer, call, outcome } = openCalls({ size: 1_000n });
  t.equal(call([pay("bob", 60n), pay("carol", 30n)], { amount: 100n, gas: 50 }), "ok");
  t.equal(home.has("alice", USD), START - 2n * 3n - 50n, "two records and the gas limit");
  t.equal(outcome(), "delivered");
  call([pay("bob", 60n), pay("carol", 51n)], { amount: 100n });
  t.equal(outcome(), "insufficientFunds at 1");
  call([pay("bob", 1n)], { amount: 901n });
  t.equal(outcome(), "overLimit");
  t.same([peer.has("bob", VOUCHER), peer.has(REMOTE, VOUCHER), home.has("alice", COIN)], [60n, 10n, START - 100n]);
  t.same(home.resultsOf("settled"), ["delivered", "operationFailed", "overLimit"]);
  const one = [pay("bob", 1n)];
  for (const code of [call([]), call(Array(33).fill(one[0])), call(one, { gas: 0 }), call(one, { gas: CALL_GAS_MAX + 1 })])
    t.equal(code, "badCall");
});

t.test("BR9: a remote account reaches only its own money, not the relayer's, its sender's or another caller's", async (t) => {
  const { peer, call, outcome } = openCalls();
  call([pay("bob", 1n)], { amount: 100n });
  t.equal(outcome(), "delivered");
  call([pay("dave", 1n, USD)]);
  t.equal(outcome(), "insufficientFunds at 0");
  call([pay("dave", 1n)], { sender: "dave" });
  t.equal(outcome(), "payerNotFound at 0");
  call(op("pause"), { gas: 128 });
  t.match(outcome(), / at 0$/);
  call(op("relay", { evidence: new Uint8Array(8) }), { gas: 8_192 });
  t.equal(outcome(), "vetoed at 0");
  t.same([peer.has("relayer", USD), peer.has("alice", USD), peer.has(REMOTE, VOUCHER), peer.record.state], [START, START, 99n, "open"]);
});

t.test("MK30: a call can use the ledger and the markets, and its pending transfers have the packet's number", async (t) => {
  const { peer, call, outcome } = openCalls();
  peer.must(["bob", [transfer({ to: REMOTE, asset: USD, amount: 1_000n })]]);
  const inMarkets = [
    { type: "subaccountOpen", subaccount: 0 },
    { type: "deposit", subaccount: 0, asset: USD, grains: 500 },
  ];
  call([registerAsset({ asset: 50, decimals: 0 }), ...inMarkets.map(encodeMarketOperation)]);
  t.equal(outcome(), "delivered");
  t.equal(peer.has(REMOTE, USD), 499n);
  call([pend({ to: idOf("bob"), asset: USD, amount: 5n, timeToLiveMs: 0 })]);
  t.equal(outcome(), "delivered");
  t.equal(peer.send("bob", [voidPending({ payer: REMOTE, nonce: 1, index: 0 })]), "ok");
});

t.test("MK30, L11: a slot that no transaction could carry fails, and hides no movement from a statement", async (t) => {
  const later = [{ state: statementsState, parameters: { watchDeposit: 0n } }];
  const { home, peer, call, outcome } = openCalls({ peer: { later } });
  peer.must(["bob", slotsOf(statementsState.api, "watch", { asset: VOUCHER })]);
  const operations = encodeCallOperations([pay("bob", 1n), pay("bob", 2n)]);
  new DataView(operations.buffer).setBigUint64(120, 2n ** 53n, true);
  home.must(["alice", op("call", { asset: COIN, amount: 10n, gas: 2, operations })]);
  t.equal(outcome(), "reservedField at 1");
  call([{ ...pay("bob", 3n), reference: 2 ** 53 - 1 }], { amount: 10n });
  t.equal(outcome(), "delivered");
  t.same([peer.has("bob", VOUCHER), home.has("alice", COIN)], [3n, START - 10n]);
});

t.test("MK30, MK35: a call that names a market of another shard fails; SH15: from revision 1 it can fetch money from there", async (t) => {
  const parameters = { count: 2, planner: idOf("dave"), noticeMs: 10_000, gapMs: 60_000 };
  const { home, peer, call, outcome } = openCalls({
    peer: { revision: 0, later: [{ state: shardsState, parameters }, { state: revisionStateOf(1) }] },
  });
  const spot = openMarket({ market: MARKET, base: COIN, quote: VOUCHER, lot: 1, tickValue: 1 });
  peer.must(["venue", [admitAsset({ asset: VOUCHER, grainDigits: 0, unit: 1 }), spot]]);
  peer.must(["bob", [transfer({ to: REMOTE, asset: USD, amount: 1_000n })]]);
  const funding = [
    { type: "subaccountOpen", subaccount: 0 },
    { type: "deposit", subaccount: 0, asset: VOUCHER, grains: 1_000 },
  ];
  const buy = () => encodeMarketOperation(order("buy", 1, 100, { market: MARKET }));
  call([...funding.map(encodeMarketOperation), buy()], { amount: 1_000n });
  t.equal(outcome(), "delivered", "while the market is on the hub");
  peer.must(["dave", slotsOf(shardsState.api, "move", { market: MARKET, to: 1 })]);
  peer.run([], parameters.noticeMs);
  const transferOf = (from, to) =>
    slotsOf(shardsState.api, "transfer", { subaccount: 0, toSubaccount: 0, from, to, asset: VOUCHER, grains: 500 });
  call(transferOf(0, 1));
  t.equal(outcome(), "delivered", "the hub runs a transfer that starts there");
  peer.addTwin();
  for (const [operations, slot] of [
    [[buy()], 0],
    [[pay("bob", 10n), buy()], 1],
    [transferOf(1, 0), 0],
  ]) {
    call(operations, { amount: 10n });
    t.equal(outcome(), `otherShard at ${slot}`);
    t.equal(home.resultsOf("settled").at(-1), "operationFailed");
  }
  t.same([home.has("alice", COIN), peer.has(REMOTE, VOUCHER), peer.has("bob", VOUCHER)], [START - 1_000n, 0n, 0n]);
  const away = () =>
    peer.ledger
      .service("markets")
      .sharding.holdingsOf({ owner: REMOTE, number: 0 })
      .find(({ shard, asset }) => shard === 1 && asset === VOUCHER).free;
  peer.upgrade(plannedModuleOf(revisionStateOf(1).api));
  t.equal(away(), 500);
  call(transferOf(1, 0), { gas: 128 });
  t.same([outcome(), away()], ["delivered", 0]);
});

t.test("BR32: a call can send its tokens back, and a failure takes that packet back too", async (t) => {
  const { home, peer, call, send, settle } = openCalls();
  const back = op("send", { asset: VOUCHER, amount: 100n, to: idOf("carol") });
  peer.must(["bob", [transfer({ to: REMOTE, asset: USD, amount: 10n })]]);
  send(home, "alice", "bob", 10n);
  call([...back, pay("bob", 1n)], { amount: 100n, gas: 256 });
  call(back, { amount: 100n, gas: 256 });
  send(home, "alice", "bob", 10n);
  settle();
  t.same(home.resultsOf("settled"), ["delivered", "operationFailed", "delivered", "delivered"]);
  t.same([peer.record.sent, peer.record.received, home.has("carol", COIN)], [1, 4, START + 100n]);
});

t.test("BR9: the relayer pays for the gas, a call beyond its limit fails, and a block takes two full limits", async (t) => {
  const zeros = Object.fromEntries(Object.keys(feesState.api.parameters.fields).map((name) => [name, 0]));
  const fees = { state: feesState, parameters: { ...zeros, gasFloor: 2, weights: "ledger.transfer=40" } };
  const { home, peer, call } = openCalls({ peer: { revision: 0, later: [{ state: feesState }] } });
  peer.upgrade(plannedModuleOf(fees.state.api, fees.parameters));
  peer.feeMax = 1_000_000n;
  for (const gas of [39, CALL_GAS_MAX, CALL_GAS_MAX]) call([pay("bob", 1n)], { amount: 10n, gas });
  const shown = home.relayEvidence(0);
  t.equal(shown.proofs.packets.length, 2);
  const before = peer.has("relayer", USD);
  t.equal(peer.submit("relay", shown), "ok");
  const first = before - peer.has("relayer", USD);
  t.equal(peer.submit("relay", shown), "ok");
  t.equal(2n * first - (before - peer.has("relayer", USD)), 2n * (39n + 40n), "the first relay costs the gas of its calls more");
  t.same(peer.resultsOf("received"), ["outOfGas", "delivered"]);
  for (let count = 0; count < 2; count++) call([pay("bob", 1n)], { gas: CALL_GAS_MAX });
  const relays = [2, 3].map((from) => ["relayer", op("relay", { evidence: evidenceCodec.encode(home.relayEvidence(from)) })]);
  t.same(peer.run(relays).codes, ["ok", "ok"]);
  t.equal(peer.record.received, 4);
  t.equal(relay(home, peer), "ok");
  t.equal(peer.record.received, 5);
});

t.test("GW15: a call that the block has no work for waits for the next relay", async (t) => {
  let left = Number.POSITIVE_INFINITY;
  const greedy = implement(defineModule({ id: 200, name: "greedy", version: 1, operations: { idle: {} } }), ({ work }) => ({
    operations: { idle: () => "ok" },
    beginBlock: () => (work.block.left > left ? work.block.count(work.block.left - left) : undefined),
  }));
  const { home, peer, call } = openCalls({
    peer: { revision: 0, later: [{ state: greedy, parameters: {} }, { state: revisionStateOf(1) }] },
  });
  peer.upgrade(plannedModuleOf(revisionStateOf(1).api));
  peer.feeMax = 1_000_000n;
  for (const gas of [1, 16_000]) call([pay("bob", 1n), gasSlot(gas)], { amount: 10n, gas: gas + 1 });
  left = 20_000;
  t.same([relay(home, peer), peer.record.received], ["ok", 1]);
  left = Number.POSITIVE_INFINITY;
  t.same([relay(home, peer), peer.record.received], ["ok", 2]);
});

const LOT = 10_000n;

/** The voucher is collateral on the peer: a lot is worth a dollar and counts for 80 cents, up to 10,000 dollars. */
function openPledges(options) {
  const pair = openPair(options);
  const { home, peer } = pair;
  const spot = openMarket({ market: MARKET, base: VOUCHER, quote: USD, lot: Number(LOT), tickValue: 100 });
  const listing = lendingOp("setCollateral", { market: MARKET, feed: ETH - 1, haircutPpm: 200_000, capUnits: 10_000 });
  peer.must(["venue", [admitAsset({ asset: VOUCHER, grainDigits: 0, unit: 0 }), spot], listing], ["carol", supply(100_000)]);
  peer.must(["alice", { type: "subaccountOpen", subaccount: 0 }]);
  peer.seconds(2);
  home.reach(peer.timeMs);
  const pledge = (amount, changes) => {
    home.must(["alice", op("pledge", { asset: COIN, amount, market: MARKET, subaccount: 0, ...changes })]);
    pair.settle();
    return home.resultsOf("settled").at(-1);
  };
  const release = (lots) =>
    peer.send(
      "alice",
      linked([
        ...lendingOp("release", { subaccount: 0, market: MARKET, lots }),
        ...op("send", { asset: VOUCHER, amount: BigInt(lots) * LOT, to: idOf("alice") }),
      ]),
    );
  return { ...pair, pledge, release };
}

t.test("BR11: a pledge becomes collateral of its sender, or is refunded and touches nothing else", async (t) => {
  const { home, peer, pledge } = openPledges({ size: 20_000n * LOT });
  t.equal(pledge(20_001n * LOT), "overLimit");
  t.equal(pledge(12_501n * LOT), "operationFailed", "beyond the cap");
  t.equal(pledge(2_000n * LOT + 1n), "badPledge");
  t.equal(pledge(2_000n * LOT, { market: 1 }), "badPledge", "the market of another asset that alice has");
  t.equal(pledge(2_000n * LOT, { subaccount: 5 }), "operationFailed");
  t.same([home.has("alice", COIN), peer.has("alice", COIN)], [START, START]);
  t.equal(pledge(2_000n * LOT), "delivered");
  t.match(peer.account("alice"), { equity: 1_600 * DOLLAR, holdings: [{ market: MARKET, lots: 2_000 }] });
  t.equal(peer.has("alice", VOUCHER), 0n);
  t.equal(peer.send("bob", op("pledge", { asset: VOUCHER, amount: LOT, market: 1, subaccount: 0 })), "notHome");
});

t.test(
  "BR11, X422: under segregated margin a pledge to an account with another product is refunded, and one to its own arrives",
  async (t) => {
    const pair = openPledges({ peer: { revision: LATEST_REVISION, margin: "segregated" } });
    const { home, peer, pledge } = pair;
    peer.open("alice", 1_000, 1).must(["alice", order("buy", 100, 9_900, { subaccount: 1 })]);
    t.equal(pledge(2_000n * LOT, { subaccount: 1 }), "operationFailed");
    t.same([home.has("alice", COIN), peer.has("alice", VOUCHER)], [START, 0n]);
    t.equal(pledge(2_000n * LOT), "delivered");
    t.equal(peer.send("alice", withdraw(1_000)), "ok");
    checkBacking(pair);
  },
);

t.test("BR12: a release goes back to the source chain as far as margin allows, and a liquidation needs no packet", async (t) => {
  const pair = openPledges();
  const { home, peer, pledge, release, settle } = pair;
  pledge(5_000n * LOT);
  peer.must(["alice", withdraw(2_000)]);
  t.not(release(3_000), "ok");
  t.equal(peer.record.sent, 0);
  t.equal(release(2_000), "ok");
  settle();
  t.equal(home.has("alice", COIN), START - 3_000n * LOT);
  const events = [9_300, 8_600, 8_000, 7_500].flatMap((price) => eventsOf(peer.second({ [ETH]: price })));
  t.ok(events.some(({ name }) => name === "collateralSeized"));
  t.match(peer.pool.holdings, [{ market: MARKET, lots: 3_000 }]);
  t.equal(peer.record.sent, 1);
  checkBacking(pair);
});

t.test("BR13: the vouchers of a stopped bridge keep an account healthy, but back no new risk, also after a restart", async (t) => {
  const { peer, pledge } = openPledges();
  pledge(5_000n * LOT);
  peer.open("bob", 100_000).trade("alice", "bob", 1_000);
  const before = peer.account("alice");
  const buy = () => peer.send("alice", order("buy", 100, 9_990));
  t.equal(buy(), "ok");
  peer.must(["guardian", op("pause")]);
  peer.addTwin();
  t.equal(buy(), "freeTooLow");
  t.equal(peer.send("alice", withdraw(1)), "marginTooLow");
  peer.seconds(2);
  t.same(peer.account("alice").holdings, before.holdings);
  t.ok(peer.account("alice").equity > 3_999 * DOLLAR);
  t.equal(peer.sizeOf("alice"), 1_000);
  peer.trade("bob", "alice", 400);
  t.equal(peer.sizeOf("alice"), 600, "closing still works");
  peer.second({ [ETH]: 9_500 });
  t.equal(peer.account("alice").holdings[0].value, 3_800 * DOLLAR, "the value follows the index");
});

t.test("BR9, GW2: transfers to a watched account need a gas slot in the call, whatever its gas limit", async (t) => {
  const later = [{ state: statementsState, parameters: { watchDeposit: 1n } }];
  const { home, peer, call, outcome } = openCalls({ peer: { revision: LATEST_REVISION, later } });
  peer.must(["bob", slotsOf(statementsState.api, "watch", { asset: VOUCHER })]);
  const payments = [pay("bob", 60n), pay("bob", 40n)];
  call(payments, { amount: 100n, gas: CALL_GAS_MAX });
  t.same([outcome(), home.has("alice", COIN)], ["workExceeded at 1", START]);
  call([...payments, gasSlot(10)], { amount: 100n, gas: 12 });
  t.same([outcome(), peer.has("bob", VOUCHER)], ["delivered", 100n]);
});
