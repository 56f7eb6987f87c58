/** The arithmetic of congestion fees, which the ledger, nodes and the SDK share (modules/fees/SPEC.md).
 *  FE1 a fee is the sum of use times price. FE2 a price doubles with every 4 s of excess, up to 1,024 floors. */

/** `blob` is KiB of blobs. Nothing uses it yet. */
export const FEE_DIMENSIONS = ["transaction", "gas", "sealed", "blob"] as const;
export type FeeDimension = (typeof FEE_DIMENSIONS)[number];
export type PerDimension<T = number> = Readonly<Record<FeeDimension, T>>;

/** Use and excess are counted in thousandths, so that a target per second drains a whole number in each millisecond. */
export const USE_SCALE = 1_000;
export const EXCESS_SECONDS_MAX = 42;
/** A price is at most this many floors. */
export const PRICE_MULTIPLE_MAX = 1_024;
/** FE3: execution accepts the lowest prices of this many blocks. */
export const LOWEST_BLOCKS = 128;
export const BLOCK_GAS_MAX = 131_072;
/** A cost is cut off here, so that it stays an exact integer. */
export const COST_MAX = 2 ** 52;

/** 2^(i/16) in units of 2^-16, rounded. */
const POWERS = [65536, 68438, 71468, 74632, 77936, 81386, 84990, 88752, 92682, 96785, 101070, 105545, 110218, 115098, 120194, 125515];

/** What one executed block used, in thousandths. */
export interface BlockUse {
  /** FE2: a transaction that paid a part of the prices counts with that part. */
  readonly paid: PerDimension;
  /** FE14: the gas of the steps that hooks ran. Nobody pays it. */
  readonly hookGas: number;
  /** The open transactions whose operations are all of kinds that can have priority, whatever they paid, and their gas. */
  readonly urgent: { readonly transaction: number; readonly gas: number };
}

export function perDimension<T>(of: (dimension: FeeDimension) => T): PerDimension<T> {
  return { transaction: of("transaction"), gas: of("gas"), sealed: of("sealed"), blob: of("blob") };
}

/** L2 as prices. */
export function fixedPrices(parameters: { readonly feePerTransaction: number; readonly feePerOperation: number }): PerDimension {
  return { transaction: parameters.feePerTransaction, gas: parameters.feePerOperation, sealed: 0, blob: 0 };
}

/** FE1: the cost of one transaction with this much gas. */
export function costAt(prices: PerDimension, gas: number, kind: "open" | "sealed"): number {
  return Math.min(COST_MAX, prices.transaction + prices.gas * gas + (kind === "sealed" ? prices.sealed : 0));
}

/** FE2: the excess after `elapsedMs` in which `use` was added. `excess` and `use` are thousandths; `target` is units per second. */
export function nextExcess(given: Readonly<Record<"excess" | "use" | "target" | "elapsedMs", number>>): number {
  const { excess, use, target, elapsedMs } = given;
  return Math.max(0, Math.min(excess + use - target * elapsedMs, EXCESS_SECONDS_MAX * USE_SCALE * target));
}

/** FE2: k, from 0 to 160. Without a target it is 0. */
export function stepOf({ excess, target }: Readonly<Record<"excess" | "target", number>>): number {
  if (target === 0) return 0;
  const quarterSecond = (USE_SCALE / 4) * target;
  return Math.max(0, (excess - (excess % quarterSecond)) / quarterSecond - 8);
}

/** FE2: floor · 2^(step/16), rounded up. */
export function priceAt({ floor, step }: Readonly<Record<"floor" | "step", number>>): number {
  if (step === 0) return floor;
  const scaled = (BigInt(floor) * BigInt(POWERS[step % 16] as number)) << BigInt(step >> 4);
  return Number((scaled + 0xffffn) >> 16n);
}

/** FE10: the highest prices of the next `aheadMs`, if each dimension is used at `usePerSecond` (whole units, not thousandths). */
export function pricesAhead(
  { floors, targets, excess }: Readonly<Record<"floors" | "targets" | "excess", PerDimension>>,
  { usePerSecond, aheadMs }: { readonly usePerSecond: PerDimension; readonly aheadMs: number },
): PerDimension {
  return perDimension((dimension) => {
    const target = targets[dimension];
    const later = nextExcess({ excess: excess[dimension], use: Math.ceil(usePerSecond[dimension] * aheadMs), target, elapsedMs: aheadMs });
    return priceAt({ floor: floors[dimension], step: stepOf({ excess: Math.max(excess[dimension], later), target }) });
  });
}
