/** The bounds of lending that clients need too, its rate of interest, and the text of the parameter `collateral`
 *  (exchange/modules/lending/SPEC.md). */

import { formatPercent, InputError, parsePercent } from "../../../../types/assets/units.ts";

export const COLLATERALS_MAX = 64;
/** The assets that one account can post. */
export const HOLDINGS_MAX = 8;
/** The redemptions that one lender can have waiting in a pool. */
export const REDEMPTIONS_MAX = 8;
export const COLLATERAL_LIST_BYTES_MAX = 1_000;
export const HAIRCUT_PPM_MIN = 100_000;
export const HAIRCUT_PPM_MAX = 900_000;
export const HAIRCUT_PPM_DEFAULT = 200_000;
export const CAP_UNITS_DEFAULT = 1_000_000;
/** What the collateral of one pool may count for, in scaled base units. It keeps the sums of X90 exact. */
export const CAPS_MAX = 2 ** 49;
export const PERIOD_SECONDS_DEFAULT = 60;
export const PERIOD_SECONDS_MAX = 3_600;
/** X38: what an account's collateral must count for, unless it has none. */
export const COLLATERAL_UNITS_MIN = 1_000;
/** X113: the least that a lender supplies, redeems or keeps. */
export const LENT_UNITS_MIN = 10;

/** X39: the yearly rate at a utilisation, both in millionths. */
export const ratePpmAt = (utilisationPpm: number): number =>
  Math.ceil(Math.min(utilisationPpm, 800_000) / 10) + 3 * Math.max(0, Math.min(utilisationPpm, 1_000_000) - 800_000);

/** An asset as a plan lists it. */
export interface ListedCollateral {
  /** The symbol of its feed, such as "BTC/USD". */
  readonly feed: string;
  /** The spot market in which it is sold. */
  readonly market: number;
  readonly haircutPpm?: number;
  /** On what all of it counts for, in units of the quote asset. */
  readonly capUnits?: number;
}

const ITEM = /^ *([^ :]+):(\d{1,9})(?::([^ :]+)(?::(\d{1,9}))?)? *$/;

/** The parameter `collateral`, as in "BTC/USD:1:20%:1000000": feed, spot market, haircut and cap. */
export const formatCollateralList = (list: readonly ListedCollateral[]): string =>
  list
    .map(({ feed, market, haircutPpm = HAIRCUT_PPM_DEFAULT, capUnits = CAP_UNITS_DEFAULT }) =>
      [feed, market, formatPercent(haircutPpm), capUnits].join(":"),
    )
    .join(",");

/** An item may leave out the cap, or the haircut and the cap. Throws InputError for another form. Ranges are not validated. */
export function parseCollateralList(text: string): readonly Required<ListedCollateral>[] {
  return (text.trim() === "" ? [] : text.split(",")).map((item) => {
    const [, feed, market, haircut, cap] = ITEM.exec(item) ?? [];
    if (feed === undefined)
      throw new InputError('the parameter "collateral" must list feed, spot market, haircut and cap, as in "BTC/USD:1:20%:1000000"');
    const haircutPpm = haircut === undefined ? HAIRCUT_PPM_DEFAULT : parsePercent(haircut, "a haircut");
    return { feed, market: Number(market), haircutPpm, capUnits: cap === undefined ? CAP_UNITS_DEFAULT : Number(cap) };
  });
}
