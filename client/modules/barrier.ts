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
/** How long a proven read waits for its transaction alone. One that the account cannot pay for is refused until the deadline. */
const TRANSACTION_FIRST_MS = 2_000;
const NEEDS_ACCOUNT = "A barrier needs an `account`, unless the node is an active validator of a chain at revision 5 or later.";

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

/** Asks the program's own node until the deadline. A client with an account also sends the transaction once the node has failed to give a
 *  height. That is only a second chance, so its failure counts only if the node offers no barriers. */
export function withOwnNode({ ownNode, signer, options }: Session, byTransaction: Barrier): Barrier {
  if (ownNode === undefined) return byTransaction;
  return async (given, read) => {
    const endMs = performance.now() + options.deadlineMs;
    const ending = new AbortController();
    const signal = given === undefined ? ending.signal : AbortSignal.any([given, ending.signal]);
    let sending: Promise<BarrierResult> | undefined;
    function send(): Promise<BarrierResult> {
      sending ??= byTransaction(signal).then((result) => {
        if (result.ok) ending.abort();
        return result;
      });
      return sending;
    }
    try {
      // A proof needs a later block, which a transaction brings sooner than an idle chain's heartbeat.
      if (signer !== undefined && read !== undefined && read.isUnproven !== true)
        await Promise.race([send(), pause(TRANSACTION_FIRST_MS, signal)]);
      for (; !signal.aborted; await pause(RETRY_MS, signal)) {
        // Undefined lets the node decide when it is late. Each request begins a new round, which a node that lags would miss again.
        const waitMs = signer !== undefined && sending === undefined ? undefined : Math.max(0, endMs - performance.now());
        const outcome = (await ownNode.ask(OWN_BARRIER, waitMs, signal)) as BarrierOutcome | undefined;
        if (typeof outcome === "number") return { ok: true, height: outcome };
        const sent = signer === undefined ? undefined : send();
        if (outcome === "notOffered") return (await sent) ?? fail("noAccount", NEEDS_ACCOUNT);
        if (performance.now() < endMs) continue;
        await sent;
        if (!signal.aborted) return fail("behind", "Too few validators have confirmed that the node has every final block.");
      }
      return ending.signal.aborted ? await send() : unanswered({ type: "aborted" });
    } finally {
      if (sending !== undefined) ending.abort();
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
