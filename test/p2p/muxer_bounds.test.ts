/** A stranger that has only completed the encryption, against the bounds below the protocols. No deadline ends its connection here. */

import type { Connection } from "@libp2p/interface";
import t, { type Test } from "tap";
import { NETWORK_LIMITS, type NetworkLimits } from "../../p2p/limits.ts";
import { createHost } from "../../p2p/transport/host.ts";
import { allowValidatorRate } from "../../p2p/transport/muxer_bounds.ts";
import { concatBytes } from "../../types/bytes.ts";
import { connectStranger, type Stranger, YAMUX, yamuxHeader } from "../support/hostile/stranger.ts";
import { hostOptions, until } from "./support.ts";

t.setTimeout(120_000);

/** `reason` tells why the listener has aborted the connection. */
async function connect(t: Test, change: Partial<NetworkLimits>): Promise<Stranger & { accepted: Connection; reason(): Promise<string> }> {
  const options = { ...hostOptions(0), limits: { ...NETWORK_LIMITS, ...change } };
  const host = await createHost(options, () => false);
  await host.start();
  const stranger = await connectStranger(options, { port: Number(/tcp\/(\d+)/.exec(String(host.getMultiaddrs()[0]))?.[1]), transport: "" });
  t.teardown(() => Promise.all([host.stop(), stranger.host.stop()]));
  await until("it is accepted", () => host.getConnections().length === 1);
  const accepted = host.getConnections()[0] as Connection;
  let message: string | undefined;
  accepted.addEventListener("close", ({ error }) => {
    message = error?.message ?? "closed";
  });
  return { ...stranger, accepted, reason: () => until("it is closed", () => message !== undefined).then(() => message ?? "") };
}

const repeated = (count: number, make: (index: number) => Uint8Array): Uint8Array =>
  concatBytes(Array.from({ length: count }, (_, at) => make(at)));
const ping = (length: number): Uint8Array => yamuxHeader({ type: YAMUX.ping, flag: YAMUX.syn, id: 0, length });
const opening = (at: number): Uint8Array =>
  yamuxHeader({ type: YAMUX.windowUpdate, flag: YAMUX.syn | YAMUX.rst, id: 101 + 2 * at, length: 0 });
const dataHeader = (length: number): Uint8Array => yamuxHeader({ type: YAMUX.data, flag: 0, id: 101, length });

t.test("Z7: a flood of pings or of new streams, the connection is aborted", async (t) => {
  for (const make of [ping, opening]) {
    const { encrypted, reason } = await connect(t, { strangerOpeningsPerSecond: 10 });
    encrypted.send(repeated(1_000, make));
    t.equal(await reason(), "too many streams or pings");
  }
});

t.test("Z7: a proven validator opens streams at its own rate", async (t) => {
  const { encrypted, accepted, reason } = await connect(t, { strangerOpeningsPerSecond: 10 });
  allowValidatorRate(accepted);
  encrypted.send(concatBytes([repeated(1_000, opening), yamuxHeader({ type: YAMUX.data, flag: 0, id: 0, length: 0 })]));
  t.equal(await reason(), "Invalid frame type", "the frame behind them was reached");
});

t.test("Z7: a frame that announces more than the largest window, the connection is aborted at its header", async (t) => {
  for (const length of [NETWORK_LIMITS.streamWindowBytesMax + 1, 2 ** 32 - 1]) {
    const { encrypted, reason } = await connect(t, {});
    encrypted.send(dataHeader(length));
    t.equal(await reason(), "Data frame length exceeds max stream window");
  }
});

t.test("Z7: a frame that comes byte by byte, the connection is aborted", async (t) => {
  const { encrypted, reason } = await connect(t, {});
  encrypted.send(dataHeader(NETWORK_LIMITS.streamWindowBytesMax));
  for (let count = 0; count < 1_100; count++) encrypted.send(Uint8Array.of(0));
  t.equal(await reason(), "a frame comes in too many pieces");
});

t.test("Z7: pongs wait on a connection that takes no more, it is aborted", async (t) => {
  const { encrypted, accepted, reason } = await connect(t, { unreadWritesMax: 100 });
  // What libp2p sets when the socket is full; filling it would take megabytes of pongs.
  (accepted as unknown as { muxer: { maConn: Stranger["encrypted"] } }).muxer.maConn.writableNeedsDrain = true;
  encrypted.send(repeated(200, ping));
  t.equal(await reason(), "the peer does not read");
});
