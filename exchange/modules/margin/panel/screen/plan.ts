/** Turns what a trader has typed into the ticket into the steps to sign, and says what they will cost. It is pure. */

import { capitalized, grouped } from "../../../../../client/dashboard/words.ts";
import { formatPercent, InputError, parseDecimal } from "../../../../../client/units.ts";
import type { OrderMode } from "../../../../../types/markets/market_operation.ts";
import type { Side } from "../../../../../types/markets/terms.ts";
import { formatGrains, formatPrice, formatSize, type MarketInfo, parsePrice, type TradedAsset } from "../../../../client/catalog.ts";
import { bestPriceFor, priceBeyond, SLIPPAGE_PPM } from "../../../../client/market_preview.ts";
import { cashText, grainsIn, signed, smallFundsIn } from "../../../markets/panel/numbers.ts";
import { type Estimate, estimateOf } from "../../../markets/panel/order_words.ts";
import type { ShownBook } from "../../../markets/panel/responses.ts";
import { accountMarginAfter, leverageMaxOf, lotsMaxOf, lotsOf, type MarginState, previewPosition } from "../../client/preview.ts";
import { bracketOf, freeTriggerIds, termsFor } from "../../client/terms.ts";
import type { StoredContract } from "../../client/views.ts";
import { ratesAt } from "../../wire/fee_tiers.ts";
import type { Step } from "../tasks.ts";
import { checkedTriggerOf } from "./changes.ts";
import { farTextOf, haltOf, lateStopTextOf, middleOf, questionOf } from "./checks.ts";
import { holdingOf, type Own, positionOf } from "./own.ts";

/** The fields of the ticket. Those that its type does not show are ignored. */
export interface Entry {
  readonly side: Side;
  readonly type: "Market" | "Limit" | "Stop";
  readonly timeInForce: OrderMode;
  readonly size: string;
  /** `percent` is a share of the largest order that the funds and the leverage allow. */
  readonly unit: "base" | "quote" | "percent";
  readonly price: string;
  readonly trigger: string;
  /** The limit of a stop. Empty: 5 % beyond the trigger price. */
  readonly stopLimit: string;
  /** X236: whether the remainder of a stop with its own limit rests in the book. */
  readonly stopRests: boolean;
  readonly isReduceOnly: boolean;
  readonly hasBracket: boolean;
  readonly takeProfit: string;
  readonly stopLoss: string;
}

export const EMPTY_ENTRY: Entry = {
  side: "buy",
  type: "Market",
  timeInForce: "limit",
  size: "",
  unit: "base",
  price: "",
  trigger: "",
  stopLimit: "",
  stopRests: true,
  isReduceOnly: false,
  hasBracket: false,
  takeProfit: "",
  stopLoss: "",
};

export interface Setting {
  readonly market: MarketInfo;
  /** Only a perpetual has one. */
  readonly contract: StoredContract | undefined;
  readonly book: ShownBook | undefined;
  readonly own: Own | undefined;
  readonly leverage: number;
  /** Of a future or an option. */
  readonly mark?: number | undefined;
}

export interface Plan extends Pick<Estimate, "rows" | "warning"> {
  /** Undefined if the entry cannot be sent. */
  readonly steps?: readonly Step[] | undefined;
  readonly lots?: number;
  /** The position's liquidation price after the order, in ticks. */
  readonly liquidation?: number | undefined;
  /** What the trader must confirm first. */
  readonly question?: string | undefined;
  /** What the subaccount lacks for this order. */
  readonly shortfall?: { readonly asset: TradedAsset; readonly grains: number } | undefined;
}

type Order = NonNullable<Estimate["order"]>;

const NO_CONTRACT = { mark: 0, initialPpm: 1e6, currentInitialPpm: 1e6, maintenancePpm: 0, takerPpm: 0 };

/** `id` is that of the new order. */
export function planOf(entry: Entry, listed: Setting, id: number): Plan {
  const setting = withOwnFees(withMark(listed));
  // A stop waits outside the book, so it can be set for the reopening.
  const halt = entry.type === "Stop" ? undefined : haltOf(setting.market, setting.contract);
  if (halt !== undefined) return { rows: [], warning: halt };
  if (entry.size.trim() === "" || priceOf(entry)?.trim() === "") return { rows: [], warning: undefined };
  try {
    const { market, contract } = setting;
    const lots = lotsMeant(entry, setting);
    const sized = { ...entry, size: formatSize(market, lots) };
    const plan = entry.type === "Stop" && contract ? stopPlanOf(sized, { ...setting, contract }) : orderPlanOf(sized, setting, id);
    if (plan.rows.length === 0) return plan;
    const size: Plan["rows"] =
      entry.unit === "base" && !entry.size.includes("%") ? [] : [["Order size", `${grouped(sized.size)} ${market.base.symbol}`]];
    return { ...plan, lots, rows: [...size, ...plan.rows] };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return { rows: [], warning: `${capitalized(error.message)}.` };
  }
}

/** A pushed book lacks the mark, which a market order needs while the book is crossed (X235). */
const withMark = (setting: Setting): Setting => ({ ...setting, book: setting.book && { ...setting.book, mark: setting.contract?.mark } });

/** X239: the account's tier may lower the contract's rates. */
function withOwnFees(setting: Setting): Setting {
  const { market, contract, own } = setting;
  if (contract === undefined || own?.fees === undefined) return setting;
  const rates = ratesAt(contract, own.fees.tiers, own.fees.volume / market.quote.unit);
  return {
    ...setting,
    market: { ...market, feeLevels: [{ fromUnits: 0, ...rates }] },
    contract: { ...contract, takerPpm: rates.takerPpm },
  };
}

/** From here on, `entry.size` is in the base asset. */
function orderPlanOf(entry: Entry, setting: Setting, id: number): Plan {
  const { market, contract, book, own } = setting;
  const isReduceOnly = isReducing(entry, market);
  const draft = { ...entry, mode: entry.type === "Market" ? "market" : entry.timeInForce } as const;
  const holding = market.isContract ? undefined : holdingOf(own, market.quote);
  const { order, ...estimate } = estimateOf(termsFor(market, { reduceOnly: isReduceOnly }), draft, { book, holding });
  if (order === undefined) return estimate;
  if (market.state === "noTakers" && order.mode !== "postOnly") return estimate;
  const reference = contract?.mark ?? setting.mark ?? middleOf(book?.bids[0]?.price, book?.asks[0]?.price);
  const placed = { ...order, market: market.market, id, isReduceOnly };
  const steps: readonly Step[] = [
    { type: "place", order: placed, ...(entry.type === "Market" && { reference: reference || order.price }) },
  ];
  const plan: Plan = { ...estimate, steps, question: questionOf(market, steps, reference) };
  if (!market.isContract) return withSpotFunds(plan, order, setting);
  // The query `health` lists no positions in futures and options, so only the chain can check an order in those.
  if (contract === undefined) return withOptionFee(plan, market);
  requireReducible(entry, setting);
  if ((contract.status === "stale" || contract.status === "grace") && !opposesPosition(entry, setting))
    throw new InputError("this market is waiting for a reliable price. Until then you can only reduce a position");
  return withBracket(withMargin(plan, entry, { ...setting, contract }), entry, { ...setting, contract, order, id });
}

/** The largest order on the entry's side, in lots. Undefined for an option, whose margin only the chain knows. */
export function largestOf(entry: Entry, setting: Setting): number | undefined {
  const { market, contract, book, own } = setting;
  if (contract !== undefined) return lotsMaxOf(stateOf(entry, setting), termsOf(entry, setting));
  if (market.isContract) return undefined;
  if (entry.side === "sell") return Math.floor((holdingOf(own, market.base)?.free ?? 0) / market.lot);
  const price = priceOf(entry);
  const best = book?.asks[0]?.price;
  const ticks = price === undefined ? best && priceBeyond("buy", best, SLIPPAGE_PPM) : parsePrice(market, price);
  const free = Math.floor((holdingOf(own, market.quote)?.free ?? 0) / (1 + feePpmMaxOf(market) / 1e6));
  return ticks === undefined ? 0 : Math.floor(free / (ticks * market.tickValue));
}

const priceOf = ({ type, price, trigger }: Entry): string | undefined =>
  type === "Market" ? undefined : type === "Stop" ? trigger : price;
const isReducing = (entry: Entry, { isContract }: MarketInfo): boolean => entry.isReduceOnly && isContract === true;
const feePpmMaxOf = ({ feeLevels }: MarketInfo): number => Math.max(0, ...feeLevels.flatMap((level) => [level.takerPpm, level.makerPpm]));

/** A stop meets the book of another time, so this one does not count for it. */
const stateOf = ({ type }: Entry, { market, contract, book, own }: Setting): MarginState => ({
  market,
  contract: contract ?? NO_CONTRACT,
  health: own?.health?.asset === market.quote.asset ? own.health : undefined,
  book: type === "Stop" ? undefined : book,
});

const termsOf = (entry: Entry, { leverage }: Setting) => ({
  side: entry.side,
  price: priceOf(entry),
  leverage: `${leverage}`,
  reduceOnly: entry.isReduceOnly,
});

function lotsMeant(entry: Entry, setting: Setting): number {
  const { side, size, unit } = entry;
  const sizing = unit === "quote" ? { value: size } : { size };
  if (unit !== "percent" && !size.includes("%")) return lotsOf(stateOf(entry, setting), { side, price: priceOf(entry), ...sizing });
  const { numerator, denominator } = parseDecimal(size.replace(/%\s*$/, ""), "the size");
  if (numerator > 100n * denominator) throw new InputError("the size must be at most 100%");
  const largest = largestOf(entry, setting);
  if (largest === undefined) throw new InputError(`give the size in ${setting.market.base.symbol}`);
  const lots = Number((BigInt(largest) * numerator) / (100n * denominator));
  if (lots > 0) return lots;
  requireReducible(entry, setting);
  throw new InputError(largest === 0 ? "nothing is available for this order" : "this share is less than the smallest size");
}

const opposesPosition = ({ side }: Entry, { market, own }: Setting): boolean =>
  (positionOf(own, market.market)?.size ?? 0) * (side === "buy" ? 1 : -1) < 0;

/** The chain would report a lack of margin. */
function requireReducible(entry: Entry, setting: Setting): void {
  if (isReducing(entry, setting.market) && !opposesPosition(entry, setting)) throw new InputError("this would not reduce a position");
}

/** X11: a buy reserves its value at the limit, and the highest fee. */
function withSpotFunds(plan: Plan, { side, price, size }: Order, { market, own }: Setting): Plan {
  const asset = side === "buy" ? market.quote : market.base;
  const value = size * price * market.tickValue;
  const needed = side === "buy" ? value + Math.ceil((value * feePpmMaxOf(market)) / 1e6) : size * market.lot;
  const grains = needed - (holdingOf(own, asset)?.free ?? 0);
  if (own === undefined || grains <= 0) return plan;
  return { rows: plan.rows, warning: `This needs more ${asset.symbol} than is available.`, shortfall: { asset, grains } };
}

/** X97: the estimate takes the fee from the order's value, but that of an option is on its forward. */
function withOptionFee(plan: Plan, { series, feeLevels: [fees] }: MarketInfo): Plan {
  if (series?.kind === "future" || fees === undefined || plan.rows.length === 0) return plan;
  const rule = `${formatPercent(fees.takerPpm)} of the forward, at most ⅛ of the premium`;
  return { ...plan, rows: [...plan.rows.filter(([name]) => !/fee|rebate/i.test(name)), ["Taker fee", rule]] };
}

type Perpetual = Setting & { readonly contract: StoredContract };

function withMargin(plan: Plan, entry: Entry, setting: Perpetual): Plan {
  const { market, contract, own, leverage } = setting;
  const { quote } = market;
  const state = stateOf(entry, setting);
  const preview = previewPosition(state, { ...termsOf(entry, setting), size: entry.size });
  const sign = entry.side === "buy" ? 1 : -1;
  const held = positionOf(own, market.market)?.size ?? 0;
  const marginAfter = accountMarginAfter(state, sign * (entry.isReduceOnly ? Math.min(preview.lots, Math.abs(held)) : preview.lots));
  const liquidation = preview.isCovered && preview.liquidationPrice ? `${grouped(preview.liquidationPrice)} ${quote.symbol}` : "–";
  const rows: Plan["rows"] = [
    ...plan.rows,
    ["Account margin", `${grainsIn(quote, state.health?.initial ?? 0)} → ${cashText(quote, marginAfter)}`],
    ["Liquidation price", liquidation],
  ];
  if (own === undefined || preview.isCovered || entry.isReduceOnly)
    return {
      ...plan,
      rows,
      liquidation: preview.liquidationPrice === undefined ? undefined : parsePrice(market, preview.liquidationPrice),
    };
  if (own.health !== undefined && state.health === undefined) throw new InputError(`this market needs margin in ${quote.symbol}`);
  const added = (Math.abs(held + sign * preview.lots) - Math.abs(held)) * contract.mark * market.tickValue;
  const { value = 0, initial = 0, equity = 0 } = state.health ?? {};
  const margin = Math.max((value + added) / leverage, initial + (added * contract.currentInitialPpm) / 1e6, MARGIN_UNITS_MIN * quote.unit);
  // At its limit price the order loses the distance to the mark, and pays the taker's fee.
  const cost =
    preview.lots * market.tickValue * (Math.max(0, sign * (preview.ticks - contract.mark)) + (preview.ticks * contract.takerPpm) / 1e6);
  const shortfall = { asset: quote, grains: Math.max(1, Math.ceil(margin + cost - equity)) };
  if (leverage < leverageMaxOf(contract)) return { rows, shortfall, warning: `This needs more margin than is available at ${leverage}×.` };
  // At the highest leverage the chain decides, since collateral and options may cover more than the preview knows.
  return { ...plan, rows, shortfall, steps: state.health && plan.steps, warning: "This needs more margin than is available." };
}

/** X36: the least initial margin of a position, in units of the quote asset. */
const MARGIN_UNITS_MIN = 10;

function withBracket(plan: Plan, entry: Entry, setting: Perpetual & { readonly order: Order; readonly id: number }): Plan {
  if (!entry.hasBracket || entry.isReduceOnly) return plan;
  const { market, contract, book, order, id } = setting;
  const prices = { takeProfit: entry.takeProfit.trim() || undefined, stopLoss: entry.stopLoss.trim() || undefined };
  const best = bestPriceFor(order.side, book);
  const ticks = entry.type === "Market" ? (best ?? order.price) : order.price;
  const triggers = bracketOf(
    market,
    { id, side: order.side, lots: order.size, ticks: entry.type === "Market" ? undefined : ticks },
    prices,
    contract.mark,
  );
  // X70: reduce-only triggers end when the position closes or changes sides, so these would end as the order fills.
  if (triggers.length > 0 && opposesPosition(entry, setting))
    throw new InputError("a take profit or a stop loss cannot go with an order against your position; set them after it has filled");
  const stop = triggers.find(({ kind }) => kind === "stop");
  const late = stop && lateStopTextOf(market, { side: stop.side, ticks: stop.triggerPrice }, plan.liquidation ?? 0);
  const rows = triggers.map(({ kind, triggerPrice }) => {
    if (kind === "stop" && late !== undefined) return ["At the stop loss", "Liquidated before"] as const;
    const grains = BigInt((order.side === "buy" ? 1 : -1) * (triggerPrice - ticks)) * BigInt(order.size) * BigInt(market.tickValue);
    return [kind === "stop" ? "At the stop loss" : "At the take profit", signed(cashText(market.quote, grains))] as const;
  });
  const steps = plan.steps && [...plan.steps, ...triggers.map((trigger): Step => ({ type: "placeTrigger", trigger }))];
  return { ...plan, rows: [...plan.rows, ...rows], steps, warning: [plan.warning, late].filter(Boolean).join(" ") || undefined };
}

/** X70: a trigger reserves no margin, so a lack of it now is only a warning. */
function stopPlanOf(entry: Entry, setting: Perpetual): Plan {
  const { market, contract, own } = setting;
  const { side, size, isReduceOnly: reduceOnly } = entry;
  requireReducible(entry, setting);
  const terms = { kind: "stop", side, size, reduceOnly, triggerPrice: entry.trigger, limit: entry.stopLimit.trim() || undefined } as const;
  const rests = entry.stopRests && terms.limit !== undefined;
  const trigger = { ...checkedTriggerOf(market, terms, contract.mark), rests, id: freeTriggerIds(own?.health?.triggers)[0] };
  const value = BigInt(trigger.size) * BigInt(trigger.triggerPrice) * BigInt(market.tickValue);
  const fee = smallFundsIn(market.quote, formatGrains(market.quote, (value * BigInt(contract.takerPpm)) / 1_000_000n));
  const rows: Plan["rows"] = [
    ["Worst price", `${grouped(formatPrice(market, trigger.limit))} ${market.quote.symbol}`],
    ["Value", cashText(market.quote, value)],
    ["Taker fee", `${fee} ${market.quote.symbol}`],
  ];
  const steps: readonly Step[] = [{ type: "placeTrigger", trigger }];
  const question = farTextOf(market, { side, price: trigger.limit }, { name: "trigger price", ticks: trigger.triggerPrice });
  const liquidation = opposesPosition(entry, setting) ? positionOf(own, market.market)?.liquidationPrice : undefined;
  const warning = lateStopTextOf(market, { side, ticks: trigger.triggerPrice }, liquidation ?? 0);
  return { ...withMargin({ rows, steps, warning }, entry, setting), question, steps: own?.health && steps };
}
