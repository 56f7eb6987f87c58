/** Decides whether a searched hash is a transaction. */

import { objectOf } from "../../json.ts";

/** Reads the response of `/v1/transactions/:hash`, which succeeds for unknown hashes too. */
export function transactionIsKnown(json: unknown): boolean {
  const answer = objectOf(json);
  return answer !== undefined && (answer.status !== "unknown" || answer.dropped !== undefined);
}
