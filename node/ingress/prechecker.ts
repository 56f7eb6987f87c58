/** M10: has the ledger precheck transactions whose signatures are not checked yet. Beyond their bound our clients' wait here in their order.
 *  Without a precheck a request would overtake earlier ones (FE6), and its cancels would have no priority (W7). TH6 bounds the open requests. */

import type { PrecheckCache } from "../../engine/mempool/precheck_cache.ts";
import type { ParsedTransaction } from "../../types/application.ts";
import type { Prechecker } from "./priority_admission.ts";

export function createPrechecker(prechecks: Pick<PrecheckCache, "fetch" | "hasRoomFor">): Prechecker {
  const waiting: (() => void)[] = [];
  let openCount = 0;
  const mayAsk = (): boolean => openCount === 0 || prechecks.hasRoomFor("unverified");

  /** Returns true if the prechecks are there at once. */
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
