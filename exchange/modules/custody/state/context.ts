/** What the handlers of custody share. */

import type { ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { IssuingAccess } from "../../../../ledger/modules/issuing.ts";
import { assert } from "../../../../types/assert.ts";
import type { Writable } from "../../../../types/writable.ts";
import type { CustodyControls, CustodyLog, custody } from "../api.ts";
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
  if (isVersion1(context)) return;
  const isRestricted = isVersion2(context) && (books.isUnderRepair || (books.isRestricted && books.owed > 0n));
  context.tables.controls.put({}, { ...books, isRestricted });
}

/** What the versions 1 and 2 do in another way stands in `earlier/`. */
export const isVersion1 = ({ api }: KernelContext): boolean => api.version === 1;
export const isVersion2 = ({ api }: KernelContext): boolean => api.version === 2;
/** From version 3 on, a loss is bounded beforehand, and nothing is taken back. */
export const isBounded = ({ api }: KernelContext): boolean => api.version >= 3;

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
