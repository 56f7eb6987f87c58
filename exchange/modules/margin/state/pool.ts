/** A row of `pools` as an object. */

import { readInteger, writeInteger } from "../../../../ledger/bank/amounts.ts";
import { margin } from "../api.ts";
import { type Row, wordsOf } from "./row.ts";

const POOL = wordsOf(margin.tables.pools.value);
const POOL_FIELDS = Object.keys(POOL) as readonly (keyof typeof POOL)[];

/** The money of one quote asset. */
export class Pool implements Row {
  readonly asset: number;
  readonly unit: number;
  readonly grainDigits: number;
  entry = 0;
  isPending = false;
  held = 0;
  fees = 0;
  allowance = 0;
  allowanceMs = 0;
  liquidated = 0;
  takenOver = 0;
  bankrupt = 0;
  fundPaid = 0;
  deleveraged = 0;
  /** `fees` − `held` in the table. */
  savedBalance = 0;

  constructor({ asset, unit, grainDigits }: Pick<Pool, "asset" | "unit" | "grainDigits">) {
    this.asset = asset;
    this.unit = unit;
    this.grainDigits = grainDigits;
  }

  read(words: Uint32Array): void {
    for (const field of POOL_FIELDS) this[field] = readInteger(words, POOL[field]);
    this.savedBalance = this.fees - this.held;
  }

  write(words: Uint32Array): void {
    writeInteger(words, POOL.held, this.held);
    writeInteger(words, POOL.fees, this.fees);
    writeInteger(words, POOL.allowance, this.allowance);
    writeInteger(words, POOL.allowanceMs, this.allowanceMs);
    writeInteger(words, POOL.liquidated, this.liquidated);
    writeInteger(words, POOL.takenOver, this.takenOver);
    writeInteger(words, POOL.bankrupt, this.bankrupt);
    writeInteger(words, POOL.fundPaid, Math.min(this.fundPaid, Number.MAX_SAFE_INTEGER));
    writeInteger(words, POOL.deleveraged, this.deleveraged);
  }
}
