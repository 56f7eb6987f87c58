/** X120: what the markets ask of their fill listener, and what they offer to it. The units are those of service.ts. */

/** What `beforeFill` returns. `unrewarded`: the fill happens, without a rebate and without adding to anybody's volume (X27). */
export const VERDICT = { fill: 0, unrewarded: 1, refuseBuyer: 2, refuseSeller: 3 } as const;

export interface FillSide {
  readonly subaccount: number;
  /** Of ORDER_FLAGS. */
  readonly flags: number;
  readonly limit: number;
  /** X54: the reference when the order was accepted; 0: there was none, or the order is forced. */
  readonly reference: number;
  /** The same, or in continuous spot trading the best price of the order's own side before that block, if that is nearer to the other side. */
  readonly bookReference: number;
  /** Negative for a rebate. */
  readonly fee: number;
}

/** A fill that is about to happen. The object is reused, so a listener must not keep it. */
export interface PendingFill {
  readonly market: number;
  readonly isContract: boolean;
  /** The quote asset, with its scaled base units in a unit. */
  readonly asset: number;
  readonly unit: number;
  readonly tickValue: number;
  readonly price: number;
  readonly size: number;
  /** As in `Trade`. */
  readonly taker: number;
  /** The best prices before the block. They are 0 for an empty side, and outside continuous trading. */
  readonly previousBid: number;
  readonly previousAsk: number;
  /** The taker was not sealed, and no clearing has sent it. */
  readonly isOpenTaker: boolean;
  /** The listener has allowed it beforehand, for an auction or a `fillOrKill` order, and must not refuse it. */
  readonly isFirm: boolean;
  /** Above 0, it is only a question: the fills with one number are those that a `fillOrKill` order would have. */
  readonly trial: number;
  readonly buyer: FillSide;
  readonly seller: FillSide;
  /** Written by the listener with a refusal. The order ends with `paused` if it is true, and otherwise with `lossLimit`. */
  isPaused: boolean;
}

/** Runs `body` as a callback of the listener's module (MK18). */
export type Framed = <R>(body: () => R) => R;

/** One module offers this as `callbacks: { fillListener }` (MK18). */
export interface FillListener {
  /** Runs before the first question of a market's step. An earlier step may have been taken back (X47). */
  beginStep(framed: Framed): void;
  /** Returns one of VERDICT. To save time it is a plain call, which may use tables, events and services only through `framed`. */
  beforeFill(fill: PendingFill): number;
  /** Like `Clearing.covered`: whether one side could have this fill, at an order's limit and with the lots of the subaccount's better
   *  orders. The other side is not described, and the fee is 0. It is a plain call too. */
  beforeAuction(order: PendingFill, isSell: boolean): boolean;
  /** Runs at the end of a step that had a `beginStep`. */
  endStep(): void;
  /** Money leaves a subaccount. False refuses that, unless it is forced. */
  beforeOutflow(subaccount: number, asset: number, grains: number, isForced: boolean): boolean;
  /** Whether its count in this quote asset is above its loss limit. It writes nothing. */
  isAboveLimit(subaccount: number, asset: number): boolean;
  /** The slot may belong to another subaccount from the next block on. */
  afterClose(subaccount: number): void;
}

/** X120: what the listener may do with an open subaccount. All but `endPausedOrders` also work in a market's step. */
export interface Guarding {
  /** The listener's answer, which any module may ask for. False without a listener. */
  isAboveLossLimit(subaccount: number, asset: number): boolean;
  setPause(subaccount: number, tillMs: number): void;
  /** Ends the orders that a pause does not allow. */
  endPausedOrders(subaccount: number): void;
  /** Until then its takers must be sealed. The time is rounded up to a second. */
  setSealedOnly(subaccount: number, tillMs: number): void;
  /** X256: from this time on, the listener may refuse fills that it allowed before. */
  interruptExposure(subaccount: number, timeMs: number): void;
  sealedTillMsOf(subaccount: number): number;
  /** What it has of an asset, free and reserved. */
  holdingOf(subaccount: number, asset: number): number;
  /** Used before `spotLimitsAtCost`: its money in a quote asset, and its other holdings at the last mean price of their first traded
   *  market in that asset (X54). From `crossingMakersCount` on, that price is at most the higher of the previous ask and bid. */
  spotWorthOf(subaccount: number, asset: number): number;
}
