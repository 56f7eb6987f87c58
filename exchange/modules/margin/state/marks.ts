/** The first block of a second (X41): new marks and funding (X31, X32), contracts without them (X42, X50), and what a failure
 *  takes back (X92). */

import { CONTRACT_STATUSES } from "../api.ts";
import { EXPOSURE_MAX, GAP_MS, GRACE_MS, LONG_HALT_MS, LOT_VALUE_MAX, MARK_MAX } from "../limits.ts";
import { changePosition } from "./bookings.ts";
import { advanceBreaker, tripBreaker } from "./breaker.ts";
import { checkStep } from "./clearing.ts";
import { finalMovesOf, HOUR_MS, noteMark } from "./final_marks.ts";
import { fundingPpmOf, priceAfter } from "./funding.ts";
import { ImpactReading } from "./impact.ts";
import { absorbLosses } from "./losses.ts";
import { mulDivFloor } from "./numbers.ts";
import { endOrders } from "./orders.ts";
import { valuingWorkOf } from "./passes.ts";
import type { Pool } from "./pool.ts";
import { runCheckpoints } from "./profits.ts";
import { type Account, type Contract, type Price, STATUS } from "./records.ts";
import type { Store } from "./store.ts";
import { equityOf } from "./valuation.ts";

const CANNOT_WAIT = { cannotWait: true } as const;

interface Move {
  readonly contract: Contract;
  readonly price: Price;
  readonly fundingPpm: number;
}

/** `deferred`: the block had no work for trying. */
type MoveResult = "moved" | "waiting" | "deferred" | "failed";

export function advanceSecond(store: Store): void {
  const { tables, block } = store.context;
  const second = Math.floor(block.timeMs / 1_000);
  const clock = store.clock();
  if (second <= clock.second && !clock.isWaiting) return;
  runCheckpoints(store, { last: clock.second, second });
  const lastMs = 1_000 * clock.second;
  const contracts = store.contracts.filter(({ status }) => status !== STATUS.settling);
  for (const contract of contracts) {
    store.editContract(contract);
    advanceBreaker(store, contract, lastMs);
    if (Math.floor(block.timeMs / HOUR_MS) !== Math.floor(lastMs / HOUR_MS)) contract.floor = floorOf(equityOf(store.fundOf(contract)));
  }
  const marks = validMarksOf(store, contracts);
  const impact = new ImpactReading(store);
  const moves = contracts.flatMap((contract) => moveOf(store, contract, { mark: marks.get(contract), lastMs, impact }) ?? []);
  const allMoves = [...moves, ...finalMovesOf(store).map((move) => ({ ...move, fundingPpm: 0 }))];
  const together = tryMoves(store, allMoves);
  const results = new Map(allMoves.map((move) => [move.contract, together === "failed" ? tryMoves(store, [move]) : together]));
  for (const [contract, result] of results) if (result === "moved") noteMark(store, contract);
  // X143: an auction that has taken the work of the marks would otherwise end all orders that open a position.
  const keepsStatus = together === "deferred" && !clock.isWaiting && moves.length > 0;
  for (const contract of contracts) {
    if (keepsStatus && results.has(contract)) continue;
    const waiting = block.timeMs < contract.graceUntilMs ? STATUS.grace : STATUS.stale;
    setStatus(store, contract, results.get(contract) === "moved" ? STATUS.live : waiting);
  }
  if (!keepsStatus || moves.length < contracts.length) {
    store.series.rules?.endSecond();
    store.collateral?.endSecond();
  }
  for (let due = Math.max(clock.second, second - GAP_MS / 1_000) + 1; due <= second; due++) settleDailyFunding(store, due);
  const isWaiting = [...results.values()].some((result) => result === "waiting" || result === "deferred");
  tables.clock.put({}, { ...clock, second, isWaiting });
  cancelOrdersOfLiquidatable(store);
  impact.endFailedOrders();
}

/** An insurance fund keeps three quarters of the equity that it had at the start of the hour (X45). */
export const floorOf = (grains: number): number => mulDivFloor(grains, 3, 4);

export function setStatus(store: Store, contract: Contract, status: (typeof STATUS)[keyof typeof STATUS]): void {
  store.editContract(contract);
  if (status !== STATUS.live) contract.fundingPpm = 0;
  if (contract.status === status) return;
  contract.status = status;
  store.context.emit.statusChanged({ market: contract.market, status: CONTRACT_STATUSES[status], mark: contract.price.mark });
}

/** The mark is a valid index, rounded to the nearest tick (X31). A contract gets none if it would leave the range of exact sums (X90). */
function validMarksOf({ context, contracts: all }: Store, contracts: readonly Contract[]): ReadonlyMap<Contract, number> {
  const marks = new Map<Contract, number>();
  for (const contract of contracts) {
    const { feed, tick, tickValue } = contract.listing;
    const mark = context.oracles.isValid(feed) ? Math.floor((context.oracles.price(feed) + Math.floor(tick / 2)) / tick) : 0;
    if (mark >= 1 && mark < MARK_MAX && mark * tickValue < LOT_VALUE_MAX) marks.set(contract, mark);
  }
  // X274: a successor keeps its first mark until all positions have arrived.
  const successors = new Set(all.map(({ state }) => state.successor));
  for (const contract of contracts) if (successors.has(contract.market)) marks.delete(contract);
  const exposures = new Map<Pool, number>();
  for (const contract of all) {
    const { pool, longs, price, listing } = contract;
    exposures.set(
      pool,
      (exposures.get(pool) ?? 0) + longs * Math.max(price.mark, marks.get(contract) ?? contract.state.finalMark) * listing.tickValue,
    );
  }
  for (const [contract, mark] of marks) {
    if (mark > contract.price.mark && (exposures.get(contract.pool) as number) > EXPOSURE_MAX) marks.delete(contract);
  }
  return marks;
}

/** X42: starts a grace period after an outage, and returns the contract's move unless its mark stays. */
function moveOf(
  store: Store,
  contract: Contract,
  { mark, lastMs, impact }: { readonly mark: number | undefined; readonly lastMs: number; readonly impact: ImpactReading },
): Move | undefined {
  const { timeMs } = store.context.block;
  const hasGap = timeMs - lastMs >= GAP_MS || (mark !== undefined && timeMs - contract.validMs >= GAP_MS);
  if (hasGap && needsGrace(store, contract)) contract.graceUntilMs = timeMs + GRACE_MS;
  if (mark === undefined) return undefined;
  contract.validMs = timeMs;
  if (timeMs < contract.graceUntilMs) return undefined;
  if (contract.graceUntilMs !== 0) {
    contract.graceUntilMs = 0;
    tripBreaker(store, contract, timeMs);
  }
  const seconds = contract.status === STATUS.live ? Math.floor(Math.min(timeMs - lastMs, GAP_MS) / 1_000) : 1;
  const fundingPpm = fundingPpmOf(store, contract, { mark, impact });
  return { contract, fundingPpm, price: priceAfter(contract, { mark, fundingPpm, seconds }) };
}

/** X160: the checkpoints that a halt has delayed would release what is gained before they run, so nothing may trade until then. */
function needsGrace({ context: { block, markets }, series }: Store, contract: Contract): boolean {
  return block.timeMs - markets.deadlineTimeMs() >= LONG_HALT_MS || [contract, ...series.of(contract)].some(({ longs }) => longs > 0);
}

/** X92: absorbs the losses of these moves and makes them, in an undo scope. */
function tryMoves(store: Store, moves: readonly Move[]): MoveResult {
  let result: MoveResult = "failed";
  store.flush();
  const { block } = store.context.work;
  // X143: marks that end up waiting have the accounts valued a second time.
  const valuing = valuingWorkOf(store);
  if (!block.take(2 * valuing)) return "deferred";
  const isKept = store.context.attempt(() => {
    const dated = store.series.rules?.planMoves(moves);
    for (const { contract, price } of [...moves, ...(dated?.moves ?? [])]) contract.watched = price;
    store.collateral?.planMoves();
    store.watch.notePrices();
    const contracts = moves.map(({ contract }) => contract);
    result = absorbLosses(store, contracts) ? "moved" : "waiting";
    for (const { contract, price, fundingPpm } of result === "moved" ? moves : []) {
      store.editContract(contract);
      contract.price = price;
      contract.fundingPpm = fundingPpm;
    }
    if (result === "moved") dated?.commit();
    if (result === "moved") store.collateral?.commitMoves();
    watchPresentPrices(store);
    return checkStep(store, "new marks");
  }, CANNOT_WAIT);
  store.sync();
  watchPresentPrices(store);
  if (isKept && (result as MoveResult) === "moved") block.release(valuing);
  return isKept ? result : "failed";
}

function watchPresentPrices({ contracts, series, collateral, watch }: Store): void {
  collateral?.watchPresent();
  for (const contract of [...contracts, ...series.all]) contract.watched = contract.price;
  watch.notePrices();
}

/** X90: settles the funding of the accounts that are due in this second. Each is due once a day. */
function settleDailyFunding(store: Store, second: number): void {
  const { accounts, limits } = store;
  for (let slot = second % limits.settlingSeconds; slot < accounts.length; slot += limits.settlingSeconds) {
    for (const { account, contract, size } of accounts[slot]?.positions ?? []) {
      if (size !== 0) changePosition(store, account, contract, 0, contract.price.mark);
    }
  }
}

/** An account with h < 1 and lots in an active contract loses its orders, also reduce-only ones. Its triggers stay (X43). So do its
 *  closing orders, which would otherwise never last until an auction (X261). */
function cancelOrdersOfLiquidatable(store: Store): void {
  const { watch, context } = store;
  const options = { sparesClosing: context.changes.roomToClose };
  store.updateActivity();
  watch.refresh();
  for (const slot of watch.belowMaintenance.slots()) {
    if (context.markets.openOrderCount(slot) === 0 || !watch.hasActiveLots(slot)) continue;
    const account = store.accounts[slot] as Account;
    if (account.positions.some(({ hasOrders }) => hasOrders)) endOrders(store, account, options);
  }
}
