/** X38, X39: other assets that a later module keeps for margin accounts and prices, and the debts that they secure. Accounts are named by
 *  their slots, and pools by their quote asset. */

/** What one lot of an asset counts for, after the haircut. */
export interface CollateralPrice {
  readonly lotValue: number;
  /** `lotValue`, or the new one while the marks move (X45). */
  readonly watched: number;
  /** X164: the part of `lotValue` that lies within the cap. */
  readonly withinCap: () => number;
  /** It follows a valid index. */
  readonly isLive: boolean;
  /** BR13: it is a voucher whose bridge is stopped. */
  readonly isSuspended: () => boolean;
}

/** What an account has posted. It has at least one holding. */
export interface Collateral {
  readonly rules: CollateralRules;
  /** `paidIn` is what the account's own `paidIn` has for the lots (X108). */
  readonly holdings: readonly { readonly price: CollateralPrice; readonly lots: number; readonly paidIn: number }[];
}

/** What margin asks of the module that keeps collateral. Only `commitMoves`, `endSecond`, `seize`, `revalue` and `noteBorrowed` write. */
export interface CollateralRules {
  /** Reads an account's collateral from the tables. */
  read(slot: number): Collateral | undefined;
  /** Reads the prices of a pool's collateral again after a rollback. */
  loadPrices(asset: number): void;

  /** Sets `watched` to this second's prices. `commitMoves` runs if they hold, and `watchPresent` in any case. */
  planMoves(): void;
  commitMoves(): void;
  watchPresent(): void;
  endSecond(): void;
  /** X45: the lenders take all of an account's collateral, and pay it these scaled base units. */
  seize(slot: number, grains: number): void;

  /** X108: sets `paidIn` of an account's holdings to their values. Returns by how much that raised it, and has then edited the account. */
  revalue(slot: number): number;

  /** X39: by how much the debts in an asset may still grow. */
  creditOf(asset: number): number;
  /** X114: what the lenders' pool in an asset still needs of the venue's fees. */
  shortfallOf(asset: number): number;
  /** An account has borrowed money that it took out. */
  noteBorrowed(slot: number, grains: number): void;
}

export function collateralValueOf({ holdings }: Collateral, prices: "lotValue" | "watched"): number {
  let value = 0;
  for (const { price, lots } of holdings) value += lots * (prices === "watched" ? price.watched : price.lotValue);
  return value;
}

/** X110, BR13, X164: the part of its value that backs no new risk, because it is unknown or lies beyond the cap. */
export function ineligibleValueOf(collateral: Collateral): number {
  let value = unknownValueOf(collateral);
  for (const { price, lots } of collateral.holdings)
    if (price.isLive && !price.isSuspended()) value += lots * (price.lotValue - price.withinCap());
  return value;
}

/** X110, BR13: the part of its value that rests on an old index or cannot be redeemed. */
export function unknownValueOf({ holdings }: Collateral): number {
  let value = 0;
  for (const { price, lots } of holdings) if (!price.isLive || price.isSuspended()) value += lots * price.lotValue;
  return value;
}

/** BR13: the part of its value that backs no order either. */
export function suspendedValueOf({ holdings }: Collateral): number {
  let value = 0;
  for (const { price, lots } of holdings) if (price.isSuspended()) value += lots * price.lotValue;
  return value;
}

/** X109: the initial and the maintenance margin of a debt. */
export const debtInitialMargin = (debt: number): number => Math.ceil(debt / 10);
export const debtMaintenanceMargin = (debt: number): number => Math.ceil(debt / 20);

/** The sum of the debts in each asset. The watch list keeps it, so it holds after `refresh`. */
export class Debts {
  readonly #bySlot = new Map<number, { readonly asset: number; grains: number }>();
  readonly #sums = new Map<number, number>();

  sumOf(asset: number): number {
    return this.#sums.get(asset) ?? 0;
  }

  set(slot: number, asset: number, grains: number): void {
    const known = this.#bySlot.get(slot);
    if (grains === (known?.grains ?? 0)) return;
    this.#sums.set(asset, this.sumOf(asset) + (grains - (known?.grains ?? 0)));
    if (known === undefined) this.#bySlot.set(slot, { asset, grains });
    else known.grains = grains;
  }

  /** Call before `set` if the slot may have another account by now. */
  forget(slot: number): void {
    const known = this.#bySlot.get(slot);
    if (known === undefined) return;
    this.#sums.set(known.asset, this.sumOf(known.asset) - known.grains);
    this.#bySlot.delete(slot);
  }
}
