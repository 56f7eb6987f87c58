/** What the gateway keeps with an order, and the fields that describe the order in reports. */

import { formatPrice, formatSize, type MarketTerms } from "../../client/catalog.ts";
import { type Order as AnyOrder, type Request as AnyRequest, HISTORY_GAP, openLotsOf, type Refusal } from "../orders/order.ts";
import { type Fields, formatTime, type Message } from "./message.ts";

export interface Data {
  readonly fields: Fields;
  /** Of its market. It is set before the request is signed. */
  units?: MarketTerms | undefined;
}

/** Its `id` is OrderID (37), and its `clientId` is ClOrdID (11). */
export type Order = AnyOrder<Data>;
export type Request = AnyRequest<Data>;

/** OrdStatus (39). */
const STATUS = { open: "0", partial: "1", filled: "2", unknown: "3", canceled: "4", rejected: "8", pending: "A", expired: "C" } as const;

const statusOf = (order: Order | undefined): string =>
  STATUS[order?.state === "open" && order.filledLots > 0 ? "partial" : (order?.state ?? "rejected")];

export const isMarketOrder = ({ data }: Order): boolean => data.fields.OrdType === "1";

/** ExecType (150). */
export const EXEC_TYPES = {
  new: "0",
  doneForDay: "3",
  canceled: "4",
  replaced: "5",
  rejected: "8",
  expired: "C",
  restated: "D",
  trade: "F",
  status: "I",
} as const;

/** OrdRejReason (103). */
export const ORDER_REJECT_REASONS: Fields = {
  unknownSymbol: "1",
  marketClosed: "2",
  orderAboveLimit: "3",
  freeTooLow: "3",
  tooManyOrders: "3",
  subaccountPaused: "3",
  unknownOrder: "5",
  duplicate: "6",
  stale: "8",
  unsupported: "11",
  orderTooSmall: "13",
  unknownAccount: "15",
  subaccountNotFound: "15",
};

/** CxlRejReason (102). */
const CANCEL_REJECT_REASONS: Fields = { tooLate: "0", unknownOrder: "1", pending: "3", duplicate: "6" };

/** An ExecutionReport without ExecID and ExecType. `order` is undefined if the request names none. */
export function describeOrder(order: Order | undefined, fields: Fields = order?.data.fields ?? {}): Fields {
  const { Account, ClOrdID, Symbol: symbol = "[N/A]", Side, OrderQty, OrdType, Price, TimeInForce, ExpireTime, ExecInst } = fields;
  const status = statusOf(order);
  const terms = { Account, Symbol: symbol, Side, OrderQty, OrdType, Price, TimeInForce, ExpireTime, ExecInst };
  const asked = { OrderID: String(order?.id ?? "NONE"), ClOrdID, OrdStatus: status, ...terms, LeavesQty: "0", CumQty: "0", AvgPx: "0" };
  const units = order?.data.units;
  if (order?.placement === undefined || units === undefined) return order?.state === "pending" ? { ...asked, LeavesQty: OrderQty } : asked;
  const { id, size, price } = order.placement;
  return {
    ...asked,
    ...(order.mayLackFills && { Text: `${HISTORY_GAP.reason}: ${HISTORY_GAP.text}` }),
    SecondaryOrderID: String(id),
    OrderQty: formatSize(units, size),
    Price: isMarketOrder(order) ? undefined : formatPrice(units, price),
    LeavesQty: formatSize(units, openLotsOf(order)),
    CumQty: formatSize(units, order.filledLots),
    AvgPx: order.filledLots === 0 ? "0" : formatPrice(units, order.filledValue / order.filledLots),
  };
}

export function cancelRejectOf(order: Order | undefined, request: Pick<Request, "type" | "data">, { reason, text }: Refusal): Message {
  const fields = {
    OrderID: String(order?.id ?? "NONE"),
    ClOrdID: request.data.fields.ClOrdID,
    OrigClOrdID: request.data.fields.OrigClOrdID,
    OrdStatus: statusOf(order),
    TransactTime: formatTime(Date.now()),
    CxlRejResponseTo: request.type === "cancel" ? "1" : "2",
    CxlRejReason: CANCEL_REJECT_REASONS[reason] ?? "99",
    Text: text,
  };
  return { type: "9", fields };
}
