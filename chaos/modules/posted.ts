/** The posted balance of an account, as the checks of modules read it. */

import type { Ledger } from "../../ledger/ledger.ts";
import type { AccountId } from "../../types/ids.ts";

export function postedOf(ledger: Ledger, account: AccountId, asset: number): bigint {
  const record = ledger.query("account", { account, asset }).record;
  return record === undefined ? 0n : record.creditsPosted - record.debitsPosted;
}
