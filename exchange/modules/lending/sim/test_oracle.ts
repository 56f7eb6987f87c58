/** Follows a ledger block by block, checks the invariants, and compares what the hooks did with the model. The model needs the state
 *  before a step. So a step is not compared if something that the model does not know came before it in its block. */

import { activeOf } from "../../../../chaos/modules/reading.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ActiveModule } from "../../../../ledger/modules/interface.ts";
import type { ExecutableBlock, ExecutionResult } from "../../../../types/application.ts";
import { changesOf } from "../../../../types/revisions.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import { SENT_ORDER_ID_FIRST } from "../../../types/markets/markets.ts";
import { findFailure, type Holder, nameOf } from "../../margin/sim/invariants.ts";
import { contractsOf } from "../../margin/sim/product_invariants.ts";
import { eventsOf as marginEventsOf, marginOf, show } from "../../margin/sim/tables.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { venue } from "../../venue/api.ts";
import { lending } from "../api.ts";
import type { LendingLimits } from "../limits.ts";
import { Books, eventsOf, type LendingEvent, type Listing, sum } from "./books.ts";
import { findOverdraft, findViolation } from "./invariants.ts";
import { findGrowthError } from "./mixed_accounts.ts";
import * as model from "./model.ts";

interface Step {
  readonly before: Books;
  readonly after: Books;
  readonly timeMs: number;
  readonly result: ExecutionResult;
  readonly events: readonly LendingEvent[];
}

export interface Chain {
  readonly ledger: Ledger;
  readonly limits: LendingLimits;
}

const PERIOD_EVENTS = ["interestCharged", "shortfallCovered", "poolBelowZero", "redeemed"];

export class LendingTestOracle {
  /** After the last block. */
  books: Books | undefined;
  /** By name, how many events the model has confirmed. */
  readonly compared = new Map<string, number>();
  readonly #chain: Chain;
  #wasWaiting = false;
  #wasSegregated = false;
  #second = 0;

  constructor(chain: Chain) {
    this.#chain = chain;
  }

  /** Call it after the ledger has executed the block. Describes the first difference or violated invariant. */
  follow({ timeMs }: Pick<ExecutableBlock, "timeMs">, result: ExecutionResult): string | undefined {
    const { ledger } = this.#chain;
    const before = this.books;
    const after = Books.of(ledger);
    if (after === undefined) return undefined;
    const failure = result.moduleFailures?.find(({ module }) => module === lending.name);
    const isWaiting = marginOf(ledger)?.tables.clock?.get({})?.isWaiting === true;
    const isNewSecond = Math.floor(timeMs / 1_000) > this.#second;
    const isPlain = !isWaiting && !this.#wasWaiting;
    [this.books, this.#wasWaiting, this.#second] = [after, isWaiting, Math.floor(timeMs / 1_000)];
    const growth = this.#wasSegregated && before !== undefined ? findGrowthError({ before, after }) : undefined;
    this.#wasSegregated ||= contractsOf(marginOf(ledger) as ActiveModule)?.segregation !== undefined;
    const error = failure
      ? `lending.${failure.handler} failed: ${failure.message}`
      : (findFailure(ledger, result) ?? findViolation(ledger, after) ?? growth);
    if (error !== undefined || before === undefined || before.listings.length !== after.listings.length) return error;
    const step = { before, after, timeMs, result, events: eventsOf(result) };
    const violation = findOverdraft(before, after) ?? findLotsError(step);
    return violation ?? (isPlain && isNewSecond ? this.#compareSecond(step) : undefined) ?? this.#compareSales(step);
  }

  /** Each expected event must be there, in this order, with the fields that the model knows. */
  compare(got: readonly LendingEvent[], wanted: readonly model.Expected[]): string | undefined {
    const isSame = (expected: model.Expected, at: number): boolean =>
      Object.entries(expected).every(([field, value]) => String((got[at] as model.Expected)[field]) === String(value));
    if (got.length !== wanted.length || !wanted.every(isSame)) return `the module has ${show(got)}; the model has ${show(wanted)}`;
    for (const { name } of wanted) this.compared.set(name, (this.compared.get(name) ?? 0) + 1);
    return undefined;
  }

  #compareSecond({ before, after, timeMs, result, events }: Step): string | undefined {
    const { ledger, limits } = this.#chain;
    const periodSeconds = activeOf(ledger, lending)?.parameters.periodSeconds as number;
    // X64: an announcement of the venue runs before lending's hook, which then has the new terms already.
    const isEnacted = result.moduleEvents?.some(({ module, event }) => module === venue.id && event === venue.events.enacted.number);
    const changes = changesOf(ledger.modules.revision);
    const listings = before.listings.map((each) => {
      const { haircutPpm, capUnits } = isEnacted === true ? after.listing(each.market) : each;
      return model.listingAfter(
        before,
        { ...each, haircutPpm, capUnits },
        { indexValue: indexValueOf(ledger, each), timeMs, limits, changes },
      );
    });
    for (const [at, wanted] of listings.entries()) {
      const field = (["lotValue", "indexValue", "isLive", "graceUntilMs", "staleSeconds"] as const).find(
        (name) => after.listings[at]?.[name] !== wanted[name],
      );
      if (field !== undefined) return `X110: ${field} of ${show(after.listings[at])} is ${wanted[field]} in the model`;
    }
    const ofMargin = marginEventsOf(result);
    const closes = ofMargin.flatMap((event) => (event.name === "positionClosed" && event.why !== "takeover" ? [event.why] : []));
    const hasOthers =
      closes.some((why) => why !== "bankrupt") || ofMargin.some(({ name }) => name === "toppedUp" || name === "contractSettled");
    if (hasOthers || before.series.length + after.series.length > 0) return undefined;
    const moved = before.copy(after, listings);
    const seized = model.seizures(before, moved, changes);
    const named = (names: readonly string[]) => events.filter(({ name }) => names.includes(name));
    if (seized.length > 0) return this.compare(named(["collateralSeized"]), seized);
    const overdrafts = model.overdrafts(before, moved);
    const error = this.#compareCloseOuts(before, result, overdrafts);
    if (error !== undefined || overdrafts.length > 0) return error;
    const periodOf = (ms: number): number => Math.floor(ms / (1_000 * periodSeconds));
    const due = before.reserves.filter(({ chargedMs }) => periodOf(chargedMs) < periodOf(timeMs));
    const version = activeOf(ledger, lending)?.api.version as number;
    const wanted = due.flatMap(({ asset }) => model.endPeriod(moved, asset, { timeMs, limits, changes, version }));
    return this.compare(named(["collateralSeized", ...PERIOD_EVENTS]), wanted);
  }

  /** X403: exactly these debtors pass lots to the funds, and each pays no more than it can. Margin's model checks which lots pass. */
  #compareCloseOuts(before: Books, result: ExecutionResult, wanted: ReturnType<typeof model.overdrafts>): string | undefined {
    const paid = new Map<string, bigint>();
    for (const event of marginEventsOf(result)) {
      const holder = event.name === "positionClosed" && event.why === "bankrupt" ? before.holders.get(nameOf(event)) : undefined;
      if (holder !== undefined && "grains" in event && before.holdingsOf(holder).length > 0)
        paid.set(nameOf(holder), (paid.get(nameOf(holder)) ?? 0n) + BigInt(event.grains));
    }
    const isSame = [...paid].every(
      ([name, grains], at) => wanted[at] && name === nameOf(wanted[at].holder) && grains <= wanted[at].payable,
    );
    if (!isSame || paid.size !== wanted.length) return `X403: the module closes out ${show([...paid])}; the model has ${show(wanted)}`;
    if (paid.size > 0) this.compared.set("overdraft", (this.compared.get("overdraft") ?? 0) + paid.size);
    return undefined;
  }

  /** Takes the block's sales back, which gives the state in which they were chosen unless contracts have traded since. */
  #compareSales({ before, after, result, events }: Step): string | undefined {
    const { ledger, limits } = this.#chain;
    const due = after.listings.filter(({ market, soldSecond }) => soldSecond !== before.listing(market).soldSecond);
    const sold = events.filter((event) => event.name === "collateralSold");
    const ofMarkets = decodeMarketEvents(result.events?.bytes ?? new Uint8Array(0)) ?? [];
    const feePpm = Math.max(...(marketsOf(ledger)?.parameters.feeLevels ?? []).flatMap(({ takerPpm, makerPpm }) => [takerPpm, makerPpm]));
    const low = ofMarkets.find(
      (event) =>
        event.type === "fill" &&
        due.some(({ market }) => market === event.market) &&
        event.seller.id >= SENT_ORDER_ID_FIRST &&
        event.price < model.limitOf(after.listing(event.market), feePpm),
    );
    if (low !== undefined) return `X111: ${show(low)} is below the limit`;
    if (after.series.length > 0 || ofMarkets.some((event) => event.type === "fill" && after.contracts.has(event.market))) return undefined;
    const books = after.copy();
    for (const { market, lots, grains, ...id } of sold) {
      const holder = books.holders.get(nameOf(id)) as Holder;
      books.addCash(holder, -BigInt(grains));
      books.addLots(holder.slot, market, lots);
    }
    for (const { asset, sold: total } of after.reserves) {
      const paid = sum(sold.flatMap(({ market, grains }) => (after.listing(market).spot.quote === asset ? [grains] : [])));
      books.addCash(books.poolIn(asset), paid - BigInt(total - before.reserve(asset).sold));
    }
    const offered = model.offers(books, due, { feePpm, limits });
    const wanted: model.Expected[] = [];
    for (const { market } of due) {
      const fills = ofMarkets.flatMap((event) =>
        event.type === "fill" && event.market === market && event.seller.id >= SENT_ORDER_ID_FIRST ? [event] : [],
      );
      const isCutShort = ofMarkets.some((event) => event.type === "gone" && event.id === SENT_ORDER_ID_FIRST + market);
      const filled = sum(fills.map(({ size }) => size));
      const proceeds = sum(fills.map(({ price, size, seller }) => price * size * after.listing(market).spot.tickValue - seller.fee));
      let left = filled;
      for (const { holder, lots: asked } of offered.filter((each) => each.market === market)) {
        const lots = isCutShort && left < asked ? left : asked;
        const grains = filled === 0n ? 0n : (proceeds * lots) / filled;
        if (lots > 0n) wanted.push({ name: "collateralSold", owner: holder.owner, subaccount: holder.subaccount, market, lots, grains });
        left -= lots;
      }
    }
    return this.compare(sold, wanted);
  }
}

/** Holdings change exactly as the events say. */
function findLotsError({ before, after, events }: Step): string | undefined {
  const books = before.copy();
  for (const event of events) {
    // An account that the block has closed has released all that it had.
    const slot = "subaccount" in event ? ((after.holders.get(nameOf(event)) ?? before.holders.get(nameOf(event)))?.slot ?? 0) : 0;
    if (event.name === "posted") books.addLots(slot, event.market, event.lots);
    if (event.name === "released" || event.name === "collateralSold") books.addLots(slot, event.market, -event.lots);
    if (
      event.name === "holdingSeized" &&
      !books.holdingsOf({ slot }).some(({ market, lots }) => market === event.market && lots === event.lots)
    )
      return `X112: ${nameOf(event)} did not have the ${event.lots} lots that were seized`;
    if (event.name !== "collateralSeized") continue;
    for (const { market, lots } of books.holdingsOf({ slot })) {
      books.addLots(slot, market, -lots);
      books.addLots(books.reserve(event.asset).slot, market, lots);
    }
  }
  const [got, wanted] = [after, books].map(({ holdings }) => show(holdings.map(({ slot, market, lots }) => [slot, market, lots])));
  return got === wanted ? undefined : `X38: the holdings are ${got}; the events give ${wanted}`;
}

/** What a lot is worth at the feed's index, in scaled base units. 0 without a valid one. */
function indexValueOf(ledger: Ledger, { feed, spot }: Listing): bigint {
  const { indices, terms } = (activeOf(ledger, { name: "oracles" }) as ActiveModule).tables;
  const index = indices?.get({ feed });
  if (index?.status !== "valid") return 0n;
  const [base, quote] = [spot.base, spot.quote].map((asset) => ({
    whole: 10n ** BigInt(ledger.query("assets", { from: asset, count: 1 })[0]?.decimals ?? 0),
    grain:
      10n **
      BigInt(
        marketsOf(ledger)
          ?.assets()
          .find((each) => each.asset === asset)?.grainDigits ?? 0,
      ),
  })) as [Record<"whole" | "grain", bigint>, Record<"whole" | "grain", bigint>];
  const step = 10n ** BigInt(terms?.get({ feed })?.decimals as number);
  return (BigInt(index.price as number) * BigInt(spot.lot) * base.grain * quote.whole) / (step * base.whole * quote.grain);
}
