/** Who keeps a place among the sockets that have not finished the encryption. */

import t from "tap";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { createHost } from "../../p2p/transport/host.ts";
import { NO_SOURCES, openIdleSockets } from "../support/idle_sockets.ts";
import { hostOptions, until } from "./support.ts";

t.setTimeout(120_000);

const limits = { ...NETWORK_LIMITS, pendingHandshakesMax: 3, handshakeDeadlineMs: 100_000 };

for (const suffix of ["", "/ws"]) {
  for (const [name, sources, closed] of [
    ["one address", [2, 2, 2, 2, 2], [0, 3, 4]],
    ["two addresses", [3, 2, 2], [1]],
    ["many addresses", [2, 3, 4, 5, 6], [0, 1, 2]],
  ] as const) {
    t.test(`Z9: idle sockets from ${name} fill the places of /tcp${suffix}, a peer gets in and its place is free again`, async (t) => {
      const listen = [`/ip4/127.0.0.1/tcp/0${suffix}`];
      const hosts = await Promise.all([0, 1, 2].map((index) => createHost({ ...hostOptions(index), listen, limits }, () => false)));
      for (const host of hosts) {
        await host.start();
        t.teardown(() => host.stop());
      }
      const [listener, ...dialers] = hosts;
      const [address] = listener.getMultiaddrs();
      const idle = await openIdleSockets(t, Number(/tcp\/(\d+)/.exec(String(address))?.[1]), sources);
      if (idle === undefined) return void t.pass(name, NO_SOURCES);
      for (const [index, dialer] of dialers.entries()) {
        await dialer.dial(address);
        await until("the listener has the connection", () => listener.getConnections().length === index + 1);
      }
      const closedNow = () => idle.flatMap(({ destroyed }, index) => (destroyed ? [index] : []));
      await until("the sockets without a place are closed", () => closedNow().length >= closed.length);
      t.same(closedNow(), closed);
    });
  }
}
