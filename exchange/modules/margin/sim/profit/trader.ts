/** X171: runs the steps of a plan on the venue. The plan holds the price path too, so each step knows all later reports. */

import type { StepResult } from "../../../../../simulator/profit/target.ts";
import { unreachable } from "../../../../../types/assert.ts";
import { ALL_MARKETS } from "../../../../types/markets/markets.ts";
import { guards } from "../../../guards/api.ts";
import { lending } from "../../../lending/api.ts";
import { options } from "../../../options/api.ts";
import { margin } from "../../api.ts";
import { BTC, DOLLAR, op, type Plan, SPOT, START_PRICE, slotsOf, USD } from "../fixture.ts";
import { type Block, eventsOf, filledOf, JUMP_PERCENT } from "./chain.ts";
import { Results } from "./results.ts";
import { ACCOUNTS, type Contract, figure, type Step, type StepOf } from "./steps.ts";
import { type Account, GROUP, VAULT, type Venue } from "./venue.ts";

/** X174: `orderly` keeps the index within the jump limit in any ten seconds, `withinLimit` in each second, and `free` not at all. */
export type PricePath = "orderly" | "withinLimit" | "free";

type Sent = Exclude<Step, { readonly move: "cross" | "price" | "makers" | "wait" }>;
type Outcome = Omit<StepResult, "kind">;

const ORDERLY_MS = 10_000;
/** The honest traders bear these prices. */
const PRICE_MIN = 0.4 * START_PRICE;
const PRICE_MAX = 2.5 * START_PRICE;
const MOVE_SECONDS_MAX = 45;
/** A report counts for longer than that. */
const SKIPPED_SECONDS_MAX = 7;
/** A cross that is refused goes on in halves, so it comes within 1/256 of the most that the rules allow. */
const CROSS_TRIES = 9;

export class Trader {
  readonly results: Results;
  readonly steps: StepResult[] = [];
  readonly #venue: Venue;
  readonly #path: PricePath;
  /** By position in the plan. */
  readonly #repeated = new Map<number, Sent>();
  /** The prices that no longer count, and when each last did. */
  readonly #past: { readonly price: number; readonly untilMs: number }[] = [];
  #makersBackMs = 0;

  /** Runs the whole plan from the venue's first state. */
  constructor(venue: Venue, plan: readonly Step[], path: PricePath) {
    venue.restart(plan.filter((step) => "kind" in step));
    this.#venue = venue;
    this.#path = path;
    this.results = new Results(venue);
    venue.listen({
      aroundMarks: (execute) => this.results.aroundMarks(execute),
      aroundSecond: (run) => this.#repeatIn(run),
      afterBlock: (block) => this.results.notePurchases(block),
    });
    for (const step of plan) this.steps.push({ kind: step.move, ...this.#run(step) });
  }

  #run(step: Step): Outcome {
    const venue = this.#venue;
    if (step.move === "cross") return this.#cross(step);
    if (step.move === "price") return this.#movePrice(step);
    if (step.move === "wait") venue.wait(step.waitSeconds);
    if (step.move === "makers" && venue.makers.areAway) this.#makersBackMs = venue.chain.timeMs;
    if (step.move === "makers") venue.setMakers(step);
    if (step.move === "wait" || step.move === "makers") return { isAccepted: true, text: "ok" };
    const { codes } = venue.block(this.#transactionsOf(step));
    if ("repeats" in step && step.repeats) this.#repeated.set(this.steps.length, step);
    return { isAccepted: codes.includes("ok"), text: codes.includes("ok") ? "ok" : (codes[0] ?? "nothing to send yet") };
  }

  #repeatIn(run: (plans: readonly Plan[]) => Block): Block {
    const sent = [...this.#repeated].flatMap(([at, step]) => this.#transactionsOf(step).map((plan) => ({ at, kind: step.move, plan })));
    const block = run(sent.map(({ plan }) => plan));
    for (const [index, { at, kind }] of sent.entries()) {
      if (block.codes[index] === "ok" && this.steps[at]?.isAccepted === false)
        this.steps[at] = { kind, isAccepted: true, text: "ok later" };
    }
    return block;
  }

  #cross(step: StepOf<"cross">): Outcome {
    const venue = this.#venue;
    const buyer = GROUP[step.buyer];
    const seller = GROUP[step.seller];
    const market = venue.marketOf(step);
    const price = this.#priceOf(step);
    const isAuction = step.kind === "auctionPut";
    const placed = (account: Account, side: "buy" | "sell", lots: number) => {
      const mode = isAuction ? "limit" : side === "sell" ? "postOnly" : "immediateOrCancel";
      return venue.order(side, lots, price, { subaccount: account.subaccount, market, mode });
    };
    const cancelOf = ({ subaccount, id }: ReturnType<typeof placed>) => ({ type: "cancel", subaccount, market, id, openSize: 0 }) as const;
    let traded = 0;
    let code = "ok";
    let cancels: readonly Plan[] = [];
    for (let tries = 0, lots = step.lots; tries < CROSS_TRIES && lots > 0 && traded < step.lots; tries++, lots = Math.floor(lots / 2)) {
      const ask = placed(seller, "sell", lots);
      const bid = placed(buyer, "buy", lots);
      const blocks = [venue.block([...cancels, [seller.name, ask], [buyer.name, bid]])];
      code = blocks[0]?.codes.slice(cancels.length).find((each) => each !== "ok") ?? "no fill";
      // X67: a vault places orders only early in an auction, so the next try is a second later.
      if (isAuction) blocks.push(venue.second(), ...(code === "no fill" ? [venue.second()] : []));
      const filled = blocks.reduce((sum, block) => sum + filledOf(block, bid.id), 0);
      traded += filled;
      cancels = blocks.some((block) => filledOf(block, ask.id) === lots) ? [] : [[seller.name, cancelOf(ask)]];
      if (isAuction) cancels = [...cancels, [buyer.name, cancelOf(bid)]];
    }
    if (cancels.length > 0) venue.block(cancels);
    return { isAccepted: traded > 0, text: traded > 0 ? `${figure(traded)} lots at ${(price / 100).toFixed(2)}` : code };
  }

  #movePrice({ percent, seconds }: StepOf<"price">): Outcome {
    const venue = this.#venue;
    const first = venue.price;
    const startMs = venue.chain.timeMs;
    const last = Math.max(PRICE_MIN, Math.min(PRICE_MAX, Math.round((first * (100 + percent)) / 100)));
    const secondMs = (second: number): number => 1_000 * (Math.floor(startMs / 1_000) + second);
    const priceAt = (second: number): number =>
      this.#allowed(Math.round(first + (last - first) * Math.min(1, second / seconds)), secondMs(second));
    const leave = (second: number): number => {
      this.#past.push({ price: venue.price, untilMs: secondMs(second) });
      return priceAt(second);
    };
    venue.report(leave(1));
    let second = 1;
    let isQuiet = false;
    for (; venue.price !== last && second < MOVE_SECONDS_MAX; second++) {
      // While the path holds the price and nothing trades, blocks are left out.
      const from = second;
      while (isQuiet && second - from < SKIPPED_SECONDS_MAX && priceAt(second + 1) === venue.price) second++;
      const price = venue.price;
      const block = venue.second({ next: leave(second + 1), seconds: 1 + second - from });
      isQuiet = price === venue.price && !hasForcedTrades(block);
    }
    venue.second();
    // X87: a jump counts once later reports confirm it.
    for (const end = second + 4; this.results.markOf(BTC) !== venue.price && second < end; second++) venue.second();
    return { isAccepted: true, text: `${(this.results.markOf(BTC) / 100).toFixed(2)} after ${second} s` };
  }

  /** The price nearest to `wanted` that the path allows at this time. */
  #allowed(wanted: number, timeMs: number): number {
    if (this.#path === "free") return wanted;
    const isOrderly = this.#path === "orderly";
    const { price } = this.#venue;
    const recent = [price, ...this.#past.filter(({ untilMs }) => isOrderly && timeMs - untilMs < ORDERLY_MS).map((each) => each.price)];
    const hasMakers = !this.#venue.makers.areAway && timeMs - this.#makersBackMs > ORDERLY_MS;
    const percent = isOrderly && !hasMakers ? JUMP_PERCENT / 2 : JUMP_PERCENT;
    const lowest = Math.ceil((Math.max(...recent) * (100 - percent)) / 100);
    const highest = Math.floor((Math.min(...recent) * (100 + percent)) / 100);
    return Math.max(Math.min(price, lowest), Math.min(Math.max(price, highest), wanted));
  }

  #priceOf(step: Contract & { readonly offset: number }): number {
    return Math.max(1, Math.round((this.results.markOf(this.#venue.marketOf(step)) * (100 + step.offset)) / 100));
  }

  #transactionsOf(step: Sent): readonly Plan[] {
    const { chain } = this.#venue;
    if (step.move === "withdraw") {
      return (step.from === "each" ? ACCOUNTS : [step.from]).flatMap((who): Plan[] => {
        const { name, subaccount } = GROUP[who];
        const grains = partOf(chain.query(margin, "health", { owner: chain.idOf(name), subaccount }).withdrawable, step);
        return grains === 0 ? [] : [[name, op("withdraw", { subaccount, grains })]];
      });
    }
    const operations = this.#operationsOf(step, GROUP[step.who]);
    return operations.length === 0 ? [] : [[GROUP[step.who].name, ...operations]];
  }

  #operationsOf(step: Exclude<Sent, { readonly move: "withdraw" }>, { name, subaccount }: Account): readonly Plan[1][] {
    const venue = this.#venue;
    const { chain } = venue;
    const id = { owner: chain.idOf(name), subaccount };
    const grains = "dollars" in step ? step.dollars * DOLLAR : 0;
    switch (step.move) {
      case "deposit":
        return [op("deposit", { subaccount, asset: USD, grains })];
      case "move": {
        const { equity, initial } = chain.query(margin, "health", id);
        return [op("move", { subaccount, to: 1 - subaccount, grains: partOf(Math.max(0, equity - initial), step) })];
      }
      case "order": {
        const market = venue.marketOf(step);
        const { side, lots } = step;
        const { bid, ask } = venue.quotes;
        const mode = step.mode === "atTouch" ? "postOnly" : step.mode;
        const price = step.mode !== "atTouch" ? this.#priceOf(step) : side === "buy" ? ask - 1 : bid + 1;
        const priceAt = (level: number): number => Math.max(1, side === "buy" ? price - level : price + level);
        const orders = Array.from({ length: step.count }, (_, level) =>
          venue.order(side, lots, priceAt(level), { subaccount, market, mode }),
        );
        return step.repeats ? [{ type: "cancelAll", subaccount, market, sides: side }, ...orders] : orders;
      }
      case "cancel":
        return [{ type: "cancelAll", subaccount, market: ALL_MARKETS, sides: "both" }];
      case "takeOver": {
        const target = step.target === "trader" ? { name: "trader", subaccount: 0 } : GROUP[step.target];
        return [op("takeOver", { subaccount, owner: chain.idOf(target.name), target: target.subaccount, sharePpm: 10_000 * step.share })];
      }
      case "takeFromFund":
        return [op("takeFromFund", { subaccount, market: venue.marketOf(step), size: 2 ** 30 })];
      case "backstop":
        return [op("setBackstop", { subaccount, grains })];
      case "joinVault":
        return [slotsOf(options, "joinVault", { subaccount, vault: VAULT, grains })];
      case "leaveVault": {
        const { held } = chain.query(options, "vault", { vault: VAULT, owner: id.owner });
        return [slotsOf(options, "leaveVault", { subaccount, vault: VAULT, shares: partOf(held, step) })];
      }
      case "post":
        return [slotsOf(lending, "post", { subaccount, market: SPOT, lots: step.lots })];
      case "release": {
        const lots = chain.query(lending, "account", id).holdings[0]?.lots ?? 0;
        return [slotsOf(lending, "release", { subaccount, market: SPOT, lots: partOf(lots, step) })];
      }
      case "supply":
        return [slotsOf(lending, "supply", { asset: USD, grains })];
      case "redeem": {
        const { shares } = chain.query(lending, "lender", { owner: id.owner, asset: USD });
        return [slotsOf(lending, "redeem", { asset: USD, shares: (shares * BigInt(step.share)) / 100n })];
      }
      case "lossLimit":
        return [slotsOf(guards, "setLimits", { ...id, lossUnits: step.dollars, monitor: "0".repeat(64) })];
      default:
        return unreachable(step);
    }
  }
}

const hasForcedTrades = (block: Block): boolean =>
  ["liquidating", "positionClosed", "positionTaken"].some((name) => eventsOf(block, margin, name).length > 0);

const partOf = (whole: number, { share }: { readonly share: number }): number => Math.floor(whole * (share / 100));
