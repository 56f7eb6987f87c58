/** The parts of a node's response about an account that the pages show. */

import { accountRoute } from "../../../types/rpc/chain.ts";
import { select } from "../../../types/schema/index.ts";

const BUILDER = ["bond", "feeRecipient", "unbondingHeight?"] as const;
const account = select(accountRoute.response, ["executedHeight", { "record?": ["available"], "builder?": BUILDER }]);

export type ShownAccount = NonNullable<ReturnType<typeof accountOf>>;

export function accountOf(json: unknown) {
  const response = account.read(json);
  return response && { ...response, available: response.record?.available };
}
