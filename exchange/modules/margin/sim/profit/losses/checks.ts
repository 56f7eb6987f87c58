/** X482 to X485: the checks that run after every block. */

import { lending } from "../../../../lending/api.ts";
import { BTC, DOLLAR, ETH } from "../../fixture.ts";
import type { Block } from "../chain.ts";
import { figure } from "../steps.ts";
import { checkDeficit } from "./deficit.ts";
import { type Change, labelOf, Observer } from "./observer.ts";
import { SegregationCheck } from "./segregation.ts";
import type { Terms, Venue } from "./venue.ts";
import { Verdict } from "./verdict.ts";

/** Nobody can borrow beyond nine tenths. */
const NEAR_SHARE = 0.85;

export class Checks {
  readonly verdict = new Verdict();
  readonly observer: Observer;
  readonly #venue: Venue;
  readonly #terms: Terms;
  readonly #segregation: SegregationCheck | undefined;
  /** A fund has got series, whose marks then move its equity. */
  #hasFundSeries = false;
  #hasPosted = false;

  constructor(venue: Venue, terms: Terms) {
    this.#venue = venue;
    this.#terms = terms;
    this.observer = new Observer(venue);
    this.#segregation = terms.margin === "segregated" ? new SegregationCheck(venue, this.observer, this.verdict) : undefined;
  }

  afterBlock(block: Block, senders: readonly string[]): void {
    const { observer, verdict } = this;
    const change = observer.follow(block, senders);
    const { after, events } = change;
    this.#hasFundSeries ||= events.some(({ why, market }) => why === "bankrupt" && !after.perpetuals.has(market as number));
    this.#hasPosted ||= events.some(({ name }) => name === "posted");
    if (!this.#hasFundSeries) checkDeficit(change, { observer, verdict, truePrices: this.#venue.prices });
    if (this.#hasPosted) this.#checkPool(change);
    this.#segregation?.afterBlock(change);
    if (this.#venue.hasChoices && after.accounts !== change.before.accounts) this.#checkApart(change);
    if (block.codes.some((code) => code === "otherProduct" || code === "subaccountInUse")) verdict.cases.add("refusal of a second product");
  }

  /** X483: the pool's cash is what lenders have supplied and earned, less what they have paid for collateral. */
  #checkPool({ before, after, events }: Change): void {
    const { verdict } = this;
    const { cash = 0, debts = 0 } = this.#venue.chain.query(lending, "pools", {}).pools[0] ?? {};
    if (debts > 0) verdict.cases.add("debt");
    if (debts > 0 && debts > NEAR_SHARE * cash) verdict.cases.add("debt near the whole pool");
    if (events.some(({ name }) => name === "collateralSeized")) verdict.cases.add("seizure of collateral");
    const hasFallen = (after.perpetuals.get(BTC)?.mark ?? 0) < (before.perpetuals.get(BTC)?.mark ?? 0);
    if (cash <= 0 && hasFallen && [...before.accounts.values()].some(({ collateralLots }) => collateralLots > 0))
      verdict.cases.add("falling collateral and an empty pool");
    if (debts <= cash) return;
    const excess = (debts - cash) / DOLLAR;
    verdict.violate("pool", excess, `debts exceed the pool of ${figure(cash / DOLLAR)} by ${excess < 1 ? excess : figure(excess)}`);
  }

  /** X485: neither an isolated contract nor, under segregated margin, a product shares an account. */
  #checkApart({ after, events }: Change): void {
    const { margin, isIsolated } = this.#terms;
    if (isIsolated && events.some(({ why, market }) => why === "bankrupt" && market === ETH))
      this.verdict.cases.add("bankruptcy in an isolated contract");
    for (const [holder, { perpetuals, seriesCount, collateralLots }] of after.accounts) {
      if (isIsolated && perpetuals.has(ETH) && perpetuals.size + seriesCount > 1)
        this.verdict.violate("apart", 0, `${labelOf(holder)} holds the isolated contract beside another position`);
      if (margin === "segregated" && Math.sign(perpetuals.size) + Math.sign(seriesCount) + Math.sign(collateralLots) > 1)
        this.verdict.violate("apart", 0, `${labelOf(holder)} holds two products`);
    }
  }
}
