/** X120: how a market's step asks the module that guards their traders. Without such a module nothing here runs, and no record differs. */

import type { Callee } from "../../../ledger/modules/callbacks.ts";
import { type RecordTable, recordOffset } from "../../../ledger/tables/record_table.ts";
import { EVENT_TAKERS } from "../../../types/markets/market_event.ts";
import type { Writable } from "../../../types/writable.ts";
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
    isOpenTaker: false,
    isFirm: false,
    trial: 0,
    buyer: newSide(),
    seller: newSide(),
  };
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
    fill.isFirm = trial === 0 && (isAuction || ((fill.buyer.flags | fill.seller.flags) & ORDER_FLAGS.fillOrKill) !== 0);
    const callee = this.#callee as Callee<FillListener>;
    if (!this.#hasBegun) beginStep(callee);
    this.#hasBegun = true;
    return callee.callbacks.beforeFill(fill);
  }

  end(): void {
    const callee = this.#callee;
    if (this.#hasBegun) callee?.run(() => callee.callbacks.endStep());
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
