/** A capped call option on an oracle's index. The writer creates it with the collateral, which is the most that it can pay. At expiry the
 *  holder gets none of it at the strike, all of it at the cap, and a proportional share between. The premium is the Black-Scholes price of
 *  that spread at the writer's volatility. */

import { Account, Amount, blackScholes, Bytes32, caller, cancelTimer, check, get, indexPrice, input, key, now, output } from "./sealstone";
import { outputText, payment, put, refusePayment, setTimer, transfer, U128, Writer } from "./sealstone";

const TIMER_FUEL = 300_000;
const PRICE_DECIMALS = 8;
const PRICE_MAX: u64 = (1 << 53) - 1;

enum Stage { Offered, Sold, Ended }

class Option {
  constructor(
    readonly writer: Account, readonly collateral: Amount, readonly expiryMs: u64, readonly volatilityPpm: u32,
    readonly feed: Bytes32, readonly strike: u64, readonly cap: u64, public stage: i32,
    public holder: Account, public owedToHolder: U128, public owedToWriter: U128,
  ) {}

  static load(): Option {
    const terms = get(key("terms"));
    const prices = get(key("prices"));
    const owed = get(key("owed"));
    return new Option(
      terms.bytes32(), terms.amount(), terms.u64(), terms.u32(),
      prices.bytes32(), prices.u64(), prices.u64(), prices.u8(),
      owed.bytes32(), owed.u128(), owed.u128(),
    );
  }

  save(): void {
    put(key("prices"), new Writer().bytes32(this.feed).u64(this.strike).u64(this.cap).u8(u8(this.stage)));
    put(key("owed"), new Writer().bytes32(this.holder).u128(this.owedToHolder).u128(this.owedToWriter));
  }

  index(): u64 {
    const price = indexPrice(this.feed, PRICE_DECIMALS);
    check(price > 0, "the feed has no valid index");
    return min(price, PRICE_MAX);
  }

  /** The part of the collateral that goes with the excess of one price over another. */
  shareOf(price: u64, below: u64): U128 {
    const width = this.cap - this.strike;
    return this.collateral.units.mulDiv(new U128(price > below ? min(price - below, width) : 0), new U128(width));
  }

  /** One unit more than the share, which is rounded down: the option is never free. */
  premium(): U128 {
    check(this.stage == Stage.Offered && now() < this.expiryMs, "the option is not on offer");
    const index = this.index();
    const remainingMs = this.expiryMs - now();
    const bought = blackScholes(false, index, this.strike, this.volatilityPpm, remainingMs);
    const sold = blackScholes(false, index, this.cap, this.volatilityPpm, remainingMs);
    return this.shareOf(bought, sold) + new U128(1);
  }

  end(payoff: U128): void {
    this.owedToHolder = payoff;
    this.owedToWriter += this.collateral.units - payoff;
    this.stage = Stage.Ended;
    this.save();
    cancelTimer();
  }
}

export function describe(): void {
  refusePayment();
  outputText(`init(feed: symbol, strike: decimal8, cap: decimal8, volatility: decimal6, expiry: time)
quote() -> (premium: amount)
buy() -> (premium: amount)
cancel()
settle()
collect() -> (paid: amount)
status() -> (isSold: bool, hasEnded: bool, holder: account, owedToHolder: amount, owedToWriter: amount)`);
}

export function init(): void {
  const given = input();
  const feed = given.bytes32();
  const strike = given.u64();
  const cap = given.u64();
  const volatilityPpm = given.u64();
  const expiryMs = given.u64();
  check(strike > 0 && cap > strike && cap <= PRICE_MAX, "the cap must be above the strike, and below 90 million");
  check(volatilityPpm > 0 && volatilityPpm <= 10_000_000, "give a volatility above 0 and up to 10, such as 0.6");
  check(expiryMs > now(), "the expiry has passed");
  check(!payment().units.isZero, "pay the collateral");
  put(key("terms"), new Writer().bytes32(caller()).amount(payment()).u64(expiryMs).u32(u32(volatilityPpm)));
  put(key("prices"), new Writer().bytes32(feed).u64(strike).u64(cap));
  Option.load().index();
  check(setTimer(expiryMs, TIMER_FUEL), "the timer cannot be paid for");
}

export function quote(): void {
  refusePayment();
  const option = Option.load();
  output(new Writer().u32(option.collateral.asset).u128(option.premium()));
}

/** The payment is the most that the buyer will pay. The rest comes back at once. */
export function buy(): void {
  const option = Option.load();
  const premium = option.premium();
  const paid = payment();
  check(paid.asset == option.collateral.asset && paid.units >= premium, "pay at least the premium, in the collateral's asset");
  option.stage = Stage.Sold;
  option.holder = caller();
  option.owedToWriter = premium;
  option.save();
  transfer(option.holder, new Amount(paid.asset, paid.units - premium));
  output(new Writer().u32(paid.asset).u128(premium));
}

export function cancel(): void {
  refusePayment();
  const option = Option.load();
  check(caller() == option.writer && option.stage == Stage.Offered, "only the writer may cancel, before the option is sold");
  option.end(new U128());
}

/** If the feed is not valid at expiry, the timer fails, and the first later call with a valid index settles. */
export function settle(): void {
  refusePayment();
  const option = Option.load();
  check(option.stage == Stage.Sold && now() >= option.expiryMs, "only a sold option is settled, at its expiry");
  option.end(option.shareOf(option.index(), option.strike));
}

export function onTimer(): void {
  if (Option.load().stage == Stage.Sold) settle();
}

/** Each side takes its own money, so that a closed account of one cannot block the other. */
export function collect(): void {
  refusePayment();
  const option = Option.load();
  let owed = new U128();
  if (caller() == option.holder) {
    owed += option.owedToHolder;
    option.owedToHolder = new U128();
  }
  if (caller() == option.writer) {
    owed += option.owedToWriter;
    option.owedToWriter = new U128();
  }
  check(!owed.isZero, "nothing is owed to you");
  option.save();
  const paid = new Amount(option.collateral.asset, owed);
  transfer(caller(), paid);
  output(new Writer().amount(paid));
}

export function status(): void {
  refusePayment();
  const option = Option.load();
  const asset = option.collateral.asset;
  const stages = new Writer(128).bool(option.holder != new Bytes32()).bool(option.stage == Stage.Ended);
  output(stages.bytes32(option.holder).u32(asset).u128(option.owedToHolder).u32(asset).u128(option.owedToWriter));
}
