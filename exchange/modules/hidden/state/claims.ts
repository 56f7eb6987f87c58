/** HO37 Claims: what a position has lost beyond its band. The debtor's hidden cash is charged at once, and may not cover that, so the
 *  pool keeps the amount until the debtor proves that it did. */

import type { AccountId } from "../../../../types/ids.ts";
import { hasClaims } from "../versions.ts";
import { CLAIMS_MAX } from "../wire/terms.ts";
import { type AccountKey, entryOf, type HiddenContext, NOBODY, WORK } from "./context.ts";

export interface Claim {
  readonly debtor: AccountId;
  readonly creditor: AccountId;
  readonly grains: bigint;
}

/** The debtor has no other claim of this creditor against it: it has had a band since, and so has repaid all. */
export function addClaim({ tables, emit, work }: HiddenContext, pool: number, { grains, ...parties }: Claim): void {
  if (grains === 0n) return;
  tables.claims.put({ pool, ...parties }, { grains });
  emit.claimed({ pool, ...parties, grains });
  work.chargeAfter(WORK.claim);
}

/** Call last in an operation that has shown the account to be solvent. The venue gets what a creditor's account cannot take. */
export function repayClaims(context: HiddenContext, { pool: number, owner: debtor }: AccountKey): void {
  if (!hasClaims(context.api.version)) return;
  const { tables, bank, emit, work } = context;
  const from = { pool: number, debtor, creditor: NOBODY };
  for (let repaid = 0; repaid < CLAIMS_MAX; repaid++) {
    const [claim] = tables.claims.list({ from, limit: 1 }).entries;
    if (claim?.key.pool !== number || claim.key.debtor !== debtor) return;
    const { key, value } = claim;
    const pool = entryOf(tables.pools, { pool: number });
    const amount = value.grains * 10n ** BigInt(pool.cashDigits);
    const isPaid = bank.tryPay({ to: key.creditor, asset: pool.cashAsset, amount }) === "ok";
    const grains = Number(value.grains);
    tables.pools.put({ pool: number }, { ...pool, cashHeld: pool.cashHeld - grains, cashDue: pool.cashDue + (isPaid ? 0 : grains) });
    tables.claims.delete(key);
    emit.repaid({ ...key, ...value });
    work.chargeAfter(WORK.claim);
  }
}
