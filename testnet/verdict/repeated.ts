/** Checks that no transaction is in two final blocks. It runs when more transactions are final than the testnet submitted, which may
 *  also mean that somebody else submitted some. */

import type { RpcClient } from "../monitor/rpc_client.ts";
import { fetchHashes } from "../monitor/rpc_shapes.ts";
import { CheckFailure } from "./failures.ts";

/** Only this many of the latest heights are checked. */
const HEIGHTS_MAX = 4_096;
const SHOWN_MAX = 5;
const BLOCK_DEADLINE_MS = 5_000;

/** Returns how many transactions it has seen. Throws CommandFailure "safety" when a transaction is in two blocks up to `height`. */
export async function requireNoneRepeated(client: RpcClient, base: string, height: number): Promise<number> {
  const heightOf = new Map<string, number>();
  const repeated: string[] = [];
  for (let at = Math.max(1, height - HEIGHTS_MAX + 1); at <= height; at++) {
    for (const hash of await fetchHashes(client, base, at, BLOCK_DEADLINE_MS)) {
      const before = heightOf.get(hash);
      if (before !== undefined) repeated.push(`transaction ${hash} is final at height ${before} and again at height ${at}`);
      heightOf.set(hash, at);
    }
  }
  if (repeated.length === 0) return heightOf.size;
  const hidden = repeated.length > SHOWN_MAX ? [`and ${repeated.length - SHOWN_MAX} more`] : [];
  throw new CheckFailure("executedOnce", "safety", [...repeated.slice(0, SHOWN_MAX), ...hidden].join("\n  "));
}
