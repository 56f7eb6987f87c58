/** A change of tick (X274) and a settlement price (X275) in the module's units. Both are checked as the chain would check them now, since
 *  it does so only when the announcement is due. The functions throw InputError. */

import { digitsOf, InputError, parseCount, parseDecimal, stepOfDecimals } from "../../../../client/units.ts";
import { formatGrains, formatPrice, type MarketInfo, parsePrice } from "../../../client/catalog.ts";
import { SIZE_DECIMALS_MAX } from "../wire/contracts.ts";
import { GROWN_LOT_UNITS_MAX, planTickChange } from "../wire/tick_change.ts";
import type { StoredContract } from "./views.ts";

interface Listed {
  readonly market: MarketInfo;
  readonly stored: StoredContract;
}

/** The arguments of `setTick`. The caller checks that the feed has `priceDecimals`, and that the contract has no series. */
export function tickChangeOf({ market, stored }: Listed, given: Readonly<Record<"tick" | "lot", string>>) {
  const { quote, symbol } = market;
  const { count: tick, decimals: priceDecimals } = countOf(given.tick, "the tick");
  const { count: lot, decimals: sizeDecimals } = countOf(given.lot, "the lot");
  const value = BigInt(tick) * BigInt(lot) * 10n ** BigInt(quote.decimals);
  const grain = 10n ** BigInt(priceDecimals + sizeDecimals + quote.grainDigits);
  if (value % grain !== 0n)
    throw new InputError(`tick times lot must be a multiple of ${formatGrains(quote, 1)} ${quote.symbol}; choose a larger tick or lot`);
  const plan = planTickChange({ ...stored, unit: quote.unit }, { lot, sizeDecimals, tickValue: Number(value / grain) });
  if (typeof plan !== "string") return { market: market.market, tick, lot, priceDecimals, sizeDecimals };
  const messages = {
    lotNoMultiple: `the lot must be a multiple of the present one, ${market.lotSize}`,
    lotTooLarge: `a larger lot must be worth at most ${formatGrains(quote, GROWN_LOT_UNITS_MAX * quote.unit)} ${quote.symbol}`,
    sameTick: `${symbol} has the tick ${market.tickSize} already`,
    tooCoarse: `the tick must divide the present one, ${market.tickSize}, or share a multiple with it within a tenth of the maintenance rate`,
    tooFine: `the tick must divide the mark, ${formatPrice(market, stored.mark)}, into fewer than 2^29 steps`,
  };
  throw new InputError(messages[plan]);
}

/** The arguments of `settleAt`. */
export function settlementOf({ market, stored }: Listed, price: string) {
  const ticks = parsePrice(market, price);
  const range = stored.settlementRange;
  if (range === undefined)
    throw new InputError(`to name a price, ${market.symbol} must be halted, and have had a mark under version 2 of margin before that`);
  if (ticks < range.low || ticks > range.high)
    throw new InputError(
      `the price must be from ${formatPrice(market, range.low)} to ${formatPrice(market, range.high)}, the range before the halt`,
    );
  const { count, decimals } = countOf(price, "the price");
  return { market: market.market, price: count, priceDecimals: decimals };
}

function countOf(text: string, what: string): { readonly count: number; readonly decimals: number } {
  const decimals = Math.min(SIZE_DECIMALS_MAX, digitsOf(parseDecimal(text, what)));
  return { count: parseCount(text, stepOfDecimals(decimals), what, 2 ** 48), decimals };
}
