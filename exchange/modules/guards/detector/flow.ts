/** The messages that the detector reads, and the reference price that it and the plain rules measure them against. */

export type Side = "buy" | "sell";

interface Message {
  readonly timeMs: number;
  readonly height: number;
  readonly market: number;
  readonly price: number;
  readonly size: number;
}

/** An order has come to rest in the book, or its owner has cancelled all or part of it. */
export interface OrderMessage extends Message {
  readonly type: "order" | "cancel";
  readonly account: string;
  readonly side: Side;
}

export interface FillMessage extends Message {
  readonly type: "fill";
  readonly buyer: string;
  readonly seller: string;
  readonly taker: Side | "both";
}

export type FlowMessage = OrderMessage | FillMessage;

export const MINUTE_MS = 60_000;

export const takerOf = ({ taker, buyer, seller }: FillMessage): string | undefined =>
  taker === "both" ? undefined : taker === "buy" ? buyer : seller;

/** How far a price is worse than the reference for this side, as a part of the reference. Negative if it is better. */
export const beyond = (side: Side, { price, reference }: { readonly price: number; readonly reference: number }): number =>
  ((side === "buy" ? 1 : -1) * (price - reference)) / reference;

/** X54: for each market, the mean price of its last whole minute with trades, weighted by value. */
export class References {
  readonly #markets = new Map<number, { minute: number; value: number; weighted: number; last: number | undefined }>();

  /** The reference before this message; its own price in a market without trades. */
  advance({ type, market, timeMs, price, size }: FlowMessage): number {
    const minute = Math.floor(timeMs / MINUTE_MS);
    const sums = this.#markets.get(market) ?? { minute, value: 0, weighted: 0, last: undefined };
    this.#markets.set(market, sums);
    const mean = sums.value > 0 ? sums.weighted / sums.value : undefined;
    if (minute > sums.minute) Object.assign(sums, { minute, value: 0, weighted: 0, last: mean ?? sums.last });
    if (type === "fill") {
      sums.value += price * size;
      sums.weighted += price * price * size;
    }
    return sums.last ?? mean ?? price;
  }
}

/** X125: finds an account that takes before another's taker, and takes the other way at a better price in the same block. */
export class Reversals {
  #height = -1;
  /** By market and side: how many takers there were, and for each account its first take. */
  readonly #sides = new Map<string, { takes: number; readonly first: Map<string, { readonly price: number; accounted: number }> }>();

  /** What the taker gains if this fill completes the pattern, and otherwise 0. */
  advance(fill: FillMessage): number {
    if (fill.height !== this.#height) this.#sides.clear();
    this.#height = fill.height;
    const account = takerOf(fill);
    if (account === undefined) return 0;
    this.#noteTake(fill, account);
    const before = this.#sides.get(`${fill.market} ${fill.taker === "buy" ? "sell" : "buy"}`);
    const first = before?.first.get(account);
    if (before === undefined || first === undefined || before.takes === first.accounted) return 0;
    before.first.delete(account);
    return Math.max(0, (fill.taker === "sell" ? 1 : -1) * (fill.price - first.price) * fill.size);
  }

  /** `accounted` counts the takes before an account's first, and its own. Any other came after it, from somebody else. */
  #noteTake(fill: FillMessage, account: string): void {
    const key = `${fill.market} ${fill.taker}`;
    const side = this.#sides.get(key) ?? { takes: 0, first: new Map() };
    const first = side.first.get(account) ?? { price: fill.price, accounted: side.takes };
    first.accounted++;
    side.takes++;
    side.first.set(account, first);
    this.#sides.set(key, side);
  }
}
