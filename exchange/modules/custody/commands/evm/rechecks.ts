/** Checks each open withdrawal again and again at the EVM node, a few in each pass, so that a long list uses up no rate limit. */

import type { ContractSummary } from "../../client/contract.ts";
import { eachOf } from "./service.ts";

export interface Rechecks<Result> {
  /** Of the last check that has not failed. */
  resultOf(id: string): Result | undefined;
  /** Checks those whose last check is a payment delay old, oldest first, and forgets all that are not given. Throws the first error. */
  run<Item extends { readonly id: string }>(
    items: readonly Item[],
    pass: { readonly summary: ContractSummary; readonly signal: AbortSignal },
    check: (item: Item) => Promise<Result>,
  ): Promise<void>;
}

/** In one pass. Each takes several calls to the provider. */
const CHECKS_MAX = 8;

export function createRechecks<Result>(): Rechecks<Result> {
  const checks = new Map<string, { readonly atMs: number; readonly result: Result | undefined }>();
  const resultOf = (id: string): Result | undefined => checks.get(id)?.result;
  const checkedMsOf = ({ id }: { readonly id: string }): number => checks.get(id)?.atMs ?? 0;
  return {
    resultOf,
    async run(items, { summary, signal }, check) {
      const nowMs = Math.max(summary.timeMs, Date.now());
      const ids = new Set(items.map(({ id }) => id));
      for (const id of checks.keys()) if (!ids.has(id)) checks.delete(id);
      const due = items
        .filter((item) => nowMs - checkedMsOf(item) >= summary.payDelayMs)
        .sort((left, right) => checkedMsOf(left) - checkedMsOf(right));
      await eachOf(due.slice(0, CHECKS_MAX), signal, async (item) => {
        // A check that fails has had its turn, and changes nothing else.
        checks.set(item.id, { atMs: nowMs, result: resultOf(item.id) });
        checks.set(item.id, { atMs: nowMs, result: await check(item) });
      });
    },
  };
}
