/** Turns a provider's bid and ask into the other amount of a quote. */

import { asInput } from "../../../../client/modules/assets.ts";
import { inputError } from "../../../../client/modules/errors.ts";
import { parseUnits } from "../../../../types/assets/units.ts";
import type { QuoteQuestion } from "../client/provider.ts";

/** Decimals of the second asset for one of the first. The provider buys at `bid` and sells at `ask`. One that is left out is not quoted. */
export interface ChannelPrices {
  readonly bid?: string | undefined;
  readonly ask?: string | undefined;
}

const PRICE_DECIMALS = 18;

/** Throws ClientError "badInput". */
export function parsePrices(prices: ChannelPrices): Readonly<Record<"bid" | "ask", bigint | undefined>> {
  const [bid, ask] = [prices.bid, prices.ask].map((text) => (text === undefined ? text : asInput(() => parseUnits(text, PRICE_DECIMALS))));
  if ((bid ?? 1n) <= 0n || (ask ?? 1n) <= 0n) throw inputError("A price must be above 0.");
  if (bid !== undefined && ask !== undefined && bid > ask)
    throw inputError("The bid is above the ask, so a client could trade in a circle and gain.");
  return { bid, ask };
}

/** Rounds in the provider's favour. Undefined if that side has no price, or if the client would get nothing. */
export function otherAmountOf(
  { asset, amount }: Pick<QuoteQuestion, "asset" | "amount">,
  prices: ChannelPrices,
  decimals: readonly [number, number],
): bigint | undefined {
  const { bid, ask } = parsePrices(prices);
  const price = (asset === 0) === amount < 0n ? ask : bid;
  if (price === undefined) return undefined;
  const [second, first] = [price * 10n ** BigInt(decimals[1]), 10n ** BigInt(decimals[0] + PRICE_DECIMALS)];
  const [numerator, denominator] = asset === 0 ? [second, first] : [first, second];
  const other = amount < 0n ? (-amount * numerator + denominator - 1n) / denominator : -((amount * numerator) / denominator);
  return other === 0n ? undefined : other;
}
