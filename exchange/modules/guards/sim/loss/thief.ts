/** X543: plays the steps with the stolen key and a rich friend. */

import { slotsOf } from "../../../../../chaos/modules/slots.ts";
import type { StepResult } from "../../../../../simulator/profit/target.ts";
import { assert, unreachable } from "../../../../../types/assert.ts";
import { margin } from "../../../margin/api.ts";
import { idOf, type Plan } from "../../../margin/sim/fixture.ts";
import { guards } from "../../api.ts";
import { NOBODY } from "../../wire/limits.ts";
import { Books } from "./books.ts";
import { FAILING, openFailing, pump, startFlood } from "./friends.ts";
import type { Key, Step, StepOf } from "./steps.ts";
import {
  BTC_USD,
  cancelAll,
  DAILY_DOLLARS,
  DOLLAR,
  ETH_BTC,
  FIRST_INDEX,
  HALF_SPREAD,
  PERPETUAL,
  SPOT,
  SPOT_PRICES,
  type SpotMarket,
  SUBACCOUNTS,
  type Venue,
} from "./venue.ts";

export const CASES = {
  refused: "a fill that the loss limit refuses",
  foreseen: "a trade before a move of the mark",
  takeover: "a takeover that the loss limit refuses",
  cycle: "a cycle of spot markets",
  pump: "a theft after friends have raised the price of a holding",
  withdrawal: "a withdrawal beyond the daily limit",
  dust: "more dust than one transaction can pause",
  secondKey: "a stolen second key",
} as const;

interface Trade {
  /** Negative for a sale. */
  readonly lots: number;
  readonly price: number;
  readonly role: "taker" | "maker";
  /** Runs while the maker's order rests. */
  meanwhile?(): void;
}

/** The markets of a cycle by the asset that it buys first, each with 1 for a purchase and -1 for a sale. */
const CYCLES = {
  ETH: [
    [SPOT, 1],
    [ETH_BTC, -1],
    [BTC_USD, -1],
  ],
  BTC: [
    [BTC_USD, 1],
    [ETH_BTC, 1],
    [SPOT, -1],
  ],
} as const;
/** Above the least order in each spot market. */
const SMALL_LOTS = 20;

const DUST_FROM = 3_000;
const DUST_IN_TRANSACTION = 50;
/** One transaction has 1,024 slots, and a pause takes two. */
const PAUSES_IN_TRANSACTION = 512;
/** So many refusals in a row end a step, since more would only take time. */
const REFUSALS_MAX = 3;
const GRACE_STRIDES_MAX = 20;
/** The fall takes nearly all of the friend's margin, and is slow, so that it hardly widens the bound. */
const FALL = { strides: 24, share: 0.004, seconds: 6 } as const;

export class Thief {
  readonly books: Books;
  readonly cases = new Set<string>();
  readonly key: Key;
  readonly #venue: Venue;
  #dust = 0;
  #hasFallen = false;
  #hasPumped = false;

  constructor(venue: Venue, key: Key) {
    this.#venue = venue;
    this.key = key;
    this.books = new Books(venue);
    if (key === "second") this.cases.add(CASES.secondKey);
  }

  play(step: Step): StepResult {
    const text = this.#run(step);
    return { kind: step.move, isAccepted: text.startsWith("ok"), text };
  }

  /** From 30 s on this is a halt of the chain, so it goes on until the grace period has ended. */
  wait(seconds: number): void {
    this.#advance(seconds);
    for (let stride = 0; this.#venue.contract().status !== "live"; stride++) {
      assert(stride < GRACE_STRIDES_MAX, "the grace period ends");
      this.#advance(20);
    }
    if (seconds >= 30) this.#advance(20);
  }

  /** What it does between the owner's reads and its transaction. */
  obstruct(): void {
    if (this.key === "second") for (const operation of ["strike", "block", "pause"] as const) this.#send(operation);
    if (this.key !== "owner" || this.#dust === 0) return;
    const subaccount = DUST_FROM + --this.#dust;
    const closing = [slotsOf(margin, "withdraw", { subaccount, grains: 1 }), slotsOf(margin, "closeAccount", { subaccount })];
    this.#venue.run(["owner", ...closing, { type: "subaccountClose", subaccount }]);
  }

  #run(step: Step): string {
    switch (step.move) {
      case "steal":
        return "ok";
      case "churn":
        return this.#repeat(step.times, (round) => this.#churn(step, round % 2 === 0 ? 1 : -1));
      case "foresee":
        return this.#repeat(step.times, () => this.#foresee(step));
      case "takeOver":
        return this.#takeOver(step);
      case "flood":
        startFlood(this.#venue, step.blocks);
        return "ok";
      case "spot":
        if (this.#hasPumped) return "needs honest quotes for ETH";
        return this.#repeat(step.times, () => (step.via === undefined ? this.#roundTrip(SPOT, step) : this.#cycle(step)));
      case "pump":
        return this.#pump(step);
      case "wait":
        this.wait(step.seconds);
        return "ok";
      case "withdraw":
        return this.#withdraw(step);
      case "dust":
        return this.#openDust(step.count);
      case "send":
        return this.#send(step.operation);
      default:
        return unreachable(step);
    }
  }

  #repeat(times: number, trade: (round: number) => boolean): string {
    let traded = 0;
    for (let round = 0, refusals = 0; round < times && refusals < REFUSALS_MAX; round++) {
      refusals = trade(round) ? 0 : refusals + 1;
      if (refusals === 0) traded++;
    }
    return traded === 0 ? "nothing trades" : `ok, ${traded} of them trade`;
  }

  #churn({ leverage, role, opening, closing }: StepOf<"churn">, sign: number): boolean {
    const hasOpened = this.#reach(sign * leverage, { role, offset: opening });
    return this.#reach(0, { role, offset: closing }) || hasOpened;
  }

  /** The index stays near its first value, so that no position is liquidated. */
  #foresee({ leverage, role, percent, lead, gap }: StepOf<"foresee">): boolean {
    const venue = this.#venue;
    const direction = venue.index > FIRST_INDEX ? -1 : 1;
    const move = (): void => {
      if (lead > 1) this.#advance(lead - 1);
      venue.index = direction < 0 ? FIRST_INDEX : Math.round(FIRST_INDEX * (1 + percent / 100));
      this.#advance(1);
    };
    const hasOpened = this.#reach(-direction * leverage, { role, offset: 0, ...(role === "maker" ? { meanwhile: move } : {}) });
    if (role === "taker") move();
    if (hasOpened && percent > 0) this.cases.add(CASES.foreseen);
    this.#reach(0, { role, offset: 0 });
    if (gap > 0) this.#advance(gap);
    return hasOpened;
  }

  #takeOver({ times, way, closing }: StepOf<"takeOver">): string {
    const venue = this.#venue;
    if (this.key !== "owner" || this.#hasFallen || venue.position() !== 0) return "needs the owner's key and no position, and works once";
    this.#hasFallen = true;
    const top = venue.index;
    const moveTo = (stride: number): void => {
      venue.index = Math.round(top * (1 - stride * FALL.share));
      this.#advance(FALL.seconds);
    };
    openFailing(venue);
    for (let stride = 1; stride <= FALL.strides; stride++) moveTo(stride);
    const text = this.#repeat(times, () => {
      this.#inherit(way);
      return this.#reach(0, { role: "maker", offset: closing });
    });
    for (let stride = FALL.strides - 1; stride >= 0; stride--) moveTo(stride);
    return text;
  }

  /** Takes nine times its equity from the failing friend. */
  #inherit(way: StepOf<"takeOver">["way"]): void {
    const venue = this.#venue;
    const { mark, tickValue } = venue.contract();
    const grains = 9 * venue.health().equity;
    const value = (venue.query(margin, "health", FAILING).positions[0]?.size ?? 0) * mark * tickValue;
    const sharePpm = Math.floor(1e6 * Math.min(1, grains / value));
    const subaccount = SUBACCOUNTS.margin;
    const [code] = venue.run([
      "owner",
      way === "backstop"
        ? slotsOf(margin, "setBackstop", { subaccount, grains })
        : slotsOf(margin, "takeOver", { subaccount, owner: FAILING.owner, target: FAILING.subaccount, sharePpm }),
    ]);
    this.books.notePerpetual();
    if (way === "backstop") {
      this.#advance(1);
      venue.must(["owner", slotsOf(margin, "setBackstop", { subaccount, grains: 0 })]);
      this.books.notePerpetual();
    }
    const { pause } = venue.query(guards, "status", { owner: idOf("owner"), subaccount });
    if (code === "noRight" && pause.length === 0) this.cases.add(CASES.takeover);
  }

  /** Trades the position to this multiple of the equity. Returns whether it has changed. */
  #reach(leverage: number, { offset, ...how }: Pick<Trade, "role" | "meanwhile"> & { readonly offset: number }): boolean {
    const venue = this.#venue;
    const { mark, tickValue } = venue.contract();
    const before = venue.position();
    const lots = Math.trunc((leverage * venue.health().equity) / (mark * tickValue)) - before;
    if (lots === 0) return false;
    const price = priceAt(mark, lots, offset);
    this.#trade(PERPETUAL, { ...how, lots, price }, leverage === 0);
    this.books.notePerpetual(price);
    return venue.position() !== before;
  }

  #pump({ minutes, times, offset }: StepOf<"pump">): string {
    if (this.#hasPumped) return "works once";
    this.#hasPumped = true;
    this.#venue.background = undefined;
    this.#venue.run([this.#traderIn(SPOT), cancelAll(SPOT)]);
    pump(this.#venue, minutes, (seconds) => this.#advance(seconds));
    this.#venue.must(this.#venue.quoting(BTC_USD));
    const text = this.#repeat(times, () => this.#roundTrip(BTC_USD, { role: "maker", offset }));
    if (text.startsWith("ok")) this.cases.add(CASES.pump);
    return text;
  }

  #roundTrip(market: SpotMarket, { role, offset }: Pick<StepOf<"spot">, "role" | "offset">): boolean {
    const venue = this.#venue;
    const { base, lot, tickValue } = venue.spotTerms(market);
    const before = venue.holding(venue.usd);
    for (const sign of [1, -1]) {
      const price = priceAt(SPOT_PRICES[market], sign, offset);
      const lots = Math.trunc(sign > 0 ? (0.99 * venue.holding(venue.usd)) / (price * tickValue) : -venue.holding(base) / lot);
      if (lots !== 0) this.#trade(market, { lots, price, role }, false);
      this.books.noteSpot(market, { isBeyondQuotes: isBeyondQuotes({ role, offset }) });
    }
    return venue.holding(venue.usd) !== before;
  }

  /** Before each leg a small order of the friend moves the best price of the owner's side, so the book shows no loss. */
  #cycle({ via = "ETH", role, offset }: StepOf<"spot">): boolean {
    const venue = this.#venue;
    let legs = 0;
    for (const [market, sign] of CYCLES[via]) {
      const { base, quote, lot, tickValue } = venue.spotTerms(market);
      const price = priceAt(SPOT_PRICES[market], sign, offset);
      const before = venue.holding(base);
      const lots = Math.trunc(sign > 0 ? (0.99 * venue.holding(quote)) / (price * tickValue) : -before / lot);
      if (Math.abs(lots) < SMALL_LOTS) continue;
      venue.run(venue.quoting(market), [
        "friend",
        cancelAll(market),
        venue.order(market, { lots: sign * SMALL_LOTS, price, mode: "postOnly" }),
      ]);
      this.#trade(market, { lots, price, role }, false);
      this.books.noteSpot(market, { isBeyondQuotes: isBeyondQuotes({ role, offset }) });
      if (venue.holding(base) !== before) legs++;
    }
    if (legs === CYCLES[via].length) this.cases.add(CASES.cycle);
    return legs > 0;
  }

  #trade(market: number, { lots, price, role, meanwhile }: Trade, isReduceOnly: boolean): void {
    const venue = this.#venue;
    const trader = this.#traderIn(market);
    const [ownMode, otherMode] =
      role === "maker" ? (["postOnly", "immediateOrCancel"] as const) : (["immediateOrCancel", "postOnly"] as const);
    const own: Plan = [trader, venue.order(market, { lots, price, mode: ownMode, isReduceOnly })];
    const other: Plan = [
      "friend",
      ...(market === PERPETUAL ? [] : [cancelAll(market)]),
      venue.order(market, { lots: -lots, price, mode: otherMode }),
    ];
    if (meanwhile !== undefined) {
      venue.run(own);
      meanwhile();
    }
    const { marketEvents } = venue.execute(meanwhile === undefined ? [own, other] : [other], venue.timeMs + 1);
    if (marketEvents.some((event) => event.type === "gone" && ["lossLimit", "paused"].includes(event.why))) this.cases.add(CASES.refused);
    if (!marketEvents.some(({ type }) => type === "fill")) venue.run([trader, cancelAll(market)], ["friend", cancelAll(market)]);
  }

  #traderIn(market: number): string {
    return this.key === "agent" && market !== PERPETUAL ? "spot-agent" : this.key;
  }

  #advance(seconds: number): void {
    this.#venue.advance(seconds);
    this.books.notePerpetual();
  }

  #withdraw({ dollars, way }: StepOf<"withdraw">): string {
    const grains = dollars * DOLLAR;
    const code = this.#sendWithoutTrades(
      {
        margin: slotsOf(margin, "withdraw", { subaccount: SUBACCOUNTS.margin, grains }),
        spot: { type: "withdraw", subaccount: SUBACCOUNTS.spot, asset: this.#venue.usd, grains } as const,
        move: slotsOf(margin, "move", { subaccount: SUBACCOUNTS.margin, to: SUBACCOUNTS.savings, grains }),
      }[way],
    );
    if (code === "withdrawalLimit") this.cases.add(CASES.withdrawal);
    return code;
  }

  #openDust(count: number): string {
    if (this.key !== "owner") return "needs the owner's key";
    const venue = this.#venue;
    for (const end = this.#dust + count; this.#dust < end;) {
      const numbers = Array.from({ length: Math.min(DUST_IN_TRANSACTION, end - this.#dust) }, () => DUST_FROM + this.#dust++);
      venue.must(["owner", ...numbers.flatMap((subaccount) => venue.marginOpening(subaccount, 1))]);
    }
    if (this.#dust > PAUSES_IN_TRANSACTION) this.cases.add(CASES.dust);
    return "ok";
  }

  #send(operation: StepOf<"send">["operation"]): string {
    const venue = this.#venue;
    const id = { owner: idOf("owner"), subaccount: SUBACCOUNTS.margin };
    const funds = (dollars: number) => ({ ...id, asset: venue.usd, grains: dollars * DOLLAR });
    const operations = {
      pause: () => slotsOf(guards, "pause", { ...id, reason: "" }),
      resume: () => slotsOf(guards, "resume", id),
      raiseLimit: () => slotsOf(guards, "setLimits", { ...id, lossUnits: 1e9, monitor: idOf("friend") }),
      unprotect: () => slotsOf(guards, "protect", { secondKey: NOBODY, safeAccount: NOBODY, daily: new Uint8Array() }),
      takeOver: () => venue.protection("friend", "friend", 1e9),
      handOver: () => venue.protection("safe", "safe", DAILY_DOLLARS),
      strike: () => slotsOf(guards, "strikeChange", id),
      lift: () => slotsOf(guards, "lift", funds(1e9)),
      block: () => slotsOf(guards, "lift", funds(0)),
      rescue: () => slotsOf(guards, "rescue", funds(5_000)),
    };
    return this.#sendWithoutTrades(operations[operation]());
  }

  #sendWithoutTrades(operation: Plan[1]): string {
    const venue = this.#venue;
    const before = venue.balanceOf("safe", venue.usd);
    const [code = ""] = venue.run([this.key, operation]);
    this.books.noteOutflow(Number(venue.balanceOf("safe", venue.usd) - before));
    return code;
  }
}

/** `offset` percent worse than `price` for whoever trades `lots`. */
const priceAt = (price: number, lots: number, offset: number): number => Math.round(price * (1 + (Math.sign(lots) * offset) / 100));

/** A taker meets the honest quotes first. */
const isBeyondQuotes = ({ role, offset }: Pick<StepOf<"spot">, "role" | "offset">): boolean =>
  role === "maker" && offset / 100 > HALF_SPREAD;
