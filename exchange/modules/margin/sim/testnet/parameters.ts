/** The perpetuals of a testnet and who trades them. Amounts are in units of the fee asset, whose scaled base unit is its smallest unit. */

export interface PerpSettings {
  readonly perps: number;
}

export const INITIAL_PPM = 100_000;
export const CAP_UNITS = 50_000_000;
export const FUND_UNITS = 20_000;

/** The seller of the base position, the maker, a taker, a backstop with a standing offer, and a bot that sends takeovers. */
export const RICH_ACCOUNTS = 5;
/** For each perpetual. */
export const RICH_DEPOSIT_UNITS = 5_000_000;
/** The taker begins with a position of this value. Without it, the first liquidations would trip the circuit breaker (X65). */
export const BASE_POSITION_UNITS = 5_000_000;
export const QUOTE_UNITS = 100_000;
export const TAKE_UNITS = 2_000;
/** Less than a jump liquidates, so that the book and the bot get the rest. */
export const BACKSTOP_UNITS = 5_000;

/** Each perpetual has a speculator for each of these. A negative one is short. */
export const LEVERAGES = [9.5, 8.5, 7.5, -9.5, -8.5, -7.5] as const;
export const STAKE_UNITS = 1_000;

export const accountsFor = (perps: number): number => RICH_ACCOUNTS + LEVERAGES.length * perps;

/** A lot is worth 10 to 100 units at this price, and the price is 10,000 to 100,000 ticks. */
export function stepsAt({ price, decimals }: { readonly price: number; readonly decimals: number }) {
  const exponent = Math.floor(Math.log10(price));
  return { lot: 10 ** Math.max(0, 1 - exponent), sizeDecimals: Math.max(0, exponent - 1), tick: 10 ** (exponent - 4 + decimals) };
}
