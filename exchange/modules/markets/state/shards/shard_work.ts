/** X142: the parts of the block's work (GW13) that the hub hands to the other shards. They run at the same time, so each part is fixed
 *  before its shard starts. */

import type { BlockShare } from "../../../../../ledger/work/interface.ts";
import { HUB, SHARDS_MAX } from "../../../../../types/markets/root_limits.ts";
import { AUCTION_ORDER_WORK, shardLimitsOf } from "../../limits.ts";
import { isOverdue } from "../auction_work.ts";
import type { MarketBlock } from "../market_block.ts";
import { MARKET } from "../market_layout.ts";
import type { MarketsState } from "../markets_state.ts";

/** For ending orders before matching, on all shards beside the hub together. */
const ENDING_WORK = { min: 2 ** 15, max: 2 ** 18 } as const;
/** A shard never matches for longer. */
const MATCHING_WORK_MAX = 2 ** 19;
/** A message has no Infinity. */
const UNBOUNDED = 2 ** 48;

/** On the hub. */
export class ShardWork {
  /** Of each shard, until it matches. */
  ending = 0;
  /** The time of the last block. */
  lastMs = 0;
  readonly #state: MarketsState;
  readonly #block: MarketBlock;
  /** By shard, what is reserved for its overdue auctions. */
  readonly #forAuctions = new Float64Array(SHARDS_MAX);

  constructor(state: MarketsState, block: MarketBlock) {
    this.#state = state;
    this.#block = block;
  }

  /** X141: the shards take turns at being first, the hub among them. */
  reserveAuctions(lastMs: number): void {
    const state = this.#state;
    const { markets, budget, shardCount } = state;
    this.lastMs = lastMs;
    let isFirst = true;
    const take = (work: number): boolean => {
      const isTaken = isFirst ? budget.take(work) : budget.takeIfFits(work);
      isFirst = false;
      return isTaken;
    };
    if (shardCount === 1) return void this.#block.reserveAuctions(lastMs, take);
    let overdue = 0;
    for (let market = 1; market <= markets.count; market++)
      if (isOverdue(state, market, lastMs)) overdue |= 1 << markets.get(market, MARKET.away);
    const mostWork = AUCTION_ORDER_WORK.spot * shardLimitsOf(state.limits).ordersMax;
    for (let turn = 0; turn < shardCount; turn++) {
      const shard = (Math.floor(this.#block.context.height / 2) + turn) % shardCount;
      if (shard === HUB) this.#block.reserveAuctions(lastMs, take);
      else this.#forAuctions[shard] = ((overdue >>> shard) & 1) === 1 && take(mostWork) ? mostWork : 0;
    }
  }

  /** Before the transactions. */
  reserveEnding(): void {
    const { budget, shardCount } = this.#state;
    const all = Math.min(ENDING_WORK.max, Math.max(ENDING_WORK.min, budget.left / 4));
    this.ending = Number.isFinite(budget.left) ? Math.floor(all / (shardCount - 1)) : UNBOUNDED;
    if (this.ending !== UNBOUNDED) budget.count(this.ending * (shardCount - 1));
  }

  /** After the transactions: by shard, what it gets for matching. Together they get at most half of what is left. */
  reserveMatching(): readonly number[] {
    const { budget, shardCount } = this.#state;
    if (this.ending === UNBOUNDED) return new Array<number>(shardCount).fill(0);
    const each = Math.min(MATCHING_WORK_MAX, Math.floor(budget.left / 2 / (shardCount - 1)));
    budget.count(each * (shardCount - 1));
    return Array.from({ length: shardCount }, (_, shard) => each + (this.#forAuctions[shard] as number));
  }

  /** Takes back what a shard has left of its parts. */
  settle(left: number): void {
    if (this.ending === UNBOUNDED) return;
    if (left > 0) this.#state.budget.release(left);
    else this.#state.budget.count(-left);
  }
}

/** On a shard beside the hub. */
export class ShardBudget implements BlockShare {
  /** Below 0 once the last step has passed it. */
  balance = 0;

  get left(): number {
    return Math.max(0, this.balance);
  }

  take(work: number): boolean {
    return this.takeIfFits(work);
  }

  takeIfFits(work: number): boolean {
    if (work > this.balance) return false;
    this.balance -= work;
    return true;
  }

  count(work: number): void {
    this.balance -= work;
  }

  release(work: number): void {
    this.balance += work;
  }
}
