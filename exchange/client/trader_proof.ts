/** OL6: proves later what a trader's node has reported. */

import type { ExecutedStatus } from "../../client/answers.ts";
import { envelopeOf } from "../../client/follow.ts";
import type { LightClient } from "../../client/light_client.ts";
import { type Failure, fail, unanswered } from "../../client/modules/failures.ts";
import { proveResult } from "../../client/modules/results.ts";
import type { PreparedTransaction } from "../../client/open.ts";
import { SEND_DEADLINE_MS, type SenderOptions } from "../../client/sender.ts";
import type { Height } from "../../types/ids.ts";

/** result: the validators certified the block and the result codes. inclusion: only the block, because the chain does not commit to
 *  results. The reason "wrongRoot" means that the reported result was false. */
export type TradeProof = { readonly ok: true; readonly proven: "result" | "inclusion" } | Failure;

const PAUSE_MS = { min: 20, max: 250 } as const;

export async function proveTrade(
  { rpc, chainId, deadlineMs = SEND_DEADLINE_MS, light }: SenderOptions & { readonly light: LightClient },
  given: { readonly transaction: PreparedTransaction; readonly status: ExecutedStatus; readonly signal: AbortSignal | undefined },
): Promise<TradeProof> {
  const { status, signal } = given;
  const endMs = performance.now() + deadlineMs;
  const chain = await rpc.genesis({ signal });
  if (!chain.ok) return unanswered(chain.failure);
  if (chain.value.chainId !== chainId) return fail("otherChain");
  const transaction = { ...given.transaction, expiryHeight: envelopeOf(given.transaction.bytes)?.expiryHeight as Height };
  for (let pauseMs: number = PAUSE_MS.min; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.max)) {
    const outcome = await proveResult({ rpc, light, chain: chain.value }, transaction, signal);
    if (outcome.ok && keyOf(outcome.status) !== keyOf(status)) return fail("wrongRoot", "The node reported another result than it proved.");
    if (outcome.ok) return { ok: true, proven: outcome.proven === "result" ? "result" : "inclusion" };
    if (!["behind", "notCertified"].includes(outcome.reason) || performance.now() >= endMs) return outcome;
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
    if (signal?.aborted === true) return unanswered({ type: "aborted" });
  }
}

const keyOf = ({ height, code, operationCodes }: ExecutedStatus): string => [height, code, ...operationCodes].join();
