/** X120: how a market's step asks the module that guards their traders. Without such a module nothing here runs, and no record differs. */

import type { Callee } from "../../../../ledger/modules/callbacks.ts";
import { type RecordTable, recordOffset } from "../../../../ledger/tables/record_table.ts";
import type { Writable } from "../../../../types/writable.ts";
import { EVENT_TAKERS, GONE_REASONS } from "../../../types/markets/market_event.ts";
import { ORDER } from "./market_layout.ts";
import { type FillListener, type FillSide, ORDER_FLAGS, type PendingFill, type Trade } from "./service.ts";

export const LISTENER = "fillListener";

const newSide = (): Writable<FillSide> => ({ subaccount: 0, flags: 0, limit: 0, reference: 0, bookReference: 0, fee: 0 });

/** The listener of one market's step. */
export class StepListener {
  readonly fill = {
    market: 0,
    isContract: false,
    asset: 0,
    unit: 0,
    tickValue: 0,
    price: 0,
    size: 0,
    taker: 0,
    previousBid: 0,
    previousAsk: 0,
    isOpenTaker: false,
    isFirm: false,
    trial: 0,
    buyer: newSide(),
    seller: newSide(),
    isPaused: false,
  };
  /** The orders that an auction trades are still those that `allowsOrder` has seen. */
  isAuctionFirm = false;
  #callee: Callee<FillListener> | undefined;
  #hasBegun = false;

  get isOn(): boolean {
    return this.#callee !== undefined;
  }

  begin(
    callee: Callee<FillListener> | undefined,
    terms: Pick<PendingFill, "market" | "isContract" | "asset" | "unit" | "tickValue">,
  ): void {
    if (callee !== undefined) Object.assign(this.fill, terms);
    this.#callee = callee;
    this.#hasBegun = false;
    this.fill.isOpenTaker = false;
    this.fill.previousBid = this.fill.previousAsk = 0;
  }

  /** Asks about a trade of the orders in these slots. Only while `isOn`. */
  ask(orders: RecordTable, buyer: number, seller: number, trade: Trade, trial: number): number {
    const { fill } = this;
    describeSide(fill.buyer, orders.words(buyer), recordOffset(buyer), trade.buyerFee);
    describeSide(fill.seller, orders.words(seller), recordOffset(seller), trade.sellerFee);
    fill.price = trade.price;
    fill.size = trade.size;
    fill.taker = trade.taker;
    fill.trial = trial;
    const isAuction = trade.taker > EVENT_TAKERS.both;
    fill.isFirm = isAuction ? this.isAuctionFirm : trial === 0 && ((fill.buyer.flags | fill.seller.flags) & ORDER_FLAGS.fillOrKill) !== 0;
    return this.#begun().beforeFill(fill);
  }

  /** Why the order ends that `ask` has just refused. */
  get refusal(): number {
    return this.fill.isPaused ? GONE_REASONS.paused : GONE_REASONS.lossLimit;
  }

  /** Whether an order may enter an auction in which its subaccount could trade `size` lots at `price`. */
  allowsOrder(orders: RecordTable, order: number, { price, size }: Pick<PendingFill, "price" | "size">): boolean {
    if (!this.isOn) return true;
    const { fill } = this;
    const isSell = ((orders.words(order)[recordOffset(order) + ORDER.flags] as number) & ORDER_FLAGS.sell) !== 0;
    describeSide(isSell ? fill.seller : fill.buyer, orders.words(order), recordOffset(order), 0);
    fill.price = price;
    fill.size = size;
    fill.taker = fill.trial = 0;
    fill.isFirm = false;
    return this.#begun().beforeAuction(fill, isSell);
  }

  end(): void {
    const callee = this.#callee;
    if (this.#hasBegun) callee?.run(() => callee.callbacks.endStep());
  }

  #begun(): FillListener {
    const callee = this.#callee as Callee<FillListener>;
    if (!this.#hasBegun) beginStep(callee);
    this.#hasBegun = true;
    return callee.callbacks;
  }
}

/** The order's record is the words from `at`. */
function describeSide(side: Writable<FillSide>, words: Uint32Array, at: number, fee: number): void {
  side.subaccount = words[at + ORDER.subaccount] as number;
  side.flags = words[at + ORDER.flags] as number;
  side.limit = words[at + ORDER.price] as number;
  side.reference = words[at + ORDER.reference] as number;
  side.bookReference = words[at + ORDER.bookReference] as number;
  side.fee = fee;
}

function beginStep(callee: Callee<FillListener>): void {
  callee.run(() => callee.callbacks.beginStep((body) => callee.run(body)));
}
