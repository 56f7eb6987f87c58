/** A TCP client on 127.0.0.1 for tests that need to say exactly what is sent. It never closes its side by itself. */

import type { Socket } from "node:net";
import type { Test } from "tap";
import { until } from "../p2p/support.ts";
import { open } from "./hostile/delivery.ts";

export interface RawClient {
  readonly socket: Socket;
  /** Resolves with all that has come, as Latin-1, once that matches. */
  untilText(pattern: RegExp): Promise<string>;
  /** Has the server ended or reset the connection? */
  readonly isEnded: boolean;
  untilEnded(): Promise<void>;
}

export async function connectRaw(t: Test, port: number, first: string | Uint8Array = ""): Promise<RawClient> {
  const socket = await open({ port });
  if (socket === undefined) throw new Error(`nobody listens on port ${port}`);
  t.teardown(() => void socket.destroy());
  let text = "";
  socket.on("data", (data: Buffer) => {
    text += data.toString("latin1");
  });
  if (first.length > 0) socket.write(first);
  const isEnded = (): boolean => socket.readableEnded || socket.destroyed;
  return {
    socket,
    untilText: (pattern) => until(`an answer like ${pattern}`, () => pattern.test(text)).then(() => text),
    get isEnded() {
      return isEnded();
    },
    untilEnded: () => until("the server ends the connection", isEnded),
  };
}
