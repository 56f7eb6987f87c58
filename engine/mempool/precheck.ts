/** A precheck is the ledger's verdict on one transaction before it is pooled: what it costs, and whether it passes on its own. It is kept
 *  as an object, or, for a row of a batch, as numbers in a typed array (M10). */

import { type Amount, PRECHECK, type PrecheckRefusals, type PrecheckReply } from "../../types/transactions/prechecks.ts";
import type { PriorityClaim } from "../../types/transactions/priority.ts";
import { withRoom } from "./columns.ts";

export interface Precheck {
  readonly fee: Amount;
  /** The most that the sender is willing to pay. */
  readonly offered: Amount;
  /** The fee at the lowest possible prices; −1 on a chain with fixed fees. */
  readonly atFloors: Amount;
  /** The most of the fee asset that it takes from its sender beside the fee. If `hidesSpending`, execution may take more. */
  readonly spending: Amount;
  readonly hidesSpending: boolean;
  /** The executed height at which it was made. */
  readonly height: number;
  /** Why the ledger would refuse the transaction. Undefined if it passes. */
  refusals: PrecheckRefusals | undefined;
  /** True if the ledger passes the transaction although its sender's funds and nonces do not, as for a free one. The sender table cannot
   *  keep such a precheck current, so it is valid for one height. */
  isVolatile: boolean;
  /** Whether the modules were asked for `claims`: the reasons, such as a cancel, for which the transaction may overtake others. */
  isAsked: boolean;
  claims: PriorityClaim[] | undefined;
  /** The signatures that modules verified to answer that question. The count bounds the work that a forger can cause. */
  hookSignatureCount: number;
}

const precheckAt = (values: ArrayLike<Amount>, at: number, height: number): Precheck => ({
  fee: values[at + PRECHECK.fee] as Amount,
  offered: values[at + PRECHECK.offered] as Amount,
  atFloors: values[at + PRECHECK.atFloors] as Amount,
  spending: values[at + PRECHECK.spending] as Amount,
  hidesSpending: values[at + PRECHECK.hidesSpending] === 1,
  height,
  refusals: undefined,
  isVolatile: false,
  isAsked: false,
  claims: undefined,
  hookSignatureCount: 0,
});

/** For the engine's own messages, and for payloads without a sender. */
export const NO_CHARGE: Readonly<Precheck> = precheckAt([0, 0, -1, 0, 0], 0, Number.MAX_SAFE_INTEGER);

/** Unpacks the ledger's reply into one precheck for each transaction of the request. */
export function prechecksOf({ values, height, refusals, claims, askedCount, hookSignatureCount }: PrecheckReply): readonly Precheck[] {
  const prechecks: Precheck[] = [];
  for (let at = 0; at < values.length; at += PRECHECK.length) {
    const precheck = precheckAt(values, at, height);
    precheck.isAsked = prechecks.length < askedCount;
    // The ledger stops asking after the first transaction that costs signature checks, so the count belongs to the last one asked.
    if (prechecks.push(precheck) === askedCount) precheck.hookSignatureCount = hookSignatureCount;
  }
  for (const [position, refused] of refusals) (prechecks[position] as Precheck).refusals = refused;
  for (let at = 0; at < claims.length;) {
    const precheck = prechecks[claims[at++] as number] as Precheck;
    const claim = { group: claims[at++] as string, key: claims[at++] as string, rank: claims[at++] as number };
    if (precheck.claims === undefined) precheck.claims = [claim];
    else precheck.claims.push(claim);
  }
  return prechecks;
}

/** Whether `PrecheckColumns` can store the precheck as plain numbers. Claims are not stored there. */
export const isUsual = ({ fee, offered, spending, refusals, isVolatile }: Precheck): boolean =>
  refusals === undefined && !isVolatile && typeof fee === "number" && typeof offered === "number" && typeof spending === "number";

const HEIGHT = PRECHECK.length;
const ROW_VALUES = PRECHECK.length + 1;
/** Stored in place of a height: the row has no precheck, or its precheck is in `unusual`. */
const NONE = -1;
const UNUSUAL = -2;

/** The prechecks of rows. They lie in one typed array, so that a waiting row costs no object. */
export class PrecheckColumns {
  readonly unusual = new Map<number, Precheck>();
  #values = new Float64Array(0);

  get(row: number): Precheck | undefined {
    const height = this.#values[ROW_VALUES * row + HEIGHT] as number;
    return height >= 0 ? precheckAt(this.#values, ROW_VALUES * row, height) : this.unusual.get(row);
  }

  set(row: number, precheck: Precheck | undefined): void {
    const at = ROW_VALUES * row;
    if (at >= this.#values.length) this.#values = withRoom(this.#values, at + ROW_VALUES);
    const values = this.#values;
    if (values[at + HEIGHT] === UNUSUAL) this.unusual.delete(row);
    if (precheck === undefined || !isUsual(precheck)) {
      values[at + HEIGHT] = precheck === undefined ? NONE : UNUSUAL;
      if (precheck !== undefined) this.unusual.set(row, precheck);
      return;
    }
    values[at + PRECHECK.fee] = precheck.fee as number;
    values[at + PRECHECK.offered] = precheck.offered as number;
    values[at + PRECHECK.atFloors] = Number(precheck.atFloors);
    values[at + PRECHECK.spending] = precheck.spending as number;
    values[at + PRECHECK.hidesSpending] = precheck.hidesSpending ? 1 : 0;
    values[at + HEIGHT] = precheck.height;
  }
}
