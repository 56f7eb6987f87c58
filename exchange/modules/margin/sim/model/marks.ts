/** The model's work before the transactions of a block: marks and funding (X31, X32, X41, X50, X90), gaps (X42), the circuit breaker (X65),
 *  settling (X29) and collateral calls (X52). The numbers of steps are those of EXACTLY.md. */

import { MARKET_STATES } from "../../../../../types/markets/terms.ts";
import { GONE_REASONS } from "../../../../types/markets/market_event.ts";
import {
  activePositionsOf,
  divideUp,
  equityOf,
  isBelowMaintenance,
  MILLION,
  maintenanceOf,
  max,
  min,
  positionOf,
  SUM_SCALE,
  sum,
} from "./amounts.ts";
import { change, endOrders, endTrigger, passToFund } from "./changes.ts";
import { finalMarkOf, isSuccessor, moveAccounts, noteMark } from "./delisting.ts";
import { premiumTicksOf, type Reading } from "./impact.ts";
import { type Move, moveMarks } from "./losses.ts";
import { runCheckpoints } from "./profits.ts";
import type { Contract, Model, Position } from "./store.ts";

const MINUTE_MS = 60_000;
const BATCH_MS = 5_000;

export function beginBlock(model: Model): void {
  const { store } = model;
  const second = Math.floor(model.context.block.timeMs / 1_000);
  if (second > store.second || store.isWaiting) beginSecond(model, second);
  let budget = model.limits.settledMax;
  for (const contract of store.contracts) {
    if (contract.status !== "settling" || finalMarkOf(contract) !== 0n) continue;
    if (!contract.state?.successor) budget = settle(model, contract, budget);
    else if (!hasOrdersIn(model, contract)) {
      budget = moveAccounts(model, contract, budget);
      // Without a budget this only removes a contract that is empty.
      settle(model, contract, 0);
    }
  }
  updateCalls(model);
}

/** Steps 1 to 5. */
function beginSecond(model: Model, second: number): void {
  const { store, context } = model;
  const contracts = store.contracts.filter(({ status }) => status !== "settling");
  runCheckpoints(model, second);
  const reading: Reading = { shared: model.limits.impactSharedWork, hasRunOut: false, ending: [] };
  for (const contract of contracts) turnClock(model, contract, second);
  const marks = validMarksOf(model, contracts);
  const moves = new Map<Contract, Move>();
  for (const contract of contracts) {
    const mark = marks.get(contract);
    noteGap(model, contract, mark !== undefined);
    if (mark === undefined || context.block.timeMs < contract.graceUntilMs) continue;
    if (contract.graceUntilMs !== 0) {
      model.reach("X42 grace ends");
      store.set(contract, { graceUntilMs: 0 });
      tripBreaker(model, contract, second);
    }
    moves.set(contract, moveOf(model, contract, { mark, reading }, contract.status === "live" ? Math.min(30, second - store.second) : 1));
  }
  for (const contract of store.contracts.filter((each) => finalMarkOf(each) !== 0n))
    moves.set(contract, { mark: finalMarkOf(contract), fundingSum: contract.fundingSum, fundingPpm: 0n });
  const hasMoved = moveMarks(model, moves);
  for (const contract of hasMoved ? moves.keys() : []) noteMark(model, contract);
  settleDailyFunding(model, second);
  store.set(store, { second, isWaiting: !hasMoved });
  for (const contract of contracts) {
    const status = context.block.timeMs < contract.graceUntilMs ? "grace" : hasMoved && moves.has(contract) ? "live" : "stale";
    if (status !== "live") store.set(contract, { fundingPpm: 0n });
    if (status === contract.status) continue;
    store.set(contract, { status });
    context.emit.statusChanged({ market: contract.market, status, mark: Number(contract.mark) });
  }
  store.rules?.endSecond();
  for (const account of store.traders) {
    if (!account.positions.some(hasOrders) || !isBelowMaintenance(account) || activePositionsOf(model, account).length === 0) continue;
    model.reach("X43 orders cancelled");
    endOrders(model, account, { sparesClosing: context.changes.roomToClose });
  }
  for (const { slot, market } of reading.hasRunOut ? reading.ending : []) context.markets.endOrders(slot, market, GONE_REASONS.money);
}

/** Each account settles its funding once a day, in the second of its slot (X90). */
function settleDailyFunding(model: Model, second: number): void {
  const { store, limits } = model;
  for (let due = Math.max(store.second, second - 30) + 1; due <= second; due++) {
    for (const account of store.accounts.filter(({ slot }) => (due - slot) % limits.settlingSeconds === 0)) {
      for (const { contract } of account.positions.filter(({ size }) => size !== 0n)) {
        model.reach("X90 funding settled without a trade");
        change(model, account, contract, { lots: 0n, price: contract.mark });
      }
    }
  }
}

/** Step 1. */
function turnClock(model: Model, contract: Contract, second: number): void {
  const { store, context } = model;
  const { market } = contract;
  if (20n * contract.forcedLots > contract.longs + contract.forcedLots) {
    model.reach("X65 forced closes pass 5 %");
    tripBreaker(model, contract, store.second);
    store.set(contract, { forcedLots: 0n });
  }
  if (contract.breakerUntilMs > 0 && context.block.timeMs >= contract.breakerUntilMs) {
    model.reach("X65 breaker ends");
    store.set(contract, { breakerUntilMs: 0 });
    if (context.markets.batchMsOf(market) === BATCH_MS) context.markets.setAuction(market, 0);
  }
  const isInAnother = (seconds: number): boolean => Math.floor(second / seconds) !== Math.floor(store.second / seconds);
  if (isInAnother(60) && contract.forcedLots > 0n) model.reach("X65 minute ends below 5 %");
  if (isInAnother(60)) store.set(contract, { forcedLots: 0n });
  if (isInAnother(3_600)) store.set(contract, { floor: (3n * equityOf(contract.fund)) / 4n });
  if (isInAnother(3_600) && store.second > 0) model.reach("X45 floor of a new hour");
}

function tripBreaker({ store, context }: Model, contract: Contract, second: number): void {
  const { market, breakerUntilMs } = contract;
  const untilMs = (Math.floor(second / 60) + 2) * MINUTE_MS;
  if (breakerUntilMs === 0 && context.markets.batchMsOf(market) !== 0) return;
  if (untilMs <= context.block.timeMs || untilMs <= breakerUntilMs) return;
  store.set(contract, { breakerUntilMs: untilMs });
  if (breakerUntilMs === 0) context.markets.setAuction(market, BATCH_MS);
  context.emit.breakerTripped({ market, untilMs });
}

/** Step 2. */
function validMarksOf(model: Model, contracts: readonly Contract[]): ReadonlyMap<Contract, bigint> {
  const { store, context } = model;
  const marks = new Map<Contract, bigint>();
  for (const contract of contracts) {
    const feed = contract.listing.feed;
    const tick = BigInt(contract.listing.tick);
    if (!context.oracles.isValid(feed) || isSuccessor(model, contract)) continue;
    const mark = (BigInt(context.oracles.price(feed)) + tick / 2n) / tick;
    if (mark >= 1n && mark < 2n ** 29n && mark * contract.tickValue < 2n ** 40n) marks.set(contract, mark);
    else model.reach("X90 mark out of range");
  }
  for (const pool of store.pools) {
    const own = store.contracts.filter((contract) => contract.pool === pool);
    if (sum(own, (each) => each.longs * max(each.mark, marks.get(each) ?? finalMarkOf(each)) * each.tickValue) <= 3n * 2n ** 50n) continue;
    model.reach("X90 open interest out of range");
    for (const contract of own) if ((marks.get(contract) ?? 0n) > contract.mark) marks.delete(contract);
  }
  return marks;
}

/** The start of step 3. */
function noteGap(model: Model, contract: Contract, isValid: boolean): void {
  const { store, context } = model;
  const { timeMs } = context.block;
  const lackedBlocks = timeMs - 1_000 * store.second >= 30_000;
  const isHeld = contract.longs > 0n || store.series.some(({ series, longs }) => series?.perpetual === contract && longs > 0n);
  const isAfterLongHalt = context.markets.deadlineTimeMs() + 5 * MINUTE_MS <= timeMs;
  if ((isHeld || isAfterLongHalt) && (lackedBlocks || (isValid && timeMs - contract.validMs >= 30_000))) {
    model.reach(lackedBlocks ? "X42 gap without blocks" : "X42 gap without an index");
    store.set(contract, { graceUntilMs: timeMs + 60_000 });
  }
  if (isValid) store.set(contract, { validMs: timeMs });
}

/** The new mark, with the funding of so many seconds (X32). */
function moveOf(model: Model, contract: Contract, { mark, reading }: { mark: bigint; reading: Reading }, seconds: number): Move {
  const { markets } = model.context;
  const { market, tickValue, pool } = contract;
  const state = markets.stateOf(market);
  if (state === MARKET_STATES.cancelsOnly) {
    model.reach("X32 none in a halted market");
    return { mark, fundingSum: contract.fundingSum, fundingPpm: 0n };
  }
  const lots = divideUp(10_000n * pool.unit, mark * tickValue);
  const atMark = lots * mark;
  const hasBook = state === MARKET_STATES.open && !markets.isInAuction(market);
  const impactOf = (isSell: boolean): bigint => (hasBook ? priceSumOf(model, { market, isSell, lots }) : undefined) ?? atMark;
  const ticksOf = (isSell: boolean): bigint => {
    if (model.context.changes.restedFunding) return hasBook ? premiumTicksOf(model, contract, { mark, isSell, reading }) : 0n;
    return (isSell ? min : max)(0n, impactOf(isSell) - atMark);
  };
  const premium = (MILLION * (ticksOf(false) + ticksOf(true))) / atMark;
  const clamp = (value: bigint, bound: bigint): bigint => max(-bound, min(bound, value));
  const fundingPpm = clamp(premium + clamp(100n - premium, 500n), 80_000n);
  if (fundingPpm !== 100n) model.reach(fundingPpm > 0n ? "X32 premium" : "X32 discount");
  if (fundingPpm === 80_000n || fundingPpm === -80_000n) model.reach("X32 rate at its bound");
  const accrued = (fundingPpm * mark * tickValue * BigInt(seconds) * SUM_SCALE) / (MILLION * 28_800n);
  return { mark, fundingSum: contract.fundingSum + accrued, fundingPpm };
}

/** The sum of the prices of the best lots. Undefined if the side is too thin. */
function priceSumOf({ context, limits }: Model, side: { readonly market: number; readonly isSell: boolean; readonly lots: bigint }) {
  const { market, isSell } = side;
  let missing = side.lots;
  let total = 0n;
  let price = context.markets.best(market, isSell);
  for (let level = 0; level < limits.impactLevelsMax && price !== 0 && missing > 0n; level++) {
    const lots = min(missing, BigInt(context.markets.sizeAt(market, isSell, price)));
    [missing, total] = [missing - lots, total + lots * BigInt(price)];
    price = context.markets.worse(market, isSell, price);
  }
  return missing === 0n ? total : undefined;
}

/** Step 6. Returns what is left of the budget. */
function settle(model: Model, contract: Contract, budget: number): number {
  const { store, context } = model;
  const { market, fund } = contract;
  const holders = store.traders.filter((account) => positionOf(account, contract).size !== 0n);
  for (const account of holders.slice(0, budget)) passToFund(model, account, contract, { why: "settled" });
  const left = Math.max(0, budget - holders.length);
  const triggers = store.accounts
    .flatMap((account) => account.triggers.filter((each) => each.market === market).map((trigger) => ({ account, trigger })))
    .sort((first, second) => first.trigger.sequence - second.trigger.sequence);
  for (const { account, trigger } of triggers.slice(0, left)) endTrigger(model, account, trigger, "settled");
  if (holders.length + triggers.length > budget) {
    model.reach("X29 settling goes on");
    return 0;
  }
  if (hasOrdersIn(model, contract)) {
    model.reach("X132 settling waits for orders");
    return left - triggers.length;
  }
  store.set(fund, { positions: fund.positions.filter((each) => each.contract !== contract) });
  store.set(store, { contracts: store.contracts.filter((each) => each !== contract) });
  context.oracles.boundJumps({ feed: contract.listing.feed, market }, undefined);
  context.markets.closeContract(market);
  context.emit.contractSettled({ market, mark: Number(contract.mark) });
  return left - triggers.length;
}

/** X132: a contract is removed only after its last order has ended. */
export const hasOrdersIn = ({ store }: Model, contract: Contract): boolean =>
  store.traders.some((account) => hasOrders(positionOf(account, contract)));

const hasOrders = ({ buys, sells, reducers }: Position): boolean => buys + sells > 0n || reducers > 0;

/** Step 7. */
function updateCalls(model: Model): void {
  const due = model.store.traders
    .map((account) => ({ account, equity: equityOf(account), maintenance: maintenanceOf(account) }))
    .filter(({ account, equity, maintenance }) => (account.isCalled ? 2n * equity >= 3n * maintenance : 4n * equity < 5n * maintenance));
  if (due.length > model.limits.callsMax) model.reach("X52 calls wait");
  for (const { account, equity, maintenance } of due.slice(0, model.limits.callsMax)) {
    model.store.set(account, { isCalled: !account.isCalled });
    if (account.isCalled) model.context.emit.called({ ...account.id, equity, maintenance });
    else model.reach("X52 call ends");
  }
}
