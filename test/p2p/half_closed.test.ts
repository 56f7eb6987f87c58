/** What libp2p's parts do on a connection that is half gone. */

import { StreamStateError } from "@libp2p/interface";
import { yamux } from "@libp2p/yamux";
import t from "tap";
import { leanMuxer } from "../../p2p/transport/internals.ts";

type Transport = Parameters<ReturnType<ReturnType<typeof yamux>>["createStreamMuxer"]>[0];

/** Closed for writing, and its muxer has not been told yet. */
function halfClosed(): Transport {
  const quiet = (): void => undefined;
  const log: object = Object.assign(() => undefined, { error: quiet, trace: quiet, newScope: () => log });
  const send = (): never => {
    throw new StreamStateError("Cannot write to a stream that is closed");
  };
  return Object.assign(new EventTarget(), { log, send, direction: "outbound" }) as unknown as Transport;
}

t.test("leanMuxer: aborting a connection that cannot be written to ends the connection, not the process", async (t) => {
  const plain = yamux({ enableKeepAlive: false });
  t.throws(() => plain().createStreamMuxer(halfClosed()).abort(new Error("dial failed")), /Cannot write/);
  const muxer = leanMuxer(plain)().createStreamMuxer(halfClosed());
  muxer.abort(new Error("dial failed"));
  t.equal(muxer.status, "closed");
});
