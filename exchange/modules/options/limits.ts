/** The bounds and constants of the options module (SPEC.md). Validators must agree on them, because they decide result codes and margins. */

import { assert } from "../../../types/assert.ts";
import { options } from "./api.ts";
import { EXPIRIES_MAX, SERIES_MAX } from "./wire/series.ts";

export interface OptionsLimits {
  /** X93: on the chain at one time, and series that are listed on one day. */
  readonly seriesMax: number;
  readonly expiriesMax: number;
  readonly dailySeriesMax: number;
  /** X101: the last market number that a series can get. */
  readonly marketNumberMax: number;
  /** X96: the accounts that have lots or orders in series. */
  readonly portfoliosMax: number;
  /** X95, X102: the positions and series that one block settles. */
  readonly settledMax: number;
  /** X448: the open interest in the series of one asset, in scaled base units, above which covered lots need a reserve. */
  readonly unreservedMax: number;
  /** X67: on the chain. */
  readonly vaultsMax: number;
  readonly shareholdingsMax: number;
}

export const OPTIONS_LIMITS: OptionsLimits = {
  seriesMax: SERIES_MAX,
  expiriesMax: EXPIRIES_MAX,
  dailySeriesMax: SERIES_MAX,
  marketNumberMax: 65_535 - 4_096,
  portfoliosMax: 8_192,
  settledMax: 8_192,
  unreservedMax: 2 ** 47,
  vaultsMax: 2 ** 20,
  shareholdingsMax: 2 ** 23,
};

/** X96: the open interest in the series of one asset, in scaled base units: what fills may reach, and what new forwards may. */
export const NOTIONAL_MAX = 2 ** 48;
export const EXPOSURE_MAX = 3 * 2 ** 48;
/** X448: the reserve of a covered lot is its value at the ceiling divided by this. */
export const LOT_RESERVE_DIVISOR = 50;
/** X94: how far a forward moves against the index in a second, and how far it may be from the reported one while its expiry is live. */
export const BASIS_STEP_PPM = 500;
export const BASIS_GAP_PPM_MAX = 20_000;
/** X94: how far volatility · √years moves in a second. An option's price moves by at most 0.4 times that share of its forward. */
export const DEVIATION_STEP_PPM = 1_250;
/** X94: while an expiry is live, its reported volatilities would move no price by more than this share of the forward. */
export const PREMIUM_GAP_PPM_MAX = 5_000;
/** X95: the seconds for which one index counts at most. */
export const SAMPLE_SECONDS_MAX = 5;
/** X40: the minimum move, the largest fall, and the margin of a sold option as a share of its forward. */
export const MOVE_PPM_MIN = 150_000;
export const FALL_PPM_MAX = 900_000;
export const SOLD_PPM = 10_000;
/** X150: the time value that a bought option is taken to lose. */
export const DECAY_SECONDS = 3_600;
/** X152: an option counts in the open interest for at least its notional divided by this. */
export const OPTION_WEIGHT_DIVISOR = 8;
/** A vault has fewer shares than this, so that their number is exact in a double (X100). */
export const SHARES_MAX = 2 ** 52;
export const DAY_MS = 86_400_000;

const { tables } = options;
assert(SERIES_MAX < 2 ** tables.series.depth, "series fit their table");
assert(EXPIRIES_MAX < 2 ** tables.surfaces.depth, "expiries fit their table");
assert(EXPIRIES_MAX < 2 ** tables.ceilings.depth, "ceilings fit their table");
assert(OPTIONS_LIMITS.vaultsMax < 2 ** tables.vaultTerms.depth, "vaults fit their table");
assert(OPTIONS_LIMITS.shareholdingsMax < 2 ** tables.shares.depth, "shareholdings fit their table");
