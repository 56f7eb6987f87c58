/** One process of the bare loop (SP24), on a real node's libp2p host. Its arguments are its index and the file of its journal. It ends
 *  when its standard input closes. */

import { once } from "node:events";
import { fdatasyncSync, openSync, writeSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import process from "node:process";
import { setImmediate } from "node:timers";
import type { Stream } from "@libp2p/interface";
import { multiaddr } from "@multiformats/multiaddr";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import { NETWORK_LIMITS } from "../../../../p2p/limits.ts";
import { createTurnEnd } from "../../../../p2p/links/turn_end.ts";
import type { NetworkOptions } from "../../../../p2p/options.ts";
import { createHost } from "../../../../p2p/transport/host.ts";
import { corkSocketPerTurn } from "../../../../p2p/transport/internals.ts";
import type { ChainId } from "../../../../types/ids.ts";
import { createFrameReader, encodeFrame, FRAME, type Frame, seedOf } from "./frames.ts";
import { BareReplica } from "./replica.ts";

const PROTOCOL = "/floor/1";

process.stdin.resume().once("end", () => process.exit(0));
const self = Number(process.argv[2]);
const journal = openSync(process.argv[3] ?? "", "a");
const turnEnd = createTurnEnd();
const streams: Stream[] = [];
const replica = new BareReplica({
  self,
  bls: (await loadBlsBackend()).suite,
  write: (bytes) => writeSync(journal, bytes),
  sync: () => fdatasyncSync(journal),
  broadcast(bytes) {
    for (const stream of streams) stream.send(bytes);
    turnEnd.now();
  },
});

let isDue = false;
function receive(frame: Frame, reply?: (bytes: Uint8Array) => void): void {
  replica.receive(frame, reply);
  if (isDue) return;
  isDue = true;
  setImmediate(() => {
    isDue = false;
    replica.advance();
  });
}

// The other options are for the layers above the host.
const options: Partial<NetworkOptions> = {
  chainId: "00".repeat(32) as ChainId,
  limits: NETWORK_LIMITS,
  nodeSeed: seedOf(self),
  listen: ["/ip4/127.0.0.1/tcp/0"],
  announce: [],
  peers: [],
  isLocalCluster: true,
};
const host = await createHost(options as NetworkOptions, () => false);
await host.handle(PROTOCOL, (stream) => {
  const read = createFrameReader(receive);
  stream.addEventListener("message", ({ data }) => read(data.subarray()));
});
await host.start();

/** Each pair shares one connection, as real validators do, since the client lets them dial in turn. */
async function dial(addresses: readonly string[]): Promise<void> {
  for (const address of addresses.toSpliced(self, 1)) {
    const connection = await host.dial(multiaddr(address));
    corkSocketPerTurn(connection, turnEnd);
    streams.push(await connection.newStream(PROTOCOL));
  }
}

const server = createServer({ noDelay: true }, (socket) => {
  const reply = (bytes: Uint8Array): void => void socket.write(bytes);
  const read = createFrameReader((frame) => {
    if (frame.type !== FRAME.peers) return receive(frame, reply);
    // A dial that fails ends the process, and so the benchmark.
    void dial(frame.body.toString().split(" ")).then(() => reply(encodeFrame(FRAME.peers, 0, [])));
  });
  socket.on("data", read);
}).listen(0, "127.0.0.1");
await once(server, "listening");
const rpc = `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`;
process.stdout.write(`${JSON.stringify({ type: "ready", rpc, addresses: host.getMultiaddrs().map(String) })}\n`);
