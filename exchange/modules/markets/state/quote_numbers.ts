/** X75: the highest quote number of each subaccount in each market. The released root has no table to spare, so the records lie among the
 *  holdings, under keys that no holding has. */

import type { RecordStore } from "../../../../ledger/tables/record_store.ts";
import { HOLDING, QUOTE_NUMBER, STATUS, SUBACCOUNT } from "./market_layout.ts";

const AHEAD_MS = 10_000;
const QUOTE_NUMBER_TAG = 2 ** 31;

/** Whether this slot of the table of holdings has a holding, and is neither free nor a quote number. */
export const isHolding = (records: RecordStore, slot: number): boolean =>
  records.get(slot, HOLDING.status) === STATUS.open && records.get(slot, HOLDING.subaccount) < QUOTE_NUMBER_TAG;

/** The highest number that a block of this time accepts. */
export const quoteNumberMax = (timeMs: number): number => (timeMs + AHEAD_MS) * 1_000;

export class QuoteNumbers {
  readonly #records: RecordStore;
  readonly #subaccounts: RecordStore;
  readonly #key = new Uint32Array(HOLDING.keyWords);

  constructor({ holdings, subaccounts }: { readonly holdings: RecordStore; readonly subaccounts: RecordStore }) {
    this.#records = holdings;
    this.#subaccounts = subaccounts;
  }

  /** The slot of the record; 0 if there is none. */
  find(subaccount: number, market: number): number {
    this.#key[QUOTE_NUMBER.subaccount] = QUOTE_NUMBER_TAG + subaccount;
    this.#key[QUOTE_NUMBER.market] = market;
    return this.#records.find(this.#key);
  }

  /** The minimum number that a quote needs. `slot` is what `find` returned. */
  minimum(subaccount: number, slot: number): number {
    const own = slot === 0 ? 0 : this.#records.getInteger(slot, QUOTE_NUMBER.number);
    return Math.max(own, this.#subaccounts.getInteger(subaccount, SUBACCOUNT.quoteNumber));
  }

  /** The highest number of a subaccount in any market. */
  highest(subaccount: number): number {
    let highest = this.minimum(subaccount, 0);
    const first = this.#subaccounts.get(subaccount, SUBACCOUNT.quoteNumbers);
    for (let slot = first; slot !== 0; slot = this.#records.get(slot, QUOTE_NUMBER.next))
      highest = Math.max(highest, this.minimum(subaccount, slot));
    return highest;
  }

  /** Adds the record that `find` did not find, and returns its slot. */
  add(subaccount: number): number {
    const slot = this.#records.add(this.#key);
    this.#records.set(slot, QUOTE_NUMBER.next, this.#subaccounts.get(subaccount, SUBACCOUNT.quoteNumbers));
    this.#subaccounts.set(subaccount, SUBACCOUNT.quoteNumbers, slot);
    return slot;
  }

  set(slot: number, number: number): void {
    this.#records.setInteger(slot, QUOTE_NUMBER.number, number);
  }

  /** Ends the records of a closed subaccount. */
  endAll(subaccount: number): void {
    const first = this.#subaccounts.get(subaccount, SUBACCOUNT.quoteNumbers);
    for (let slot = first; slot !== 0; slot = this.#records.get(slot, QUOTE_NUMBER.next)) this.#records.end(slot);
  }
}
