/** What the trader of `--dust` sends: orders of one lot, with a limit at which that lot is worth the least order. */

import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { DEFAULT_MARKET_FIGURES } from "../../../../../types/markets/parameters.ts";
import type { Operation } from "../../../../../types/transactions/transaction.ts";
import { deposit, openSubaccount, placeOrder, quoteLayer } from "../../../../client/market_operations.ts";
import { TICK_VALUE, UNIT } from "../../../../testnet/market_parameters.ts";
import { QUOTE_LAYERS } from "../../../../types/markets/markets.ts";

const HUGE_PRICE = (DEFAULT_MARKET_FIGURES.orderUnitsMin * UNIT) / TICK_VALUE;
/** Together three times the trades that a market has in a block (X26), because a burst spreads over several blocks. One sealed
 *  transaction holds the orders of one subaccount. */
const SUBACCOUNTS = Array.from({ length: 27 }, (_, index) => index);
const ORDERS_OF_SUBACCOUNT = 1_000;
const GRAINS = 4 * ORDERS_OF_SUBACCOUNT * HUGE_PRICE;

export const DUST_OPENING: readonly Operation[] = SUBACCOUNTS.flatMap((subaccount) => [
  openSubaccount({ subaccount }),
  deposit({ subaccount, asset: FEE_ASSET, grains: GRAINS }),
]);

/** The contents of sealed transactions that are meant for one block: takers that would use up the market's trades, and bids that would
 *  slide under the ask and stay there. */
export function dustFor(market: number): readonly (readonly Operation[])[] {
  const lot = { price: HUGE_PRICE, size: 1 };
  return SUBACCOUNTS.map((subaccount) => [
    ...Array.from({ length: ORDERS_OF_SUBACCOUNT }, (_, id) =>
      placeOrder({ subaccount, market, side: "buy", ...lot, id, mode: "immediateOrCancel" }),
    ),
    ...Array.from({ length: QUOTE_LAYERS }, (_, layer) => quoteLayer({ subaccount, market, layer, bid: lot, number: 0 })),
  ]);
}

export const DUST_SUBACCOUNTS = SUBACCOUNTS.length;
