/** What the handlers of custody share. */

import type { ModuleContext } from "../../../ledger/modules/interface.ts";
import type { IssuingAccess } from "../../../ledger/modules/issuing.ts";
import { assert } from "../../../types/assert.ts";
import type { Writable } from "../../../types/writable.ts";
import type { CustodyControls, CustodyLog, custody } from "../api.ts";
import { NO_CONTROLS } from "../wire/books.ts";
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
  context.tables.controls.put({}, { ...books, isRestricted: books.isUnderRepair || (books.isRestricted && books.owed > 0n) });
}

/** What version 1 does in another way stands in `earlier/`. */
export const isVersion1 = ({ api }: KernelContext): boolean => api.version === 1;

/** CU28: a successor chain may have lost withdrawals, so it needs a repair first. */
export const needsRepair = ({ chainId }: CustodyContext, books: CustodyControls): boolean =>
  books.isUnderRepair || books.chainId !== chainId;

/** The position of an account in the list of witnesses, or -1. */
export const positionOf = ({ witnesses }: CustodyContext, account: string): number =>
  witnesses.findIndex((each) => each.account === account);
