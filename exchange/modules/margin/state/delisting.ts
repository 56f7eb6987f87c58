/** The operations that end a contract's market: settlement at the last mark (X29) or at a named price (X275), and a change of tick, which
 *  opens a successor (X274). Later blocks do the work: marks.ts moves the mark, and begin_block.ts closes or moves the positions. */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import type { margin } from "../api.ts";
import { EXPOSURE_MAX, LOT_VALUE_MAX, MARK_MAX } from "../limits.ts";
import { lotFactorOf, planTickChange, shiftExactly } from "../wire/tick_change.ts";
import type { MarginError, Outcome } from "./context.ts";
import { addContract, tickValueOf } from "./listing.ts";
import { setStatus } from "./marks.ts";
import { sumOf } from "./numbers.ts";
import { type Contract, NO_PRICE, STATUS } from "./records.ts";
import type { Store } from "./store.ts";

type Input<Name extends keyof typeof margin.operations> = ValuesOf<(typeof margin.operations)[Name]>;

export const settleContract = (store: Store, contract: Contract): Outcome =>
  findSettlingError(store, contract) ?? beginSettling(store, contract, contract.price.mark);

export function settleAt(store: Store, contract: Contract, { price, priceDecimals }: Input<"settleAt">): Outcome {
  const error = findSettlingError(store, contract);
  if (error !== undefined) return error;
  const { listing, state } = contract;
  const steps = shiftExactly(price, (store.context.oracles.feed(listing.feed)?.decimals ?? 0) - priceDecimals);
  const mark = steps / listing.tick;
  if (steps === 0 || steps % listing.tick !== 0 || mark < state.low || mark > state.high) return "badPrice";
  return keepsSumsExact(store, contract, mark) ? beginSettling(store, contract, mark) : "badPrice";
}

export function setTick(store: Store, contract: Contract, { tick, priceDecimals, lot, sizeDecimals }: Input<"setTick">): Outcome {
  const { oracles, emit } = store.context;
  const { market, listing, price, maintenancePpm, pool } = contract;
  if (!canEnd(store, contract)) return "contractNotActive";
  const feed = oracles.numbersOf(listing.feed).at(-1) as number;
  const opening = { ...listing, feed, lot, sizeDecimals, tick: shiftExactly(tick, (oracles.feed(feed)?.decimals ?? 0) - priceDecimals) };
  const tickValue = tickValueOf(store, opening);
  if (tickValue === undefined) return "badTick";
  const plan = planTickChange({ ...listing, mark: price.mark, maintenancePpm, unit: pool.unit }, { ...opening, tickValue });
  if (typeof plan === "string" || !keepsSumsExact(store, contract, plan.oldMark)) return "badTick";
  const successor = addContract(store, { ...opening, isIsolated: contract.isIsolated }, tickValue);
  if (successor === undefined) return "noRoom";
  successor.price = { ...NO_PRICE, mark: plan.newMark, lotValue: plan.newMark * tickValue };
  successor.watched = successor.price;
  store.watch.notePrices();
  inherit(store, { from: contract, to: successor });
  store.changeState(contract, { successor: successor.market });
  emit.tickSet({ ...listing, market, successor: successor.market });
  store.flush();
  return beginSettling(store, contract, plan.oldMark);
}

/** A change of tick must not end a halt, a grace period, auctions, the settlement range or the fund's floor. `to` is being edited. */
function inherit(store: Store, { from, to }: Readonly<Record<"from" | "to", Contract>>): void {
  const { markets, block } = store.context;
  to.floor = from.floor;
  to.validMs = from.validMs;
  // The end of a grace period trips the breaker, so makers can fill the new book before anything trades.
  to.graceUntilMs = Math.max(from.graceUntilMs, from.longs > 0 ? block.timeMs : 0);
  to.breakerUntilMs = from.breakerUntilMs;
  store.changeState(to, { rateCapUnits: from.state.rateCapUnits, ...convertRange({ from, to }) });
  markets.setState(to.market, markets.stateOf(from.market));
  if (markets.batchMsOf(from.market) !== 0) markets.setAuction(to.market, markets.batchMsOf(from.market));
}

/** The settlement range in the successor's ticks, rounded like a mark and within X90. */
function convertRange({ from, to }: Readonly<Record<"from" | "to", Contract>>): Partial<Contract["state"]> {
  const { hour, hourLow, hourHigh, low, high } = from.state;
  if (high === 0) return {};
  const oldTick = BigInt(from.listing.tickValue) * BigInt(lotFactorOf({ from: from.listing, to: to.listing }));
  const newTick = BigInt(to.listing.tickValue);
  const markMax = Math.min(MARK_MAX, Math.ceil(LOT_VALUE_MAX / to.listing.tickValue)) - 1;
  const convert = (mark: number): number => Math.max(1, Math.min(markMax, Number((BigInt(mark) * oldTick + newTick / 2n) / newTick)));
  return { hour, hourLow: convert(hourLow), hourHigh: convert(hourHigh), low: convert(low), high: convert(high) };
}

const canEnd = ({ series, contracts }: Store, contract: Contract): boolean =>
  contract.status !== STATUS.settling &&
  series.of(contract).length === 0 &&
  !contracts.some(({ state }) => state.successor === contract.market);

function findSettlingError(store: Store, contract: Contract): MarginError | undefined {
  if (!canEnd(store, contract)) return "contractNotActive";
  return store.context.markets.stateOf(contract.market) === MARKET_STATES.cancelsOnly ? undefined : "notHalted";
}

/** Whether the open interest of the asset stays in range with this final mark (X90). */
function keepsSumsExact({ contracts }: Store, contract: Contract, mark: number): boolean {
  const exposureOf = (each: Contract): number =>
    each.longs * Math.max(each.price.mark, each === contract ? mark : each.state.finalMark) * each.listing.tickValue;
  return mark <= contract.price.mark || sumOf(contracts.filter(({ pool }) => pool === contract.pool).map(exposureOf)) <= EXPOSURE_MAX;
}

function beginSettling(store: Store, contract: Contract, finalMark: number): Outcome {
  store.context.markets.endMarketOrders(contract.market, GONE_REASONS.marketClosed);
  setStatus(store, contract, STATUS.settling);
  if (finalMark !== contract.price.mark) store.changeState(contract, { finalMark });
  return "ok";
}
