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

  /** The slot of the account that has the money of the pool in an asset; 0 if there is none. */
  poolSlotOf(asset: number): number;
  /** X39: by how much the loans in an asset may still grow. */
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

/** X402: the margin that a pool reserves for positions. Unlike the initial margin, it does not change with other accounts' trades. */
export const reservedMarginAt = (maintenance: number): number => 2 * maintenance;

/** X402: the loan of an account whose collateral has this value, and whose positions have this maintenance margin. */
export const loanAt = ({ value, equity, maintenance }: Readonly<Record<"value" | "equity" | "maintenance", number>>): number =>
  Math.min(value, Math.max(0, value + reservedMarginAt(maintenance) - equity));

/** `debt` is at the present marks, and `growth` is what the `watched` ones add to it. `loan` is at the `watched` ones. */
type Owed = Record<"debt" | "growth" | "loan", number>;

const NOTHING_OWED: Readonly<Owed> = { debt: 0, growth: 0, loan: 0 };

/** What the accounts with collateral owe in each asset. The watch list keeps it, so it holds after `refresh`. */
export class Debts {
  readonly #bySlot = new Map<number, Readonly<Owed> & { readonly asset: number }>();
  readonly #sums = new Map<number, Owed>();

  sumOf(asset: number, amount: keyof Owed): number {
    return (this.#sums.get(asset) ?? NOTHING_OWED)[amount];
  }

  /** The assets in which a debt grows, in ascending order. */
  growingAssets(): number[] {
    return [...this.#sums].flatMap(([asset, { growth }]) => (growth > 0 ? asset : [])).sort((left, right) => left - right);
  }

  /** The debts that grow in an asset, the least growth first, and equal ones by slot. */
  growingIn(asset: number): { readonly slot: number; readonly growth: number }[] {
    return [...this.#bySlot]
      .flatMap(([slot, owed]) => (owed.asset === asset && owed.growth > 0 ? { slot, growth: owed.growth } : []))
      .sort((left, right) => left.growth - right.growth || left.slot - right.slot);
  }

  set(slot: number, owed: Readonly<Owed> & { readonly asset: number }): void {
    this.#add(this.#bySlot.get(slot), -1);
    this.#add(owed, 1);
    this.#bySlot.set(slot, owed);
  }

  /** Call when the slot's account may have no collateral, or be another, by now. */
  forget(slot: number): void {
    this.#add(this.#bySlot.get(slot), -1);
    this.#bySlot.delete(slot);
  }

  #add(owed: (Readonly<Owed> & { readonly asset: number }) | undefined, sign: number): void {
    if (owed === undefined) return;
    if (!this.#sums.has(owed.asset)) this.#sums.set(owed.asset, { ...NOTHING_OWED });
    const sums = this.#sums.get(owed.asset) as Owed;
    sums.debt += sign * owed.debt;
    sums.growth += sign * owed.growth;
    sums.loan += sign * owed.loan;
  }
}
