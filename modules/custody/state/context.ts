/** What the handlers of custody share. */

import type { ModuleContext } from "../../../ledger/modules/interface.ts";
import type { IssuingAccess } from "../../../ledger/modules/issuing.ts";
import { assert } from "../../../types/assert.ts";
import type { Writable } from "../../../types/writable.ts";
import type { CustodyLog, custody } from "../api.ts";
import type { Witness } from "../wire/terms.ts";

export type KernelContext = ModuleContext<typeof custody> & { readonly issuing: IssuingAccess };
export type CustodyContext = KernelContext & { readonly witnesses: readonly Witness[] };

/** A copy of the row `log`. A handler changes it, and stores it before it returns. */
export type Books = Writable<CustodyLog>;

export function booksOf({ tables }: CustodyContext): Books {
  const log = tables.log.get({});
  assert(log !== undefined, "`activate` has written the log");
  return { ...log };
}

/** The position of an account in the list of witnesses, or -1. */
export const positionOf = ({ witnesses }: CustodyContext, account: string): number =>
  witnesses.findIndex((each) => each.account === account);
