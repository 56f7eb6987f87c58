/** X76: mass cancels. Beyond the block's budget a `cancelAll` is deferred: the subaccount records it, and its orders end later. The
 *  subaccount gets only closing orders before that cancel is flushed, so the record needs no list of the orders that it covers. */

import type { RecordStore } from "../../../../ledger/tables/record_store.ts";
import type { Undoable, UndoLog } from "../../../../ledger/tables/undo_log.ts";
import type { BlockShare, LegacyWork } from "../../../../ledger/work/interface.ts";
import { CANCEL_SIDES, ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import type { Changes } from "../../../../types/revisions.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { type MarketLimits, ORDER_END_WORK, SCAN_WORK } from "../limits.ts";
import { ORDER, STATUS, SUBACCOUNT } from "./market_layout.ts";
import type { OrderStore } from "./order_store.ts";
import { isClosing, ORDER_FLAGS } from "./service.ts";

/** The penalty is so long that the owner of a full order table cannot keep nodes busy with flushes that it rolls back. */
const PENALTY_MS = 3_600_000;

/** One market or ALL_MARKETS, and bits of CANCEL_SIDES. */
export interface CancelScope {
  readonly market: number;
  readonly sides: number;
  /** X261: a deferred cancel spares closing orders, which are accepted while it waits. So does that of a liquidation. */
  readonly sparesClosing?: boolean;
}

export const ALL_ORDERS: CancelScope = { market: ALL_MARKETS, sides: CANCEL_SIDES.both };

export const isAllOrders = ({ market, sides }: CancelScope): boolean => market === ALL_ORDERS.market && sides === ALL_ORDERS.sides;

interface Parts {
  readonly subaccounts: RecordStore;
  readonly orders: OrderStore;
  readonly limits: MarketLimits;
  readonly changes: Changes;
  readonly budget: BlockShare;
}

export class MassCancels implements Undoable {
  /** X132: the running transaction's allowance. A shard has none. */
  work: Pick<LegacyWork, "take"> | undefined;
  readonly #state: Parts;
  readonly #undo: UndoLog;
  /** The subaccounts that earlier blocks left with a deferred cancel. An entry may be outdated, so the record decides. */
  readonly #waiting = new Set<number>();
  /** The orders that this block's flushes have scanned, by subaccount, and the subaccounts whose flush was rolled back. No rollback
   *  changes either. */
  readonly #scansBySubaccount = new Map<number, number>();
  readonly #rolledBack = new Set<number>();
  #blockScansLeft = 0;
  /** X132: the orders that may still end at once, and those that flushes may end without a charge. */
  #endsLeft = 0;
  #freeFlushEndsLeft = 0;
  #nowMs = 0;
  /** False only if no subaccount has a deferred cancel, so that matching need not read each order's subaccount. No rollback resets it. */
  #mayHaveDeferred = false;

  constructor(state: Parts, undo: UndoLog) {
    this.#state = state;
    this.#undo = undo;
  }

  /** Call before anything of a block or a dry run is executed. */
  beginBlock(timeMs: number): void {
    this.#nowMs = timeMs;
    const { limits, changes } = this.#state;
    this.#blockScansLeft = limits.blockScansMax;
    this.#endsLeft = this.#freeFlushEndsLeft = changes.boundedTrading ? limits.endsMax : Number.POSITIVE_INFINITY;
    this.#scansBySubaccount.clear();
    this.#rolledBack.clear();
  }

  cancelAll(subaccount: number, scope: CancelScope): void {
    const count = this.#state.orders.lists.countOf(subaccount);
    if (count > this.#blockScansLeft) return this.#defer(subaccount, scope);
    this.#blockScansLeft -= count;
    this.endOrDefer(subaccount, scope, GONE_REASONS.cancelled);
  }

  /** X132: ends the orders while the block has capacity for that, and otherwise defers the cancel. */
  endOrDefer(subaccount: number, scope: CancelScope, reason: number): void {
    if (this.#endsLeft > 0 && !this.#isOutOfWork) this.#endsLeft -= this.endOrders(subaccount, scope, reason);
    else if (this.#state.orders.lists.countOf(subaccount) > 0) this.#defer(subaccount, scope);
  }

  /** X142: on the hub, later transactions make up for it instead (GW15). */
  get #isOutOfWork(): boolean {
    return this.work === undefined && this.#state.budget.left === 0;
  }

  /** X132: uses the block's capacity for so many orders that end at once. Returns false if it has less. */
  takeEnds(count: number): boolean {
    if (count > Math.max(0, this.#endsLeft)) return false;
    this.#endsLeft -= count;
    return true;
  }

  #defer(subaccount: number, scope: CancelScope): void {
    const deferred = this.#deferredOf(subaccount);
    if (isAllOrders(deferred)) return;
    if (deferred.sides === 0 || deferred.market === scope.market) {
      return this.#setDeferred(subaccount, { market: scope.market, sides: scope.sides | deferred.sides });
    }
    // A record holds one deferred cancel. Cancelling too much is safer than refusing.
    this.#setDeferred(subaccount, isAllOrders(scope) || !this.flush(subaccount) ? ALL_ORDERS : scope);
  }

  /** Ends the orders that the subaccount's deferred cancel covers. Returns false if a budget or a penalty prevents that. */
  flush(subaccount: number): boolean {
    const { subaccounts, orders, limits } = this.#state;
    if (subaccounts.get(subaccount, SUBACCOUNT.deferredSides) === 0) return true;
    const hasPenalty = this.#rolledBack.has(subaccount) || subaccounts.getInteger(subaccount, SUBACCOUNT.penaltyTillMs) > this.#nowMs;
    const scans = (this.#scansBySubaccount.get(subaccount) ?? 0) + orders.lists.countOf(subaccount);
    if ((hasPenalty && this.#undo.isOpen) || scans > limits.subaccountScansMax || this.#isOutOfWork) return false;
    this.#scansBySubaccount.set(subaccount, scans);
    if (this.#freeFlushEndsLeft <= 0 && !this.#payForFlush(subaccount)) return false;
    this.#undo.saveAction(this, 0, subaccount);
    this.#freeFlushEndsLeft -= this.#endDeferred(subaccount);
    return true;
  }

  #payForFlush(subaccount: number): boolean {
    const { lists } = this.#state.orders;
    const deferred = this.#deferredOf(subaccount);
    let count = 0;
    this.#state.budget.count(SCAN_WORK * lists.countOf(subaccount));
    for (let slot = lists.firstOf(subaccount); slot !== 0; slot = lists.next(slot)) if (this.isInScope(slot, deferred)) count++;
    return count === 0 || this.work?.take(ORDER_END_WORK * count) === true;
  }

  undo(_: number, subaccount: number): void {
    this.#rolledBack.add(subaccount);
  }

  isCancelDeferred(order: number): boolean {
    if (!this.#mayHaveDeferred) return false;
    const { subaccounts, orders } = this.#state;
    const subaccount = orders.records.get(order, ORDER.subaccount);
    return subaccounts.get(subaccount, SUBACCOUNT.deferredSides) !== 0 && this.isInScope(order, this.#deferredOf(subaccount));
  }

  /** Returns how many it has ended. */
  endOrders(subaccount: number, scope: CancelScope, reason: number = GONE_REASONS.cancelled): number {
    const { orders } = this.#state;
    const before = orders.lists.countOf(subaccount);
    for (let slot = orders.lists.firstOf(subaccount), next = 0; slot !== 0; slot = next) {
      next = orders.lists.next(slot);
      if (this.isInScope(slot, scope)) orders.end(slot, reason);
    }
    const ended = before - orders.lists.countOf(subaccount);
    this.#state.budget.count(SCAN_WORK * before + ORDER_END_WORK * ended);
    return ended;
  }

  /** Before a block: flushes subaccounts by slot until they had `budget` orders. */
  flushWaiting(budget: number): void {
    if (this.#waiting.size === 0) return;
    let left = budget;
    for (const subaccount of Uint32Array.from(this.#waiting).sort()) {
      if (left <= 0) return;
      this.#waiting.delete(subaccount);
      if (this.#deferredOf(subaccount).sides === 0) continue;
      left -= this.expiryCostOf(subaccount);
      this.#endDeferred(subaccount);
    }
  }

  /** What ending a subaccount's orders takes of the expiries of a block. X132: one without orders counts too. */
  expiryCostOf(subaccount: number): number {
    return Math.max(this.#state.orders.lists.countOf(subaccount), this.#state.changes.boundedTrading ? 1 : 0);
  }

  /** Call for each subaccount that a block has changed or a restore has loaded. */
  queue(subaccount: number): void {
    if (this.#state.subaccounts.get(subaccount, SUBACCOUNT.deferredSides) === 0) return;
    this.#waiting.add(subaccount);
    this.#mayHaveDeferred = true;
  }

  /** Call once all subaccounts that a block has changed are queued. */
  endBlock(): void {
    this.#mayHaveDeferred = this.#waiting.size > 0;
  }

  /** After the last transaction of a block. */
  penalize(): void {
    const { subaccounts } = this.#state;
    for (const slot of this.#rolledBack) {
      const isOpen = slot < subaccounts.table.count && subaccounts.get(slot, SUBACCOUNT.status) === STATUS.open;
      if (isOpen) subaccounts.setInteger(slot, SUBACCOUNT.penaltyTillMs, this.#nowMs + PENALTY_MS);
    }
  }

  #endDeferred(subaccount: number): number {
    const ended = this.endOrders(subaccount, this.#deferredOf(subaccount));
    this.#setDeferred(subaccount, { market: 0, sides: 0 });
    return ended;
  }

  #deferredOf(subaccount: number): CancelScope {
    const { subaccounts } = this.#state;
    return {
      market: subaccounts.get(subaccount, SUBACCOUNT.deferredMarket),
      sides: subaccounts.get(subaccount, SUBACCOUNT.deferredSides),
      sparesClosing: this.#state.changes.roomToClose,
    };
  }

  #setDeferred(subaccount: number, { market, sides }: CancelScope): void {
    this.#mayHaveDeferred = true;
    this.#state.subaccounts.set(subaccount, SUBACCOUNT.deferredMarket, market);
    this.#state.subaccounts.set(subaccount, SUBACCOUNT.deferredSides, sides);
  }

  isInScope(order: number, { market, sides, sparesClosing }: CancelScope): boolean {
    const { records } = this.#state.orders;
    const flags = records.get(order, ORDER.flags);
    // An owner cannot cancel its own liquidation while that waits for an auction.
    if ((flags & ORDER_FLAGS.forced) !== 0) return false;
    if (sparesClosing && isClosing(flags)) return false;
    const side = (flags & ORDER_OPTIONS.sell) !== 0 ? CANCEL_SIDES.sell : CANCEL_SIDES.buy;
    return (sides & side) !== 0 && (market === ALL_MARKETS || records.get(order, ORDER.market) === market);
  }
}
