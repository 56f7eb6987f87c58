/** FE2 again, from its text alone: in BigInt, with the powers computed instead of tabled, and with all earlier prices kept. */

import { FEE_DIMENSIONS, type PerDimension, perDimension } from "../../../types/fees/prices.ts";

type Terms = Readonly<Record<"floors" | "targets" | "excess", PerDimension>>;

export class PriceModel {
  readonly floors: PerDimension;
  readonly targets: PerDimension;
  /** In thousandths. */
  excess: PerDimension;
  readonly #history: PerDimension[] = [];

  constructor({ floors, targets, excess }: Terms) {
    this.floors = floors;
    this.targets = targets;
    this.excess = excess;
    this.#history.push(this.prices);
  }

  get prices(): PerDimension {
    return perDimension((each) => {
      const target = this.targets[each];
      const step = target === 0 ? 0 : Math.max(0, Number((4n * BigInt(this.excess[each])) / (1_000n * BigInt(target))) - 8);
      const power = BigInt(Math.round(65_536 * 2 ** ((step % 16) / 16))) * 2n ** BigInt(Math.floor(step / 16));
      return Number((BigInt(this.floors[each]) * power + 65_535n) / 65_536n);
    });
  }

  /** FE3. Undefined until the model has seen all the blocks that count. */
  get lowest(): PerDimension | undefined {
    const last = this.#history.slice(-128);
    return last.length < 128 ? undefined : perDimension((each) => Math.min(...last.map((prices) => prices[each])));
  }

  hasTermsOf({ floors, targets }: Terms): boolean {
    return FEE_DIMENSIONS.every((each) => floors[each] === this.floors[each] && targets[each] === this.targets[each]);
  }

  /** `use` is in thousandths. */
  addBlock(use: PerDimension, elapsedMs: number): void {
    this.excess = perDimension((each) => {
      const left = this.excess[each] + use[each] - this.targets[each] * elapsedMs;
      return Math.min(Math.max(left, 0), 42_000 * this.targets[each]);
    });
    this.#history.push(this.prices);
  }
}
