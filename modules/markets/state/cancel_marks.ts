/** X76: `cancelAll` in version 2. Beyond the block's budget it only marks the subaccount. A marked subaccount gets no new order before it
 *  is settled, so a mark needs no list of the orders that it means. */

import type { RecordStore } from "../../../ledger/tables/record_store.ts";
import type { Undoable, UndoLog } from "../../../ledger/tables/undo_log.ts";
import type { BlockShare, LegacyWork } from "../../../ledger/work/interface.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { CANCEL_SIDES, ORDER_OPTIONS } from "../../../types/markets/market_operation.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import type { Changes } from "../../../types/revisions.ts";
import { LOOK_WORK, type MarketLimits, ORDER_END_WORK } from "../limits.ts";
import { ORDER, STATUS, SUBACCOUNT } from "./market_layout.ts";
import type { OrderStore } from "./order_store.ts";
import { ORDER_FLAGS } from "./service.ts";

/** So long that the owner of a full order table cannot keep nodes busy by settling it and taking that back. */
const PENALTY_MS = 3_600_000;

/** One market or ALL_MARKETS, and bits of CANCEL_SIDES. */
export interface CancelScope {
  readonly market: number;
  readonly sides: number;
}

export const WHOLE: CancelScope = { market: ALL_MARKETS, sides: CANCEL_SIDES.both };

export const isWhole = ({ market, sides }: CancelScope): boolean => market === WHOLE.market && sides === WHOLE.sides;

interface Parts {
  readonly subaccounts: RecordStore;
  readonly orders: OrderStore;
  readonly limits: MarketLimits;
  readonly changes: Changes;
  readonly budget: BlockShare;
}

export class CancelMarks implements Undoable {
  /** X132: the running transaction's allowance. A shard has none. */
  work: Pick<LegacyWork, "take"> | undefined;
  readonly #state: Parts;
  readonly #undo: UndoLog;
  /** Subaccounts that earlier blocks left marked. The record counts. */
  readonly #waiting = new Set<number>();
  /** Of this block, and never taken back: the orders that settling has looked through by subaccount, and whose settling was in vain. */
  readonly #looks = new Map<number, number>();
  readonly #wasted = new Set<number>();
  #left = 0;
  /** X132: the orders that may still end at once, and those that settling may end without a charge. */
  #endsLeft = 0;
  #settledLeft = 0;
  #nowMs = 0;
  /** False only if no subaccount is marked, which saves matching a look at each order's owner. No rollback resets it. */
  #mayHaveMarks = false;

  constructor(state: Parts, undo: UndoLog) {
    this.#state = state;
    this.#undo = undo;
  }

  /** Call before anything of a block or a dry run is executed. */
  beginBlock(timeMs: number): void {
    this.#nowMs = timeMs;
    const { limits, changes } = this.#state;
    this.#left = limits.undoableCancelsMax;
    this.#endsLeft = this.#settledLeft = changes.boundedTrading ? limits.endsMax : Number.POSITIVE_INFINITY;
    this.#looks.clear();
    this.#wasted.clear();
  }

  cancelAll(subaccount: number, scope: CancelScope): void {
    const count = this.#state.orders.lists.countOf(subaccount);
    if (count > this.#left) return this.#addMark(subaccount, scope);
    this.#left -= count;
    this.endOrMark(subaccount, scope, GONE_REASONS.cancelled);
  }

  /** X132: ends the orders while the block has room for that, and otherwise marks them. */
  endOrMark(subaccount: number, scope: CancelScope, reason: number): void {
    if (this.#endsLeft > 0 && !this.#isOutOfWork) this.#endsLeft -= this.endOrders(subaccount, scope, reason);
    else if (this.#state.orders.lists.countOf(subaccount) > 0) this.#addMark(subaccount, scope);
  }

  /** X142: on the hub, later transactions make up for it instead (GW15). */
  get #isOutOfWork(): boolean {
    return this.work === undefined && this.#state.budget.left === 0;
  }

  /** X132: uses the block's room for so many orders that end at once. Returns false if it has less. */
  takeEnds(count: number): boolean {
    if (count > Math.max(0, this.#endsLeft)) return false;
    this.#endsLeft -= count;
    return true;
  }

  #addMark(subaccount: number, scope: CancelScope): void {
    const marked = this.#markOf(subaccount);
    if (isWhole(marked)) return;
    if (marked.sides === 0 || marked.market === scope.market) {
      return this.#mark(subaccount, { market: scope.market, sides: scope.sides | marked.sides });
    }
    // A record holds one mark. Cancelling too much is safer than refusing.
    this.#mark(subaccount, isWhole(scope) || !this.settle(subaccount) ? WHOLE : scope);
  }

  /** Ends the marked orders of a subaccount now. Returns false if it has used up its own budget for that. */
  settle(subaccount: number): boolean {
    const { subaccounts, orders, limits } = this.#state;
    if (subaccounts.get(subaccount, SUBACCOUNT.markedSides) === 0) return true;
    const hasPenalty = this.#wasted.has(subaccount) || subaccounts.getInteger(subaccount, SUBACCOUNT.penaltyTillMs) > this.#nowMs;
    const looks = (this.#looks.get(subaccount) ?? 0) + orders.lists.countOf(subaccount);
    if ((hasPenalty && this.#undo.isOpen) || looks > limits.looksMax || this.#isOutOfWork) return false;
    this.#looks.set(subaccount, looks);
    if (this.#settledLeft <= 0 && !this.#payForSettling(subaccount)) return false;
    this.#undo.saveAction(this, 0, subaccount);
    this.#settledLeft -= this.#clear(subaccount);
    return true;
  }

  #payForSettling(subaccount: number): boolean {
    const { lists } = this.#state.orders;
    const mark = this.#markOf(subaccount);
    let count = 0;
    this.#state.budget.count(LOOK_WORK * lists.countOf(subaccount));
    for (let slot = lists.firstOf(subaccount); slot !== 0; slot = lists.next(slot)) if (this.isMeant(slot, mark)) count++;
    return count === 0 || this.work?.take(ORDER_END_WORK * count) === true;
  }

  undo(_: number, subaccount: number): void {
    this.#wasted.add(subaccount);
  }

  isMarked(order: number): boolean {
    if (!this.#mayHaveMarks) return false;
    const { subaccounts, orders } = this.#state;
    const subaccount = orders.records.get(order, ORDER.subaccount);
    return subaccounts.get(subaccount, SUBACCOUNT.markedSides) !== 0 && this.isMeant(order, this.#markOf(subaccount));
  }

  /** Returns how many it has ended. */
  endOrders(subaccount: number, scope: CancelScope, reason: number = GONE_REASONS.cancelled): number {
    const { orders } = this.#state;
    const before = orders.lists.countOf(subaccount);
    for (let slot = orders.lists.firstOf(subaccount), next = 0; slot !== 0; slot = next) {
      next = orders.lists.next(slot);
      if (this.isMeant(slot, scope)) orders.end(slot, reason);
    }
    const ended = before - orders.lists.countOf(subaccount);
    this.#state.budget.count(LOOK_WORK * before + ORDER_END_WORK * ended);
    return ended;
  }

  /** Before a block: settles subaccounts by slot until they had `budget` orders. */
  settleWaiting(budget: number): void {
    if (this.#waiting.size === 0) return;
    let left = budget;
    for (const subaccount of Uint32Array.from(this.#waiting).sort()) {
      if (left <= 0) return;
      this.#waiting.delete(subaccount);
      if (this.#markOf(subaccount).sides === 0) continue;
      left -= this.turnCostOf(subaccount);
      this.#clear(subaccount);
    }
  }

  /** What ending a subaccount's orders takes of the expiries of a block. X132: one without orders counts too. */
  turnCostOf(subaccount: number): number {
    return Math.max(this.#state.orders.lists.countOf(subaccount), this.#state.changes.boundedTrading ? 1 : 0);
  }

  /** Call for each subaccount that a block has changed or a restore has loaded. */
  queue(subaccount: number): void {
    if (this.#state.subaccounts.get(subaccount, SUBACCOUNT.markedSides) === 0) return;
    this.#waiting.add(subaccount);
    this.#mayHaveMarks = true;
  }

  /** Call once all subaccounts that a block has changed are queued. */
  endBlock(): void {
    this.#mayHaveMarks = this.#waiting.size > 0;
  }

  /** After the last transaction of a block. */
  penalize(): void {
    const { subaccounts } = this.#state;
    for (const slot of this.#wasted) {
      const isOpen = slot < subaccounts.table.count && subaccounts.get(slot, SUBACCOUNT.status) === STATUS.open;
      if (isOpen) subaccounts.setInteger(slot, SUBACCOUNT.penaltyTillMs, this.#nowMs + PENALTY_MS);
    }
  }

  #clear(subaccount: number): number {
    const ended = this.endOrders(subaccount, this.#markOf(subaccount));
    this.#mark(subaccount, { market: 0, sides: 0 });
    return ended;
  }

  #markOf(subaccount: number): CancelScope {
    const { subaccounts } = this.#state;
    return { market: subaccounts.get(subaccount, SUBACCOUNT.markedMarket), sides: subaccounts.get(subaccount, SUBACCOUNT.markedSides) };
  }

  #mark(subaccount: number, { market, sides }: CancelScope): void {
    this.#mayHaveMarks = true;
    this.#state.subaccounts.set(subaccount, SUBACCOUNT.markedMarket, market);
    this.#state.subaccounts.set(subaccount, SUBACCOUNT.markedSides, sides);
  }

  isMeant(order: number, { market, sides }: CancelScope): boolean {
    const { records } = this.#state.orders;
    const flags = records.get(order, ORDER.flags);
    // An owner cannot cancel its own liquidation while that waits for an auction.
    if ((flags & ORDER_FLAGS.forced) !== 0) return false;
    const side = (flags & ORDER_OPTIONS.sell) !== 0 ? CANCEL_SIDES.sell : CANCEL_SIDES.buy;
    return (sides & side) !== 0 && (market === ALL_MARKETS || records.get(order, ORDER.market) === market);
  }
}
