/** Is the text that somebody looks for a transaction? */

import { objectOf } from "../../json.ts";

/** By the answer of `/v1/transactions/:hash`, which is given for any hash. */
export function transactionIsKnown(json: unknown): boolean {
  const answer = objectOf(json);
  return answer !== undefined && (answer.status !== "unknown" || answer.dropped !== undefined);
}
