/** The texts of refused orders. Clients match on Hyperliquid's wording, so it is used wherever the cause is the same. */

import { hasWarning } from "../../../client/exposure.ts";
import type { Refusal } from "../orders/order.ts";
import type { Terms } from "../orders/terms.ts";
import { type Listed, QUOTE_NAME } from "./listing.ts";

export const ERRORS = {
  margin: "Insufficient margin to place order.",
  reduceOnly: "Reduce only order would increase position.",
  trigger: "Invalid TP/SL price.",
  price: "Order has invalid price.",
  size: "Order has invalid size.",
  zeroSize: "Order has zero size.",
  notFound: "Order was never placed, already canceled, or filled.",
} as const;

/** `reason` is that of a refusal, or why an order has ended without a fill. `bbo` is the best bid and ask, as in "99.0@101.0". */
export function errorTextOf(
  market: Listed,
  { reason, text }: Refusal,
  known: { terms?: Terms | undefined; bbo?: string | undefined } = {},
): string {
  const lacksMoney = market.isContract ? ERRORS[known.terms?.isReduceOnly ? "reduceOnly" : "margin"] : "Insufficient spot balance";
  const minimum = Number(market.minimum);
  const texts: Readonly<Record<string, string>> = {
    freeTooLow: lacksMoney,
    money: market.isContract ? ERRORS.margin : lacksMoney,
    positionClosed: ERRORS.reduceOnly,
    orderTooSmall: `Order must have minimum value of ${market.isContract ? `$${minimum}` : `${minimum} ${QUOTE_NAME}`}.`,
    wouldTake: `Post only order would have immediately matched, bbo was ${known.bbo ?? "unknown"}.`,
    unfilled: "Order could not immediately match against any resting orders.",
    band: "Order could not immediately match against any resting orders. The next price is outside the band.",
    sameOwner: "Order could not immediately match against any resting orders. It would have traded with the same account.",
    triggerReached: `${ERRORS.trigger} The mark has already reached it.`,
    badTrigger: `${ERRORS.trigger} ${text}`,
    tooLate: ERRORS.notFound,
    orderNotFound: ERRORS.notFound,
    triggerNotFound: ERRORS.notFound,
    openSizeDiffers: "openSizeDiffers: A fill has overtaken the change. The order stays open at its old price; change it again.",
    otherProduct:
      "An isolated perpetual shares its subaccount with nothing else. Close what this one holds, or run a second gateway for it with --perp-subaccount.",
    duplicate: "Duplicate cloid: it belongs to an order that is open or has traded.",
  };
  const own = hasWarning(text) ? undefined : texts[reason];
  return withAsset(market, own ?? `${reason}: ${text}`);
}

export const withAsset = ({ asset }: Pick<Listed, "asset">, text: string): string => `${text} asset=${asset}`;
