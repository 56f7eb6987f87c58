/** Describes an order for the trader: what it will cost before it is sent, and what became of it afterwards. */

import { capitalized, grouped } from "../../../../client/dashboard/words.ts";
import { InputError } from "../../../../client/units.ts";
import type { OrderMode } from "../../../../types/markets/market_operation.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import type { MarketInfo } from "../../../client/catalog.ts";
import { priceText, sizeText } from "../../../client/dashboard/units.ts";
import { type OrderPreview, type PreviewedOrder, previewOrder } from "../../../client/market_preview.ts";
import type { GoneReason } from "../../../types/markets/market_event.ts";
import { priceIn, smallFundsIn, uncut } from "./numbers.ts";
import type { Outcome } from "./responses.ts";

/** What the user has entered in the form. A market order ignores `price`. */
export interface Draft {
  readonly side: Side;
  readonly mode: OrderMode | "market";
  readonly size: string;
  readonly price: string;
}

export interface Estimate {
  /** Undefined if the draft cannot be sent. */
  readonly order: { readonly side: Side; readonly mode: OrderMode; readonly price: number; readonly size: number } | undefined;
  readonly rows: readonly (readonly [name: string, value: string])[];
  /** Why the order cannot be sent, or why it would not do what the user may expect. */
  readonly warning: string | undefined;
}

/** The order is signed with exactly the limit that the rows show. */
export function estimateOf(market: MarketInfo, draft: Draft, known: Pick<PreviewedOrder, "book" | "holding">): Estimate {
  const { side, mode, size, price } = draft;
  if (size.trim() === "" || (mode !== "market" && price.trim() === "")) return { order: undefined, rows: [], warning: undefined };
  if (mode === "market" && (side === "buy" ? known.book?.asks : known.book?.bids)?.[0] === undefined)
    return { order: undefined, rows: [], warning: `Nobody is ${side === "buy" ? "selling" : "buying"} now. Place a limit order instead.` };
  try {
    const preview = previewOrder(market, { side, size, price: mode === "market" ? undefined : price, ...known });
    const order = { side, mode: mode === "market" ? "immediateOrCancel" : mode, price: preview.ticks, size: preview.lots } as const;
    return { order, rows: rowsOf(market, draft, preview), warning: warningOf(market, draft, preview) };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return { order: undefined, rows: [], warning: `${capitalized(error.message)}.` };
  }
}

function rowsOf(market: MarketInfo, { side, mode }: Draft, preview: OrderPreview): Estimate["rows"] {
  const { base, quote, isContract } = market;
  const { immediate, reserve, makerFee } = preview;
  const money = (amount: string, asset = quote): string => `${smallFundsIn(asset, amount)} ${asset.symbol}`;
  const price = (decimal: string): string => `${grouped(decimal)} ${quote.symbol}`;
  const isWhole = immediate?.size === preview.size;
  const trades = immediate !== undefined && mode !== "postOnly" && (isWhole || mode !== "fillOrKill");
  const rests = mode === "postOnly" ? immediate === undefined : mode === "limit" && !isWhole;
  const rows: [string, string][] = mode === "market" ? [["Worst price", price(preview.price)]] : [];
  if (trades) {
    if (!isWhole) rows.push(["Fills now", `${grouped(immediate.size)} ${base.symbol}`]);
    rows.push(
      ["Average price", `${priceIn(market, immediate.averagePrice)} ${quote.symbol}`],
      ["Value", money(immediate.value)],
      ["Taker fee", money(immediate.fee)],
    );
    if (!isContract) rows.push([side === "buy" ? "You pay" : "You receive", money(immediate.total)]);
  } else if (rests) {
    const isRebate = makerFee.startsWith("-");
    rows.push(["Value", money(preview.value)], [isRebate ? "Maker rebate" : "Maker fee", money(makerFee.replace("-", ""))]);
  }
  if (rests && !isContract) rows.push(["Reserved", money(reserve.amount, side === "buy" ? quote : uncut(base))]);
  return rows;
}

function warningOf({ state }: MarketInfo, { mode }: Draft, { immediate, size }: OrderPreview): string | undefined {
  if (mode === "postOnly") return immediate && "This price would trade at once, so a post-only order would be cancelled.";
  if (state === "noTakers") return "The market accepts only post-only orders now.";
  if (mode === "limit" || immediate?.size === size) return undefined;
  if (mode === "fillOrKill" || immediate === undefined) return "The book cannot fill this order at its price, so it would be cancelled.";
  if (mode === "market") return "The book can fill only a part within 1% of its best price. To trade beyond that, use a limit order.";
  return "The book can fill only a part of this order. The rest would be cancelled.";
}

const ENDS: Readonly<Record<Exclude<GoneReason, "unfilled">, string>> = {
  cancelled: "was cancelled",
  paused: "was cancelled, because your account's guards have paused trading. You can still reduce positions",
  lossLimit: "was cancelled, because it would have passed your loss limit. Check its price",
  wouldTake: "was cancelled, because it would have traded at once. Change its price, or send it without Post only",
  time: "has expired. Place a new one",
  silence: "was cancelled by your dead man's switch. Place a new one",
  room: "was cancelled, because the venue is at its capacity. Try again",
  band: "was cancelled, because its price is too far from the market's. Choose a nearer one",
  sameOwner: "was cancelled, because it would have traded with your own order. Cancel that one first",
  money: "was cancelled for lack of funds or margin. Add some, or trade less",
  marketClosed: "was cancelled, because the market does not trade now. Try again when it reopens",
};

/** LG14. `limit` is named, since the trader has typed no price for a market order. */
export function outcomeText(market: MarketInfo, { filledSize, openSize, averagePrice, why }: Outcome, limit: number): string {
  const filled = `Filled ${sizeText(market, filledSize)} ${market.base.symbol} at ${priceText(market, averagePrice ?? 0)} ${market.quote.symbol}`;
  if (openSize === 0) return `${filled}.`;
  const unfilled = (): string => `found no match at ${priceText(market, limit)} or better, and was cancelled. Try again with a wider limit`;
  const rest =
    why === undefined ? "is open in the book" : why === "unfilled" ? unfilled() : (ENDS[why as keyof typeof ENDS] ?? "has ended");
  return filledSize === 0 ? `The order ${rest}.` : `${filled}. The remainder ${rest}.`;
}
