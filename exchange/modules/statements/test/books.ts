/** Books and statements for tests and the bench. */

import type { AccountId } from "../../../../types/ids.ts";
import type { Entry, KnownBook } from "../books/book.ts";
import { compare } from "../books/compare.ts";
import { repairsOf } from "../books/repairable.ts";

export const EUR = { symbol: "EUR", decimals: 2 } as const;
export const START_MS = Date.UTC(2026, 0, 1);

export const partyOf = (number: number): AccountId => number.toString(16).padStart(64, "a") as AccountId;

export const bookOf = (entries: readonly Entry[], rest: Partial<KnownBook> = {}): KnownBook => ({
  status: "known",
  name: "book",
  entries,
  cutOffMs: Date.UTC(2026, 5, 1),
  ...rest,
});

/** For each entry of the book that a chain with `entries` lacks, "pays UNITS" or why a repair does not. */
export function repairsFor(outside: KnownBook, entries: readonly Entry[] = []): string[] {
  const comparison = compare({ chain: bookOf(entries), outside }, { graceMs: 0 });
  const repairs = repairsOf(comparison, { account: partyOf(1), float: partyOf(2) });
  return [...repairs.values()].map((each) => (typeof each === "string" ? each : `pays ${each.amount}`));
}

/** `amount` is signed, such as "-12.50". */
export const camtAmount = (amount: string, currency = "EUR"): string =>
  `<Amt Ccy="${currency}">${amount.replace("-", "")}</Amt><CdtDbtInd>${amount.startsWith("-") ? "DBIT" : "CRDT"}</CdtDbtInd>`;

export const camtPayment = (reference: string | number, more = ""): string =>
  `<TxDtls><Refs><EndToEndId>${reference}</EndToEndId></Refs>${more}</TxDtls>`;

export const camtEntry = (
  amount: string,
  payments = "",
  { day = "2026-01-05", status = "BOOK", currency = "EUR", more = "" } = {},
): string =>
  `<Ntry>${camtAmount(amount, currency)}${more}<Sts>${status}</Sts><BookgDt><Dt>${day}</Dt></BookgDt><NtryDtls>${payments}</NtryDtls></Ntry>\n`;

export function camtStatement(
  entries: readonly string[],
  { id = "1", iban = "DE01", currency = "EUR", opening = "0", closing = "0", from = "2026-01-05", to = "2026-01-05" } = {},
): string {
  const balance = (code: string, amount: string, day: string): string =>
    `<Bal><Tp><CdOrPrtry><Cd>${code}</Cd></CdOrPrtry></Tp>${camtAmount(amount, currency)}<Dt><Dt>${day}</Dt></Dt></Bal>`;
  const account = `<Acct><Id><IBAN>${iban}</IBAN></Id><Ccy>${currency}</Ccy></Acct>`;
  return `<Stmt><Id>${id}</Id>${account}${balance("OPBD", opening, from)}${balance("CLBD", closing, to)}\n${entries.join("")}</Stmt>`;
}

export const camtFile = (...statements: readonly string[]): string =>
  `<?xml version="1.0" encoding="UTF-8"?>\n<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02"><BkToCstmrStmt>${statements.join("\n")}</BkToCstmrStmt></Document>\n`;
