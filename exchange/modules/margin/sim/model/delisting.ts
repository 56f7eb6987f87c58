/** The model of the ends of a contract: settlement (X29), at a named price (X275), and the move to a successor with another tick (X274).
 *  It compares ticks and lots as decimals with 18 digits, where the module compares their values. */

import { MARKET_STATES } from "../../../../../types/markets/terms.ts";
import { GONE_REASONS } from "../../../../types/markets/market_event.ts";
import { hasOptions } from "../../wire/trigger_options.ts";
import { abs, divideUp, lotValueOf, MILLION, maintenanceRateOf, max, min, owedOf, positionOf, sum } from "./amounts.ts";
import { change, endTrigger, passToFund, putPosition, reportClosed, reportTrigger, setState, sideOf } from "./changes.ts";
import type { Account, Contract, Input, Model, Result, Trigger } from "./store.ts";
import { addContract, scale } from "./venue_operations.ts";

type Listed = Pick<Contract, "listing">;

const decimalsOf = ({ context }: Model, feed: number): number => context.oracles.feed(feed)?.decimals ?? 0;
const tickOf = (model: Model, { listing }: Listed): bigint => scale(BigInt(listing.tick), 18 - decimalsOf(model, listing.feed));
const lotOf = ({ listing }: Listed): bigint => scale(BigInt(listing.lot), 18 - listing.sizeDecimals);
export const finalMarkOf = ({ state }: Contract): bigint => BigInt(state?.finalMark ?? 0);
export const isSuccessor = ({ store }: Model, { market }: Contract): boolean =>
  store.contracts.some(({ state }) => state?.successor === market);

function endingOf(model: Model, market: number): Contract | Result {
  const { store, context } = model;
  if (!context.venue.isApproved()) return "notApproved";
  const contract = store.contractOf(market);
  if (contract === undefined) return "contractNotFound";
  const hasSeries = store.series.some(({ series }) => series?.perpetual === contract);
  return contract.status === "settling" || hasSeries || isSuccessor(model, contract) ? "contractNotActive" : contract;
}

export function settleContract(model: Model, input: Input<"settleContract"> | Input<"settleAt">): Result {
  const contract = endingOf(model, input.market);
  if (typeof contract === "string") return contract;
  if (model.context.markets.stateOf(input.market) !== MARKET_STATES.cancelsOnly) return "notHalted";
  if (!("price" in input)) return end(model, contract, contract.mark);
  const price = scale(BigInt(input.price), 18 - input.priceDecimals);
  const mark = price / tickOf(model, contract);
  const marks = contract.tradedMarks ?? [];
  const isInRange = marks.some((each) => each.mark <= mark) && marks.some((each) => each.mark >= mark);
  return isInRange && mark * tickOf(model, contract) === price && fits(model, contract, mark) ? end(model, contract, mark) : "badPrice";
}

function fits({ store }: Model, contract: Contract, mark: bigint): boolean {
  const own = store.contracts.filter(({ pool }) => pool === contract.pool);
  const value = sum(own, (each) => each.longs * max(each.mark, finalMarkOf(each)) * each.tickValue);
  return mark <= contract.mark || value + contract.longs * (mark - contract.mark) * contract.tickValue <= 3n * 2n ** 50n;
}

function end(model: Model, contract: Contract, mark: bigint): Result {
  const { store, context } = model;
  context.markets.endMarketOrders(contract.market, GONE_REASONS.marketClosed);
  store.set(contract, { status: "settling", fundingPpm: 0n });
  if (mark !== contract.mark) setState(model, contract, { finalMark: Number(mark) });
  context.emit.statusChanged({ market: contract.market, status: "settling", mark: contract.mark });
  return "ok";
}

export function setTick(model: Model, { market, tick, priceDecimals, lot, sizeDecimals }: Input<"setTick">): Result {
  const { store, context } = model;
  const old = endingOf(model, market);
  if (typeof old === "string") return old;
  const feed = Math.max(...context.oracles.numbersOf(old.listing.feed));
  const listing = { ...old.listing, feed, lot, sizeDecimals, tick: Number(scale(BigInt(tick), decimalsOf(model, feed) - priceDecimals)) };
  if (sizeDecimals > 18 || [lot, listing.tick].some((each) => each === 0 || each >= 2 ** 48)) return "badTick";
  const factor = lotOf({ listing }) / lotOf(old);
  if (factor * lotOf(old) !== lotOf({ listing }) || factor >= 2n ** 32n) return "badTick";
  if (factor > 1n && factor * lotValueOf(old) > 10n * old.pool.unit) return "badTick";
  const before = tickOf(model, old);
  const after = tickOf(model, { listing });
  const tickValue = (old.tickValue * factor * after) / before;
  if (before === after || tickValue * before !== old.tickValue * factor * after || tickValue >= 2n ** 40n) return "badTick";
  const common = (before * after) / gcd(before, after);
  const price = ((2n * old.mark * before + common) / (2n * common)) * common;
  if (common > before && old.mark > 0n && 10n * common * MILLION > price * maintenanceRateOf(old)) return "badTick";
  const mark = price / after;
  if (mark >= 2n ** 29n || mark * tickValue >= 2n ** 40n || !fits(model, old, price / before)) return "badTick";
  if (addContract(model, { ...old, listing, tickValue }) !== "ok") return "noRoom";
  const next = store.contracts.at(-1) as Contract;
  const { floor, validMs, graceUntilMs, breakerUntilMs, state } = old;
  store.set(next, { mark, floor, validMs, graceUntilMs, breakerUntilMs });
  if (old.longs > 0n && graceUntilMs < context.block.timeMs) store.set(next, { graceUntilMs: context.block.timeMs });
  const nearest = (ticks: bigint): bigint =>
    max(1n, min((2n * ticks * before + after) / (2n * after), 2n ** 29n - 1n, (2n ** 40n - 1n) / tickValue));
  const tradedMarks = (old.tradedMarks ?? []).map((each) => ({ ...each, mark: nearest(each.mark) }));
  setRange(model, next, tradedMarks);
  if (state?.rateCapUnits) setState(model, next, { rateCapUnits: state.rateCapUnits });
  context.markets.setState(next.market, context.markets.stateOf(market));
  if (context.markets.batchMsOf(market) > 0) context.markets.setAuction(next.market, context.markets.batchMsOf(market));
  setState(model, old, { successor: next.market });
  context.emit.tickSet({ ...old.listing, market, successor: next.market });
  return end(model, old, price / before);
}

const gcd = (left: bigint, right: bigint): bigint => (left === 0n ? right : gcd(right % left, left));

/** Runs when a contract has its new mark. */
export function noteMark(model: Model, contract: Contract): void {
  const { store, context } = model;
  if (contract.status === "settling") {
    model.reach("X275 final mark");
    setState(model, contract, { finalMark: 0 });
    for (const next of store.contracts) if (next.market === contract.state?.successor) store.set(next, { floor: contract.floor });
  } else if (store.version > 1 && context.markets.stateOf(contract.market) !== MARKET_STATES.cancelsOnly) {
    const hour = Math.floor(context.block.timeMs / 3_600_000);
    setRange(model, contract, [...(contract.tradedMarks ?? []).filter((each) => each.hour >= hour - 1), { hour, mark: contract.mark }]);
  }
}

function setRange(model: Model, contract: Contract, tradedMarks: NonNullable<Contract["tradedMarks"]>): void {
  const hour = tradedMarks.at(-1)?.hour;
  if (hour === undefined) return;
  const all = tradedMarks.map(({ mark }) => Number(mark));
  const late = all.slice(tradedMarks.findIndex((each) => each.hour === hour));
  model.store.set(contract, { tradedMarks });
  setState(model, contract, {
    hour,
    hourLow: Math.min(...late),
    hourHigh: Math.max(...late),
    low: Math.min(...all),
    high: Math.max(...all),
  });
}

/** Returns what is left of the budget. */
export function moveAccounts(model: Model, old: Contract, budget: number): number {
  const next = model.store.contractOf(old.state?.successor ?? 0) as Contract;
  const factor = lotOf(next) / lotOf(old);
  let left = budget;
  for (const account of model.store.traders) {
    const triggersOf = () => account.triggers.filter(({ market }) => market === old.market);
    const { size } = positionOf(account, old);
    if (left <= 0 || (size === 0n && triggersOf().length === 0)) continue;
    if (size % factor !== 0n) {
      model.reach("X274 odd lots close");
      change(model, account, old, { lots: -size % factor, price: old.mark });
      change(model, old.fund, old, { lots: size % factor, price: old.mark });
      reportClosed(model, account, old, { lots: -size % factor, why: "settled" });
    }
    left -= 3 + 2 * triggersOf().length;
    for (const trigger of triggersOf()) moveTrigger(model, account, trigger, { old, next });
    const lots = size / factor;
    if (lots === 0n) continue;
    model.reach("X274 position moves");
    const position = positionOf(account, old);
    passToFund(model, account, old, { why: "settled" });
    change(model, account, next, { lots, price: next.mark });
    change(model, next.fund, next, { lots: -lots, price: next.mark });
    putPosition(model, account, {
      ...positionOf(account, next),
      cost: position.cost,
      fundingPaid: position.fundingPaid + owedOf(position, old),
    });
    model.context.emit.positionTaken({ ...account.id, side: sideOf(lots), market: next.market, size: abs(lots), price: next.mark });
  }
  return Math.max(0, left);
}

function moveTrigger(model: Model, account: Account, trigger: Trigger, { old, next }: Readonly<Record<"old" | "next", Contract>>): void {
  const divide = (value: bigint, by: bigint, isUp: boolean): bigint => (isUp ? divideUp(value, by) : value / by);
  const priceOf = (ticks: number, isUp: boolean): number =>
    Number(max(1n, min(2n ** 30n - 1n, divide(BigInt(ticks) * tickOf(model, old), tickOf(model, next), isUp))));
  const size = Number(divide(BigInt(trigger.size - trigger.pendingSize) * lotOf(old), lotOf(next), trigger.isReduceOnly));
  if (size === 0) return endTrigger(model, account, trigger, "settled");
  model.reach("X274 trigger moves");
  const triggerPrice = priceOf(trigger.triggerPrice, (trigger.kind === "stop") === (trigger.side === "buy"));
  const limit = priceOf(trigger.limit, trigger.side === "sell");
  model.store.set(trigger, { market: next.market, size, pendingSize: 0, triggerPrice, limit, isUnmigrated: false });
  model.context.emit.triggerPlaced({ ...account.id, ...trigger });
  if (hasOptions(trigger)) model.context.emit.triggerOptionsSet({ ...account.id, ...trigger });
  reportTrigger(model, account, trigger, "moved");
}
