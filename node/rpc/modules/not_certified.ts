/** The response of a route that needs a certified state which this node does not have yet. */

import type { RpcFailure } from "../http/errors.ts";

export const NOT_CERTIFIED: RpcFailure = {
  status: 503,
  code: "notCertified",
  message: "this node has no certified state of the module yet",
  canRetry: true,
  advice: "ask again in a moment; if that lasts, `sealstone why` says what finality waits for",
  retryAfterMs: 200,
};
