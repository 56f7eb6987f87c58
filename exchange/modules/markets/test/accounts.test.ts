/** Subaccounts, money, agents and the venue (X1, X9 to X13). */

import t from "tap";
import { ALICE, BOB, CAROL, FEE_ASSET, testGenesis } from "../../../../test/ledger/ledger_fixture.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";
import type { MarketOperation } from "../../../../types/markets/market_operation.ts";
import { MARKETS_ACCOUNT } from "../../../../types/markets/parameters.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import {
  CASH,
  COIN,
  cancel,
  cancelAll,
  endsOf,
  fillsOf,
  GRAINS,
  linked,
  MARKET,
  MarketFixture,
  marketGenesis,
  OPENING,
  order,
  quote,
  rests,
  takes,
  VENUE,
} from "./market_fixture.ts";

const money = (type: "deposit" | "withdraw", grains: number, asset = CASH, subaccount = 0): MarketOperation => ({
  type,
  subaccount,
  asset,
  grains,
});
const serve = (owner: AccountId, subaccount = 0): MarketOperation => ({ type: "agentServe", owner, subaccount });
const allow = (key: AccountId, rights: "none" | "cancel" | "trade", fields: object = {}): MarketOperation => ({
  type: "agentSet",
  subaccount: 0,
  market: ALL_MARKETS,
  key,
  rights,
  tillMs: 0,
  ...fields,
});

const balanceOf = (fixture: MarketFixture, account: AccountId, asset: number): bigint | undefined =>
  fixture.ledger.query("accountProof", { account, asset }).record?.available;

t.test(
  "X1: scaled base units: a deposit moves 10^grainDigits smallest units for each into the vault, a withdrawal as many back",
  async (t) => {
    const fixture = new MarketFixture();
    fixture.mustRun({ open: [[VENUE, { type: "assetAdmit", asset: CASH, grainDigits: 3, unit: 1 }]] });
    const before = balanceOf(fixture, ALICE, CASH) ?? 0n;
    fixture.mustRun({ open: [[ALICE, { type: "subaccountOpen", subaccount: 0 }, money("deposit", 7)]] });
    t.equal(balanceOf(fixture, ALICE, CASH), before - 7_000n);
    t.equal(balanceOf(fixture, MARKETS_ACCOUNT, CASH), 7_000n);
    fixture.mustRun({ open: [[ALICE, money("withdraw", 5)]] });
    t.equal(balanceOf(fixture, ALICE, CASH), before - 2_000n);
    t.match(fixture.markets.assets(), [{ asset: CASH, held: 2 }]);
  },
);

t.test("X9: subaccounts are separate pots: each order pays from its own", async (t) => {
  const fixture = new MarketFixture().open();
  fixture.mustRun({ open: [[ALICE, { type: "subaccountOpen", subaccount: 65_535 }, money("deposit", 1_000, CASH, 65_535)]] });
  const { codes } = fixture.run({ open: [[ALICE, rests(1, "buy", 100, 10, { subaccount: 65_535 }), rests(1, "buy", 100, 10)]] });
  t.strictSame(codes, [["freeTooLow", "ok"]]);
  const subaccount = fixture.markets.subaccount({ owner: ALICE, number: 0 });
  t.match(subaccount, { openOrders: 1, holdings: [{ asset: COIN, free: GRAINS }, { asset: CASH }] });
  t.equal(fixture.markets.subaccount({ owner: ALICE, number: 1 }), undefined);
});

t.test("X10: an agent trades when it has accepted and the owner has said so, and never moves money", async (t) => {
  const fixture = new MarketFixture().open();
  t.strictSame(fixture.run({ open: [[ALICE, allow(BOB, "trade")]] }).codes, [["notServing"]]);
  fixture.mustRun({ open: [[BOB, serve(ALICE)]] });
  t.strictSame(fixture.run({ open: [[BOB, rests(1, "buy", 100, 10)]] }).codes, [["noRight"]], "it has no right yet");
  fixture.mustRun({ open: [[ALICE, allow(BOB, "trade", { market: MARKET, tillMs: fixture.timeMs + 1_000 })]] });
  fixture.mustRun({ open: [[BOB, rests(1, "buy", 100, 10), money("withdraw", GRAINS)]] });
  t.equal(fixture.markets.openOrders({ owner: ALICE, number: 0 }).length, 1);
  t.equal(fixture.holding(ALICE, CASH).free + fixture.holding(ALICE, CASH).reserved, GRAINS, "the agent withdrew its own money");
  const everywhere = fixture.run({ open: [[BOB, cancelAll(), { type: "cancelAfter", subaccount: 0, height: 99 }]] });
  t.strictSame(everywhere.codes, [["noRight", "noRight"]], "its rights are for one market");
  fixture.mustRun({ open: [[BOB, cancelAll({ market: MARKET })]] });
  t.strictSame(fixture.run({ open: [[BOB, rests(1, "buy", 100, 10)]], afterMs: 2_000 }).codes, [["noRight"]], "until a time");
  const tillMs = fixture.timeMs;
  t.strictSame(fixture.run({ open: [[ALICE, allow(BOB, "trade", { tillMs })]] }).codes, [["endPassed"]], "a right that has ended is none");
  t.strictSame(fixture.run({ open: [[ALICE, allow(BOB, "none", { tillMs })]] }).codes, [["ok"]], "and ending it asks for no time");
});

t.test("X10: an agent whose rights end does not turn to its own money; it leaves by itself", async (t) => {
  const fixture = new MarketFixture().open();
  fixture.mustRun({ open: [[BOB, serve(ALICE)]] });
  fixture.mustRun({ open: [[ALICE, allow(BOB, "cancel"), rests(1, "buy", 100, 10)]] });
  t.strictSame(fixture.run({ open: [[BOB, cancel(1), rests(1, "buy", 100, 10)]] }).codes, [["ok", "noRight"]]);
  fixture.mustRun({ open: [[ALICE, allow(BOB, "none")]] });
  t.strictSame(fixture.run({ open: [[BOB, rests(1, "buy", 100, 10)]] }).codes, [["noRight"]]);
  t.match(fixture.markets.agent(BOB), { serves: { owner: ALICE, number: 0 }, rights: "none" });
  fixture.mustRun({ open: [[BOB, serve(ZERO_HASH as string as AccountId), rests(1, "buy", 100, 10)]] });
  t.equal(fixture.markets.openOrders({ owner: BOB, number: 0 }).length, 1);
  t.equal(fixture.markets.agent(BOB), undefined);
});

t.test(
  "X11: limits: the least order counts for quotes too; cancelAll of everything is refused only where it may be taken back",
  async (t) => {
    const fixture = new MarketFixture({ revision: 0, limits: { blockScansMax: 1, subaccountOrdersMax: 3 } }).open();
    t.strictSame(fixture.run({ open: [[ALICE, quote(10, 9, 20, 5)]] }).codes, [["orderTooSmall"]]);
    fixture.mustRun({ open: [[ALICE, quote(90, 10, 110, 10), rests(1, "buy", 80, 10)]] });
    t.strictSame(fixture.run({ open: [[ALICE, quote(90, 10, 110, 10, { layer: 1 })]] }).codes, [["tooManyOrders"]]);
    const chain = fixture.run({ open: [[ALICE, linked(cancelAll()), rests(2, "buy", 80, 10)]] });
    t.strictSame(chain.codes, [["cancelTooCostly", "linkedOperationFailed"]]);
    t.equal(endsOf(fixture.mustRun({ open: [[ALICE, cancelAll()]] }).events).length, 3);
  },
);

t.test("X12: a subaccount costs a fee, or a deposit that comes back; an empty one can be closed and opened again", async (t) => {
  const fixture = new MarketFixture({ revision: 0 }).open();
  const before = balanceOf(fixture, ALICE, FEE_ASSET) ?? 0n;
  fixture.mustRun({ open: [[ALICE, { type: "subaccountOpen", subaccount: 3 }]] });
  t.equal(before - (balanceOf(fixture, ALICE, FEE_ASSET) ?? 0n), 50n + 13n, "its fee and that of the transaction");
  const slot = fixture.markets.subaccount({ owner: ALICE, number: 3 })?.slot ?? 0;
  fixture.mustRun({ open: [[ALICE, { type: "subaccountClose", subaccount: 3 }]] });
  t.strictSame(fixture.markets.subaccountAt(slot), { owner: ALICE, number: 3 }, "events can still be read");
  fixture.mustRun({ open: [[CAROL, { type: "subaccountOpen", subaccount: 8 }]] });
  t.strictSame(fixture.markets.subaccountAt(slot), { owner: CAROL, number: 8 }, "its record is used again");

  const { assets, balances, markets } = marketGenesis();
  const genesis = { ...testGenesis({ rules: 2, accountDeposit: 400n, assets, balances }), markets };
  const deposits = new MarketFixture({ revision: 0, genesis });
  const own = balanceOf(deposits, ALICE, FEE_ASSET) ?? 0n;
  deposits.mustRun({ open: [[ALICE, { type: "subaccountOpen", subaccount: 0 }]] });
  t.equal(own - (balanceOf(deposits, ALICE, FEE_ASSET) ?? 0n), 413n);
  deposits.mustRun({ open: [[ALICE, { type: "subaccountClose", subaccount: 0 }]] });
  t.equal(own - (balanceOf(deposits, ALICE, FEE_ASSET) ?? 0n), 26n);
});

t.test("X13: the venue's last word on a market holds for all trading of the block", async (t) => {
  const set = (state: "open" | "noTakers" | "cancelsOnly"): MarketOperation => ({ type: "marketSet", market: MARKET, state });
  const fixture = new MarketFixture().open();
  fixture.mustRun({ open: [[ALICE, rests(1, "sell", 100, 10)]] });
  const closed = fixture.mustRun({
    open: [
      [BOB, takes(1, "buy", 100, 10), rests(2, "buy", 90, 10)],
      [VENUE, set("cancelsOnly")],
    ],
  });
  t.strictSame([...fillsOf(closed.events), ...endsOf(closed.events)], ["2 marketClosed", "1 marketClosed"]);
  const reopened = fixture.mustRun({
    open: [
      [VENUE, set("noTakers")],
      [BOB, rests(2, "buy", 90, 10)],
      [VENUE, set("open")],
      [BOB, order(1, "buy", 100, 10)],
    ],
  });
  t.strictSame(fillsOf(reopened.events), ["buy 10 at 100"]);
  t.match(reopened.events[0], { type: "market", state: "open" });
  t.strictSame(fixture.run({ open: [[BOB, ...OPENING]] }).codes, [["notVenue", "notVenue", "notVenue"]]);
});

t.test(
  "X12 X1: spendingOf: what a transaction brings to the markets counts as spent, for whoever asks whether its sender can pay",
  async (t) => {
    const fixture = new MarketFixture().open();
    const spent = (...operations: readonly MarketOperation[]): bigint | undefined =>
      fixture.block({ open: [[ALICE, ...operations]] }).transactions.map((each) => fixture.ledger.query("spending", each))[0];
    t.equal(spent({ type: "subaccountOpen", subaccount: 5 }, money("deposit", 7, FEE_ASSET)), 50n, "the fee asset is not admitted yet");
    fixture.mustRun({ open: [[VENUE, { type: "assetAdmit", asset: FEE_ASSET, grainDigits: 2, unit: 0 }]] });
    t.equal(spent(money("deposit", 7, FEE_ASSET), money("deposit", 7), money("withdraw", 7, FEE_ASSET)), 700n);
  },
);

t.test("X11: a sell order far above the market counts at the best price in the book", async (t) => {
  const codeOf = (fixture: MarketFixture, operation: MarketOperation) => fixture.run({ open: [[ALICE, operation]] }).codes[0]?.[0];
  const far = rests(9, "sell", 1_000_000, 1);
  const fixture = new MarketFixture().open();
  t.equal(codeOf(fixture, rests(1, "buy", 20, 50)), "ok");
  t.equal(codeOf(fixture, far), "ok", "a low buy order keeps nobody from selling");
  t.equal(codeOf(fixture, cancel(9)), "ok");
  t.equal(codeOf(fixture, rests(2, "sell", 50, 5)), "ok");
  t.equal(codeOf(fixture, rests(3, "sell", 1_000_000, 1)), "orderTooSmall", "somebody sells at 50");
  t.equal(codeOf(fixture, rests(4, "sell", 1_000_000, 2)), "ok");
  t.equal(codeOf(fixture, rests(5, "sell", 40, 2)), "orderTooSmall", "and its own price counts below");
  const { codes, events } = fixture.run({ open: [[BOB, quote(30, 5, 1_000_000, 1)]] });
  t.same([codes, endsOf(events).length], [[["ok"]], 1], "a quote loses that side, and its other price is new");
});

t.test("X11: a crowded chain cancels orders to sell where few buy, the highest-priced and newest first, and no others", async (t) => {
  const fixture = new MarketFixture({ revision: 0, limits: { ordersCrowded: 8 } }).open();
  const second: MarketOperation = { type: "marketOpen", market: 2, base: COIN, quote: CASH, lot: 1, tickValue: 1 };
  const far = (id: number, price: number): MarketOperation => ({ ...rests(id, "sell", price, 1), market: 2 });
  fixture.mustRun({ open: [[VENUE, second]] });
  fixture.mustRun({
    open: [
      [ALICE, ...[1, 2, 3].map((id) => rests(id, "sell", 100, 10)), rests(4, "buy", 90, 10)],
      [BOB, ...[1, 2, 3, 4, 5, 6].map((id) => far(id, id < 4 ? 5_000 : 6_000))],
    ],
  });
  const tillMs = fixture.timeMs + 5;
  const first = fixture.mustRun({ open: [[ALICE, rests(5, "buy", 91, 10, { tillMs: tillMs + 20 })]] });
  t.strictSame(endsOf(first.events), ["5 room", "6 room"]);
  const next = fixture.mustRun({ afterMs: 100 });
  t.strictSame(endsOf(next.events), ["5 time", "4 room"], "one more than fits");
  t.strictSame(endsOf(fixture.mustRun({}).events), []);
  t.equal(fixture.holding(BOB, COIN).reserved, 3, "what they had reserved is free");
});
