/** X480: runs the steps of a plan on the venue, and then lets everybody leave (X483). */

import type { StepResult } from "../../../../../../simulator/profit/target.ts";
import { unreachable } from "../../../../../../types/assert.ts";
import { lending } from "../../../../lending/api.ts";
import { options } from "../../../../options/api.ts";
import { margin } from "../../../api.ts";
import { BTC, DOLLAR, ETH, op, type Plan, SPOT, START_PRICE, slotsOf, USD } from "../../fixture.ts";
import { type Block, filledOf } from "../chain.ts";
import { figure } from "../steps.ts";
import { Checks } from "./checks.ts";
import { type Holder, hasOnlyCash, labelOf } from "./observer.ts";
import { ACCOUNTS, type Contract, isPerpetual, type Step, type StepOf } from "./steps.ts";
import { cancelAllOf, HELPERS, MARKETS, SAVER_DOLLARS, type Terms, type Venue } from "./venue.ts";
import type { Verdict } from "./verdict.ts";

type Outcome = Omit<StepResult, "kind">;
type Sent = Exclude<Step, { readonly move: "isolate" | "cross" | "prices" | "silence" | "surface" | "wait" }>;

const OK: Outcome = { isAccepted: true, text: "ok" };
const PRICE_MIN = 0.2 * START_PRICE;
const PRICE_MAX = 4 * START_PRICE;
/** X87: a jump that is not far counts after two seconds. */
const CONFIRMING_SECONDS = 2;
/** Liquidations take a block in each second. Later blocks are as far apart as a report lasts. */
const BUSY_SECONDS = 5;
const IDLE_SECONDS = 8;
/** X160: two waiting times release all profit. X42: a minute of grace follows the gap. */
const PROFIT_SECONDS = 9 * 3_600;
const GRACE_SECONDS = 72;
const TAKER_DOLLARS = 200_000;
const SAVER: Holder = { name: "saver", subaccount: 0 };

export class Player {
  readonly results: StepResult[] = [];
  readonly #venue: Venue;
  readonly #checks: Checks;

  /** Runs the whole plan from the venue's first state. */
  constructor(venue: Venue, terms: Terms, plan: readonly Step[]) {
    venue.restart(plan.filter((step) => "kind" in step));
    this.#venue = venue;
    this.#checks = new Checks(venue, terms);
    venue.listen((block, senders) => this.#checks.afterBlock(block, senders));
    for (const step of plan) this.results.push({ kind: step.move, ...this.#run(step) });
    this.#leave();
  }

  get verdict(): Verdict {
    return this.#checks.verdict;
  }

  #run(step: Step): Outcome {
    const venue = this.#venue;
    switch (step.move) {
      case "isolate":
        return venue.hasChoices ? OK : { isAccepted: false, text: "not at this revision" };
      case "cross":
        return this.#cross(step);
      case "prices":
        return this.#movePrices(step);
      case "silence":
        venue.silent = step.feed === "none" ? 0 : MARKETS[step.feed];
        return this.#pass(IDLE_SECONDS + CONFIRMING_SECONDS);
      case "surface":
        venue.surface = { basis: step.basis, volatility: step.volatility, skew: step.skew };
        return this.#pass(1);
      case "wait":
        return this.#pass(step.waitSeconds);
      default:
        if (step.move === "takeOver" || step.move === "takeFromFund") this.#run({ move: "deposit", who: step.who, dollars: TAKER_DOLLARS });
        return outcomeOf(venue.send(this.#transactionsOf(step)));
    }
  }

  /** Each side sends the lots and then their halves, so what trades comes near the most that the rules allow. */
  #cross(step: StepOf<"cross">): Outcome {
    const venue = this.#venue;
    const market = venue.marketOf(step);
    const price = this.#priceOf(step);
    const isAuction = !isPerpetual(step.kind) && step.expiry === "auction";
    const sizes = halvesOf(step.lots);
    const asks = sizes.map((size) => venue.order("sell", size, price, { market, mode: "postOnly" }));
    const bids = sizes.map((size) => venue.order("buy", size, price, { market, mode: isAuction ? "limit" : "immediateOrCancel" }));
    const deposits = step.dollars === 0 ? [] : [op("deposit", { asset: USD, grains: step.dollars * DOLLAR })];
    const plans: readonly Plan[] = [
      [step.seller, ...deposits, ...asks],
      [step.buyer, ...deposits, ...bids],
    ];
    const blocks = [venue.send(plans), ...(isAuction ? [venue.second(), venue.second()] : [])];
    const lots = bids.reduce((sum, { id }) => sum + blocks.reduce((all, block) => all + filledOf(block, id), 0), 0);
    const cancel = { ...cancelAllOf(0), market };
    if (lots < step.lots) venue.send([step.seller, step.buyer].map((name) => [name, cancel]));
    const code = blocks[0]?.codes.find((each) => each !== "ok") ?? "no fill";
    return { isAccepted: lots > 0, text: lots > 0 ? `${figure(lots)} lots at ${(price / 100).toFixed(2)}` : code };
  }

  #movePrices({ btc, eth, seconds }: StepOf<"prices">): Outcome {
    const venue = this.#venue;
    const first = [...venue.prices];
    for (let second = 1; second <= seconds; second++) {
      for (const [market, price] of first) {
        const wanted = Math.round(price * (1 + ((market === BTC ? btc : eth) / 100) * (second / seconds)));
        venue.prices.set(market, Math.max(PRICE_MIN, Math.min(PRICE_MAX, wanted)));
      }
      venue.second();
    }
    return this.#pass(CONFIRMING_SECONDS);
  }

  /** Afterwards the saver takes all its money out, and pays it in again. */
  #pass(seconds: number): Outcome {
    const venue = this.#venue;
    for (let passed = 0; passed < seconds;) {
      const step = passed < BUSY_SECONDS || this.#needsEverySecond() ? 1 : Math.min(IDLE_SECONDS, seconds - passed);
      venue.second(step);
      passed += step;
    }
    const grains = SAVER_DOLLARS * DOLLAR;
    if (this.#withdrawCash(SAVER, grains)) venue.send([[SAVER.name, op("deposit", { asset: USD, grains })]]);
    const perpetuals = [...this.#checks.observer.state.perpetuals.values()];
    const marks = perpetuals.map(({ name, mark, isLive }) => `${name} ${isLive ? "is" : "waits"} at ${(mark / 100).toFixed(2)}`);
    return { isAccepted: true, text: marks.join(", ") };
  }

  /** Only seconds with a block count for a far jump (X281), and move the marks of series towards a new surface. */
  #needsEverySecond(): boolean {
    const { silent, prices, surface, isSurfaceWrong } = this.#venue;
    const { perpetuals, accounts } = this.#checks.observer.state;
    if ([...perpetuals].some(([market, { mark, isInGrace }]) => market !== silent && !isInGrace && mark !== prices.get(market)))
      return true;
    return isSurfaceWrong && surface.volatility !== 0 && [...accounts.values()].some(({ seriesCount }) => seriesCount > 0);
  }

  /** X483: all profit is released, and everybody else takes what it can. Then each account that held only cash asks for all of it. */
  #leave(): void {
    const venue = this.#venue;
    const { observer } = this.#checks;
    const holders = [...observer.state.accounts.keys()];
    venue.makerLots = 0;
    const endsOf = (subaccount: number) => [
      cancelAllOf(subaccount),
      op("setBackstop", { subaccount, grains: 0 }),
      ...[BTC, ETH].map((market) => op("cancelTrigger", { subaccount, market, id: market })),
    ];
    const traders = [...ACCOUNTS.map((name) => ({ name, subaccount: 0 })), ...HELPERS];
    venue.send([
      ...traders.map(({ name, subaccount }): Plan => [name, ...endsOf(subaccount)]),
      ...this.#transactionsOf({ move: "redeem" }),
    ]);
    const savings = [...observer.state.accounts].filter(([, holdings]) => hasOnlyCash(holdings) && holdings.base > 0);
    venue.second(PROFIT_SECONDS);
    const investors = holders.filter((holder) => !savings.some(([each]) => each === holder));
    const { ledger } = venue.chain;
    // X500: profit waits for that minute even if no contract does.
    const { deadlinesOutlastHalts } = ledger.query("changesAt", ledger.height);
    const isInGrace = (): boolean => deadlinesOutlastHalts || [...observer.state.perpetuals.values()].some((each) => each.isInGrace);
    // The first block brings the reports that were missing.
    for (let passed = 0; passed === 0 || (passed < GRACE_SECONDS && isInGrace()); passed += IDLE_SECONDS) venue.second(IDLE_SECONDS);
    venue.send(investors.flatMap((holder) => this.#withdrawalOf(holder)));
    const { codes } = venue.send(savings.map(([{ name, subaccount }, { base }]) => [name, op("withdraw", { subaccount, grains: base })]));
    for (const [at, [holder, { base }]] of savings.entries()) this.#noteWithdrawal(holder, base, codes[at]);
  }

  #withdrawCash(holder: Holder, grains: number): boolean {
    const [code] = this.#venue.send([[holder.name, op("withdraw", { subaccount: holder.subaccount, grains })]]).codes;
    this.#noteWithdrawal(holder, grains, code);
    return code === "ok";
  }

  #noteWithdrawal(holder: Holder, grains: number, code: string | undefined): void {
    const { verdict } = this;
    verdict.cases.add("cash withdrawn");
    if (verdict.cases.has("seizure of collateral")) verdict.cases.add("cash withdrawn after a seizure");
    if (code === "ok") return;
    verdict.violate(
      "cash",
      grains / DOLLAR,
      `${labelOf(holder)} holds only ${figure(grains / DOLLAR)} of cash, and its withdrawal gets ${code}`,
    );
  }

  /** It also asks for more than the query allows. */
  #withdrawalOf({ name, subaccount }: Holder): readonly Plan[] {
    const { withdrawable } = this.#healthOf(name, subaccount);
    const amounts = [withdrawable, 100_000 * DOLLAR, 1_000 * DOLLAR].filter((grains) => grains > 0);
    return [[name, ...amounts.map((grains) => op("withdraw", { subaccount, grains }))]];
  }

  #transactionsOf(step: Sent): readonly Plan[] {
    const venue = this.#venue;
    const grains = "dollars" in step ? step.dollars * DOLLAR : 0;
    switch (step.move) {
      case "funds":
        return [["venue", ...[BTC, ETH].map((market) => op("giveToFund", { market, grains }))]];
      case "lend":
        return [["lender", slotsOf(lending, "supply", { asset: USD, grains })]];
      case "redeem": {
        const { shares } = venue.chain.query(lending, "lender", { owner: venue.chain.idOf("lender"), asset: USD });
        return [["lender", slotsOf(lending, "redeem", { asset: USD, shares })]];
      }
      case "backstop":
        // An offer covers an isolated contract only while its account has an order there.
        return [BTC, ETH].map((market) => {
          const bid = venue.order("buy", 1_000, PRICE_MIN / 2, { subaccount: market, market, mode: "postOnly" });
          return ["backstop", op("setBackstop", { subaccount: market, grains }), bid];
        });
      case "maker":
        venue.makerLots = step.lots;
        return [["maker", ...[SPOT, BTC, ETH].map(cancelAllOf)]];
      case "settleEarly":
        return [["venue", slotsOf(options, "settleExpiry", { perpetual: BTC, expiryMs: venue.expiryMsOf(step) })]];
      case "withdraw":
        return (step.from === "each" ? ACCOUNTS : [step.from]).flatMap((name) => this.#withdrawalOf({ name, subaccount: 0 }));
      default:
        return [[step.who, ...this.#operationsOf(step, grains)]];
    }
  }

  #operationsOf(step: Extract<Sent, { readonly who: string }>, grains: number): readonly Plan[1][] {
    const venue = this.#venue;
    switch (step.move) {
      case "deposit":
        return [op("deposit", { asset: USD, grains })];
      case "move":
        return halvesOf(2 * Math.max(DOLLAR, this.#healthOf(step.who, 0).equity)).map((each) => op("move", { to: 1, grains: each }));
      case "order":
        return [venue.order(step.side, step.lots, this.#priceOf(step), { market: venue.marketOf(step) })];
      case "stop": {
        const market = MARKETS[step.feed];
        const priceAt = (percent: number): number =>
          Math.round((this.#markOf(market) * (100 + (step.side === "buy" ? percent : -percent))) / 100);
        const terms = { kind: "stop", isReduceOnly: false, triggerPrice: priceAt(3), limit: priceAt(50) } as const;
        return [op("placeTrigger", { id: market, market, side: step.side, size: step.lots, ...terms })];
      }
      case "offer":
        return [op("setBackstop", { grains })];
      case "takeOver": {
        const owners = ACCOUNTS.filter((name) => name !== step.who).map((name) => venue.chain.idOf(name));
        return owners.flatMap((owner) => [1_000_000, 200_000].map((sharePpm) => op("takeOver", { owner, target: 0, sharePpm })));
      }
      case "takeFromFund":
        return [2 ** 30, 20_000].map((size) => op("takeFromFund", { market: venue.marketOf(step), size }));
      case "post":
        return halvesOf(step.lots).map((lots) => slotsOf(lending, "post", { subaccount: 0, market: SPOT, lots }));
      case "release": {
        const { holdings } = venue.chain.query(lending, "account", { owner: venue.chain.idOf(step.who), subaccount: 0 });
        const lots = holdings[0]?.lots ?? 1;
        return [lots, ...halvesOf(lots)].map((each) => slotsOf(lending, "release", { subaccount: 0, market: SPOT, lots: each }));
      }
      default:
        return unreachable(step);
    }
  }

  #healthOf(name: string, subaccount: number) {
    const { chain } = this.#venue;
    return chain.query(margin, "health", { owner: chain.idOf(name), subaccount });
  }

  #markOf(market: number): number {
    const perpetual = this.#checks.observer.state.perpetuals.get(market);
    if (perpetual !== undefined) return perpetual.mark;
    return (
      this.#venue.chain.query(options, "chain", { perpetual: BTC, expiryMs: 0 }).series.find((each) => each.market === market)?.mark ?? 0
    );
  }

  #priceOf(step: Contract & { readonly offset: number }): number {
    return Math.max(1, Math.round((this.#markOf(this.#venue.marketOf(step)) * (100 + step.offset)) / 100));
  }
}

/** A half, a quarter and so on, and the rest. Any part of the whole is a sum of some of them, to within 1/32. */
function halvesOf(whole: number): readonly number[] {
  const halves = [2, 4, 8, 16, 32].map((divisor) => Math.floor(whole / divisor));
  return [...halves, whole - halves.reduce((sum, each) => sum + each)].filter((each) => each > 0);
}

function outcomeOf({ codes, result }: Block): Outcome {
  const isAccepted = result.receipts.some(({ operationCodes }) => operationCodes.includes(0));
  return isAccepted ? OK : { isAccepted, text: codes[0] ?? "nothing to send" };
}
