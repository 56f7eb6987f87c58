/** What the kernel and the fees module tell each other (FE1 to FE3). The module keeps the prices; the kernel charges them and counts use. */

import type { OperationWeight } from "../../types/fees/gas.ts";
import type { BlockUse, PerDimension } from "../../types/fees/prices.ts";
import type { NamedWeight } from "../../types/fees/weight_list.ts";

/** The name of the fees module's entry in `callbacks`. */
export const PRICING_CALLBACKS = "congestionPricing";

/** The prices for the next block. */
export interface Tariff {
  readonly floors: PerDimension;
  readonly targets: PerDimension;
  readonly excess: PerDimension;
  readonly prices: PerDimension;
  /** FE3: the lowest prices of the last 128 blocks. */
  readonly lowest: PerDimension;
  /** FE15: the floors before a plan of the last 128 blocks. They count by slots. */
  readonly earlierFloors: PerDimension | undefined;
}

export interface PricingCallbacks {
  readonly weights: readonly NamedWeight[];
  /** `fixed` are the fees of genesis. Read-only. */
  tariff(fixed: PerDimension): Tariff;
  /** FE2: called once after each block. */
  record(use: BlockUse): void;
}

/** What the ledger's query `tariff` returns. */
export interface TariffReading extends Tariff {
  readonly weights: readonly OperationWeight[];
  /** Of the last block that this ledger executed. All zero before the first. */
  readonly use: BlockUse;
  /** MK30, MK37: the part of that use which handlers have counted, in thousandths of a gas. */
  readonly handlerGas: number;
}
