/** Turns the client's messages into requests of the order layer, and its updates into reports. All of it runs within a transaction of the
 *  store. */

import { unreachable } from "../../../types/assert.ts";
import { formatGrains, formatPrice, formatSize, type MarketTerms } from "../../client/catalog.ts";
import type { GoneReason } from "../../types/markets/market_event.ts";
import { isLive, type OrderFill, type Refusal, type Update, whyNotAmendable } from "../orders/order.ts";
import type { Orders } from "../orders/orders.ts";
import { type Fields, formatTime, type Message, parseTime } from "./message.ts";
import {
  cancelRejectOf,
  type Data,
  describeOrder,
  EXEC_TYPES,
  isMarketOrder,
  ORDER_REJECT_REASONS,
  type Order,
  type Request,
} from "./order.ts";
import type { Store } from "./store.ts";

const GONE_TEXTS: Readonly<Record<GoneReason | "positionClosed", string>> = {
  cancelled: "It was cancelled on the chain.",
  time: "Its time has passed.",
  silence: "The subaccount's cancelAfter has passed.",
  unfilled: "It took what it could, and does not rest.",
  wouldTake: "It was post-only, and would have taken.",
  band: "The next price was outside the band.",
  room: "The chain had no capacity left.",
  sameOwner: "It met another order of its owner.",
  money: "Funds or margin do not cover it, or its rest is below the minimum.",
  positionClosed: "It was reduce-only, and the position is closed.",
  marketClosed: "The market is closed.",
  paused: "The guards have paused the subaccount. Its owner can end that with `sealstone guard resume`.",
  lossLimit: "Its fill would have passed the subaccount's loss limit. See `sealstone guard`.",
};
const REQUEST_TYPES = { D: "place", F: "cancel", G: "replace" } as const;
const UNKNOWN = { reason: "unknownOrder", text: "No order has this ClOrdID." };
const DUPLICATE = { reason: "duplicate", text: "This ClOrdID was used before." };

export class OrderMessages {
  readonly #store: Store;
  readonly #orders: Orders<Data>;

  constructor(store: Store, orders: Orders<Data>) {
    this.#store = store;
    this.#orders = orders;
  }

  /** Takes a valid application message. Its age counts from `sentMs` (FX7). */
  receive({ type, fields }: Message, sentMs: number): void {
    if (type === "D" || type === "F" || type === "G")
      this.#receiveRequest({ type: REQUEST_TYPES[type], clientId: fields.ClOrdID ?? "", data: { fields }, sentMs });
    else if (type === "H") this.#reportStatus(this.#orders.named(fields.ClOrdID ?? ""), fields);
    else {
      const text = "The gateway takes NewOrderSingle, OrderCancelRequest, OrderCancelReplaceRequest and OrderStatusRequest.";
      this.#store.queue({ type: "j", fields: { RefSeqNum: fields.MsgSeqNum, RefMsgType: type, BusinessRejectReason: "3", Text: text } });
    }
  }

  report(update: Update<Data>): void {
    const { order } = update;
    const report = (type: keyof typeof EXEC_TYPES, more: Fields): void =>
      this.#queueReport(type, { ...describeOrder(order), TransactTime: formatTime(update.timeMs), ...more });
    switch (update.type) {
      case "accepted": {
        const { Account, ClOrdID } = update.previous.data.fields;
        order.data = { ...order.data, fields: { Account, ...order.data.fields } };
        return update.request.type === "place" ? report("new", {}) : report("replaced", { OrigClOrdID: ClOrdID });
      }
      case "refused": {
        const { request, refusal } = update;
        if (request.type !== "place") return this.#store.queue(cancelRejectOf(order, request, refusal));
        return report("rejected", { OrdRejReason: ORDER_REJECT_REASONS[refusal.reason] ?? "99", Text: refusal.text });
      }
      case "restated":
        if (order.placement?.size !== update.before.size) return report("restated", { ExecRestatementReason: "5" });
        // The client has given no limit that could have changed.
        return isMarketOrder(order) ? undefined : report("restated", { ExecRestatementReason: "3" });
      case "fill":
        return report("trade", fillFieldsOf(order.data.units as MarketTerms, update.fill));
      case "ended": {
        const { why, request } = update;
        // FX16: "canceled" would say that CumQty is all that has traded.
        if (why === "historyGap") return report("doneForDay", {});
        const text =
          why === "cancelled" && order.mustCancel ? "It was cancelled on disconnect." : GONE_TEXTS[why as keyof typeof GONE_TEXTS];
        const Text = [describeOrder(order).Text ?? [], `${why}: ${text}`].flat().join(" ");
        if (request === undefined) return report(order.state === "expired" ? "expired" : "canceled", { Text });
        const { fields } = order.data;
        order.data = { ...order.data, fields: { ...fields, ClOrdID: request.clientId } };
        return report("canceled", { OrigClOrdID: fields.ClOrdID });
      }
      case "triggered":
        return;
      default:
        return unreachable(update);
    }
  }

  #receiveRequest(request: Request): void {
    const { fields } = request.data;
    const holder = this.#orders.named(fields.ClOrdID ?? "");
    const isResend = fields.PossResend === "Y";
    const isFree = holder !== undefined && this.#canReuse(fields, holder);
    // FX14: with PossResend it may be the earlier day's request or a new one, so it is refused as a duplicate.
    const known = isFree && !isResend ? undefined : holder;
    if (known !== holder) this.#store.forgetName(fields.ClOrdID ?? "");
    if (known !== undefined && isResend && !isFree) this.#reportStatus(known, fields);
    else if (request.type !== "place") this.#amend(request, known);
    else if (known === undefined) this.#orders.place(request);
    else this.#rejectDuplicate(fields, known);
  }

  /** Whether a ClOrdID of an earlier day is free for a new request (FX14). */
  #canReuse({ ClOrdID = "", TransactTime }: Fields, holder: Order): boolean {
    const isInUse = isLive(holder) && [holder, holder.request, holder.cancelRequest].some((each) => each?.clientId === ClOrdID);
    // A replacement has overwritten the times of the order's earlier requests.
    const isRepeated = parseTime(TransactTime) <= parseTime(holder.data.fields.TransactTime);
    return !isInUse && !isRepeated && this.#store.isReleased(ClOrdID);
  }

  /** FX3: the report has the status of the first order, so that nobody takes that one for rejected. If that one has traded, it describes
   *  the refused request instead, so that nobody books the fills again. */
  #rejectDuplicate(fields: Fields, first: Order): void {
    const described = first.filledLots === 0 ? describeOrder(first) : describeOrder(undefined, fields);
    const Text = `${DUPLICATE.text} Order ${first.id} has it, and ${isLive(first) ? "is still working" : "has ended"}.`;
    this.#queueReport("rejected", { ...described, ClOrdID: fields.ClOrdID, OrdRejReason: ORDER_REJECT_REASONS.duplicate, Text });
  }

  /** Replaces an order, which keeps its OrderID and never fills more than its OrderQty (FX5). */
  #amend(request: Request, known: Order | undefined): void {
    const { fields } = request.data;
    const order = this.#orders.named(fields.OrigClOrdID ?? "");
    const refusal = known === undefined ? order && (whyNotAmendable(order, request.type) ?? mismatchOf(order, fields)) : DUPLICATE;
    if (order !== undefined && known === undefined) this.#store.name(fields.ClOrdID ?? "", order);
    if (order === undefined || refusal !== undefined) this.#store.queue(cancelRejectOf(order, request, refusal ?? UNKNOWN));
    else if (request.type === "cancel") this.#orders.cancel(order, request);
    else this.#orders.replace(order, request);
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
}

function fillFieldsOf(units: MarketTerms, { height, index, size, price, fee, isTaker }: OrderFill): Fields {
  return {
    SecondaryExecID: `${height}.${index}`,
    LastQty: formatSize(units, size),
    LastPx: formatPrice(units, price),
    Commission: formatGrains(units.quote, fee),
    CommType: "3",
    LastLiquidityInd: isTaker ? "2" : "1",
  };
}

function mismatchOf(order: Order, fields: Fields): Refusal | undefined {
  const { ClOrdID, Side, Symbol: symbol } = order.data.fields;
  if (fields.OrigClOrdID !== ClOrdID) return { reason: "unknownOrder", text: `The order's ClOrdID is ${ClOrdID} now.` };
  if (fields.Side !== Side || fields.Symbol !== symbol) return { reason: "other", text: "Side and Symbol must be those of the order." };
  return undefined;
}
