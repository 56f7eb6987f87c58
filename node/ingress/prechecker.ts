/** Requests prechecks, the ledger's verdicts on fees, nonces and priority, for transactions whose signatures are not verified yet (M10).
 *  When too much waits for the ledger, clients' requests queue here in order. Going ahead without a precheck would overtake earlier
 *  requests, and cost cancels their priority (FE6, W7). The bound on open RPC requests also bounds this queue (TH6). */

import type { PrecheckCache } from "../../engine/mempool/precheck_cache.ts";
import type { ParsedTransaction } from "../../types/application.ts";
import type { Prechecker } from "./priority_admission.ts";

export function createPrechecker(prechecks: Pick<PrecheckCache, "fetch" | "hasRoomFor">): Prechecker {
  const waiting: (() => void)[] = [];
  let openCount = 0;
  // With no request open, no reply would ever advance the queue, so one may always be sent.
  const mayAsk = (): boolean => openCount === 0 || prechecks.hasRoomFor("unverified");

  /** Returns true if the prechecks arrived synchronously. */
  function fetch(transactions: readonly ParsedTransaction[], source: "relayed" | "unverified", done: () => void): boolean {
    let isPrechecked = false;
    prechecks.fetch(transactions, { claims: "unverified", source }, () => {
      isPrechecked = true;
      done();
    });
    return isPrechecked;
  }

  function onReply(): void {
    openCount--;
    while (waiting.length > 0 && mayAsk()) waiting.shift()?.();
  }

  return (transactions, source) => {
    if (transactions.length === 0) return undefined;
    const { promise, resolve } = Promise.withResolvers<void>();
    // Gossip never queues here. Above its own bound it gets no precheck.
    if (source === "relayed") return fetch(transactions, source, resolve) ? undefined : promise;

    function ask(): Promise<void> | undefined {
      if (fetch(transactions, "unverified", resolve)) return undefined;
      openCount++;
      void promise.then(onReply);
      return promise;
    }

    if (waiting.length === 0 && mayAsk()) return ask();
    waiting.push(() => void ask());
    return promise;
  };
}
