/** An order as it is stored, and the updates that report its changes. `Data` is what an adapter keeps with it, and must survive JSON. */

import type { Part } from "../../../client/joining.ts";
import type { GoneReason } from "../../types/markets/market_event.ts";
import type { Placement, Terms } from "./terms.ts";

/** pending: its transaction has no result yet. An open order may be partly filled, or be a trigger that waits. */
export type State = "pending" | "open" | "filled" | "canceled" | "expired" | "rejected";

/** Why an order or a trigger has ended unfilled. */
export type EndReason = GoneReason | "positionClosed" | "settled" | "displaced" | "siblingFilled" | "historyGap";

/** What a client asks for. */
export interface Asked<Data> {
  /** Without them, the manager's `prepare` must give the terms. `size` includes what the order has filled. */
  readonly terms?: Terms | undefined;
  readonly clientId?: string | undefined;
  readonly data: Data;
  /** When the client first sent it, by this machine's clock. Default: now. */
  readonly sentMs?: number | undefined;
}

/** A request that the chain has not answered yet. */
export interface Request<Data> extends Asked<Data> {
  readonly type: "place" | "replace" | "cancel";
  readonly sentMs: number;
  /** OM16: of a reduce-only trigger that has waited for an entry. It is never too old, since that entry may be signed. */
  hasWaited?: true;
  /** OM1: the transaction in hex, stored before any node sees it. No block up to `height` has it. `part` has this request's slots, if
   *  it shares the transaction (OM17). */
  signed?: { readonly bytes: string; readonly part?: Part | undefined; readonly placement: Placement; readonly height: number };
}

/** An order, and its request to place or replace it. */
export interface Placing<Data> {
  readonly order: Order<Data>;
  readonly request: Request<Data>;
}

export interface Order<Data> {
  /** It stays when the order is replaced. */
  readonly id: number;
  /** These two are of the last request that succeeded, or of the first one. A cancel leaves `data` as it is. */
  clientId?: string | undefined;
  data: Data;
  /** unknown: it is not open, and no node has the blocks that say what became of it (OM14). */
  state: State | "unknown";
  /** An `EndReason`, or the reason of a rejection. */
  why?: string | undefined;
  /** Undefined until the chain has accepted the order, but an order that is rejected keeps `rejectedTerms`. `size` includes what earlier
   *  versions filled. */
  placement?: Placement;
  rejectedTerms?: Terms | undefined;
  filledLots: number;
  /** OM14: it may have traded more than that, in blocks that no node has. */
  mayLackFills?: true;
  /** The sum of ticks times lots over its fills. */
  filledValue: number;
  /** In grains of the quote asset. */
  fees: number;
  readonly createdMs: number;
  updatedMs: number;
  request?: Request<Data> | undefined;
  /** A cancel that waits until the order is on the chain, since transactions are executed in any order. */
  cancelRequest?: Request<Data> | undefined;
  /** OM7: it is cancelled until it has ended, and nothing more is signed for it. */
  mustCancel?: true;
  /** OM6: of an entry, the ids of its take-profit order and its stop. */
  readonly exitIds?: readonly number[];
  /** OM12: of an exit, the id of the other one, and whether that has filled. */
  readonly siblingId?: number;
  isSiblingFilled?: true;
  /** OM15: of a trigger that waits, a height up to which it has not ended. */
  waitedHeight?: number;
}

/** Why a request failed. `reason` is the name of a result code, or one of this layer or of an adapter. */
export interface Refusal {
  readonly reason: string;
  readonly text: string;
}

export interface OrderFill extends Readonly<Record<"height" | "index" | "price" | "size" | "fee", number>> {
  readonly isTaker: boolean;
}

export type Change<Data> =
  | {
      readonly type: "accepted";
      readonly request: Request<Data>;
      readonly previous: Pick<Order<Data>, "clientId" | "data"> & { readonly placement: Placement | undefined };
    }
  /** The order is rejected if the request was to place it, and otherwise unchanged. */
  | { readonly type: "refused"; readonly request: Request<Data>; readonly refusal: Refusal }
  /** The chain has changed its size or its limit. If the size is now what has traded, the order is filled (OM10). */
  | { readonly type: "restated"; readonly before: Placement }
  | { readonly type: "triggered" }
  | { readonly type: "fill"; readonly fill: OrderFill }
  /** `request` is the cancel that it answers. */
  | { readonly type: "ended"; readonly why: EndReason; readonly request: Request<Data> | undefined };

export type Update<Data> = Change<Data> & { readonly order: Order<Data>; readonly timeMs: number };

export const isLive = ({ state }: Pick<Order<unknown>, "state">): boolean => state === "pending" || state === "open";

export const termsOf = (order: Order<unknown>): Terms | undefined => order.placement ?? order.request?.terms ?? order.rejectedTerms;

export const openLotsOf = (order: Order<unknown>): number => (isLive(order) ? (termsOf(order)?.size ?? 0) - order.filledLots : 0);

/** Undefined until it is signed. */
export const subaccountOf = ({ placement, request }: Order<unknown>): number | undefined =>
  (placement ?? request?.signed?.placement)?.subaccount;

export const HISTORY_GAP: Refusal = {
  reason: "historyGap",
  text: "The order may have traded or changed in blocks that no node has. Compare your positions with the chain's.",
};
export const TOO_LATE: Refusal = { reason: "tooLate", text: "The order has ended." };

/** OM5: an order has one request at a time. Only a cancel can wait behind its placement. */
export function whyNotAmendable(order: Order<unknown>, type: Request<unknown>["type"]): Refusal | undefined {
  if (!isLive(order)) return TOO_LATE;
  const canWait = type === "cancel" && order.request?.type === "place" && order.cancelRequest === undefined;
  return order.request === undefined || canWait ? undefined : { reason: "pending", text: "An earlier request for this order is pending." };
}

export type Links = Pick<Order<unknown>, "exitIds" | "siblingId">;

/** `ids` are those of an entry and its exits. */
export function linksOf(ids: readonly number[], at: number): Links {
  if (at === 0) return ids.length > 1 ? { exitIds: ids.slice(1) } : {};
  return ids.length === 3 ? { siblingId: ids[3 - at] as number } : {};
}

export function requestOf<Data>(type: Request<Data>["type"], { terms, clientId, data, sentMs = Date.now() }: Asked<Data>): Request<Data> {
  return { type, terms, clientId, data, sentMs };
}

/** Compares what the chain can change. */
export const hasSameTerms = (left: Terms, right: Terms): boolean =>
  (["market", "price", "size", "mode"] as const).every((key) => left[key] === right[key]) &&
  left.trigger?.price === right.trigger?.price &&
  !left.persists === !right.persists;
