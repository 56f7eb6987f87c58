/** X128: sums up what each account does in a window of block time. Sizes are multiples of the market's usual order, so that one model
 *  serves all markets. */

import { beyond, type FillMessage, type FlowMessage, References, Reversals, takerOf } from "./flow.ts";

/** What a reason says, in the order of a row's values. */
export const FEATURES = [
  "messages",
  "largest order or trade, in usual orders",
  "worst price beyond the reference, in basis points",
  "loss against the reference as taker, in ten-thousandths of a usual order",
  "traded, in usual orders",
  "bought and sold back with one counterparty, in usual orders",
  "reversals after another's taker in one block",
] as const;

export interface AccountWindow {
  readonly account: string;
  readonly startMs: number;
  /** One for each of FEATURES, and never negative. */
  readonly values: readonly number[];
}

/** Accounts and pairs of counterparties in one window. Later ones are left out, and counted in `skipped`. */
const ENTRIES_MAX = 200_000;
/** The usual order is the geometric mean of about so many. */
const USUAL_ORDERS = 10_000;

class Sums {
  messages = 0;
  largest = 0;
  worst = 0;
  loss = 0;
  traded = 0;
  reversals = 0;
  /** By counterparty and market. */
  readonly pairs = new Map<string, { buy: number; sell: number }>();

  get values(): readonly number[] {
    const returned = [...this.pairs.values()].reduce((most, { buy, sell }) => Math.max(most, Math.min(buy, sell)), 0);
    return [this.messages, this.largest, 1e4 * this.worst, 1e4 * Math.max(0, this.loss), this.traded, returned, this.reversals];
  }
}

export class Windows {
  skipped = 0;
  readonly #windowMs: number;
  readonly #references = new References();
  readonly #reversals = new Reversals();
  readonly #usual = new Map<number, { readonly count: number; readonly logarithm: number }>();
  readonly #accounts = new Map<string, Sums>();
  #entries = 0;
  #startMs = Number.NEGATIVE_INFINITY;

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  /** Returns the rows of the open window if `timeMs` lies after it. Call it before `add`. */
  advance(timeMs: number): readonly AccountWindow[] {
    if (timeMs < this.#startMs + this.#windowMs) return [];
    const rows = [...this.#accounts].map(([account, { values }]) => ({ account, startMs: this.#startMs, values }));
    this.#accounts.clear();
    this.#entries = 0;
    this.#startMs = timeMs - (timeMs % this.#windowMs);
    return rows;
  }

  add(message: FlowMessage): void {
    const { price } = message;
    const reference = this.#references.advance(message);
    const size = this.#usualOrdersOf(message);
    if (message.type === "fill") return this.#addFill(message, { size, reference });
    const sums = this.#sumsOf(message.account);
    sums.messages++;
    if (message.type === "cancel") return;
    sums.largest = Math.max(sums.largest, size);
    sums.worst = Math.max(sums.worst, beyond(message.side, { price, reference }));
  }

  #addFill(fill: FillMessage, { size, reference }: { readonly size: number; readonly reference: number }): void {
    const isReversal = this.#reversals.advance(fill) > 0;
    for (const [side, account, other] of [
      ["buy", fill.buyer, fill.seller],
      ["sell", fill.seller, fill.buyer],
    ] as const) {
      const sums = this.#sumsOf(account);
      sums.traded += size;
      const key = `${other} ${fill.market}`;
      const pair = sums.pairs.get(key) ?? this.#insert(sums.pairs, key, { buy: 0, sell: 0 });
      pair[side] += size;
      if (account !== takerOf(fill)) continue;
      const worse = beyond(side, { price: fill.price, reference });
      sums.messages++;
      sums.largest = Math.max(sums.largest, size);
      sums.worst = Math.max(sums.worst, worse);
      sums.reversals += Number(isReversal);
      sums.loss += worse * size;
    }
  }

  #usualOrdersOf({ type, market, price, size }: FlowMessage): number {
    const own = Math.log(Math.max(1, price * size));
    const { count, logarithm } = this.#usual.get(market) ?? { count: 0, logarithm: own };
    const weight = 1 / Math.min(USUAL_ORDERS, count + 1);
    if (type !== "cancel") this.#usual.set(market, { count: count + 1, logarithm: logarithm + weight * (own - logarithm) });
    return Math.exp(own - logarithm);
  }

  #sumsOf(account: string): Sums {
    return this.#accounts.get(account) ?? this.#insert(this.#accounts, account, new Sums());
  }

  #insert<T>(map: Map<string, T>, key: string, value: T): T {
    if (this.#entries++ < ENTRIES_MAX) map.set(key, value);
    else this.skipped++;
    return value;
  }
}

/** The rows of a whole recording. */
export function windowsOf(messages: readonly FlowMessage[], windowMs: number): readonly AccountWindow[] {
  const windows = new Windows(windowMs);
  const closed = messages.flatMap((message) => {
    const rows = windows.advance(message.timeMs);
    windows.add(message);
    return rows;
  });
  return [...closed, ...windows.advance(Number.MAX_SAFE_INTEGER)];
}
