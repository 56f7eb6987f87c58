/** An order as the gateway stores it, and the reports that describe it. */

import { formatPrice, formatSize, type MarketTerms } from "../../client/catalog.ts";
import { type Fields, formatTime, type Message } from "./message.ts";

/** OrdStatus (39). */
export const STATUS = { new: "0", partial: "1", filled: "2", canceled: "4", rejected: "8", pendingNew: "A", expired: "C" } as const;
export type Status = keyof typeof STATUS;

/** An order in the chain's units. */
export interface Placement {
  /** Its id on the chain. Each replacement has a new one. */
  readonly id: number;
  readonly market: number;
  readonly units: MarketTerms;
  readonly subaccount: number;
  /** OrderQty, which includes what earlier versions of the order filled. */
  readonly lots: number;
  /** Undefined for a market order. */
  readonly ticks: number | undefined;
}

/** What a client has asked for, and the chain has not answered yet. */
export interface Request {
  readonly type: "place" | "replace" | "cancel";
  readonly fields: Fields;
  /** When the client first sent it, by the gateway's clock. */
  readonly sentMs: number;
  /** FX1: the transaction in hex, stored before any node sees it. */
  signed?: { readonly bytes: string; readonly placement: Placement };
}

export interface Order {
  /** OrderID (37), which stays when the order is replaced. */
  readonly id: number;
  /** Of the last request that succeeded, or of the first one. */
  fields: Fields;
  status: Status;
  /** Undefined until the chain has accepted the order. */
  placement?: Placement;
  filledLots: number;
  /** The sum of ticks times lots over its fills. */
  filledValue: number;
  request?: Request | undefined;
  /** A cancel that waits until the order is on the chain, since transactions are executed in any order. */
  cancelRequest?: Request | undefined;
  /** FX6: its session has ended. */
  mustCancel?: true;
}

export const isLive = ({ status }: Order): boolean => status === "pendingNew" || status === "new" || status === "partial";

const openLotsOf = (order: Order): number => (isLive(order) ? (order.placement?.lots ?? 0) - order.filledLots : 0);

/** ExecType (150). */
export const EXEC_TYPES = {
  new: "0",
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

/** Why a request failed. `reason` is one of the gateway's, or the name of a result code. */
export interface Refusal {
  readonly reason: string;
  readonly text: string;
}

/** An ExecutionReport without ExecID and ExecType. `order` is undefined if the request names none. */
export function describeOrder(order: Order | undefined, fields: Fields = order?.fields ?? {}): Fields {
  const { Account, ClOrdID, Symbol: symbol = "[N/A]", Side, OrderQty, OrdType, Price, TimeInForce, ExpireTime, ExecInst } = fields;
  const status = STATUS[order?.status ?? "rejected"];
  const terms = { Account, Symbol: symbol, Side, OrderQty, OrdType, Price, TimeInForce, ExpireTime, ExecInst };
  const asked = { OrderID: String(order?.id ?? "NONE"), ClOrdID, OrdStatus: status, ...terms, LeavesQty: "0", CumQty: "0", AvgPx: "0" };
  if (order?.placement === undefined) return order?.status === "pendingNew" ? { ...asked, LeavesQty: OrderQty } : asked;
  const { id, units, lots, ticks } = order.placement;
  return {
    ...asked,
    SecondaryOrderID: String(id),
    OrderQty: formatSize(units, lots),
    Price: ticks === undefined ? undefined : formatPrice(units, ticks),
    LeavesQty: formatSize(units, openLotsOf(order)),
    CumQty: formatSize(units, order.filledLots),
    AvgPx: order.filledLots === 0 ? "0" : formatPrice(units, order.filledValue / order.filledLots),
  };
}

export function cancelRejectOf(order: Order | undefined, request: Pick<Request, "type" | "fields">, { reason, text }: Refusal): Message {
  const fields = {
    OrderID: String(order?.id ?? "NONE"),
    ClOrdID: request.fields.ClOrdID,
    OrigClOrdID: request.fields.OrigClOrdID,
    OrdStatus: STATUS[order?.status ?? "rejected"],
    TransactTime: formatTime(Date.now()),
    CxlRejResponseTo: request.type === "cancel" ? "1" : "2",
    CxlRejReason: CANCEL_REJECT_REASONS[reason] ?? "99",
    Text: text,
  };
  return { type: "9", fields };
}
