/** Checks that no transaction is in two final blocks. It runs when more transactions are final than the testnet submitted, which may
 *  also mean that somebody else submitted some. */

import { setTimeout as sleep } from "node:timers/promises";
import { type Check, checkOf } from "../../chaos/verdict/verdict.ts";
import { type RpcClient, RpcUnreachable } from "../monitor/rpc_client.ts";
import { fetchHashes } from "../monitor/rpc_shapes.ts";
import { CheckFailure } from "./failures.ts";

/** Only this many of the latest heights are checked. */
const HEIGHTS_MAX = 4_096;
const SHOWN_MAX = 5;
const BLOCK_DEADLINE_MS = 5_000;
const ATTEMPTS_MAX = 4;
const PAUSE_MS = 250;

/** Unchecked if the validator does not serve a block. Throws CommandFailure "safety" when a transaction is in two blocks up to `height`. */
export async function checkNoneRepeated(client: RpcClient, base: string, height: number): Promise<Check> {
  const heightOf = new Map<string, number>();
  const repeated: string[] = [];
  let incomplete: string | undefined;
  for (let at = Math.max(1, height - HEIGHTS_MAX + 1); at <= height && incomplete === undefined; at++) {
    const hashes = await fetchPatiently(() => fetchHashes(client, base, at, BLOCK_DEADLINE_MS));
    if (hashes instanceof RpcUnreachable) incomplete = `block ${at} cannot be read: ${hashes.message}`;
    for (const hash of hashes instanceof RpcUnreachable ? [] : hashes) {
      const before = heightOf.get(hash);
      if (before !== undefined) repeated.push(`transaction ${hash} is final at height ${before} and again at height ${at}`);
      heightOf.set(hash, at);
    }
  }
  if (repeated.length === 0)
    return checkOf({
      name: "executedOnce",
      count: heightOf.size,
      unit: "final transactions",
      incomplete,
      isRequired: incomplete !== undefined,
    });
  const hidden = repeated.length > SHOWN_MAX ? [`and ${repeated.length - SHOWN_MAX} more`] : [];
  throw new CheckFailure("executedOnce", "safety", [...repeated.slice(0, SHOWN_MAX), ...hidden].join("\n  "));
}

/** An overloaded validator refuses a request, or answers too late. */
async function fetchPatiently<Value>(fetch: () => Promise<Value>): Promise<Value | RpcUnreachable> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await fetch();
    } catch (error) {
      if (!(error instanceof RpcUnreachable)) throw error;
      if (attempt === ATTEMPTS_MAX) return error;
    }
    await sleep(PAUSE_MS);
  }
}
