/** Warns a command's user of a tick that is coarse for the price (VF20). */

import type { NodeChoice } from "../../../command/sdk/node_option.ts";
import { warn } from "../../../command/sdk/outcome.ts";
import { formatPrice } from "../../client/catalog.ts";
import { coarseTickWarningOf } from "../../types/markets/price_steps.ts";
import { marketRpcOf } from "./catalog.ts";

export function warnOf(text: string | undefined): void {
  if (text !== undefined) warn(`Warning: ${text}.`);
}

/** The price is that of the market with this name, or of a spot market or perpetual of this pair. Without one, nothing is said. */
export async function warnOfCoarseTick({ name, tick, node }: NodeChoice & Readonly<Record<"name" | "tick", string>>): Promise<void> {
  const catalog = await marketRpcOf({ node }).catalog();
  const prices = (catalog.ok ? catalog.value.markets : []).flatMap((market) => {
    const names = [market.symbol, `${market.market}`, `${market.base.symbol}/${market.quote.symbol}`];
    const ticks = market.conditions?.reference || market.bid || market.ask;
    return ticks && market.series === undefined && names.includes(name.toUpperCase()) ? formatPrice(market, ticks) : [];
  });
  warnOf(coarseTickWarningOf(tick, prices.at(-1)));
}
