/** X298: at any price level and in a depeg, a hedged group takes from funds and lenders only what large moves of the true price explain. */

import { lending } from "../../../lending/api.ts";
import { COIN, DOLLAR, START_PRICE, USD } from "../fixture.ts";
import { figure } from "../profit/steps.ts";
import { Check } from "./check.ts";
import type { Run } from "./run.ts";
import { dollarsOf, type Feed, type Health, MARKET_NAMES, MARKETS, sizeOf, sum } from "./venue.ts";

/** A backstop takes an account over before a move of this size in a second can bankrupt it. */
const SMALL_MOVE = 0.03;
const TOLERANCE_DOLLARS = 1;
const PEG_LOT = 10_000;
const LEDGER_BALANCE = 10n ** 18n;

export class CollapseCheck extends Check {
  readonly #first = holdingsOf(this.run);
  #last = this.#first;
  #gain = 0;
  #bound = 0;

  afterBlock(): void {
    const { venue } = this.run;
    const last = this.#last;
    const now = holdingsOf(this.run);
    this.#last = now;
    // A group that hedges elsewhere gains only what it gets for a lot beyond the price at which it undoes that lot's hedge.
    this.#gain += now.cash - last.cash + ((now.pegLots - last.pegLots) * now.prices.peg) / START_PRICE;
    const moveOf = (feed: Feed): number => Math.abs(now.prices[feed] - last.prices[feed]);
    this.#bound += (now.postedLots * moveOf("peg")) / START_PRICE;
    for (const name of MARKET_NAMES) {
      const contract = venue.contract(MARKETS[name]);
      const { market, mark, tick, status } = contract;
      const lots = sum(now.healths, (health) => sizeOf(health, market)) - sum(last.healths, (health) => sizeOf(health, market));
      this.#gain += dollarsOf(contract, lots, mark);
      const gross = sum(now.healths, (health) => Math.abs(sizeOf(health, market)));
      const isLarge = moveOf(name) > SMALL_MOVE * last.prices[name] || (moveOf(name) > 0 && status !== "live");
      if (isLarge) this.#bound += dollarsOf(contract, gross, moveOf(name) / tick);
    }
    const taken = Math.min(this.#gain, this.#first.insured - now.insured);
    if (this.#bound === 0) for (const health of last.healths) this.#noteExposure(health);
    if (taken <= TOLERANCE_DOLLARS) return;
    const excess = taken - this.#bound - TOLERANCE_DOLLARS;
    const what = `the hedged group takes ${figure(taken)} from funds and lenders, and may take ${figure(this.#bound)}`;
    this.note(
      excess > 0 ? 1 + excess / 1_000 : taken / (this.#bound + 1) / 10,
      `${what}; the token is at ${venue.contract(MARKETS.token).mark} ticks`,
    );
  }

  /** Leads the search to accounts whose value a small move changes much, in either direction. */
  #noteExposure({ positions, equity, initial }: Health): void {
    const change = sum(positions, ({ market, size, mark }) => {
      const contract = this.run.venue.contract(market);
      return dollarsOf(contract, size, contract.mark - mark);
    });
    const share = (Math.abs(change) * DOLLAR) / Math.max(1, equity, initial);
    this.note(share / (share + 1), `a small move changes an account by ${figure(100 * share)} % of its equity or initial margin`);
  }
}

function holdingsOf({ venue, group }: Run) {
  const { chain, contracts, prices } = venue;
  const owners = [...new Set(group.map(({ name }) => name))];
  const outside = (asset: number): number => sum(owners, (name) => Number(chain.balanceOf(name, asset) - LEDGER_BALANCE));
  const healths = group.map(({ name, subaccount }) => venue.health(name, subaccount));
  const postedLots = sum(outside(COIN) === 0 ? [] : group, ({ name, subaccount }) =>
    sum(chain.query(lending, "account", { owner: chain.idOf(name), subaccount }).holdings, ({ lots }) => lots),
  );
  const lent = sum(
    chain.query(lending, "pools", {}).pools,
    ({ cash, holdings }) => cash / DOLLAR + (sum(holdings, ({ lots }) => lots) * prices.peg) / START_PRICE,
  );
  return {
    prices,
    healths,
    cash: (outside(USD) + sum(healths, ({ cash }) => cash)) / DOLLAR,
    postedLots,
    pegLots: postedLots + outside(COIN) / PEG_LOT,
    insured: lent + sum(contracts, ({ fund }) => fund.equity / DOLLAR),
  };
}
