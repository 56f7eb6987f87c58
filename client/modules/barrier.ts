/** CL48: a barrier finds a height that includes every block that was final when it was called. It is an empty transaction, whose block
 *  cannot have been final before the transaction existed. CL76: the program's own validator finds one without a block. */

import { toHex } from "../../types/bytes.ts";
import { type BarrierOutcome, OWN_BARRIER } from "../../types/rpc/barrier.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { pause } from "../events.ts";
import { transfer } from "../operations.ts";
import type { Barrier, BarrierResult } from "./consistency.ts";
import { fail, unanswered } from "./failures.ts";
import type { OperationResult, TransactionOptions } from "./interface.ts";
import type { Session } from "./session.ts";

interface BarrierOptions {
  send(operations: readonly Operation[], options: TransactionOptions): Promise<OperationResult>;
  readonly deadlineMs: number;
}

/** The callers that share one transaction. */
interface Round {
  readonly waiters: Set<(result: BarrierResult) => void>;
  readonly abandoned: AbortController;
}

const RETRY_MS = 50;

/** A transfer of nothing, which fails as `amountZero`. Its payee is random, since a node could otherwise lead the client to sign the bytes
 *  of an earlier transaction, and show that one's receipt (CL20). */
export const emptyOperation = (): Operation => transfer({ to: toHex(crypto.getRandomValues(new Uint8Array(32))), asset: 0, amount: 0n });

export function createBarrier(options: BarrierOptions): Barrier {
  /** The round whose transaction does not exist yet. */
  let next: Round | undefined;
  let last: Promise<void> = Promise.resolve();

  function openRound(): Round {
    const round: Round = { waiters: new Set(), abandoned: new AbortController() };
    last = last.then(async () => {
      // The transaction may be final before a later caller arrives, so that caller needs the next one.
      if (next === round) next = undefined;
      if (round.waiters.size === 0) return;
      const result = await sendEmpty(options, round.abandoned.signal).catch((cause) => ({ ...fail("behind", String(cause)), cause }));
      for (const finish of round.waiters) finish(result);
    });
    return round;
  }

  return (signal) =>
    new Promise((resolve) => {
      if (signal?.aborted === true) return resolve(unanswered({ type: "aborted" }));
      next ??= openRound();
      const round = next;
      function finish(result: BarrierResult): void {
        signal?.removeEventListener("abort", leave);
        round.waiters.delete(finish);
        resolve(result);
      }
      function leave(): void {
        finish(unanswered({ type: "aborted" }));
        if (round.waiters.size === 0 && round !== next) round.abandoned.abort();
      }
      round.waiters.add(finish);
      signal?.addEventListener("abort", leave, { once: true });
    });
}

/** Asks the program's own node first. Without an account there is no other way, so the node is asked until the deadline. */
export function withOwnNode({ ownNode, signer, options }: Session, byTransaction: Barrier): Barrier {
  if (ownNode === undefined) return byTransaction;
  return async (signal = new AbortController().signal) => {
    for (const endMs = performance.now() + options.deadlineMs; ; await pause(RETRY_MS, signal)) {
      // A new request would begin a new round, which a node that lags would miss again.
      const waitMs = signer === undefined ? Math.max(0, endMs - performance.now()) : undefined;
      const outcome = (await ownNode.ask(OWN_BARRIER, waitMs, signal)) as BarrierOutcome | undefined;
      if (typeof outcome === "number") return { ok: true, height: outcome };
      if (signal.aborted) return unanswered({ type: "aborted" });
      if (signer !== undefined) return byTransaction(signal);
      if (outcome === "notOffered")
        return fail("noAccount", "A barrier needs an `account`, unless the node is an active validator of a chain at revision 5.");
      if (performance.now() >= endMs) return fail("behind", "Too few validators have confirmed that the node has every final block.");
    }
  };
}

/** An empty transaction may run twice, so a new one follows a refusal, as when another program has taken the nonce. It is sealed if
 *  the chain can seal, since a node of release 0.7.0 proves an open one only with an idle chain's heartbeat (CL32). */
async function sendEmpty({ send, deadlineMs }: BarrierOptions, signal: AbortSignal): Promise<BarrierResult> {
  for (const endMs = performance.now() + deadlineMs; ; await pause(RETRY_MS, signal)) {
    const result = await send([emptyOperation()], { prove: true, join: false, signal });
    if (result.type === "executed") return { ok: true, height: result.height };
    if (result.type === "notSent") return result;
    if (signal.aborted || performance.now() >= endMs)
      return fail("behind", `The barrier's transaction has no proven result (${result.reason}). ${result.advice}`);
  }
}
