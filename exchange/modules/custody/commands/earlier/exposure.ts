/** CU27: whose money can pass to others without an operation of its own. No restriction holds such money: a thief with opposite positions
 *  in two accounts would repay the winner's debt, keep its profit, and abandon the loser. */

import type { AccountId } from "../../../../../types/ids.ts";
import { revision } from "../../../../../types/modules/revision.ts";
import { moduleAccountOf } from "../../../../../types/modules/table_layout.ts";
import { rent } from "../../../../../types/rent/rent.ts";
import { lending } from "../../../lending/api.ts";
import { margin } from "../../../margin/api.ts";
import { options } from "../../../options/api.ts";
import { programs } from "../../../programs/api.ts";
import { statements } from "../../../statements/api.ts";
import { type ReadLedger, rowsIn } from "../wind_down/tables.ts";

/** They hold storage deposits, cold money and collateral, which no accomplice can take. Any other module may pay out what it holds. */
const SAFE_MODULES = new Set([revision, programs, statements, rent, lending].map(({ id }) => moduleAccountOf(id)));

/** The accounts with a position, a vault's shares, a pending transfer, or one of these assets in a module that may pay it to others. */
export function exposedAccountsOf(ledger: ReadLedger, ...assets: readonly number[]): ReadonlySet<AccountId> {
  const inModules = assets.flatMap((asset) => [...ledger.query("owners", asset).inModules]);
  const positions = rowsIn(ledger, margin, "positions").filter(({ long, short }) => long + short > 0);
  return new Set([
    ...[...positions, ...rowsIn(ledger, options, "shares")].map(({ owner }) => owner),
    ...ledger.query("openPendings").map(({ payer }) => payer),
    ...inModules.flatMap(([module, owners]) => (SAFE_MODULES.has(module) ? [] : owners)).map(({ account }) => account),
  ]);
}
