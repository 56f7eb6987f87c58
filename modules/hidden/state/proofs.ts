/** Builds statements from the state, and has them verified. HO9 All proofs share a token bucket of nominal verifying time. */

import type { AccountCommitments, BandEdges, PoolScope } from "../../../crypto/hidden/statements.ts";
import { fromHex } from "../../../types/bytes.ts";
import { type Band, BUCKET, edgesOf, PROOF_MS } from "../../../types/hidden/terms.ts";
import { type AccountKey, countersOf, entryOf, type HiddenContext, type Member, ONLY, type Outcome } from "./context.ts";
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

/** `exempt` is an account that may pass an empty bucket once a minute. The charge is in the tables afterwards, so read them again. */
export function verify(context: HiddenContext, job: Job, exempt?: AccountKey): Outcome {
  const { tables, block } = context;
  const costMs = PROOF_MS[job.statement.type];
  const leftMs = bucketMsOf(context) - costMs;
  let charge = (): void =>
    tables.counters.put(ONLY, { ...countersOf(context), usedMs: BUCKET.capacityMs - leftMs, usedAtMs: block.timeMs });
  if (leftMs < 0) {
    if (exempt === undefined || block.timeMs < entryOf(tables.accounts, exempt).exemptAtMs) return "busy";
    charge = () => tables.accounts.put(exempt, { ...entryOf(tables.accounts, exempt), exemptAtMs: block.timeMs + BUCKET.exemptEveryMs });
  }
  return context.isProven(encodeJob(job), charge) ? "ok" : "badProof";
}
