/** What follows a theft: withheld deposits and their reimbursement (CU124), and reopening (CU125). */

import type { AmountView } from "../../../../client/modules/amounts.ts";
import { inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { OperationOptions, ReadOptions, Receipt } from "../../../../client/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { boundsLosses } from "../versions.ts";
import { addressOf, type EvmAddress } from "../wire/terms.ts";
import { amountOf, type CustodyContext, refusal, required, UNREAD, versionOf } from "./context.ts";
import { type CustodyStatus, proveTerms, status } from "./reads.ts";

/** A deposit that has replaced forged payments, and that nobody has reimbursed yet. */
export interface WithheldDeposit {
  readonly entry: number;
  readonly account: AccountId;
  /** The part that was not credited. */
  readonly amount: AmountView;
  /** Its sender. The first contract logs none. */
  readonly from: EvmAddress | undefined;
  readonly timeMs: number;
}

/** The state after a step of a repair. While `isUnderRepair` holds, the `deficit` is too high to reopen withdrawals. */
export type RepairOutcome = Pick<CustodyStatus, "isUnderRepair" | "deficit" | "owed" | "height">;

export async function* withheld(context: CustodyContext, options?: ReadOptions): AsyncGenerator<WithheldDeposit, void, undefined> {
  const terms = await proveTerms(context, options);
  if (!boundsLosses(terms.version)) return;
  for (let from = 0; ;) {
    const { deposits, next } = required(orThrow(await context.raw.withholdings({ from }, options), UNREAD).value);
    for (const each of deposits)
      yield { ...each, amount: amountOf(terms, each.amount), from: each.from.length === 0 ? undefined : addressOf(each.from) };
    // A cursor that does not advance would never end.
    if (next === null || next <= from) return;
    from = next;
  }
}

export async function reimburse(
  context: CustodyContext,
  entry: number,
  options?: OperationOptions,
): Promise<Receipt & Pick<WithheldDeposit, "entry" | "account" | "amount">> {
  if (!Number.isSafeInteger(entry) || entry < 1) throw inputError(`An entry is a whole number from 1, not ${show(entry)}.`);
  const { client, raw } = context;
  const signal = options?.signal;
  const terms = await proveTerms(context, { signal });
  // Proven, since the operation names no amount.
  const row = boundsLosses(terms.version) ? orThrow(await raw.withheld.prove({ entry }, { signal }), UNREAD).value : undefined;
  if (row === undefined) throw refusal("nothingWithheld");
  const receipt = await client.send([raw.operations.reimburse({ entry })], { ...options, debits: [terms.asset] });
  return { ...receipt, entry, account: row.account, amount: amountOf(terms, row.amount) };
}

export async function reopen(context: CustodyContext, given: OperationOptions = {}): Promise<RepairOutcome> {
  const { client, raw } = context;
  const { signal } = given;
  if (!boundsLosses(await versionOf(context, { signal })))
    throw inputError("This needs version 3 of custody. In version 2, `sealstone custody repair apply` reopens withdrawals.");
  let now = await status(context, { signal });
  while (!now.hasDeficit && (now.isUnderRepair || now.heldCount > 0)) {
    const { height } = await client.send([raw.operations.reopen({})], { sealed: false, ...given });
    now = await status(context, { signal, minHeight: height });
  }
  return outcomeOf(now);
}

export const outcomeOf = ({ isUnderRepair, deficit, owed, height }: CustodyStatus): RepairOutcome => ({
  isUnderRepair,
  deficit,
  owed,
  height,
});
