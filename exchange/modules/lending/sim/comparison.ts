/** Runs random lenders, debtors, traders and prices on a ledger, with the test oracle behind every block. Each operation has a block of its
 *  own, so that the model can say what it must do. A twin from a snapshot must reach the same roots. */

import { revisionOfTurn } from "../../../../chaos/scenario/revision_turns.ts";
import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";
import { linked } from "../../../../client/operations.ts";
import { changesOf } from "../../../../types/revisions.ts";
import * as margin from "../../margin/sim/fixture.ts";
import { type Holder, nameOf } from "../../margin/sim/invariants.ts";
import { show } from "../../margin/sim/tables.ts";
import { state as marginState } from "../../margin/state/index.ts";
import { LENDING_LIMITS } from "../limits.ts";
import { type Books, ceilDiv, eventsOf, max, min } from "./books.ts";
import { LendingFixture, op, post, release } from "./fixture.ts";
import * as model from "./model.ts";
import { LendingTestOracle } from "./test_oracle.ts";

const { BTC, DOLLAR, ETH, SPOT, USD, idOf } = margin;
const DEBTORS = ["alice", "carol", "dave"];
const LENDERS = ["erin", "dave"];
const SUBACCOUNTS = [0, 1];
const PERIOD_SECONDS = 3;
const LIMITS = { ...LENDING_LIMITS, accountsMax: 6, salesMax: 3, paidMax: 2, staleSecondsMax: 1, writeOffSeconds: 7 };

export const STEPS_OF_SEED = 300;

export interface Comparison {
  readonly difference: string | undefined;
  /** By name, how many events and loans the model has confirmed. */
  readonly compared: ReadonlyMap<string, number>;
}

class Difference extends Error {}

class FollowedFixture extends LendingFixture {
  /** Undefined while the constructors run. */
  readonly testOracle: LendingTestOracle | undefined = new LendingTestOracle({ ledger: this.ledger, limits: LIMITS });

  get books(): Books {
    return this.testOracle?.books as Books;
  }

  override run(plans?: readonly margin.Plan[], afterMs?: number): margin.Outcome {
    const outcome = super.run(plans, afterMs);
    check(this.testOracle?.follow({ timeMs: this.timeMs as never }, outcome.result));
    return outcome;
  }

  /** `wanted` is the event, or the error. */
  expect(plan: margin.Plan, wanted: model.Expected | string): void {
    const { codes, result } = this.run([plan]);
    if (codes[0] !== (typeof wanted === "string" ? wanted : "ok")) check(`the result is ${codes[0]}; the model has ${show(wanted)}`);
    const events = eventsOf(result).filter(({ name }) => name !== "collateralSold");
    check(this.testOracle?.compare(events, typeof wanted === "string" ? [] : [wanted]));
  }
}

/** Seeds whose tens are odd have the latest revision, and the others 0. Seeds 90 to 99 switch to segregated margin halfway. */
export function compareLending({ seed, steps }: { readonly seed: number; readonly steps: number }): Comparison {
  const stream = createStream(seed, "lending comparison");
  const parameters = {
    collateral: `ETH/USD:${SPOT}:${stream.pick(["10%", "20%"])}:${stream.pick([60_000, 1_000_000])}`,
    periodSeconds: PERIOD_SECONDS,
  };
  const revision = revisionOfTurn(Math.floor(seed / 10));
  // With margin's own state named, a failed handler reaches the test oracle.
  const fixture = new FollowedFixture({ parameters, lendingLimits: LIMITS, fees: { takerPpm: 2_000 }, state: marginState, revision });
  const compared = fixture.testOracle?.compared as Map<string, number>;
  const switches = Math.floor(seed / 10) % 16 === 9;
  const scale = stream.pick([300, 4_000, 30_000]);
  try {
    fixture.fundSpot("bob").open("bob", 10 ** 7);
    fixture.must(["bob", margin.op("giveToFund", { market: BTC, grains: 10 ** 6 * DOLLAR })]);
    fixture.must(
      ...DEBTORS.map((name): margin.Plan => [name, ...SUBACCOUNTS.map((subaccount) => ({ type: "subaccountOpen", subaccount }) as const)]),
    );
    if (seed % 4 === 3) exhaustPool(fixture);
    for (let step = 0; step < steps; step++) {
      if (step % 50 === 10) fixture.twins.splice(0, Infinity, fixture.addTwin());
      if (step % 200 === 170) tightenTerms(fixture, stream);
      if (switches && step === steps >> 1) compared.set("mixed", beginTransition(fixture));
      stream.pick([passTime, passTime, passTime, lend, lend, borrow, borrow, moveCollateral, trade])(fixture, stream, scale);
    }
    if (switches) endTransition(fixture);
  } catch (error) {
    if (!(error instanceof Difference || error instanceof margin.TwinError)) throw error;
    return { difference: `height ${fixture.ledger.height}: ${error.message}`, compared };
  }
  return { difference: undefined, compared };
}

function check(difference: string | undefined): void {
  if (difference !== undefined) throw new Difference(difference);
}

const mixedOf = (fixture: FollowedFixture): number => fixture.query("segregation", {}).mixedAccounts;

/** Returns the number of mixed accounts. */
function beginTransition(fixture: FollowedFixture): number {
  fixture.must(["venue", margin.op("segregateMargin", { lastDayMs: fixture.timeMs + 20_000 })]);
  return mixedOf(fixture);
}

/** X426: with valid prices, no mixed account outlasts the notice and two rounds. */
function endTransition(fixture: FollowedFixture): void {
  for (let seconds = 0; mixedOf(fixture) > 0; seconds += 4) {
    if (seconds > 740) check(`X426: ${mixedOf(fixture)} mixed accounts are left`);
    fixture.report();
    fixture.run([], 4_000);
  }
}

/** X114 and X403, which chance hardly reaches: a loss beyond a small pool, while the venue has fees. */
function exhaustPool(fixture: FollowedFixture): void {
  const { boundedPools } = changesOf(fixture.ledger.modules.revision);
  fixture.must(["erin", op("supply", { asset: USD, grains: (boundedPools ? 950 : 100) * DOLLAR })], ["alice", post(2_000)]);
  fixture.must(["carol", margin.op("deposit", { asset: USD, grains: 100_000 * DOLLAR })]);
  fixture.trade("bob", "alice", 8_000);
  fixture.trade("carol", "bob", 500_000);
  fixture.second({ [BTC]: 10_900 });
  if (boundedPools) fixture.second({ [BTC]: 11_400 });
  fixture.seconds(9, { [ETH]: 2_000 });
}

/** X38, X164: some seconds under a higher haircut and a cap of 0. */
function tightenTerms(fixture: FollowedFixture, stream: Stream): void {
  const { listing } = fixture;
  fixture.must(["venue", op("setCollateral", { ...listing, haircutPpm: 300_000, capUnits: 0 })]);
  for (let turn = 0; turn < 4; turn++) passTime(fixture, stream);
  fixture.must(["venue", op("setCollateral", listing)]);
}

/** Prices slide and jump, the collateral's feed is sometimes silent, and its market sometimes has buyers. */
function passTime(fixture: FollowedFixture, stream: Stream): void {
  const moved = (price: number): number =>
    Math.min(15_000, Math.max(2_000, Math.round(price * stream.pick([1, 1, 1, 1.01, 0.99, 0.97, 0.95, 1.06, 0.91, 0.75, 1.3]))));
  const index = moved(Math.round(fixture.listing.indexValue / 100) || margin.START_PRICE);
  const bid = { bid: Math.round(index * stream.pick([0.999, 0.999, 0.98, 0.94])), bidSize: stream.pick([0, 700, 100_000, 100_000]) };
  fixture.run([["bob", { type: "quote", subaccount: 9, market: SPOT, layer: 0, ...bid, ask: 0, askSize: 0, tillMs: 0, number: 0 }]]);
  const isSilent = stream.chance(0.06);
  fixture.seconds(isSilent ? 7 : stream.between(1, 3), { [BTC]: moved(fixture.contract().mark), [ETH]: isSilent ? 0 : index });
  if (!stream.chance(0.01)) return;
  fixture.run([], 31_000);
  fixture.seconds(62, { [ETH]: index });
}

function lend(fixture: FollowedFixture, stream: Stream, scale: number): void {
  const { books } = fixture;
  const name = stream.pick(LENDERS);
  const timeMs = fixture.timeMs + 1;
  if (stream.chance(0.55)) {
    const grains = stream.between(0, stream.pick([20, scale]) * 1_000) * 1_001;
    fixture.expect([name, op("supply", { asset: USD, grains })], model.supplied(books, { asset: USD, offered: BigInt(grains), timeMs }));
    return;
  }
  const asked = (fixture.lender(name).shares * BigInt(stream.pick([1, 200, 500, 999, 1_000, 1_001]))) / 1_000n;
  const wanted = model.queued(books, { owner: idOf(name), asset: USD, asked, timeMs, periodMs: 1_000 * PERIOD_SECONDS });
  fixture.expect([name, op("redeem", { asset: USD, shares: asked })], wanted);
}

function pickDebtor({ books }: FollowedFixture, stream: Stream) {
  const name = stream.pick(DEBTORS);
  const subaccount = stream.pick(SUBACCOUNTS);
  return { name, subaccount, holder: books.holders.get(nameOf({ owner: idOf(name), subaccount })) };
}

/** X109, X110: does live collateral cover the debt's margin? Positions need more, so only a refusal is certain where it has some. */
function isCovered({ ledger }: FollowedFixture, books: Books, holder: Holder): boolean {
  const { isLive, lots, lotValue, capUnits } = books.listing(SPOT);
  // Beyond the cap, only cap / all lots of each lot backs a loan (X164).
  const hasCap = lots > 0 && changesOf(ledger.modules.revision).collateralBeyondCap;
  const backing = !isLive ? 0n : hasCap ? min(BigInt(lotValue), BigInt(capUnits * DOLLAR) / BigInt(lots)) : BigInt(lotValue);
  const held = BigInt(books.holdingsOf(holder)[0]?.lots ?? 0);
  return books.equityOf(holder) - held * (BigInt(lotValue) - backing) >= ceilDiv(books.debtOf(holder), 10n);
}

/** Withdraws all that the module allows, or a scaled base unit more. */
function borrow(fixture: FollowedFixture, stream: Stream): void {
  const { name, subaccount, holder } = pickDebtor(fixture, stream);
  if (holder === undefined) return;
  const { withdrawable, paidIn } = fixture.health(name, subaccount);
  const grains = stream.chance(0.2) ? withdrawable + 1 : Math.floor(withdrawable * stream.pick([0.5, 1, 1]));
  if (grains === 0 || grains > paidIn) return;
  const before = fixture.books;
  const books = fixture.books.copy();
  books.addCash(holder, -BigInt(grains));
  const borrowed = books.debtOf(books.at(holder.slot)) - before.debtOf(holder);
  const growth = books.loanOf(books.at(holder.slot)) - before.loanOf(holder);
  const isAllowed = isCovered(fixture, books, books.at(holder.slot)) && growth <= model.creditOf(before, USD);
  const code = fixture.send(name, margin.op("withdraw", { subaccount, grains }));
  if (code === "ok" ? !isAllowed : isAllowed && code === "marginTooLow" && holder.positions.length === 0)
    check(`X109: a withdrawal of ${grains} from ${nameOf(holder)} is ${code}`);
  const due = code === "ok" ? model.interestOf(borrowed, model.rateOf(books, USD), 1_000 * PERIOD_SECONDS) : 0n;
  const interest = changesOf(fixture.ledger.modules.revision).profitWaits ? min(due, BigInt(paidIn - grains)) : due;
  const charged = fixture.books.reserve(USD).interest - before.reserve(USD).interest;
  if (BigInt(charged) !== interest) check(`X39: a loan of ${borrowed} cost ${charged}; the model has ${interest}`);
  if (interest > 0n) fixture.testOracle?.compared.set("loan", (fixture.testOracle.compared.get("loan") ?? 0) + 1);
}

function moveCollateral(fixture: FollowedFixture, stream: Stream): void {
  const { name, subaccount, holder } = pickDebtor(fixture, stream);
  const books = fixture.books.copy();
  const listing = books.listing(SPOT);
  const held = (holder && books.holdingsOf(holder)[0]?.lots) ?? 0;
  if (holder !== undefined && held > 0 && stream.chance(0.5)) {
    if (stream.chance(0.3)) return void fixture.send(name, margin.op("deposit", { subaccount, asset: USD, grains: 3_000 * DOLLAR }));
    const spare = Math.min(held, Math.max(1, Math.floor(Number(books.equityOf(holder)) / (listing.lotValue || 1))));
    const lots = stream.pick([spare, Math.ceil(held * stream.pick([0.01, 0.1, 0.95, 1]))]);
    books.addLots(holder.slot, SPOT, -lots);
    const code = fixture.send(name, release(lots, subaccount));
    const isAllowed = isCovered(fixture, books, holder);
    if (code === "ok" ? !isAllowed : isAllowed && code === "marginTooLow" && holder.positions.length === 0)
      check(`X108: a release of ${lots} lots from ${nameOf(holder)} is ${code}`);
    return;
  }
  const lots = stream.between(1, 20_000);
  // A chain that fails takes the post back, which the twin and the scans would notice if memory kept it.
  if (stream.chance(0.2)) return void fixture.send(name, linked([...post(lots, subaccount), ...post(0, subaccount)]));
  const unrestricted = (BigInt(listing.indexValue) * BigInt(1_000_000 - listing.haircutPpm)) / 1_000_000n;
  const errors = {
    indexNotValid: !listing.isLive,
    capReached: BigInt(listing.lots + lots) * max(unrestricted, BigInt(listing.lotValue)) > BigInt(listing.capUnits * DOLLAR),
    subaccountInUse: held === 0 && holder?.positions[0] !== undefined && fixture.query("segregation", {}).margin === "segregated",
    collateralTooSmall: held === 0 && lots * listing.lotValue < 1_000 * DOLLAR,
  };
  const [error] = Object.entries(errors).find(([, isMade]) => isMade) ?? [];
  fixture.expect([name, post(lots, subaccount)], error ?? { name: "posted", subaccount, lots });
}

/** A debtor trades the perpetual with a friend, at the mark or far from it. */
function trade(fixture: FollowedFixture, stream: Stream): void {
  const { name, subaccount, holder } = pickDebtor(fixture, stream);
  if (holder === undefined) return;
  const before = fixture.books;
  const { mark, tickValue } = fixture.contract();
  const held = holder.positions[0]?.size ?? 0n;
  const isClosing = held !== 0n && stream.chance(0.4);
  const sign = isClosing ? -Math.sign(Number(held)) : stream.pick([1, -1]);
  const size = isClosing
    ? Math.abs(Number(held))
    : 1 + Math.floor((Number(before.equityOf(holder)) * stream.between(1, 9)) / (mark * tickValue));
  const price = Math.round(mark * (1 + sign * stream.pick([0, 0, 0.02, 0.06])));
  const cancel = { type: "cancelAll", subaccount: 0, market: BTC, sides: "both" } as const;
  const { marketEvents } = fixture.run([
    ["bob", margin.order(sign > 0 ? "sell" : "buy", size, price, { mode: "postOnly" })],
    [name, margin.order(sign > 0 ? "buy" : "sell", size, price, { subaccount, mode: "immediateOrCancel" })],
  ]);
  const after = fixture.books;
  fixture.send("bob", cancel);
  const now = after.at(holder.slot);
  const isExempt = sign * Number(held) <= -size && sign * (price - mark) <= mark / 40;
  const hasFilled = marketEvents.some(
    (event) => event.type === "fill" && event.market === BTC && event.size === size && event.price === price,
  );
  if (isExempt || !hasFilled || marketEvents.filter(({ type }) => type === "fill").length > 1 || before.holdingsOf(holder).length === 0)
    return;
  const growth = after.loanOf(now) - before.loanOf(holder);
  const isLent = after.loanOf(now) === 0n || (after.changes.boundedPools ? growth : max(0n, growth)) < model.creditOf(before, USD);
  if (!isLent || !isCovered(fixture, after, now)) check(`X109: a fill leaves ${nameOf(holder)} a loan of ${after.loanOf(now)}`);
}
