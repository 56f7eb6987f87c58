/** The state of the client's orders. Requests and the chain's events change it, and each change queues its reports. It sends nothing, and
 *  every method that changes something runs within a transaction of the store. */

import { formatGrains, formatPrice, formatSize } from "../../client/catalog.ts";
import type { MarketChange } from "../../client/market_answers.ts";
import type { GoneReason } from "../../types/markets/market_event.ts";
import { type Fields, formatTime, type Message, parseTime } from "./message.ts";
import {
  cancelRejectOf,
  describeOrder,
  EXEC_TYPES,
  isLive,
  ORDER_REJECT_REASONS,
  type Order,
  type Placement,
  type Refusal,
  type Request,
} from "./order.ts";
import type { Store } from "./store.ts";

/** One event of the chain as it concerns one of the owner's orders. */
interface Step {
  readonly id: number;
  readonly event: Exclude<MarketChange, { readonly type: "market" }>;
  readonly side: "buy" | "sell";
}

const GONE_TEXTS: Readonly<Record<GoneReason, string>> = {
  cancelled: "It was cancelled on the chain.",
  time: "Its time has passed.",
  silence: "The subaccount's cancelAfter has passed.",
  unfilled: "It took what it could, and does not rest.",
  wouldTake: "It was post-only, and would have taken.",
  band: "The next price was outside the band.",
  room: "The chain had no capacity left.",
  sameOwner: "It met another order of its owner.",
  money: "Funds or margin do not cover it, or its rest is below the minimum.",
  marketClosed: "The market is closed.",
  paused: "The guards have paused the subaccount. Its owner can end that with `sealstone guard resume`.",
  lossLimit: "Its fill would have passed the subaccount's loss limit. See `sealstone guard`.",
};
const REQUEST_TYPES = { D: "place", F: "cancel", G: "replace" } as const;
const TOO_LATE = { reason: "tooLate", text: "The order has ended." };
const UNKNOWN = { reason: "unknownOrder", text: "No order has this ClOrdID." };
const DUPLICATE = { reason: "duplicate", text: "This ClOrdID was used before." };

export class Orders {
  /** By OrderID, the oldest first. */
  readonly live = new Map<number, Order>();
  readonly #store: Store;
  readonly #owner: string;
  readonly #liveMax: number;

  constructor({ store, owner, liveMax }: { readonly store: Store; readonly owner: string; readonly liveMax: number }) {
    this.#store = store;
    this.#owner = owner;
    this.#liveMax = liveMax;
    for (const order of store.liveOrders()) this.live.set(order.id, order);
  }

  /** Takes a valid application message. */
  receive({ type, fields }: Message, sentMs: number): void {
    if (type === "D" || type === "F" || type === "G") this.#receiveRequest({ type: REQUEST_TYPES[type], fields, sentMs });
    else if (type === "H") this.#reportStatus(this.#named(fields.ClOrdID), fields);
    else {
      const text = "The gateway takes NewOrderSingle, OrderCancelRequest, OrderCancelReplaceRequest and OrderStatusRequest.";
      this.#store.queue({ type: "j", fields: { RefSeqNum: fields.MsgSeqNum, RefMsgType: type, BusinessRejectReason: "3", Text: text } });
    }
  }

  /** FX2: takes all of the owner's events in one block. */
  applyBlock(events: readonly MarketChange[]): void {
    const steps = events.flatMap((event) => this.#stepsOf(event));
    const byId = new Map<number | undefined, Order>();
    for (const order of this.live.values()) byId.set(order.placement?.id, order).set(order.request?.signed?.placement.id, order);
    // FX5: an accepted order has an event in its block. The end of the order that it replaces comes earlier, and is not reported.
    for (const { id, event } of steps) {
      const order = byId.get(id);
      if (order?.request?.signed?.placement.id === id) this.accept(order, event.timeMs);
    }
    for (const step of steps) {
      const order = byId.get(step.id);
      if (order?.placement?.id === step.id && isLive(order)) this.#apply(order, order.placement, step);
    }
  }

  /** The chain has executed the order's signed request. */
  accept(order: Order, timeMs: number): void {
    const { request } = order;
    if (request?.signed === undefined) return;
    const isNew = request.type === "place";
    const OrigClOrdID = isNew ? undefined : order.fields.ClOrdID;
    order.fields = { Account: order.fields.Account, ...request.fields };
    order.placement = request.signed.placement;
    order.request = undefined;
    if (isNew) order.status = "new";
    this.#report(order, isNew ? "new" : "replaced", { OrigClOrdID, TransactTime: formatTime(timeMs) });
    const waiting = order.cancelRequest;
    if (waiting === undefined) return;
    Object.assign(order, { request: waiting, cancelRequest: undefined });
    this.#store.saveOrder(order);
  }

  /** The order's request has failed, and can no longer be executed. */
  refuse(order: Order, refusal: Refusal): void {
    const { request } = order;
    order.request = undefined;
    if (request?.type === "place") {
      order.status = "rejected";
      this.#report(order, "rejected", { OrdRejReason: ORDER_REJECT_REASONS[refusal.reason] ?? "99", Text: refusal.text });
    } else if (request !== undefined) {
      this.#store.saveOrder(order);
      this.#store.queue(cancelRejectOf(order, request, refusal));
    }
  }

  /** FX6. */
  cancelAll(): void {
    for (const order of this.live.values()) {
      if (order.mustCancel) continue;
      order.mustCancel = true;
      this.#store.saveOrder(order);
    }
  }

  #receiveRequest(request: Request): void {
    const { fields } = request;
    const holder = this.#named(fields.ClOrdID);
    const isResend = fields.PossResend === "Y";
    const isFree = holder !== undefined && this.#canReuse(fields, holder);
    // FX14: with PossResend it may be the earlier day's request or a new one, so it is refused as a duplicate.
    const known = isFree && !isResend ? undefined : holder;
    if (known !== holder) this.#store.forgetName(fields.ClOrdID ?? "");
    if (known !== undefined && isResend && !isFree) this.#reportStatus(known, fields);
    else if (request.type !== "place") this.#amend(request, known);
    else if (known === undefined) this.#place(request);
    else this.#rejectDuplicate(fields, known);
  }

  /** FX14. */
  #canReuse({ ClOrdID = "", TransactTime }: Fields, holder: Order): boolean {
    const isInUse = isLive(holder) && [holder, holder.request, holder.cancelRequest].some((each) => each?.fields.ClOrdID === ClOrdID);
    // A replacement has overwritten the times of the order's earlier requests.
    const isRepeated = parseTime(TransactTime) <= parseTime(holder.fields.TransactTime);
    return !isInUse && !isRepeated && this.#store.isReleased(ClOrdID);
  }

  /** FX3: the report has the status of the first order, so that nobody takes that one for rejected. If that one has traded, it describes
   *  the refused request instead, so that nobody books the fills again. */
  #rejectDuplicate(fields: Fields, first: Order): void {
    const described = first.filledLots === 0 ? describeOrder(first) : describeOrder(undefined, fields);
    const Text = `${DUPLICATE.text} Order ${first.id} has it, and ${isLive(first) ? "is still working" : "has ended"}.`;
    this.#queueReport("rejected", { ...described, ClOrdID: fields.ClOrdID, OrdRejReason: ORDER_REJECT_REASONS.duplicate, Text });
  }

  #place(request: Request): void {
    const { fields } = request;
    const order: Order = { id: this.#store.nextId(), fields, status: "pendingNew", filledLots: 0, filledValue: 0, request };
    this.live.set(order.id, order);
    this.#store.saveOrder(order);
    this.#store.name(fields.ClOrdID ?? "", order);
    if (this.live.size > this.#liveMax)
      this.refuse(order, { reason: "tooManyOrders", text: `The gateway holds at most ${this.#liveMax} orders that are open or pending.` });
  }

  #amend(request: Request, known: Order | undefined): void {
    const { fields } = request;
    const order = this.#named(fields.OrigClOrdID);
    const refusal = known === undefined ? order && whyNotAmendable(order, request) : DUPLICATE;
    if (order !== undefined && known === undefined) this.#store.name(fields.ClOrdID ?? "", order);
    if (order === undefined || refusal !== undefined) {
      this.#store.queue(cancelRejectOf(order, request, refusal ?? UNKNOWN));
      return;
    }
    if (order.request === undefined) order.request = request;
    else order.cancelRequest = request;
    this.#store.saveOrder(order);
  }

  #apply(order: Order, placement: Placement, { event, side }: Step): void {
    const time = { TransactTime: formatTime(event.timeMs) };
    if (event.type === "gone") {
      this.#end(order, event.why ?? "cancelled", time);
      return;
    }
    const party = event.type === "fill" ? event[side === "buy" ? "buyer" : "seller"] : undefined;
    // X70, X77: the chain cuts a reduce-only order to the position, and a limit to the band.
    const lots = order.filledLots + event.size + (party?.left ?? 0);
    const ticks = event.type === "rested" && placement.ticks !== undefined ? event.price : placement.ticks;
    if (lots !== placement.lots || ticks !== placement.ticks) {
      order.placement = { ...placement, lots, ticks };
      this.#report(order, "restated", { ...time, ExecRestatementReason: lots === placement.lots ? "3" : "5" });
    }
    if (event.type !== "fill" || party === undefined) return;
    const { units } = placement;
    order.filledLots += event.size;
    order.filledValue += event.size * event.price;
    order.status = party.left === 0 ? "filled" : "partial";
    this.#report(order, "trade", {
      ...time,
      SecondaryExecID: `${event.height}.${event.index}`,
      LastQty: formatSize(units, event.size),
      LastPx: formatPrice(units, event.price),
      Commission: formatGrains(units.quote, party.fee),
      CommType: "3",
      LastLiquidityInd: event.taker === side || event.taker === "both" ? "2" : "1",
    });
  }

  #end(order: Order, why: GoneReason, time: Fields): void {
    const { request } = order;
    order.status = why === "time" ? "expired" : "canceled";
    if (request?.type !== "cancel" || order.status === "expired") {
      const text = why === "cancelled" && order.mustCancel ? "It was cancelled on disconnect." : GONE_TEXTS[why];
      this.#report(order, order.status, { ...time, Text: `${why}: ${text}` });
      return;
    }
    const OrigClOrdID = order.fields.ClOrdID;
    order.fields = { ...order.fields, ClOrdID: request.fields.ClOrdID };
    order.request = undefined;
    this.#report(order, "canceled", { ...time, OrigClOrdID });
  }

  /** Stores the changed order and its report. If the order has ended, what waited for it is too late. */
  #report(order: Order, type: keyof typeof EXEC_TYPES, more: Fields): void {
    this.#queueReport(type, { ...describeOrder(order), ...more });
    if (!isLive(order)) {
      this.live.delete(order.id);
      for (const request of [order.request, order.cancelRequest])
        if (request !== undefined) this.#store.queue(cancelRejectOf(order, request, TOO_LATE));
      Object.assign(order, { request: undefined, cancelRequest: undefined });
    }
    this.#store.saveOrder(order);
  }

  #reportStatus(order: Order | undefined, asked: Fields): void {
    const unknown = { ...describeOrder(undefined, asked), OrdRejReason: ORDER_REJECT_REASONS.unknownOrder, Text: UNKNOWN.text };
    this.#queueReport("status", { ...(order === undefined ? unknown : describeOrder(order)), OrdStatusReqID: asked.OrdStatusReqID });
  }

  #queueReport(type: keyof typeof EXEC_TYPES, fields: Fields): void {
    // FIX 4.4 gives a status report the ExecID 0.
    const ExecID = type === "status" ? "0" : String(this.#store.nextId());
    const execution = { ExecID, ExecType: EXEC_TYPES[type], TransactTime: formatTime(Date.now()) };
    this.#store.queue({ type: "8", fields: { ...execution, ...fields } });
  }

  /** A live order may be older than the names that the store keeps. */
  #named(clOrdId = ""): Order | undefined {
    const stored = this.#store.orderNamed(clOrdId);
    if (stored !== undefined) return this.live.get(stored.id) ?? stored;
    return [...this.live.values()].find(({ fields }) => fields.ClOrdID === clOrdId);
  }

  /** In an auction the owner can be on both sides of a fill. */
  #stepsOf(event: MarketChange): readonly Step[] {
    if (event.type === "market") return [];
    const parties = event.type === "fill" ? { buy: event.buyer, sell: event.seller } : { [event.side]: event };
    return (["buy", "sell"] as const).flatMap((side) => {
      const party = parties[side];
      return party?.owner === this.#owner ? [{ id: party.id, event, side }] : [];
    });
  }
}

/** Only a cancel can wait behind a new order. */
function whyNotAmendable(order: Order, { type, fields }: Request): Refusal | undefined {
  if (!isLive(order)) return TOO_LATE;
  const canWait = type === "cancel" && order.request?.type === "place" && order.cancelRequest === undefined;
  if (order.request !== undefined && !canWait) return { reason: "pending", text: "An earlier request for this order is pending." };
  const { ClOrdID, Side, Symbol: symbol } = order.fields;
  if (fields.OrigClOrdID !== ClOrdID) return { reason: "unknownOrder", text: `The order's ClOrdID is ${ClOrdID} now.` };
  if (fields.Side !== Side || fields.Symbol !== symbol) return { reason: "other", text: "Side and Symbol must be those of the order." };
  return undefined;
}
