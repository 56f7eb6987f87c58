/** Reads custody on a ledger. */

import { type OutputOf, query } from "../../../../chaos/modules/reading.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";
import { type CustodyState, custody, type SignedRecord, type SignedVoid } from "../api.ts";
import { addressOf, NOBODY } from "../wire/terms.ts";
import type { SignedWithdrawal } from "../wire/typed_data.ts";

/** Undefined while the module is not active. */
export const stateOf = (ledger: Ledger): CustodyState | undefined => query(ledger, custody, "overview", {});

export function openOf(ledger: Ledger, unsignedBy = NOBODY): readonly SignedRecord[] {
  const all: SignedRecord[] = [];
  for (let from: string | undefined = ZERO_HASH; from !== undefined;) {
    const page: OutputOf<typeof custody, "open"> | undefined = query(ledger, custody, "open", { from, unsignedBy });
    all.push(...(page?.withdrawals ?? []));
    from = page?.next ?? undefined;
  }
  return all;
}

/** The first page. */
export const voidsOf = (ledger: Ledger): readonly SignedVoid[] => query(ledger, custody, "voiding", { from: ZERO_HASH })?.voids ?? [];

export const messageOf = (record: SignedRecord): SignedWithdrawal => ({ ...record, to: addressOf(record.to) });
