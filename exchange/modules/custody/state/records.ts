/** How the record of a withdrawal ends: it is paid (CU9) or refunded (CU16, CU17), whether it is open or held. */

import type { WithdrawalRecord } from "../api.ts";
import { WITNESSES_MAX } from "../wire/terms.ts";
import type { Books, CustodyContext } from "./context.ts";
import { credit } from "./credits.ts";

export type FoundRecord = WithdrawalRecord & { readonly id: string };

export function findRecord({ tables }: CustodyContext, id: string): FoundRecord | undefined {
  const record = tables.withdrawals.get({ id }) ?? tables.held.get({ id });
  return record && { id, ...record };
}

export function deleteRecord({ tables }: CustodyContext, books: Books, { id, number, amount }: FoundRecord): void {
  if (!tables.withdrawals.delete({ id })) tables.held.delete({ id });
  if (tables.voids.has({ id })) tables.voids.delete({ id });
  // An earlier list may have been longer than the present one.
  for (let position = 0; position < WITNESSES_MAX; position++) tables.signatures.delete({ number, position });
  books.unpaid -= amount;
}

export function refund(context: CustodyContext, books: Books, record: FoundRecord, why: "voided" | "forged" | "repair"): void {
  const { account, id, amount } = record;
  deleteRecord(context, books, record);
  context.emit.refunded({ account, id, amount, why });
  credit(context, books, account, amount);
}
