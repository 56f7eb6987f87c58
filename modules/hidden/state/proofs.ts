/** Builds statements from the state, and has them verified. HO9 All proofs share a token bucket of nominal verifying time, whose
 *  reserve one account cannot empty. */

import type { AccountCommitments, BandEdges, PoolScope } from "../../../crypto/hidden/statements.ts";
import { fromHex } from "../../../types/bytes.ts";
import { type Band, BUCKET, edgesOf, PROOF_MS } from "../../../types/hidden/terms.ts";
import { countersOf, type HiddenContext, type Member, ONLY, type Outcome } from "./context.ts";
import { encodeJob, type Job } from "./jobs.ts";

export const scopeOf = ({ chainId }: HiddenContext, { key, pool }: Member): PoolScope => ({
  chainId,
  pool: key.pool,
  key: fromHex(pool.key),
});

export function commitmentsOf({ key, account }: Member): AccountCommitments {
  return { owner: key.owner, version: account.version, size: fromHex(account.size), cash: fromHex(account.cash) };
}

export function bandEdgesOf(band: Band): BandEdges {
  const { low, high } = edgesOf(band);
  return { low: BigInt(low), high: BigInt(high) };
}

/** What the bucket holds now, in ms. */
export function bucketMsOf(context: HiddenContext): number {
  const { usedMs, usedAtMs } = countersOf(context);
  const refilledMs = Math.floor(((context.block.timeMs - usedAtMs) * BUCKET.msPerSecond) / 1_000);
  return BUCKET.capacityMs - Math.max(0, usedMs - Math.max(0, refilledMs));
}

/** Charges the sender's account or the bucket. With `isExempt` the account may pass an empty bucket once a minute. */
export function verify(context: HiddenContext, job: Job, { key, account }: Member, { isExempt }: { readonly isExempt: boolean }): Outcome {
  const { tables, block } = context;
  const leftMs = bucketMsOf(context) - PROOF_MS[job.statement.type];
  const draw = (): void =>
    tables.counters.put(ONLY, { ...countersOf(context), usedMs: BUCKET.capacityMs - leftMs, usedAtMs: block.timeMs });
  const verdictAfter = (charge: () => void): Outcome => (context.isProven(encodeJob(job), charge) ? "ok" : "badProof");
  if (leftMs >= BUCKET.reserveMs) return verdictAfter(draw);
  if (leftMs >= 0 && block.timeMs >= account.reserveAtMs) {
    return verdictAfter(() => {
      draw();
      tables.accounts.put(key, { ...account, reserveAtMs: block.timeMs + BUCKET.reserveEveryMs });
    });
  }
  if (!isExempt || block.timeMs < account.exemptAtMs) return "busy";
  return verdictAfter(() => tables.accounts.put(key, { ...account, exemptAtMs: block.timeMs + BUCKET.exemptEveryMs }));
}
