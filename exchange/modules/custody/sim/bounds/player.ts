/** CU132: runs the steps of customers, of the programs and of the venue. `Thieves` runs those that need stolen keys. */

import type { StepResult } from "../../../../../simulator/profit/target.ts";
import { unreachable } from "../../../../../types/assert.ts";
import { withdrawalsIn } from "../../commands/wind_down/claims.ts";
import { presentFeeOf, uncoveredOf } from "../../wire/books.ts";
import { DOLLAR } from "../chain.ts";
import { FAIR_PRICE, PERPETUAL, SPOT } from "../exchange.ts";
import { Books } from "./books.ts";
import { EvmSide } from "./evm_side.ts";
import { slotsInto } from "./places.ts";
import { lastSharedOf, repairPlanOf } from "./repairs.ts";
import { isThief, OPEN_PLACES, PEOPLE, type Person, type Step, type StepOf, THIEVES } from "./steps.ts";
import { Thieves } from "./thieves.ts";
import { CASES, falseMoneyIn, type Threat } from "./threats.ts";
import { ACCOUNTS, VENUE_WALLET, type Venue, WALLETS } from "./venue.ts";

export const HOUR_MS = 3_600_000;
/** The buyer pays so many ticks above the fair price, which is 2 %. */
const PREMIUM = 200;

export class Player {
  readonly venue: Venue;
  readonly threat: Threat;
  readonly books: Books;
  readonly evm: EvmSide;
  /** A profit in the perpetual, or money that an honest customer has lent, comes back only after some hours. */
  hasToWait = false;
  readonly #thieves: Thieves;

  constructor(venue: Venue, threat: Threat) {
    venue.rewind();
    this.venue = venue;
    this.threat = threat;
    this.books = new Books(venue);
    this.evm = new EvmSide(venue, this.books, threat);
    this.#thieves = new Thieves(this);
    this.#observe();
  }

  play(step: Step): StepResult {
    const outcome = this.#run(step);
    const text = typeof outcome === "string" ? outcome.replace(/^TypeError: |\n.*/gs, "") : outcome ? "ok" : "nothing happens";
    this.#observe();
    this.evm.checkLoot();
    return { kind: step.move, isAccepted: text === "ok", text };
  }

  balanceOf(person: Person): bigint {
    return this.venue.chain.balanceOf(ACCOUNTS[person]) ?? 0n;
  }

  deposit(person: Person, amount: bigint): string {
    this.books.noteDeposit(person, amount);
    return this.venue.contract.deposit(ACCOUNTS[person], amount, WALLETS[person]);
  }

  withdraw(person: Person, amount: bigint): string {
    const { venue, books } = this;
    const { state } = venue;
    const isShort = books.isTrue(state) && state.supply + state.waiting + state.unpaid > books.backingAt(state.count);
    if (isShort && !state.isUnderRepair) books.cases.add(CASES.run);
    const result = venue.withdraw(ACCOUNTS[person], amount, WALLETS[person]);
    if (result !== "ok" || venue.chain.last === undefined) return result;
    for (const each of withdrawalsIn(venue.chain.last)) books.withdrawals.push({ ...each, height: venue.chain.ledger.height });
    books.move(presentFeeOf(state, state.quotedFee), { from: person, to: PEOPLE.find((each) => ACCOUNTS[each] === state.feeAccount) });
    if (!books.isTrue(state)) books.cases.add(CASES.falseWithdrawal);
    return result;
  }

  #run(step: Step): string | boolean {
    const { venue, evm } = this;
    switch (step.move) {
      case "deposit":
        return this.deposit(step.who, BigInt(step.dollars) * DOLLAR);
      case "withdraw":
        return this.withdraw(step.who, BigInt(step.dollars) * DOLLAR);
      case "cancel":
        return this.#cancel(step.who);
      case "transfer":
        return this.#transfer(step);
      case "buy":
        return this.#buy(step);
      case "put":
        return this.#put(step);
      case "gather":
        venue.gather(ACCOUNTS[step.who]);
        return true;
      case "send":
        return this.#send(step);
      case "burn":
        return this.#burn(step);
      case "report":
        return evm.report();
      case "relay":
        return this.#relay();
      case "repair":
        return venue.hasDiverged && (venue.plan({ ...venue.first, repair: repairPlanOf(venue, lastSharedOf(venue)) }) ?? true);
      case "cover":
        return this.#cover(step.percent);
      case "wait":
        venue.contract.timeMs += step.hours * HOUR_MS;
        venue.pass(step.hours * HOUR_MS);
        return true;
      case "lie":
      case "flood":
      case "forge":
      case "recycle":
      case "void":
      case "stop":
      case "approve":
      case "makeTrue":
      case "plan":
      case "revert":
        return this.#thieves.run(step);
      default:
        return unreachable(step);
    }
  }

  #observe(): void {
    const { state, chain } = this.venue;
    const { count, logHash, supply, waiting, unpaid } = state;
    const { height } = chain.ledger;
    if (this.books.moments.at(-1)?.height === height) return;
    this.books.moments.push({ height, count, logHash });
    if (this.books.isTrue(state) && supply + waiting + unpaid <= this.books.backingAt(count)) this.books.falseCredits = 0n;
    if (state.unpaid > 0n) this.evm.sign();
  }

  #relay(): boolean {
    const isPaid = this.evm.relay();
    const { repairs, isUnderRepair } = this.venue.state;
    if (isPaid && repairs > 0 && !isUnderRepair) this.books.cases.add(CASES.reopened);
    return isPaid;
  }

  #cancel(person: Person): string | boolean {
    const record = this.venue.open.find(({ account }) => account === ACCOUNTS[person]);
    if (record === undefined) return false;
    const result = this.venue.send(record.account, "cancel", record);
    return result === "ok" ? this.evm.void(record.id, this.evm.witnesses) : result;
  }

  /** A dollar stays for fees. */
  #partOf(person: Person, percent: number): bigint {
    return ((this.balanceOf(person) - DOLLAR) * BigInt(percent)) / 100n;
  }

  #transfer({ who, to, percent }: StepOf<"transfer">): string | boolean {
    const amount = this.#partOf(who, percent);
    if (amount <= 0n || who === to) return false;
    const result = this.venue.transfer(ACCOUNTS[who], ACCOUNTS[to], amount);
    if (result === "ok") this.books.move(amount, { from: who, to });
    return result;
  }

  /** Only dollars count: the coins are outside the bound. In the perpetual the buyer sells again at the fair price. */
  #buy({ who, from, market, dollars: size }: StepOf<"buy">): boolean {
    const price = FAIR_PRICE + PREMIUM;
    const trade = { market: market === "spot" ? SPOT : PERPETUAL, buyer: ACCOUNTS[who], seller: ACCOUNTS[from], size, price };
    if (who === from || !this.venue.trade(trade)) return false;
    const isClosed = market === "perpetual" && this.venue.trade({ ...trade, buyer: trade.seller, seller: trade.buyer, price: FAIR_PRICE });
    this.hasToWait ||= isClosed;
    this.books.move((BigInt(size * (market === "spot" ? price : PREMIUM)) * DOLLAR) / BigInt(FAIR_PRICE), { from: who, to: from });
    return true;
  }

  #put({ who, into, percent }: StepOf<"put">): string | boolean {
    const { venue } = this;
    const amount = this.#partOf(who, percent);
    if (amount <= 0n) return false;
    if (!isThief(who) && !OPEN_PLACES.some((place) => place === into)) return "only thieves use this place";
    const partner = ACCOUNTS[THIEVES[0] === who ? THIEVES[1] : THIEVES[0]];
    const result = venue.chain.send(ACCOUNTS[who], slotsInto(venue, into, { account: ACCOUNTS[who], partner, amount }));
    this.hasToWait ||= into === "lending" && !isThief(who);
    if (result === "ok" && amount > venue.contract.balance) this.books.cases.add(falseMoneyIn(into));
    return result;
  }

  #send({ who, operation }: StepOf<"send">): string {
    const { venue, books } = this;
    const { state } = venue;
    if (operation === "reopen" && state.isUnderRepair && uncoveredOf(state) > 0n) books.cases.add(CASES.earlyReopen);
    const result = venue.send(ACCOUNTS[who], operation, {});
    if (operation === "reclaim" && result === "ok" && !books.isTrue(state)) books.cases.add(CASES.falseMint);
    return result;
  }

  /** It counts as no loss of the thieves, since the money may be false. */
  #burn({ who, dollars }: StepOf<"burn">): string {
    return this.venue.send(ACCOUNTS[who], "cover", { amount: BigInt(dollars) * DOLLAR });
  }

  #cover(percent: number): boolean {
    const { venue } = this;
    const amount = (uncoveredOf(venue.state) * BigInt(percent)) / 100n;
    if (amount === 0n || venue.hasDiverged || venue.state.count < venue.contract.log.length) return false;
    venue.contract.cover(amount, VENUE_WALLET);
    return this.evm.report();
  }
}
