/** LG15: turns the dialog that closes a position into a reduce-only order, and says what the book would fill. It is pure. */

import { capitalized } from "../../../../../client/dashboard/words.ts";
import { InputError, parseDecimal } from "../../../../../client/units.ts";
import { type MarketInfo, parsePrice, parseSize } from "../../../../client/catalog.ts";
import { priceText, sizeText } from "../../../../client/dashboard/units.ts";
import type { NewOrder } from "../../../../client/market_operations.ts";
import { priceBeyond } from "../../../../client/market_preview.ts";
import { cashText, percentText, signed } from "../../../markets/panel/numbers.ts";
import type { ShownBook } from "../../../markets/panel/responses.ts";
import type { StoredContract } from "../../client/views.ts";
import { haltOf } from "./checks.ts";
import type { Position } from "./own.ts";

export interface CloseEntry {
  readonly type: "Market" | "Limit";
  /** In the base asset, or a share of the position such as "50%". */
  readonly size: string;
  /** In percent of the mark. */
  readonly slippage: string;
  readonly price: string;
}

export interface CloseSetting {
  readonly market: MarketInfo;
  /** Only a perpetual has one. */
  readonly contract: StoredContract | undefined;
  readonly position: Pick<Position, "size" | "mark" | "cost">;
  readonly book: ShownBook | undefined;
}

export type CloseOrder = Omit<NewOrder, "id">;

export interface ClosePlan {
  /** Undefined if the entry cannot be sent. */
  readonly order?: CloseOrder;
  /** The same order at a worse price, if that fills more. */
  readonly offer?: CloseOrder;
  readonly rows: readonly (readonly [name: string, value: string])[];
  readonly warning?: string;
}

/** By how much an offer may get worse without a question. */
const OFFER_MOVE_SHARE = 0.005;

export const WHOLE_AT_MARKET: CloseEntry = { type: "Market", size: "100%", slippage: "1", price: "" };

export function closePlanOf(entry: CloseEntry, setting: CloseSetting): ClosePlan {
  const warning = haltOf(setting.market, setting.contract);
  if (warning !== undefined) return { rows: [], warning };
  if ([entry.size, entry.type === "Limit" ? entry.price : entry.slippage].some((text) => text.trim() === "")) return { rows: [] };
  try {
    return estimate(orderOf(entry, setting), setting);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return { rows: [], warning: `${capitalized(error.message)}.` };
  }
}

/** An offer follows the book, so it can change just before the click. `shown` are the prices that its button has had. */
export function movedTextOf(market: MarketInfo, { side, price }: CloseOrder, shown: Iterable<number>): string | undefined {
  const best = (side === "buy" ? Math.min : Math.max)(price, ...shown);
  if (Math.abs(price - best) <= best * OFFER_MOVE_SHARE) return undefined;
  return `The price has moved from ${priceText(market, best)} to ${priceText(market, price)}.`;
}

/** That many percent of `whole`, rounded down. */
function shareOf(whole: number, { percent, name }: Readonly<Record<"percent" | "name", string>>): number {
  const { numerator, denominator } = parseDecimal(percent.replace(/%\s*$/, ""), name);
  if (numerator > 100n * denominator) throw new InputError(`${name} must be at most 100%`);
  return Number((BigInt(whole) * numerator) / (100n * denominator));
}

function orderOf(entry: CloseEntry, { market, position }: CloseSetting): CloseOrder {
  const held = Math.abs(position.size);
  const side = position.size > 0 ? "sell" : "buy";
  const size = entry.size.includes("%") ? shareOf(held, { percent: entry.size, name: "the size" }) : parseSize(market, entry.size);
  if (size < 1 || size > held) throw new InputError(`give a size from ${sizeText(market, 1)} to ${sizeText(market, held)}`);
  const order = { market: market.market, side, size, isReduceOnly: true } as const;
  if (entry.type === "Limit") return { ...order, mode: "limit", price: parsePrice(market, entry.price) };
  const slippagePpm = shareOf(1e6, { percent: entry.slippage, name: "the slippage" });
  return { ...order, mode: "immediateOrCancel", price: priceBeyond(side, position.mark, slippagePpm) };
}

/** What the book fills at `limit` or better. `sum` is in ticks · lots. X77: nothing trades beyond a perpetual's price band. */
function sweep({ side, size }: CloseOrder, { book, contract, position: { mark } }: CloseSetting, limit: number | undefined) {
  const sign = side === "buy" ? 1 : -1;
  const band = contract ? Math.max(1, Math.floor((mark * contract.initialPpm) / 1e6)) : Number.POSITIVE_INFINITY;
  const filled = { lots: 0, sum: 0, worst: 0 };
  for (const level of (side === "buy" ? book?.asks : book?.bids) ?? []) {
    if (filled.lots === size || sign * (level.price - mark) > band || sign * (level.price - (limit ?? level.price)) > 0) break;
    const lots = Math.min(level.size, size - filled.lots);
    filled.lots += lots;
    filled.sum += lots * level.price;
    filled.worst = level.price;
  }
  return filled;
}

function estimate(order: CloseOrder, setting: CloseSetting): ClosePlan {
  const { market, position, book } = setting;
  const { size, price, side } = order;
  const rests = order.mode === "limit";
  const amount = (lots: number): string => `${sizeText(market, lots)} ${market.base.symbol}`;
  const now = sweep(order, setting, price);
  const lots = rests ? size : now.lots;
  const value = (now.sum + (lots - now.lots) * price) * market.tickValue;
  const profit = Math.sign(position.size) * (value - (position.cost * lots) / Math.abs(position.size));
  const rows = [
    [capitalized(side), `${sizeText(market, size)} of ${amount(Math.abs(position.size))}`],
    ["Mark", priceText(market, position.mark)],
    ["Worst price", priceText(market, price)],
    ["Profit before fees", lots === 0 ? "–" : signed(cashText(market.quote, BigInt(Math.round(profit))))],
  ] as const;
  if (lots === size || book === undefined) return { order, rows };
  const most = sweep(order, setting, undefined);
  const lack = `${lots === 0 ? "Nothing" : `Only ${amount(lots)}`} would fill at ${priceText(market, price)} or better.`;
  if (most.lots === lots)
    return { order, rows, warning: `${lack} Use a limit order, which waits for a ${side === "buy" ? "seller" : "buyer"}.` };
  const distance = percentText(Math.abs(most.worst / position.mark - 1), 2);
  const warning = `${lack} ${amount(most.lots)} would fill at ${priceText(market, most.worst)}, which is ${distance} from the mark.`;
  return { order, rows, warning, offer: { ...order, price: most.worst } };
}
