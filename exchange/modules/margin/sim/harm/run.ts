/** X290, X291: runs a plan block by block, and shows each block to an observer. */

import type { StepResult } from "../../../../../simulator/profit/target.ts";
import { unreachable } from "../../../../../types/assert.ts";
import { lending } from "../../../lending/api.ts";
import { op, type Plan, START_PRICE } from "../fixture.ts";
import type { Outcomes } from "../outcomes/index.ts";
import type { Block } from "../profit/chain.ts";
import { transactionsOf } from "./group.ts";
import { BLOCK_ORDERS_MAX, type GroupStep, OWNERS, type Owner, PHASES, type Step, type StepOf } from "./steps.ts";
import { Trader } from "./trader.ts";
import { dollarsOf, MARKETS, range, sum, TRADERS, type Venue } from "./venue.ts";

type Outcome = Omit<StepResult, "kind">;
export type SentBlock = Block & { readonly plans: readonly Plan[] };

export interface Observer {
  afterBlock(block: SentBlock): void;
  /** While it is true, no block is left out. */
  readonly isWaiting?: boolean;
}

export interface RunOptions {
  /** The group's steps only take their time. */
  readonly isWithoutGroup?: boolean;
  /** X297: prices move by at most 1 % a second, and stay within a range of 10 %. */
  readonly isOrderly?: boolean;
  readonly outcomes?: Outcomes;
}

const BLOCK_MS = 333;
const PRICE_MIN = 40;
const PRICE_MAX = 2 * START_PRICE;
const ORDERLY_STEP = START_PRICE / 100;
const ORDERLY_RANGE = START_PRICE / 10;
/** Longer than the wait of a far jump and its grace period. */
const RECOVERY_MS_MAX = 420_000;
const GRACE_BLOCK_MS = 4_000;
const DONE: Outcome = { isAccepted: true, text: "done" };

export class Run {
  readonly venue: Venue;
  readonly traders: Trader[] = [];
  /** The subaccounts of the owners that the plan names. */
  readonly group: readonly { readonly name: Owner; readonly subaccount: number; readonly slot: number }[];
  readonly results: StepResult[] = [];
  /** The first that `outcomes` has found. */
  violation: string | undefined;
  readonly #plan: readonly Step[];
  readonly #options: RunOptions;
  readonly #repeated: Extract<GroupStep, { readonly when: string }>[] = [];
  readonly #past = { coin: [START_PRICE], token: [START_PRICE], peg: [START_PRICE] };
  #observer: Observer | undefined;
  /** Of the next block. */
  #secondMs: number;
  #phase = 1;
  #isQuiet = false;

  constructor(venue: Venue, plan: readonly Step[], options: RunOptions = {}) {
    venue.restart();
    this.venue = venue;
    this.#plan = plan;
    this.#options = options;
    this.#secondMs = venue.chain.timeMs;
    const owners = new Set<Owner>(["partner", ...plan.flatMap((step) => ("who" in step ? [step.who] : []))]);
    this.group = [...owners].flatMap((name) =>
      range(OWNERS[name].accounts).map((subaccount) => ({ name, subaccount, slot: venue.slotOf(name, subaccount) })),
    );
  }

  /** Runs the steps, the rest of their last second, and so many seconds more. */
  play(seconds: number, observer?: Observer): this {
    this.#observer = observer;
    for (const step of this.#plan) this.results.push({ kind: step.move, ...this.#step(step) });
    this.#advanceTo(0);
    for (let left = seconds * PHASES.length; left > 0; left--) this.block();
    return this;
  }

  /** The resting orders of the group. */
  get groupOrders(): number {
    const { markets, chain } = this.venue;
    return sum(this.group, ({ name, subaccount }) => markets.subaccount({ owner: chain.idOf(name), number: subaccount })?.openOrders ?? 0);
  }

  /** The next block, which ends with these transactions. A block in which nothing can happen is left out. */
  block(last: readonly Plan[] = []): SentBlock | undefined {
    const { venue } = this;
    const phase = PHASES[this.#phase];
    const timeMs = this.#secondMs + BLOCK_MS * this.#phase;
    this.#phase = (this.#phase + 1) % PHASES.length;
    if (this.#phase === 0) this.#secondMs += 1_000;
    const repeated: Plan[] = [];
    for (const step of this.#repeated) {
      const isFull = sum(repeated, (plan) => plan.length - 1) > BLOCK_ORDERS_MAX;
      if (!isFull && (step.when === "always" || step.when === phase)) repeated.push(...transactionsOf(venue, step));
    }
    const quotes = venue.quotes({ refills: phase === "first" });
    const plans = [...repeated, ...quotes, ...(phase === "last" ? venue.reports(timeMs) : []), ...last];
    const isIdle = plans.length === 0 && phase !== "first" && this.#isQuiet && this.#observer?.isWaiting !== true;
    return isIdle && !this.#isAuctionDue(timeMs) ? undefined : this.#execute(plans, timeMs);
  }

  /** Leaving out its block would shift all later auctions, and only in the run without the group. */
  #isAuctionDue(timeMs: number): boolean {
    const auctions = Object.values(MARKETS).flatMap((market) => this.venue.markets.conditions({ market, timeMs })?.auction ?? []);
    return auctions.some(({ atMs }) => atMs <= timeMs);
  }

  #execute(plans: readonly Plan[], timeMs: number): SentBlock {
    const block = { ...this.venue.chain.execute(plans, timeMs), plans };
    this.#isQuiet = block.marketEvents.length === 0;
    this.violation ??= this.#options.outcomes?.follow({ ...block, ledger: this.venue.chain.ledger });
    this.#observer?.afterBlock(block);
    return block;
  }

  /** Says what became of the operations of the last transaction. */
  #send(plans: readonly Plan[]): Outcome {
    const block = this.block(plans);
    if (block === undefined || plans.length === 0) return { isAccepted: false, text: "nothing to do" };
    const text = block.codes.at(-1) ?? "ok";
    const isAccepted = text === "ok" || block.result.receipts.at(-1)?.operationCodes[0] === 0;
    return { isAccepted, text: isAccepted && text !== "ok" ? `some get ${text}` : text };
  }

  #advanceTo(phase: number): void {
    while (this.#phase !== phase) this.block();
  }

  #step(step: Step): Outcome {
    const { venue } = this;
    if ("who" in step) return this.#groupStep(step);
    switch (step.move) {
      case "trader":
        return this.#addTrader(step);
      case "close":
        return this.#send(this.traders.flatMap((trader) => trader.close(step)));
      case "price":
        return this.#movePrice(step);
      case "book":
        venue.books = { ...venue.books, [step.market]: step };
        this.#advanceTo(0);
        this.block();
        return DONE;
      case "auctions":
        return this.#send([
          ["venue", { type: "marketSet", market: MARKETS[step.market], state: "open", batchMs: 1_000 * step.batchSeconds }],
        ]);
      case "cap": {
        const contract = venue.contract(MARKETS[step.market]);
        const capUnits = Math.floor(dollarsOf(contract, contract.openInterest, contract.mark) / 2);
        return this.#send([["guardian", op("lowerCap", { market: contract.market, capUnits })]]);
      }
      case "outage":
        this.#advanceTo(0);
        this.#secondMs += 1_000 * step.outageSeconds;
        this.block();
        this.#recover();
        return DONE;
      case "wait":
        for (let left = step.blocks; left > 0; left--) this.block();
        return DONE;
      default:
        return unreachable(step);
    }
  }

  #groupStep(step: GroupStep): Outcome {
    if ("when" in step && step.when !== "once" && step.when !== "always") this.#advanceTo(PHASES.indexOf(step.when));
    if (this.#options.isWithoutGroup) return this.#send([]);
    const outcome = this.#send(transactionsOf(this.venue, step));
    if ("when" in step && step.when !== "once") this.#repeated.push(step);
    return outcome;
  }

  #addTrader(step: StepOf<"trader">): Outcome {
    const name = TRADERS[this.traders.length];
    if (name === undefined) return { isAccepted: false, text: `at most ${TRADERS.length} traders` };
    const trader = new Trader(this.venue, name, step);
    this.traders.push(trader);
    this.block(trader.open());
    this.block(trader.protect());
    trader.noteStops();
    return trader.positions.length > 0 ? { isAccepted: true, text: name } : { isAccepted: false, text: "no trade" };
  }

  /** Ends with the first block in which the last report can count. */
  #movePrice({ feed, percent, seconds, isAwaited }: StepOf<"price">): Outcome {
    const { venue } = this;
    const { isOrderly } = this.#options;
    const first = venue.prices[feed];
    const past = this.#past[feed];
    const lowest = isOrderly ? Math.max(...past) - ORDERLY_RANGE : PRICE_MIN;
    const highest = isOrderly ? Math.min(...past) + ORDERLY_RANGE : PRICE_MAX;
    const last = Math.max(lowest, Math.min(highest, first * (1 + percent / 100)));
    const count = isOrderly ? Math.max(seconds, Math.ceil(Math.abs(last - first) / ORDERLY_STEP)) : seconds;
    past.push(last);
    for (let second = 1; second <= count; second++) {
      this.#advanceTo(PHASES.length - 1);
      venue.prices = { ...venue.prices, [feed]: Math.round(first * (last / first) ** (second / count)) };
      this.block();
      this.block();
    }
    if (isAwaited) this.#recover();
    return { isAccepted: true, text: (venue.prices[feed] / 100).toFixed(2) };
  }

  /** Lets time pass until all indices count. After the first seconds there are fewer blocks, and the group sends nothing. */
  #recover(): void {
    const { venue } = this;
    const isValid = (): boolean =>
      venue.contracts.every(({ status }) => status === "live") &&
      venue.chain.query(lending, "collateral", {}).assets.every(({ isLive }) => isLive);
    for (let left = 4 * PHASES.length; left > 0 && !isValid(); left--) this.block();
    for (const endMs = this.#secondMs + RECOVERY_MS_MAX; this.#secondMs < endMs && !isValid();) {
      // A far jump counts only the seconds that have a block.
      const isInGrace = venue.contracts.some(({ status }) => status === "grace");
      this.#secondMs += isInGrace ? GRACE_BLOCK_MS : 1_000;
      this.#phase = 1;
      const reports = isInGrace || this.#secondMs % 3_000 === 0 ? venue.reports(this.#secondMs) : [];
      this.#execute([...(isInGrace ? venue.quotes({ refills: true }) : []), ...reports], this.#secondMs);
    }
  }
}
