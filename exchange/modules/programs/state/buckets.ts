/** VM7, VM9: the fuel that a block may still burn. What it draws is counted in memory and stored at its end, because the work of a failed
 *  call was done, and a record would be rolled back with it. */

import { BUCKET_FUEL, gasOfFuel } from "../wire/limits.ts";
import type { Context } from "./context.ts";

type Bucket = keyof typeof BUCKET_FUEL;

const SECOND_MS = 1_000;

export class Buckets {
  readonly #context: Context;
  #period = -1;
  #lacking = { calls: 0, timers: 0 };
  #isDrawn = false;

  constructor(context: Context) {
    this.#context = context;
  }

  left(bucket: Bucket): number {
    this.#begin();
    return BUCKET_FUEL[bucket] - this.#lacking[bucket];
  }

  /** The caller has checked `left`. The fuel also counts as use of gas (FE2). */
  draw(bucket: Bucket, fuel: number): void {
    this.#begin();
    this.#lacking[bucket] += fuel;
    this.#isDrawn ||= fuel > 0;
    this.#context.hosting.countGas(gasOfFuel(fuel));
  }

  endBlock(): void {
    this.#begin();
    if (this.#isDrawn) this.#context.tables.buckets.put({}, { timeMs: this.#context.block.timeMs, ...this.#lacking });
  }

  /** By the stored record alone, so a query does not depend on dry runs. */
  stored(bucket: Bucket): number {
    const { tables, block } = this.#context;
    const record = tables.buckets.get({});
    if (record === undefined) return BUCKET_FUEL[bucket];
    const refilled = Math.min(SECOND_MS, Math.max(0, block.timeMs - record.timeMs)) * (BUCKET_FUEL[bucket] / SECOND_MS);
    return BUCKET_FUEL[bucket] - Math.max(0, record[bucket] - refilled);
  }

  #begin(): void {
    const { period } = this.#context.hosting;
    if (period === this.#period) return;
    this.#lacking = { calls: BUCKET_FUEL.calls - this.stored("calls"), timers: BUCKET_FUEL.timers - this.stored("timers") };
    this.#isDrawn = false;
    this.#period = period;
  }
}
