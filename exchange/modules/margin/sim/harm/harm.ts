/** X297: what an honest trader loses through the group, for each dollar that the group spends. */

import { DOLLAR, SPOT } from "../fixture.ts";
import { figure } from "../profit/steps.ts";
import { type Finding, fillsOf } from "./check.ts";
import { ExitCheck } from "./exits.ts";
import { type Observer, Run, type SentBlock } from "./run.ts";
import { OWNERS, type Step } from "./steps.ts";
import { dollarsOf, MARKET_BUDGETS, SCALE, sum, type Venue } from "./venue.ts";

export const HARM_PER_DOLLAR_MAX = 100;
/** An order at the floor price of gas. */
const OPERATION_DOLLARS = 3e-6;
const CAPITAL_RATE = 0.001;
/** The capital behind a resting order, a trigger or a position. */
const ROW_DOLLARS = 5;
const COST_MIN = 1;
const TAIL_SECONDS = 6;

export function checkHarm(venue: Venue, plan: readonly Step[]): Finding & Pick<Run, "results"> {
  const attacked = measure(new Run(venue, plan, { isOrderly: true }));
  const calm = measure(new Run(venue, plan, { isOrderly: true, isWithoutGroup: true }));
  const { spent, capital, results } = attacked;
  const harms = attacked.equities.map((equity, at) => {
    const differences = [...attacked.lots].map(([second, lots]) => (lots[at] ?? 0) - (calm.lots.get(second)?.[at] ?? lots[at] ?? 0));
    // A trader that got another position, or an earlier exit, has taken another bet.
    const isOtherBet = attacked.opened[at] !== calm.opened[at] || (differences.find((lots) => lots !== 0) ?? 0) < 0;
    const hinderedShare = Math.max(0, 1 - (attacked.copiedLots[at] ?? 0) / (attacked.opened[at] || 1));
    return isOtherBet ? 0 : hinderedShare * ((calm.equities[at] ?? 0) - equity);
  });
  const harm = Math.max(0, ...harms);
  const cost = Math.max(COST_MIN, spent + CAPITAL_RATE * capital);
  const costs = `${spent.toFixed(2)} spent and ${figure(capital)} tied up`;
  const summary = `an honest trader loses ${figure(harm)} for ${costs}, which is ${figure(harm / cost)} for each dollar of cost`;
  // Most plans do no harm at all. They count by how much they hinder an exit.
  const score = Math.max(harm / cost / HARM_PER_DOLLAR_MAX, Math.min(2, attacked.hindrance) / 100);
  return { score, summary, results };
}

function measure(run: Run) {
  const meter = new Meter(run);
  const { traders, results } = run.play(TAIL_SECONDS, meter);
  const { spent, capital, lots, opened, copiedLots, exits } = meter;
  return {
    spent,
    capital,
    lots,
    opened,
    copiedLots,
    results,
    hindrance: exits.worst.score,
    equities: traders.map(({ health }) => health.equity / DOLLAR),
  };
}

class Meter implements Observer {
  /** The most that the group has tied up. */
  capital = 0;
  /** By second, the lots of each honest trader at its end. */
  readonly lots = new Map<number, readonly number[]>();
  /** The most lots that each has had. */
  opened: readonly number[] = [];
  /** The further lots that each would have closed against the group, had the group used up the trades of a real block. */
  readonly copiedLots: number[] = [];
  readonly exits: ExitCheck;
  readonly #run: Run;
  #fees = 0;
  #slippage = 0;

  constructor(run: Run) {
    this.#run = run;
    this.exits = new ExitCheck(run);
  }

  get isWaiting(): boolean {
    return this.exits.isWaiting;
  }

  /** What the group wins does not lower it. */
  get spent(): number {
    return this.#fees + Math.max(0, this.#slippage);
  }

  afterBlock(block: SentBlock): void {
    const { venue, group, traders } = this.#run;
    this.exits.afterBlock(block);
    const lots = traders.map(({ positions }) => sum(positions, ({ size }) => Math.abs(size)));
    this.lots.set(Math.floor(venue.chain.timeMs / 1_000), lots);
    this.opened = lots.map((each, at) => Math.max(each, this.opened[at] ?? 0));
    const fills = fillsOf(block);
    // To use up a real block's trades, each of these needs so many more of the least size.
    const copies = fills.length >= MARKET_BUDGETS.marketTradesMax ? SCALE - 1 : 0;
    for (const { market, buyer, seller, size, price } of fills) {
      for (const party of [buyer, seller]) {
        if (market === SPOT || !group.some(({ slot }) => slot === party.subaccount)) continue;
        const contract = venue.contract(market);
        const leastShare = Math.min(1, venue.markets.parameters.orderUnitsMin / dollarsOf(contract, size, price));
        this.#fees += ((1 + copies * leastShare) * party.fee) / DOLLAR;
        const other = party === buyer ? seller : buyer;
        const at = traders.findIndex(
          ({ name, exitSide }) => venue.slotOf(name) === other.subaccount && (exitSide === "sell") === (other === seller),
        );
        if (at >= 0) this.copiedLots[at] = (this.copiedLots[at] ?? 0) + copies * leastShare * size;
        this.#slippage += dollarsOf(contract, party === buyer ? size : -size, price - contract.mark);
      }
    }
    const operations = sum(block.plans, ([sender, ...sent]) => (sender in OWNERS ? sent.length : 0));
    if (operations === 0) return;
    this.#fees += SCALE * OPERATION_DOLLARS * operations;
    const healths = group.map(({ name, subaccount }) => venue.health(name, subaccount));
    const rows = this.#run.groupOrders + sum(healths, ({ triggers, positions }) => triggers.length + positions.length);
    this.capital = Math.max(this.capital, SCALE * ROW_DOLLARS * rows + sum(healths, ({ initial }) => initial / DOLLAR));
  }
}
