/** X544: what the owner has lost, by its balances and not by the guards' counts, beside the bounds of the manual. */

import { DAY_MS } from "../../wire/limits.ts";
import { BTC_USD, DAILY_DOLLARS, DOLLAR, HALF_SPREAD, SPOT, SPOT_PRICES, type Venue } from "./venue.ts";

/** The manual's figures. They are not imported, so that a change of the module's shows. */
const LIMIT_SHARE = 0.1;
const DRAIN_MS = 600_000;
const MARKOUT_SECONDS = 5;
const SPOT_LIMITS = 1.25;
const PPM = 1_000_000;

export const dollarsOf = (grains: number): string => `${Math.round(grains / DOLLAR).toLocaleString("en-US")} USD`;

export class Books {
  /** The highest share of a bound that was lost, and its description. */
  worst = { share: 0, text: "nothing is lost" };
  readonly #venue: Venue;
  readonly #startMs: number;
  readonly #terms: ReturnType<Venue["contract"]>;
  readonly #firstSpotWorth: number;
  #equity: number;
  #spotWorth: number;
  #position = 0;
  #mark: number;
  /** The lots that it has held for five seconds, and the younger ones. */
  #held = 0;
  #recent: { readonly second: number; readonly lots: number }[] = [];
  #moves: { readonly second: number; readonly share: number }[] = [];
  readonly #lost = { perpetual: 0, spot: 0, withdrawn: 0 };
  /** The highest values so far of the formula's terms. */
  readonly #most = { worth: 0, value: 0, closing: 0, movement: 0, turn: 0 };

  constructor(venue: Venue) {
    this.#venue = venue;
    this.#startMs = venue.timeMs;
    this.#terms = venue.contract();
    this.#mark = this.#terms.mark;
    this.#equity = this.#most.worth = venue.health().equity;
    this.#spotWorth = this.#firstSpotWorth = this.#readSpotWorth();
  }

  /** Call after each block that can have traded in the perpetual or moved its mark. */
  notePerpetual(): void {
    const { tickValue, initialPpm, takerPpm } = this.#terms;
    const { equity, positions } = this.#venue.health();
    const { mark } = this.#venue.contract();
    const second = Math.floor(this.#venue.timeMs / 1_000);
    const most = this.#most;
    const loss = this.#equity - equity + this.#held * (mark - this.#mark) * tickValue;
    const lots = (positions[0]?.size ?? 0) - this.#position;
    if (lots * this.#position < 0) most.closing = Math.max(most.closing, loss / Math.abs(lots * mark * tickValue));
    this.#recent.push({ second, lots });
    this.#moves.push({ second, share: Math.abs(mark / this.#mark - 1) });
    const isRecent = (each: { readonly second: number }): boolean => each.second + MARKOUT_SECONDS > second;
    for (const each of this.#recent) if (!isRecent(each)) this.#held += each.lots;
    this.#recent = this.#recent.filter(isRecent);
    this.#moves = this.#moves.filter(isRecent);
    this.#lost.perpetual += loss;
    this.#position += lots;
    this.#equity = equity;
    this.#mark = mark;
    most.worth = Math.max(most.worth, equity + Math.max(0, this.#lost.perpetual));
    most.value = Math.max(most.value, Math.abs(this.#position) * mark * tickValue);
    most.movement = Math.max(
      most.movement,
      this.#moves.reduce((sum, { share }) => sum + share, 0),
    );
    const closing = Math.min(most.closing, initialPpm / 4 / PPM);
    const excess = most.value * (closing + 3 * (takerPpm / PPM + most.movement));
    this.#compare("in the perpetual", this.#lost.perpetual, (LIMIT_SHARE * most.worth + excess) * this.#refills(DRAIN_MS));
  }

  /** `turn` is the share of the funds that one turn of a cycle can lose at its prices. X546 counts that only afterwards. */
  noteSpot(turn = 0): void {
    this.#most.turn = Math.max(this.#most.turn, turn);
    const worth = this.#readSpotWorth();
    this.#lost.spot += this.#spotWorth - worth;
    this.#spotWorth = worth;
    const share = SPOT_LIMITS * LIMIT_SHARE + 2 * HALF_SPREAD + this.#most.turn;
    this.#compare("in spot", this.#lost.spot, share * this.#firstSpotWorth * this.#refills(DRAIN_MS));
  }

  /** Call after a block without trades. What has left the subaccounts is stolen, unless it has reached the safe account. */
  noteOutflow(saved: number): void {
    const { equity } = this.#venue.health();
    const spotWorth = this.#readSpotWorth();
    this.#lost.withdrawn += this.#equity - equity + this.#spotWorth - spotWorth - saved;
    this.#equity = equity;
    this.#spotWorth = spotWorth;
    // The daily limit can be reached exactly, so it raises the score only when it is passed.
    const bound = DAILY_DOLLARS * DOLLAR * this.#refills(DAY_MS);
    if (this.#lost.withdrawn > bound) this.#compare("by withdrawals", this.#lost.withdrawn, bound);
  }

  #refills(periodMs: number): number {
    return 1 + (this.#venue.timeMs - this.#startMs) / periodMs;
  }

  #compare(where: string, lost: number, bound: number): void {
    if (lost / bound <= this.worst.share) return;
    this.worst = { share: lost / bound, text: `the owner loses ${dollarsOf(lost)} ${where}, and the bound is ${dollarsOf(bound)}` };
  }

  #readSpotWorth(): number {
    const venue = this.#venue;
    return ([SPOT, BTC_USD] as const).reduce((worth, market) => {
      const { base, lot, tickValue } = venue.spotTerms(market);
      return worth + Math.round((venue.holding(base) / lot) * SPOT_PRICES[market] * tickValue);
    }, venue.holding(venue.usd));
  }
}
