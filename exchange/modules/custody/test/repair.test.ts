/** A repair with a thief on the chain: who is charged what, and what stays closed meanwhile. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { venue } from "../../../types/venue/venue.ts";
import { margin } from "../../margin/api.ts";
import { custody } from "../api.ts";
import { pricesOf, unpricedOf } from "../commands/earlier/prices.ts";
import { findRefusal } from "../commands/wind_down/block_choice.ts";
import { linkSteps } from "../crypto/hashes.ts";
import { DOLLAR, FEE_ASSET } from "../sim/chain.ts";
import { COIN, COIN_PRICE, Exchange, FAIR_PRICE, GUARDIAN, PERPETUAL, SPOT } from "../sim/exchange.ts";
import { addressNamed, CLAWBACK, VENUE, witnessNamed } from "../sim/fixture.ts";
import { THIEF, THIEVES } from "../sim/theft_actors.ts";
import { uncoveredOf } from "../wire/books.ts";
import { NOBODY } from "../wire/terms.ts";
import { stopSequenceOf } from "../wire/votes.ts";
import { ANN, BOB, depositOf, free, fundedFixture, W1, W2, W3, W4 } from "./support.ts";

t.setTimeout(240_000);

const [, ACCOMPLICE] = THIEVES;
const BILLION = 1_000_000_000n * DOLLAR;
const dollars = (units) => Math.round(Number(units) / 1e6);
const chargesOf = ({ charges }, accounts) => accounts.map((id) => dollars(charges.find(({ account }) => account === id)?.amount ?? 0n));
const stepOf = (action, account, more) => ({ action, account, fund: 0, amount: 0n, id: NOBODY, slots: new Uint8Array(0), ...more });

t.test("CU23, CU26: a false billion pays the thief nothing, also on the first contract, and an honest withdrawal only waits", async (t) => {
  for (const contractVersion of [1, 2]) {
    const fixture = fundedFixture({ ...CLAWBACK, contractVersion });
    fixture.mislead([depositOf(THIEF, BILLION)]);
    fixture.withdraw(THIEF, 200n * DOLLAR);
    fixture.withdraw(ANN, 90n * DOLLAR);
    fixture.beginRepair();
    t.same([fixture.relay(), fixture.withdraw(ANN, DOLLAR), fixture.reopen()], [[], "underRepair", "wrongStep"]);
    fixture.separateLogs();
    const { list, loss } = fixture.draft();
    t.equal(fixture.apply(list), "deficitLeft");
    t.same([fixture.cover(), dollars(loss)], [loss, 1], "the venue gives back the thief's fee");
    t.same([fixture.reopen(), fixture.relay()], ["ok", ["ok"]]);
    t.match(fixture.state, { paid: 90n * DOLLAR, owed: 0n, heldCount: 0, isRestricted: false });
    t.equal(fixture.chain.balanceOf(THIEF), 0n);
    fixture.check();
  }
});

t.test("CU13, CU24: a reverted deposit that is included again charges nobody, and all held records are released", async (t) => {
  const fixture = fundedFixture({ ...CLAWBACK, settings: { withdrawalFee: 0n } });
  fixture.deposit(BOB, 50n * DOLLAR);
  for (let count = 0; count < 33; count++) fixture.withdraw(BOB, DOLLAR);
  fixture.contract.reorganise(2);
  for (const account of [ANN, BOB]) fixture.contract.deposit(account, 50n * DOLLAR);
  const transfer = () => fixture.chain.send(ANN, [operation("transfer", { account: BOB, asset: FEE_ASSET, amount: DOLLAR })]);
  fixture.beginRepair();
  t.equal(transfer(), "vetoed");
  fixture.catchUp();
  t.equal(transfer(), "ok");
  const { list } = fixture.draft();
  t.same([list.steps, fixture.apply(list), fixture.relay()], [[], "ok", Array(33).fill("ok")]);
});

t.test("CU27: the manual's example: a fair seller keeps its dollars, and the coins go to the venue", async (t) => {
  const exchange = new Exchange([ANN, BOB, THIEF, ACCOMPLICE], CLAWBACK);
  const everybody = [THIEF, ACCOMPLICE, ANN, BOB];
  exchange.withdraw(THIEF, 998n * DOLLAR);
  exchange.gather(THIEF);
  exchange.withdraw(THIEF, 1_999n * DOLLAR);
  exchange.relay();
  exchange.mislead([depositOf(THIEF, 10_000n * DOLLAR)]);
  exchange.transfer(THIEF, ACCOMPLICE, 9_000n * DOLLAR);
  exchange.fund(ACCOMPLICE, PERPETUAL, 9_000n * DOLLAR);
  exchange.fund(THIEF, SPOT, 1_000n * DOLLAR);
  t.ok(exchange.trade({ market: SPOT, buyer: THIEF, seller: ANN, size: 600, price: FAIR_PRICE }));
  exchange.transfer(ANN, BOB, 1n * DOLLAR);
  exchange.gather(ANN);
  exchange.transfer(ANN, BOB, 999n * DOLLAR);
  exchange.haltMarkets();
  exchange.beginRepair();
  const now = exchange.chain.ledger;
  const before = exchange.chain.ledgerAt(exchange.state.sinceHeight - 1);
  const prices = pricesOf(now, [[`${COIN}`, "100.0"]]);
  t.same([unpricedOf({ before, now, prices: [] }), unpricedOf({ before, now, prices })], [[`${COIN}`], []]);
  t.throws(() => pricesOf(now, [["DOGE", "1"]]), /no asset DOGE/);
  t.throws(() => exchange.draft({ before: exchange.chain.ledgerAt(exchange.state.sinceHeight) }), /has a false entry already/);
  t.same(chargesOf(exchange.draft({ before, prices }), everybody), [1_000, 8_100, 0, 900]);
  t.same(chargesOf(exchange.draft({ before, prices, spared: [BOB] }), everybody), [1_000, 9_000, 0, 0]);
  const draft = exchange.draft({ before, prices, suspects: [ACCOMPLICE] });
  t.same(chargesOf(draft, everybody), [1_000, 9_000, 0, 0]);
  exchange.apply(draft.list);
  t.equal(uncoveredOf(exchange.state), draft.inAssets + draft.held + draft.loss);
  t.same([draft.inAssets, exchange.chain.balanceOf(VENUE, COIN) * COIN_PRICE.value].map(dollars), [599, 599]);
});

t.test("CU27, CU29: false money that is free in a margin account is collected, and costs the venue nothing", async (t) => {
  const exchange = new Exchange([THIEF], CLAWBACK);
  exchange.mislead([depositOf(THIEF, 50_000n * DOLLAR)]);
  exchange.fund(THIEF, PERPETUAL, 50_000n * DOLLAR);
  exchange.beginRepair();
  const { list, held, inAssets } = exchange.draft();
  t.same({ held, inAssets }, { held: 0n, inAssets: 0n });
  t.same([exchange.apply(list), exchange.state.owed, dollars(exchange.cover())], ["ok", 0n, 0]);
});

t.test("CU6, CU24: money in a position stays held: neither the debtor nor its agent moves it until the debt is repaid", async (t) => {
  const exchange = new Exchange([ANN, THIEF, ACCOMPLICE], CLAWBACK);
  const bid = { market: PERPETUAL, side: "buy", mode: "postOnly", size: 100, price: FAIR_PRICE - 100 };
  exchange.deposit(ANN, 100_000n * DOLLAR);
  exchange.fund(ANN, PERPETUAL, 50_000n * DOLLAR);
  exchange.mislead([depositOf(THIEF, 50_000n * DOLLAR)]);
  exchange.gather(THIEF);
  exchange.fund(THIEF, PERPETUAL, 52_990n * DOLLAR);
  exchange.inMarkets(THIEF, { type: "deposit", subaccount: SPOT, asset: COIN, grains: 1 });
  t.ok(exchange.trade({ market: PERPETUAL, buyer: THIEF, seller: ANN, size: 40_000, price: FAIR_PRICE }));
  exchange.inMarkets(ACCOMPLICE, { type: "agentServe", owner: THIEF, subaccount: PERPETUAL });
  exchange.inMarkets(THIEF, { type: "agentSet", subaccount: PERPETUAL, key: ACCOMPLICE, rights: "trade", market: ALL_MARKETS, tillMs: 0 });
  t.equal(exchange.place(ACCOMPLICE, bid), "ok");
  exchange.beginRepair();
  exchange.chain.restart();
  const cancelAll = { type: "cancelAll", subaccount: SPOT, market: SPOT, sides: "both" };
  t.same([exchange.place(ANN, bid), exchange.inMarkets(ANN, cancelAll), exchange.transfer(GUARDIAN, ANN, 1n)], ["vetoed", "ok", "ok"]);
  const { list, held, loss } = exchange.draft();
  t.equal(exchange.apply({ ...list, deficitMax: held + loss }), "ok");
  t.ok(held > 100n * DOLLAR && exchange.state.owed === held);
  t.equal(exchange.transfer(ANN, THIEF, held + 9n * DOLLAR), "ok");
  t.same(
    [exchange.transfer(THIEF, ANN, 1n), exchange.place(THIEF, bid), exchange.withdraw(THIEF, 1n)],
    ["vetoed", "vetoed", "accountOwes"],
  );
  const takeOver = slotsOf(margin, "takeOver", { subaccount: PERPETUAL, target: PERPETUAL, owner: ACCOMPLICE, sharePpm: 1 });
  t.same(
    [THIEF, ANN].map((account) => exchange.chain.send(account, takeOver)),
    ["vetoed", "notOpenToTakeover"],
  );
  t.not(exchange.place(ACCOMPLICE, bid), "ok");
  t.equal(exchange.inMarkets(THIEF, { type: "withdraw", subaccount: SPOT, asset: COIN, grains: 1 }), "ok");
  t.same(
    [exchange.send(THIEF, "repay", {}), exchange.send(THIEF, "repay", {}), exchange.withdraw(THIEF, DOLLAR)],
    ["ok", "nothingOwed", "ok"],
  );
});

t.test("CU25, MK79: only the next step of a list of a quorum and the venue runs, and only during a repair", async (t) => {
  const fixture = fundedFixture(CLAWBACK);
  const steps = [stepOf("charge", ANN, { amount: DOLLAR }), stepOf("charge", ANN, { amount: 2n * DOLLAR })];
  const listNow = () => ({ progress: fixture.state.progress, deficitMax: 0n, unbacked: 0n, openings: [], steps });
  const [first, second] = linkSteps(listNow()).linked;
  const recover = (step) => fixture.send(VENUE, "recover", step);
  const approve = (list) => fixture.send(W1.account, "approve", linkSteps(list).approval);
  fixture.deposit(W1.account, 5n * DOLLAR);
  t.same([approve(listNow()), recover(first)], ["noRepair", "noRepair"]);
  fixture.beginRepair();
  const list = listNow();
  t.same(fixture.approve(list, [W1, W2, W2]), ["ok", "ok", "feeTooLow"]);
  fixture.approve({ ...list, deficitMax: 1n }, [W3]);
  const confirm = (sender, change) => fixture.send(sender, "confirm", { ...linkSteps(list).approval, ...change });
  t.same([confirm(VENUE), recover(first)], ["wrongStep", "wrongStep"]);
  fixture.approve(list, [W4]);
  t.same([recover(first), fixture.reopen(), confirm(W1.account)], ["wrongStep", "wrongStep", "notOwner"], "a quorum alone can do nothing");
  t.same([confirm(VENUE, { deficitMax: 1n }), confirm(VENUE), confirm(VENUE)], ["wrongStep", "ok", "staleList"]);
  t.equal(fixture.send(ANN, "recover", first), "notOwner");
  t.same([second, { ...first, amount: 9n }, first, first].map(recover), ["wrongStep", "wrongStep", "ok", "wrongStep"]);
  t.same([approve(list), fixture.reopen(), dollars(fixture.chain.balanceOf(ANN))], ["staleList", "wrongStep", 99]);
  fixture.chain.send(W4.account, slotsOf(custody, "stop", {}), free(stopSequenceOf(fixture.state.round)));
  t.equal(recover(second), "creditsStopped");
  fixture.setWitnesses([witnessNamed("new")]);
  t.same([recover(second), fixture.reopen()], ["wrongStep", "wrongStep"], "new witnesses inherit no approval");
});

t.test("CU25: after a repair that went too far back, no list refunds a record that the contract can still pay", async (t) => {
  const fixture = fundedFixture(CLAWBACK);
  fixture.withdraw(ANN, 90n * DOLLAR);
  const [{ id }] = fixture.open;
  fixture.plan({ repair: { number: 1, count: 1, logHash: fixture.contract.hashes[1] } });
  fixture.catchUp();
  const steps = [stepOf("charge", ANN, { amount: 50n * DOLLAR }), stepOf("refund", ANN, { id })];
  t.same([fixture.apply({ ...fixture.draft().list, steps }), fixture.relay()], ["ok", ["ok"]]);
});

t.test("CU24, CU27: a plan cannot drop the restriction, and false money that the thief has destroyed needs no cover", async (t) => {
  const fixture = fundedFixture({ ...CLAWBACK, isModelled: false });
  fixture.mislead([depositOf(THIEF, BILLION)]);
  fixture.chain.send(THIEF, [operation("transfer", { account: moduleAccountOf(custody.id), asset: FEE_ASSET, amount: BILLION / 2n })]);
  fixture.beginRepair();
  t.match(fixture.plan({ repair: undefined }), /"repair" must stay 1/);
  t.same([fixture.apply(fixture.draft().list), fixture.cover(), fixture.plan({ repair: undefined })], ["ok", 0n, undefined]);
  fixture.check();
});

t.test("CU28: a successor chain pays a lost withdrawal no second time, even if its money is passed on", async (t) => {
  const fixture = fundedFixture(CLAWBACK);
  const { chain } = fixture;
  for (const account of [THIEF, ACCOMPLICE]) fixture.deposit(account, 100n * DOLLAR);
  const succession = chain.succession();
  fixture.withdraw(THIEF, 90n * DOLLAR);
  fixture.relay();
  chain.succeed(succession);
  t.equal(fixture.withdraw(THIEF, 90n * DOLLAR), "underRepair");
  chain.send(THIEF, [operation("transfer", { account: ACCOMPLICE, asset: FEE_ASSET, amount: 60n * DOLLAR })]);
  fixture.catchUp();
  fixture.beginRepair();
  t.equal(fixture.draft().loss, 90n * DOLLAR, "unless the operators know whose it was");
  t.throws(() => fixture.draft({ payees: new Map([[4, THIEF]]) }), /entry 4 is no payment/);
  const draft = fixture.draft({ payees: new Map([[5, THIEF]]) });
  t.same(chargesOf(draft, [THIEF, ACCOMPLICE, ANN]), [30, 60, 0]);
  t.same([fixture.apply(draft.list), fixture.cover(), fixture.withdraw(ANN, DOLLAR)], ["ok", 0n, "ok"]);
  fixture.check();
});

t.test("CU25: no record is refunded while the thief can still make its false deposits true, and have it paid", async (t) => {
  const fixture = fundedFixture(CLAWBACK);
  const address = addressNamed("thief");
  const entry = { ...depositOf(THIEF, 50n * DOLLAR), address };
  fixture.mislead([entry, entry]);
  fixture.withdraw(THIEF, 90n * DOLLAR);
  fixture.sign();
  const [record] = fixture.open;
  fixture.beginRepair();
  for (const made of [0, 1]) {
    t.throws(() => fixture.draft(), /could still become true/);
    const steps = [stepOf("refund", THIEF, { id: record.id })];
    fixture.apply({ progress: fixture.state.progress, deficitMax: 0n, unbacked: 0n, openings: [], steps });
    t.equal(fixture.state.heldCount, 1, `after ${made} true deposits`);
    fixture.contract.deposit(THIEF, entry.amount, address);
    fixture.catchUp();
  }
  t.same([fixture.request(record), fixture.pay(record.id)], ["ok", "ok"]);
  fixture.catchUp();
  t.same([fixture.apply(fixture.draft().list), fixture.state.alarms], ["ok", 0]);
  fixture.check();
});

t.test("CU27: false money in opposite positions is allowed as no deficit, and is collected once the contract is settled", async (t) => {
  const input = { market: PERPETUAL };
  const announced = slotsOf(venue, "announce", announcementOf(margin, "settleContract", input));
  for (const settle of [slotsOf(margin, "settleContract", input), announced]) {
    const exchange = new Exchange([THIEF, ACCOMPLICE], CLAWBACK);
    exchange.mislead([THIEF, ACCOMPLICE].map((account) => depositOf(account, 5_000n * DOLLAR)));
    for (const account of [THIEF, ACCOMPLICE]) exchange.fund(account, PERPETUAL, 5_000n * DOLLAR);
    t.ok(exchange.trade({ market: PERPETUAL, buyer: THIEF, seller: ACCOMPLICE, size: 45_000, price: FAIR_PRICE }));
    exchange.haltMarkets();
    exchange.beginRepair();
    const { held, atRisk } = exchange.draft();
    t.ok(held > 1_000n * DOLLAR && atRisk === held);
    t.throws(() => exchange.draft({ deficitAllowed: held }), /settle those contracts/);
    t.equal(exchange.chain.send(VENUE, settle), "ok");
    for (const ms of [1_000, 1_000]) exchange.pass(ms);
    exchange.apply(exchange.draft().list);
    t.same([exchange.state.owed, dollars(exchange.cover())], [0n, 0]);
  }
});

t.test("CU72: a wind-down during a repair needs a height, since the last state has false money", async (t) => {
  const fixture = fundedFixture(CLAWBACK);
  fixture.mislead([depositOf(THIEF, BILLION)]);
  fixture.beginRepair();
  t.has(findRefusal(fixture.chain.ledger, { asset: 1, isTrue: () => true }), { reason: "repair" });
});

t.test("X330, X331: withdrawal fees follow the venue's fee account, and nobody else becomes the issuer", async (t) => {
  const exchange = new Exchange([ANN, BOB, THIEF], CLAWBACK);
  const { chain } = exchange;
  t.equal(chain.send(VENUE, slotsOf(venue, "setIssuer", { asset: FEE_ASSET, issuer: THIEF })), "issuerFixed");
  for (const account of [ANN, BOB]) {
    exchange.inMarkets(account, { type: "subaccountOpen", subaccount: 0 });
    t.equal(chain.send(VENUE, slotsOf(venue, "setFeeAccount", { account })), "ok");
    const before = chain.balanceOf(account);
    exchange.withdraw(THIEF, 10n * DOLLAR);
    t.same([chain.balanceOf(account) - before, exchange.state.feeAccount], [DOLLAR, account]);
  }
});
