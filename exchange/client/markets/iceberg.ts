/** X66: an order that shows only a part of its size. The state is public, so the rest stays with the client, which places the next slice
 *  when one is filled. */

import { asInput } from "../../../client/modules/assets.ts";
import { ClientError, checkKeys, inputError, show } from "../../../client/modules/errors.ts";
import type { Side, SubaccountId } from "../../../types/markets/terms.ts";
import type { GoneReason } from "../../types/markets/market_event.ts";
import { formatGrains, formatPrice, formatSize, type MarketInfo, parsePrice, parseSize } from "../catalog.ts";
import { MARKET_EVENTS } from "../events.ts";
import type { OrderOwner } from "../market_answers.ts";
import { decimalOf, type MarketName, type MarketsContext, type OfSubaccount } from "./context.ts";
import { cancel, type OrderRequest, type OrderResult } from "./orders.ts";

export interface IcebergRequest extends OfSubaccount, Pick<OrderRequest, "deposit" | "sealed" | "prove" | "tillMs"> {
  readonly market: MarketName;
  readonly side: Side;
  /** The whole size, in the base asset. */
  readonly size: string;
  /** The size of a slice. The last one also takes a rest that would be below the market's minimum. */
  readonly visible: string;
  readonly price: string;
  /** Default: "limit". */
  readonly mode?: "limit" | "postOnly" | undefined;
  /** Cancels the open slice. The last progress then has the status "gone". */
  readonly signal?: AbortSignal | undefined;
}

export interface IcebergProgress {
  /** gone: a slice ended before it was filled, and `why` says why. No further slice follows. */
  readonly status: "open" | "filled" | "gone";
  readonly why: GoneReason | undefined;
  /** The order id of the latest slice. */
  readonly id: number;
  readonly slices: number;
  readonly filled: string;
  /** Shown and hidden size together. */
  readonly remaining: string;
  readonly averagePrice: string | undefined;
  readonly fee: string;
}

type Place = (side: Side, order: OrderRequest) => Promise<Pick<OrderResult, "id" | "receipt">>;
type Slice = SubaccountId & { readonly market: number; readonly id: number; readonly height: number };
type Change = { readonly price: number; readonly size: number; readonly fee: number } | { readonly why: GoneReason };

const KEYS = ["market", "side", "size", "visible", "price", "mode", "subaccount", "deposit", "sealed", "prove", "tillMs", "signal"];

/** Yields when a slice is placed, after each fill, and at the end. Leaving the loop cancels the open slice. */
export async function* runIceberg(context: MarketsContext, request: IcebergRequest, place: Place): AsyncGenerator<IcebergProgress, void> {
  checkKeys(request, KEYS, 'iceberg({ market: "ETH/USD", side: "buy", size: "50", visible: "2", price: "99.50" })');
  const { side, visible: _, signal, ...order } = request;
  await context.prepareLookUp(request);
  const [market, owner] = await Promise.all([context.market(request.market), context.tradedFor(request)]);
  const { lots, sliceOf } = slicesOf(market, request);
  const sums = { slices: 0, lots: 0, ticks: 0, fee: 0 };
  const progressOf = (id: number, why?: GoneReason): IcebergProgress => ({
    status: why !== undefined ? "gone" : sums.lots === lots ? "filled" : "open",
    why,
    id,
    slices: sums.slices,
    filled: formatSize(market, sums.lots),
    remaining: formatSize(market, lots - sums.lots),
    averagePrice: sums.lots === 0 ? undefined : formatPrice(market, sums.ticks / sums.lots),
    fee: formatGrains(market.quote, sums.fee),
  });
  for (let id = 0; sums.lots < lots;) {
    if (signal?.aborted === true) return yield progressOf(id, "cancelled");
    const lotsAfter = sums.lots + sliceOf(lots - sums.lots);
    const placed = await place(side, { ...order, size: formatSize(market, lotsAfter - sums.lots) });
    id = placed.id;
    sums.slices++;
    const slice = { ...owner, market: market.market, id, height: placed.receipt.height };
    let isOpen = true;
    try {
      yield progressOf(id);
      for await (const { change, isLast } of changesOf(context, slice, signal)) {
        isOpen = !isLast;
        if ("why" in change) return yield progressOf(id, change.why);
        sums.lots += change.size;
        sums.ticks += change.size * change.price;
        sums.fee += change.fee;
        yield progressOf(id);
      }
    } finally {
      if (isOpen) await cancelSlice(context, slice);
    }
    // The slice was cut. Ending here also keeps all slices together within the size, whatever fills a node reports.
    if (sums.lots < lotsAfter) return yield progressOf(id, "money");
  }
}

function slicesOf(market: MarketInfo, { side, mode, ...given }: IcebergRequest) {
  if (side !== "buy" && side !== "sell") throw inputError(`\`side\` must be "buy" or "sell", not ${show(side)}.`);
  if (mode !== undefined && mode !== "limit" && mode !== "postOnly")
    throw inputError(`The slices of an iceberg must rest, so \`mode\` is limit or postOnly, not ${show(mode)}.`);
  const lotsOf = (name: "size" | "visible"): number => asInput(() => parseSize(market, decimalOf(given[name], name)));
  const lots = lotsOf("size");
  const visible = lotsOf("visible");
  const lotValue = asInput(() => parsePrice(market, decimalOf(given.price, "price"))) * market.tickValue;
  return { lots, sliceOf: (left: number): number => ((left - visible) * lotValue < market.orderValueMin ? left : visible) };
}

/** The fills of a slice and its end. After an abort they still come, because a fill may be ahead of the cancel. */
async function* changesOf(
  context: MarketsContext,
  slice: Slice,
  signal: AbortSignal | undefined,
): AsyncGenerator<{ readonly change: Change; readonly isLast: boolean }, void> {
  const watching = new AbortController();
  const onAbort = (): void => void cancelSlice(context, slice).catch((error: unknown) => watching.abort(error));
  const isSlice = ({ owner, subaccount, id }: OrderOwner): boolean =>
    owner === slice.owner && subaccount === slice.number && id === slice.id;
  if (signal?.aborted === true) onAbort();
  else signal?.addEventListener("abort", onAbort, { once: true });
  try {
    const filter = { account: slice.owner, market: slice.market, from: slice.height, signal: watching.signal };
    for await (const event of context.client.watch({ ...filter, types: ["fill", "gone"] }, MARKET_EVENTS)) {
      if (event.type === "gone" && isSlice(event)) return yield { change: { why: event.why ?? "cancelled" }, isLast: true };
      const party = event.type === "fill" ? [event.buyer, event.seller].find(isSlice) : undefined;
      if (event.type !== "fill" || party === undefined) continue;
      yield { change: { price: event.price, size: event.size, fee: party.fee }, isLast: party.left === 0 };
      if (party.left === 0) return;
    }
    throw watching.signal.reason;
  } finally {
    signal?.removeEventListener("abort", onAbort);
  }
}

async function cancelSlice(context: MarketsContext, { id, market, number }: Slice): Promise<void> {
  try {
    await cancel(context, { id, market, subaccount: number, prove: false });
  } catch (error) {
    if (!(error instanceof ClientError) || error.reason !== "orderNotFound") throw error;
  }
}
