/** X544: what the owner has lost, by its balances and not by the guards' counts, beside the bounds of the manual. */

import { DAY_MS } from "../../wire/limits.ts";
import { BTC_USD, DAILY_DOLLARS, DOLLAR, HALF_SPREAD, SPOT, SPOT_PRICES, type SpotMarket, type Venue } from "./venue.ts";

/** The manual's figures. They are not imported, so that a change of the module's shows. */
const LIMIT_SHARE = 0.1;
const DRAIN_MS = 600_000;
const MARKOUT_SECONDS = 5;
const SPOT_FEE = 0.000_45;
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
  /** The counts are 0 until its first trade in spot, so the time before that refills nothing. */
  #spotStartMs: number | undefined;
  #position = 0;
  #mark: number;
  /** The lots that it has held for five seconds, and the younger ones. */
  #held = 0;
  #recent: { readonly second: number; readonly lots: number }[] = [];
  #moves: { readonly second: number; readonly share: number }[] = [];
  readonly #lost = { perpetual: 0, spot: 0, withdrawn: 0 };
  /** The highest values so far of the formula's terms. */
  readonly #most = { worth: 0, value: 0, closing: 0, movement: 0 };
  /** The spot markets in which it has traded, and the quote assets whose limits the bound allows. */
  readonly #spotMarkets = new Set<SpotMarket>();
  readonly #quoteAssets: Set<number>;

  constructor(venue: Venue) {
    this.#venue = venue;
    this.#startMs = venue.timeMs;
    this.#terms = venue.contract();
    this.#quoteAssets = new Set([venue.usd]);
    this.#mark = this.#terms.mark;
    this.#equity = this.#most.worth = venue.health().equity;
    this.#spotWorth = this.#firstSpotWorth = this.#readSpotWorth();
  }

  /** Call after each block that can have traded in the perpetual or moved its mark. `price` is that of its order, in ticks. */
  notePerpetual(price?: number): void {
    const { tickValue, initialPpm, takerPpm } = this.#terms;
    const { equity, positions } = this.#venue.health();
    const { mark } = this.#venue.contract();
    const second = Math.floor(this.#venue.timeMs / 1_000);
    const most = this.#most;
    const loss = this.#equity - equity + this.#held * (mark - this.#mark) * tickValue;
    const lots = (positions[0]?.size ?? 0) - this.#position;
    if (price !== undefined && lots * this.#position < 0) most.closing = Math.max(most.closing, Math.sign(lots) * (price / mark - 1));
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
    most.worth = Math.max(most.worth, equity);
    most.value = Math.max(most.value, Math.abs(this.#position) * mark * tickValue);
    most.movement = Math.max(
      most.movement,
      this.#moves.reduce((sum, { share }) => sum + share, 0),
    );
    const closing = Math.min(most.closing, initialPpm / 4 / PPM);
    const excess = most.value * (closing + 3 * (takerPpm / PPM + most.movement));
    this.#compare("in the perpetual", this.#lost.perpetual, (LIMIT_SHARE * most.worth + excess) * this.#refills(DRAIN_MS));
  }

  /** Call after each order in spot. The bound is the manual's or less. Only one market has round trips here, so M + 2 legs are uncounted
   *  instead of 3M. A further quote asset adds its limit only after a fill beyond the quotes, since USD counts the rest of a cycle. */
  noteSpot(market: SpotMarket, { isBeyondQuotes }: { readonly isBeyondQuotes: boolean }): void {
    const worth = this.#readSpotWorth();
    if (worth === this.#spotWorth) return;
    this.#spotStartMs ??= this.#venue.timeMs;
    this.#spotMarkets.add(market);
    if (isBeyondQuotes) this.#quoteAssets.add(this.#venue.spotTerms(market).quote);
    this.#lost.spot += this.#spotWorth - worth;
    this.#spotWorth = worth;
    const share = this.#quoteAssets.size * LIMIT_SHARE + (this.#spotMarkets.size + 2) * (HALF_SPREAD + SPOT_FEE);
    this.#compare("in spot", this.#lost.spot, share * this.#firstSpotWorth * this.#refills(DRAIN_MS, this.#spotStartMs));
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

  #refills(periodMs: number, startMs = this.#startMs): number {
    return 1 + (this.#venue.timeMs - startMs) / periodMs;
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
