/** Builds statements from the state, and has them verified. HO9 All proofs share a token bucket of nominal verifying time, whose
 *  reserve one account cannot empty. */

import { fromHex } from "../../../../types/bytes.ts";
import type { AccountCommitments, BandEdges, PoolScope } from "../crypto/statements.ts";
import { type Band, BUCKET, edgesOf, PROOF_MS } from "../wire/terms.ts";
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
  const { statement } = job;
  const ms = PROOF_MS[statement.type === "order" && statement.buyCosts.length === 1 ? "orderAtMid" : statement.type];
  const leftMs = bucketMsOf(context) - ms;
  // GW8: both may run on a later state, in which the bucket is emptier or the account is closed.
  const draw = (): void => {
    const usedMs = BUCKET.capacityMs - Math.max(0, bucketMsOf(context) - ms);
    tables.counters.put(ONLY, { ...countersOf(context), usedMs, usedAtMs: block.timeMs });
  };
  const useTurn = (turn: "reserveAtMs" | "exemptAtMs", everyMs: number): void => {
    const present = tables.accounts.get(key);
    if (present !== undefined) tables.accounts.put(key, { ...present, [turn]: block.timeMs + everyMs });
  };
  const resultAfter = (charge: () => void): Outcome => (context.isProven(encodeJob(job), charge) ? "ok" : "badProof");
  if (leftMs >= BUCKET.reserveMs) return resultAfter(draw);
  if (leftMs >= 0 && block.timeMs >= account.reserveAtMs) {
    return resultAfter(() => {
      draw();
      useTurn("reserveAtMs", BUCKET.reserveEveryMs);
    });
  }
  if (!isExempt || block.timeMs < account.exemptAtMs) return "busy";
  return resultAfter(() => useTurn("exemptAtMs", BUCKET.exemptEveryMs));
}
