/** What the handlers of custody share. */

import type { ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { IssuingAccess } from "../../../../ledger/modules/issuing.ts";
import { assert } from "../../../../types/assert.ts";
import type { Writable } from "../../../../types/writable.ts";
import type { CustodyControls, CustodyLog, custody } from "../api.ts";
import { boundsLosses, hasControls, hasRepairs } from "../versions.ts";
import { type BooksAndSupply, NO_CONTROLS, uncoveredOf } from "../wire/books.ts";
import type { Witness } from "../wire/terms.ts";

export type KernelContext = ModuleContext<typeof custody> & { readonly issuing: IssuingAccess };
export type CustodyContext = KernelContext & { readonly witnesses: readonly Witness[] };

/** A copy of the rows `log` and `controls`. A handler changes it, and stores it before it returns. */
export type Books = Writable<CustodyLog & CustodyControls>;

export function booksOf({ tables, chainId }: CustodyContext): Books {
  const log = tables.log.get({});
  assert(log !== undefined, "`activate` has written the log");
  return { ...log, ...(tables.controls.get({}) ?? { ...NO_CONTROLS, chainId }) };
}

export function store(context: CustodyContext, books: Books): void {
  context.tables.log.put({}, books);
  if (!hasControls(context.api.version)) return;
  const isRestricted = hasRepairs(context.api.version) && (books.isUnderRepair || (books.isRestricted && books.owed > 0n));
  context.tables.controls.put({}, { ...books, isRestricted });
}

/** What a version that does not bound losses does instead stands in `earlier/`. */
export const isBounded = ({ api }: KernelContext): boolean => boundsLosses(api.version);

export const withSupply = ({ bank, parameters }: CustodyContext, books: Books): BooksAndSupply => ({
  ...books,
  supply: bank.supplyOf(parameters.asset),
});

/** CU100: no record becomes payable while this holds. */
export const isInDeficit = (context: CustodyContext): boolean =>
  isBounded(context) && uncoveredOf(withSupply(context, booksOf(context))) > 0n;

/** CU28: a successor chain may have lost withdrawals, so it needs a repair first. */
export const needsRepair = ({ chainId }: CustodyContext, books: CustodyControls): boolean =>
  books.isUnderRepair || books.chainId !== chainId;

/** The position of an account in the list of witnesses, or -1. */
export const positionOf = ({ witnesses }: CustodyContext, account: string): number =>
  witnesses.findIndex((each) => each.account === account);
