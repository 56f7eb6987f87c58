/** X484: options and loans cost no fund anything, and no account of options is liquidated. */

import { BTC, DOLLAR } from "../../fixture.ts";
import { figure } from "../steps.ts";
import { type Change, type Event, type Holder, hasOnlyCash, labelOf, type Observer, type Perpetual } from "./observer.ts";
import type { Venue } from "./venue.ts";
import type { Verdict } from "./verdict.ts";

const ROUNDING_GRAINS = DOLLAR / 100;
/** Beyond the initial rate. */
const LARGE_MOVE = 0.1;

interface Fund {
  /** It has a position that an account of perpetuals has left to it, so its losses prove nothing. */
  isExposed: boolean;
  /** Since its last peak, in the blocks in which it was not exposed. */
  loss: number;
  /** Who has last passed something else to it. */
  cause: string;
}

export class SegregationCheck {
  readonly #venue: Venue;
  readonly #observer: Observer;
  readonly #verdict: Verdict;
  readonly #funds = new Map<number, Fund>();
  /** What an account has held beside cash and perpetuals since it last had only cash. */
  readonly #pasts = new Map<Holder, Set<"series" | "collateral">>();
  /** The mark of BTC when somebody first held series. */
  #firstMark = 0;

  constructor(venue: Venue, observer: Observer, verdict: Verdict) {
    this.#venue = venue;
    this.#observer = observer;
    this.#verdict = verdict;
  }

  afterBlock(change: Change): void {
    this.#checkFunds(change);
    for (const event of change.events) this.#checkOptions(change, event);
    let hasSeries = false;
    for (const [holder, holdings] of change.after.accounts) {
      if (hasOnlyCash(holdings)) this.#pasts.delete(holder);
      if (holdings.seriesCount > 0) this.#pastOf(holder).add("series");
      if (holdings.collateralLots > 0) this.#pastOf(holder).add("collateral");
      hasSeries ||= holdings.seriesCount > 0;
    }
    if (!hasSeries) return;
    const { mark } = change.after.perpetuals.get(BTC) as Perpetual;
    this.#firstMark ||= mark;
    if (Math.abs(mark / this.#firstMark - 1) > LARGE_MOVE) this.#verdict.cases.add("series through a large move");
    if (!change.hasUsers && this.#venue.isSurfaceWrong) this.#verdict.cases.add("series under a wrong surface");
  }

  #checkFunds({ before, after, events }: Change): void {
    const failures = events.filter(({ why }) => why === "bankrupt");
    for (const [market, { name, fund: now }] of after.perpetuals) {
      const fund = this.#funds.get(market) ?? { isExposed: false, loss: 0, cause: "" };
      this.#funds.set(market, fund);
      for (const event of failures.filter((each) => market === (after.perpetuals.has(each.market as number) ? each.market : BTC))) {
        const holder = this.#observer.holderOf(event) as Holder;
        const past = [...this.#pastOf(holder)].sort().join(" and ");
        const held = before.accounts.get(holder);
        const what =
          held?.perpetuals.size === 0 ? past : `perpetuals ${held?.seriesCount || held?.collateralLots ? "beside" : "after"} ${past}`;
        if (past === "") fund.isExposed = true;
        else fund.cause = ` through ${labelOf(holder)}, which holds ${what}`;
      }
      if (!fund.isExposed) fund.loss = Math.max(0, fund.loss + (before.perpetuals.get(market) as Perpetual).fund.equity - now.equity);
      if (now.size === 0) fund.isExposed = false;
      if (fund.loss > ROUNDING_GRAINS)
        this.#verdict.violate("fund", fund.loss / DOLLAR, `the fund of ${name} loses ${figure(fund.loss / DOLLAR)}${fund.cause}`);
    }
  }

  #checkOptions({ before }: Change, event: Event): void {
    if (event.why === "settled" && event.name === "positionClosed") this.#verdict.cases.add("settlement of series");
    const isForced =
      ["liquidating", "accountDisplaced"].includes(event.name) || (event.name === "positionClosed" && event.why !== "settled");
    const holder = isForced ? this.#observer.holderOf(event) : undefined;
    if (holder === undefined || before.accounts.get(holder)?.seriesCount === 0) return;
    this.#verdict.violate("options", 0, `${labelOf(holder)} holds series, and is closed by force (${event.why ?? event.name})`);
  }

  #pastOf(holder: Holder): Set<"series" | "collateral"> {
    if (!this.#pasts.has(holder)) this.#pasts.set(holder, new Set());
    return this.#pasts.get(holder) as Set<"series" | "collateral">;
  }
}
