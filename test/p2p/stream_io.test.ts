/** Waiting for work on a stream that may be given up. */

import { setImmediate as nextTurn } from "node:timers/promises";
import t from "tap";
import { orAborted } from "../../p2p/requests/stream_io.ts";

t.test("orAborted: aborted before the wait, the reason is given and the work's failure is not left unhandled", async (t) => {
  const reason = new Error("given up");
  await t.rejects(orAborted(Promise.reject(new Error("the stream was reset")), AbortSignal.abort(reason)), reason);
  await t.rejects(orAborted(Promise.resolve(1), AbortSignal.abort(reason)), reason);
  // By now tap would have failed the test for an unhandled rejection.
  await nextTurn();
});
