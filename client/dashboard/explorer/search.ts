/** Finds out what a searched text names. */

import { objectOf } from "../../json.ts";
import type { Lookup } from "../ask.ts";
import { accountOf } from "./account_response.ts";
import { historyOf } from "./responses.ts";

/** unknown: the node has answered every question with no. failed: `why` follows the node's name in a sentence. */
export type Found =
  | { readonly type: "block" | "transaction" | "account" | "unknown"; readonly name: string }
  | { readonly type: "malformed" }
  | { readonly type: "failed"; readonly why: string };

/** Takes heights as the pages print them, and hashes as other tools do. `lookUp` takes a path below `/v1`. */
export async function search(typed: string, feeAsset: number, lookUp: (path: string) => Promise<Lookup>): Promise<Found> {
  const text = typed.trim().toLowerCase();
  if (/^(\d{1,15}|\d{1,3}(,\d{3}){1,4})$/.test(text)) return { type: "block", name: String(Number(text.replaceAll(",", ""))) };
  const [, name] = /^(?:0x)?([0-9a-f]{64})$/.exec(text) ?? [];
  if (name === undefined) return { type: "malformed" };
  const questions = [
    ["transaction", `transactions/${name}`, transactionIsKnown],
    ["block", `blocks/${name}`, () => true],
    ["account", `accounts/${name}?asset=${feeAsset}`, (json: unknown) => accountOf(json)?.available !== undefined],
    ["account", `accounts/${name}/history?count=1`, (json: unknown) => (historyOf(json)?.transactions.length ?? 0) > 0],
  ] as const;
  for (const [type, path, isKnown] of questions) {
    const found = await lookUp(path);
    if (found.type === "failed") return found;
    if (found.type === "found" && isKnown(found.json)) return { type, name };
  }
  return { type: "unknown", name };
}

/** Reads the response of `/v1/transactions/:hash`, which succeeds for unknown hashes too. */
export function transactionIsKnown(json: unknown): boolean {
  const answer = objectOf(json);
  return answer !== undefined && (answer.status !== "unknown" || answer.dropped !== undefined);
}
