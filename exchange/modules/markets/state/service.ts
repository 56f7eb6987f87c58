/** What the markets offer to later modules, and what they ask of the module that clears a contract market (SPEC.md, X83 to X85).
 *  A subaccount is named by its slot. Prices are ticks, sizes lots, and money scaled base units. Flags are those of `ORDER_FLAGS`. */

import type { AccountId } from "../../../../types/ids.ts";
import { ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import type { MarketParameters } from "../../../../types/markets/parameters.ts";
import type { Market, MarketAsset, SubaccountId } from "../../../../types/markets/terms.ts";
import type { Sharding } from "../../../types/markets/markets.ts";
import type { Governing } from "./governor_service.ts";
import type { Guarding } from "./listener_service.ts";
import type { MarginTerms } from "./margin_terms_service.ts";
import { ORDER_FLAG_QUOTE } from "./market_layout.ts";

export * from "./listener_service.ts";

/** The options as signed, and how the order came about. */
export const ORDER_FLAGS = { ...ORDER_OPTIONS, reduceOnly: 16, quote: ORDER_FLAG_QUOTE, forced: 2 ** 16, triggered: 2 ** 17 } as const;

/** X236: a flag of `SendOrder` that no order keeps. */
export const SEND_TO_REST = 2 ** 18;

/** Whether a clearing has sent the order as `immediateOrCancel`, so that it passes neither `reserve` nor `release`. */
export const isUnreserved = (flags: number): boolean =>
  (flags & (ORDER_FLAGS.forced | ORDER_FLAGS.triggered)) !== 0 && (flags & ORDER_FLAGS.immediateOrCancel) !== 0;

const CLOSING = ORDER_FLAGS.reduceOnly | ORDER_FLAGS.immediateOrCancel;
/** A closing order is reduce-only and `immediateOrCancel` (X261). */
export const isClosing = (flags: number): boolean => (flags & CLOSING) === CLOSING;

/** The best price of a side, in the book before the block or among the block's new makers; 0 if there is none. */
export type BestPrice = (market: number, isSell: boolean) => number;

/** What `mayFill` returns to cancel an order. */
export const CANCEL = { buyer: -1, seller: -2, both: -3 } as const;

/** A trade that is about to happen. The object is reused, so a clearing must not keep it. */
export interface Trade {
  readonly market: number;
  readonly price: number;
  readonly size: number;
  /** One of EVENT_TAKERS: 1 the buyer takes, 2 the seller, 3 both (the midpoint). Any other value is an auction. */
  readonly taker: number;
  readonly buyer: number;
  readonly buyerFlags: number;
  /** The open lots of the order before this trade. It is used up if they equal `size`. */
  readonly buyerOpen: number;
  readonly seller: number;
  readonly sellerFlags: number;
  readonly sellerOpen: number;
  /** X239: each side's volume under X27 before this trade, in scaled base units. Both are 0 unless the clearing `countsVolume`. */
  readonly buyerVolume: number;
  readonly sellerVolume: number;
  /** X120: neither side may get a rebate. It is false in `mayFill`. */
  readonly isUnrewarded: boolean;
  /** Written by `fill` for the event, and by `mayFill` for the listener: scaled base units, negative for a rebate. Both start at 0. */
  buyerFee: number;
  sellerFee: number;
  /** The ids of the two orders. They are set only for `fill`. */
  readonly buyerId: number;
  readonly sellerId: number;
  /** X260: `fill` sets one to have that side's reduce-only orders in this market ended. Both start as false. */
  hasBuyerClosed: boolean;
  hasSellerClosed: boolean;
  /** X132: `mayFill` raises it from 1 for a trade that takes as long as so many plain ones. */
  weight: number;
  /** X257: the price at which it counts as volume. `fill` may lower it from `price`. */
  volumePrice: number;
}

export interface Offered {
  readonly price: number;
  readonly size: number;
}

/** X162: an order in the book of a contract market. */
export interface RestingOrder extends Offered {
  readonly subaccount: number;
  readonly flags: number;
  /** X156: what it has offered for at least a second. That is never a better price or more lots, and may be 0 lots. */
  readonly rested: Offered;
  /** It has ended, or a taker would end it: it is cancelled, expired or paused. */
  readonly isDead: boolean;
  /** X120: whether the listener would let its subaccount trade so many lots at its price. */
  isAllowed(size: number): boolean;
}

/** Sends an `immediateOrCancel` order and returns the lots that it traded. In an auction it joins the others, and the result is 0. `flags`
 *  may have `sell` and `reduceOnly`. `id` is below 2^51, and events show SENT_ORDER_ID_FIRST + `id`. The order needs no minimum notional and no
 *  capacity, and passes neither `accept` nor `reserve` nor `release`.
 *
 *  X236: with SEND_TO_REST, a triggered order is a `limit` order if the markets can keep one. The clearing has then made the checks of
 *  `accept` itself, and the order passes `reserve` and `release`. Its `id` is at least 2^32, so that its owner can cancel it.
 *
 *  X264: an open order that was sent with the id `replacedId` in this market is cancelled first. */
export type SendOrder = (subaccount: number, flags: number, limit: number, size: number, id: number, replacedId?: number) => number;

/** X84: a module offers this as `callbacks: { clearing }`. Each call may use the module's tables, bank and events (MK18). For every order
 *  that was accepted, the lots of `reserve` equal those of `fill` and `release` together once it has ended. */
export interface Clearing {
  /** How many of these lots may be accepted, or minus a code of MARKET_CODES that refuses the operation. It must not write. `replaced` is
   *  the open size of the quote's side or closing order that this one replaces, which is still reserved. A quote and a reduce-only order
   *  are reduced to the result. Any other order is refused with `freeTooLow` unless all of it is accepted. */
  accept(subaccount: number, market: number, flags: number, price: number, size: number, replaced: number): number;
  /** An order was accepted, or has grown. `isNew`: it had no open lots before. It must not fail. */
  reserve(subaccount: number, market: number, flags: number, size: number, isNew: boolean): void;
  /** Open lots have ended without a trade. `isLast`: the order has none left. It must not fail. */
  release(subaccount: number, market: number, flags: number, size: number, isLast: boolean): void;
  /** The lots that may trade, from 1 to `trade.size`, or one of CANCEL. It must not write. After a smaller trade the pair is asked again. */
  mayFill(trade: Trade): number;
  /** Books the trade and its fees. The markets move no money in a contract market. */
  fill(trade: Trade): void;
  /** Before an auction finds its price: how many of these lots could trade at `price`. `size` includes the subaccount's better orders on
   *  that side. An order is cancelled unless all are covered; a reduce-only one is reduced, or gets a tighter limit. It must not write. */
  covered(subaccount: number, market: number, flags: number, price: number, size: number): number;
  /** X144: how many times as long `covered` takes for this subaccount as for an ordinary one, up to 17. Without it, 1. */
  weightOf?(subaccount: number): number;
  /** X239: whether trades add to the subaccounts' volumes. Asked at the start of each market's step. Without it, false. */
  countsVolume?(): boolean;
  /** X54: the mark, and the band around it in millionths. A reference of 0 means that there is no band. */
  reference(market: number): number;
  bandPpm(market: number): number;
  /** False: orders are accepted and wait as for an auction, but nothing trades in this block. */
  isTrading(market: number): boolean;
  /** X318: whether the reference is an index, and not a model's estimate. */
  isPerpetual?(market: number): boolean;
  /** X258: whether so many more lots of open interest could make orders fail that `covered` has passed. */
  isNearCap?(market: number, lots: number): boolean;
  /** Runs once in a block, after the transactions and before any market trades. It may still end orders and set states. */
  beforeTrading(best: BestPrice): void;
  /** Run in every block in which the market trades: after the new makers, and between the sealed and the unencrypted takers. */
  forcedOrders(market: number, send: SendOrder): void;
  triggeredOrders(market: number, send: SendOrder): void;
  /** Runs at the end of the market's step. False, like a throw in any call of the step, takes the step back and halts the market (X47). */
  check(market: number): boolean;
}

/** X64: a module offers this as `callbacks: { governor }`. The markets then ask it, in place of comparing the sender with the venue. */
export interface Governor {
  /** The sender's id is the eight words from `at`. It cannot write. */
  isApproved(sender: Uint32Array, at: number): boolean;
}

/** One holding, with its free and reserved scaled base units together. */
export interface HeldGrains extends SubaccountId {
  readonly slot: number;
  readonly asset: number;
  readonly grains: number;
}

/** X115: a module offers this as `callbacks: { holdings }`. */
export interface HoldingListener {
  /** Asked before each block, which has this time. It must not write or fail. */
  markedAssets(timeMs: number): readonly number[];
  /** A holding of a marked asset is about to grow or shrink. It must not fail, or call the markets. */
  beforeChange(holding: HeldGrains): void;
}

/** SH13: a module offers this as `callbacks: { hubPins }` to keep markets and money on the hub. It must not write. */
export interface HubPins {
  isMarketPinned?(market: number): boolean;
  isAssetPinned?(asset: number): boolean;
  /** The orders of the id at word `at` end when their market leaves the hub. */
  isOwnerPinned?(words: Uint32Array, at: number): boolean;
}

/** SH5: the move is dropped if the market has more than `ordersMax` orders. */
export interface Move {
  readonly market: number;
  readonly to: number;
  readonly ordersMax: number;
}

export type MoveOutcome =
  | { readonly isMoved: true; readonly orders: number; readonly ended: number }
  | { readonly isMoved: false; readonly reason: "tooManyOrders" | "noRoom" | "staysOnHub" | "guarded" };

/** The shards module offers this as `callbacks: { mover }`. Neither call may fail. */
export interface Mover {
  /** After the last transaction of each block. */
  dueMove(): Move | undefined;
  /** In the exchange step of a block with a due move. */
  afterMove(outcome: MoveOutcome): void;
}

/** SH4: `subaccount` and `toSubaccount` are numbers of the sender, or of the owner whom it serves. */
export type ShardTransfer = Readonly<Record<"subaccount" | "toSubaccount" | "from" | "to" | "asset" | "grains", number>>;

/** All other calls of the service see only the hub. These cost no work. A `market` must exist. */
export interface ShardsService {
  /** The hub included. */
  readonly count: number;
  /** Only for queries. */
  readonly reader: Sharding;
  shardOf(market: number): number;
  /** What the other shards hold of an asset. */
  grainsAway(asset: number): number;
  /** Aborts the call with `otherShard` if one of the markets that it means is on another shard. */
  requireOnHub(isMeant: (market: Pick<Market, "market" | "base">) => boolean): void;
  hasMarketsAway(): boolean;
  /** Whether the markets have a fill listener (X120). */
  isGuarded(): boolean;
  isMarketPinned(market: number): boolean;
  isAssetPinned(asset: number): boolean;
  isVenue(sender: Uint32Array): boolean;
  /** Only for the shards module, which has checked the numbers of the shards. `transfer` aborts with a code of the markets. */
  setCount(count: number): void;
  transfer(sender: Uint32Array, transfer: ShardTransfer): void;
}

/** X83: what a module that needs the markets finds in its context. Each call costs work (MK7). One that ends orders, or opens, closes or sets
 *  a market, throws once the markets of the block have begun to trade: in a market's step, and in the hook `endBlock`. */
export interface MarketsService {
  /** With the present fee account and fees, so a module must not keep them. */
  readonly parameters: MarketParameters;
  /** The slot of the venue's subaccount 0. */
  readonly venueSubaccount: number;
  /** Whether the markets of this block have begun to trade. */
  readonly isMatching: boolean;
  /** The events of this block so far, with the fill that is being booked. */
  readonly eventCount: number;
  asset(asset: number): MarketAsset | undefined;
  market(market: number): Market | undefined;

  /** Opens a market that the calling module clears, and returns its number, or minus a code of MARKET_CODES. Its `base` equals its `quote`,
   *  which no spot market's does. `lot` is only shown. */
  openContract(terms: { readonly quote: number; readonly lot: number; readonly tickValue: number }): number;
  /** Ends the orders of one of the caller's markets and closes it for good. It no longer counts against the limit of markets. */
  closeContract(market: number): void;
  /** One of MARKET_STATES. */
  stateOf(market: number): number;
  /** For the caller's markets; the governor may set any. */
  setState(market: number, state: number): void;
  /** X71: whether its orders wait for an auction, which may be a single one. */
  isInAuction(market: number): boolean;
  /** The time between auctions; 0: none is repeated, 1: one in every block. */
  batchMsOf(market: number): number;
  /** When the next auction is due; 0: there is none. */
  auctionAtMsOf(market: number): number;
  setAuction(market: number, batchMs: number): void;

  /** The book as it was before the block, until the markets trade. A price of 0 means none. */
  best(market: number, isSell: boolean): number;
  worse(market: number, isSell: boolean, price: number): number;
  sizeAt(market: number, isSell: boolean, price: number): number;
  /** X162: a side of one of the caller's markets, the best order first. Only before the block's transactions. The caller bounds the work. */
  restingOrders(market: number, isSell: boolean): Iterable<RestingOrder>;

  /** The slot of a subaccount; 0 if there is none. The owner's id is the eight words from `at`. */
  findSubaccount(owner: Uint32Array, at: number, number: number): number;
  subaccountOf(owner: AccountId, number: number): number;
  subaccountAt(subaccount: number): SubaccountId | undefined;
  /** Opens a subaccount of the caller's own account unless it is open, without a fee, and claims it. Returns its slot; 0: there is no capacity. */
  openOwnSubaccount(number: number): number;
  /** X10: the subaccount on which this sender may act with `right` (one of AGENT_RIGHTS), as its owner or as an agent; or minus
   *  `subaccountNotFound` or `noRight` of MARKET_CODES. `market` may be ALL_MARKETS. */
  authorize(sender: Uint32Array, number: number, market: number, right: number): number;
  /** X85: a claimed subaccount cannot be closed, and places orders only in the caller's markets. No other subaccount can place orders there.
   *  Returns false if it has open orders, is claimed already, or is the venue's subaccount 0. */
  claim(subaccount: number): boolean;
  /** Returns false if it has open orders, or if the caller has not claimed it. */
  unclaim(subaccount: number): boolean;

  openOrderCount(subaccount: number): number;
  /** The open lots of the order with this id in a market, negative for a sale; 0 if there is none. */
  openLotsOf(subaccount: number, market: number, id: number): number;
  /** X54: the owner's limit on the notional of one order, in units; 0: none. The markets do not apply it to orders that a clearing sends. */
  orderUnitsMaxOf(subaccount: number): number;
  /** X76: ends the orders that a deferred cancel covers. Call it first in an operation that open orders can make fail, or a stranger
   *  could defeat a cancel that is linked to it. Returns false if they stay. */
  settleCancels(subaccount: number): boolean;
  /** X132: for `accept`. Returns whether the block still covers this work. If not, the clearing charges it to the transaction. */
  takeFreeWork(work: number): boolean;
  /** Ends the orders of a subaccount that the caller has claimed, in one market or in ALL_MARKETS. Forced orders that wait for an
   *  auction stay. `reason` is one of GONE_REASONS. X132: beyond the block's budget they stop trading now, and end in later blocks. */
  endOrders(subaccount: number, market: number, reason: number, options?: { readonly sparesClosing: boolean }): void;
  /** X260: ends such a subaccount's reduce-only orders in a market. Beyond the same budget, all its orders on their side end. */
  endReduceOnly(subaccount: number, market: number, isSell: boolean): void;
  /** X256: for a minute, no order of the subaccount counts as rested. */
  interruptExposure(subaccount: number): void;
  /** Cancels the order with this id in one of the caller's markets, if it is open. */
  cancelOrder(subaccount: number, market: number, id: number): void;
  /** Ends all orders of one of the caller's markets, within the same budget. */
  endMarketOrders(market: number, reason: number): void;

  /** X27: the volume that selects the subaccount's fee tier now. */
  volumeOf(subaccount: number, asset: number): number;
  free(subaccount: number, asset: number): number;
  /** Moves free funds from the markets' vault to the caller's account. Returns false, and moves nothing, if there is too little. */
  takeFree(subaccount: number, asset: number, grains: number): boolean;
  /** The reverse. Returns false, and moves nothing, if the caller's account has too little or the markets have no capacity for it. */
  giveFree(subaccount: number, asset: number, grains: number): boolean;

  /** X111: sends a forced sale in a spot market from the free funds of one of the caller's own subaccounts, before the markets trade. It
   *  is `immediateOrCancel`, takes among the sealed takers, and has the id SENT_ORDER_ID_FIRST + `market`. Returns false, and changes
   *  nothing, if the markets have no capacity for it. */
  sendSale(sale: Readonly<Record<"subaccount" | "market" | "limit" | "size", number>>): boolean;
  /** The lots of that sale that are still open, because it waits for an auction. */
  openSaleSize(subaccount: number, market: number): number;
  endSale(subaccount: number, market: number): void;

  /** X115: every holding has a slot below this. */
  holdingsEnd(): number;
  /** Up to `limit` holdings of an asset with slots from `from` and below `until`, and the slot at which to go on. */
  holdingsOf(asset: number, range: Readonly<Record<"from" | "until" | "limit", number>>): { found: readonly HeldGrains[]; next: number };
  /** The spot markets in which this asset is bought and sold. */
  spotMarketsOf(base: number): readonly Market[];
  /** Ends all orders of a spot market, like `endMarketOrders`. */
  endSpotOrders(market: number, reason: number): void;

  /** X120: call it in an operation that takes money out of a subaccount at its owner's wish. If the listener refuses, it aborts the operation
   *  with `withdrawalLimit`. A forced outflow is only counted. */
  countOutflow(subaccount: number, asset: number, grains: number, options?: { readonly isForced: boolean }): void;
  /** X500: the deadline time at a block time, by default the present one. It stands still for a minute after a halt of the chain. */
  readonly deadlineTimeMs: (timeMs?: number) => number;
  /** X500: the block time at which deadline time resumes, or has resumed, after the last halt. 0 without one. */
  readonly resumesAtMs: () => number;
  /** X549: call it once in each `beginBlock` for a stop that lasts until a deadline time. Returns the end that the stop has from now on. */
  readonly stopEndOf: (untilMs: number) => number;
  /** X120: the deadline time until which a subaccount is paused. */
  pausedTillMsOf(subaccount: number): number;
  /** Only for the module that offers the `fillListener`. */
  readonly guarding: Guarding;
  readonly shards: ShardsService;
  readonly marginTerms: MarginTerms;

  /** Runs the 16 words of one of the venue's operations (X13) as if the venue had signed it, and returns its code. Only for the governor. */
  executeAsVenue(words: Uint32Array): number;
  governing(): Governing;
}

export { HALT_GRACE_MS, ORDER_END_WORK } from "../limits.ts";
export type { Governing };
