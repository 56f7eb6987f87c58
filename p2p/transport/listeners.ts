/** LI1: records what each listener has bound or why it failed. libp2p ignores all failures of IPv6 listeners if those of IPv4 work.
 *  LI2: on Deno, one socket serves both wildcard addresses of a port. */

import { Server } from "node:net";
import { networkInterfaces } from "node:os";
import type { Listener, Transport } from "@libp2p/interface";
import { type Multiaddr, multiaddr } from "@multiformats/multiaddr";
import { assert } from "../../types/assert.ts";
import type { PeerKey } from "../../types/sender.ts";
import type { NetworkEvent } from "../interface.ts";
import type { NetworkOptions } from "../options.ts";
import { withoutPeerId } from "../peers/address_record.ts";
import { isDeno } from "./deno_fixes.ts";

export interface Listeners {
  watch<Components>(create: (components: Components) => Transport): (components: Components) => Transport;
  /** `listening` with the bound addresses, where a wildcard stands as the machine's addresses. Then `listenFailed` for each other one. */
  eventsOf(self: PeerKey): readonly Pick<NetworkEvent, "code" | "detail">[];
}

const ANY_IPV4 = "/ip4/0.0.0.0/";
const ANY_IPV6 = "/ip6/::/";

export function createListeners({ keepAccepting }: Pick<NetworkOptions, "keepAccepting">): Listeners {
  const listening: Listener[] = [];
  const failures: string[] = [];
  /** By address: whether it was bound. */
  const attempts = new Map<string, Promise<boolean>>();

  /** Whether this node's socket on `::` has the port of `address`, and takes IPv4 connections there. */
  async function hasDualStackSocket(address: string): Promise<boolean> {
    // libp2p starts all listeners in one turn.
    await Promise.resolve();
    return attempts.get(address.replace(ANY_IPV4, ANY_IPV6)) ?? false;
  }

  function watchListener(listener: Listener): Listener {
    const listen = listener.listen.bind(listener);

    async function bind(address: Multiaddr): Promise<void> {
      const text = address.toString();
      if (isDeno && text.startsWith(ANY_IPV6)) unmapRemoteAddresses(serverOf(listener));
      const isShared = isDeno && text.startsWith(ANY_IPV4) && (await hasDualStackSocket(text));
      try {
        // The attempt is made anyway, since the system may restrict every IPv6 socket to IPv6 (`net.ipv6.bindv6only`).
        await listen(address);
        keepAccepting?.(serverOf(listener));
      } catch (error) {
        const { code, message } = error as NodeJS.ErrnoException;
        if (!isShared || code !== "EADDRINUSE") {
          failures.push(`cannot listen on ${text} (${message}), so no peer reaches this node there; free the port or change "listen"`);
          throw error;
        }
        listener.getAddrs = () => ownIpv4Addresses().map((own) => multiaddr(text.replace(ANY_IPV4, `/ip4/${own}/`)));
      }
      listening.push(listener);
    }

    listener.listen = (address) => {
      const attempt = bind(address);
      const isBound = attempt.then(() => true).catch(() => false);
      attempts.set(address.toString(), isBound);
      return attempt;
    };
    return listener;
  }

  return {
    watch: (create) => (components) => {
      const transport = create(components);
      const createListener = transport.createListener.bind(transport);
      transport.createListener = (options) => watchListener(createListener(options));
      return transport;
    },
    eventsOf(self) {
      const bound = listening.flatMap((listener) => listener.getAddrs()).map((address) => `${withoutPeerId(String(address))}/p2p/${self}`);
      return [{ code: "listening", detail: bound.join(" ") }, ...failures.map((detail) => ({ code: "listenFailed" as const, detail }))];
    },
  };
}

function serverOf(listener: Listener): Server {
  const { server } = listener as { readonly server?: unknown };
  assert(server instanceof Server, "the listener accepts connections in server");
  return server;
}

/** A socket on `::` names an IPv4 peer `::ffff:10.0.0.5`. Logs, status and the limits for each address need `10.0.0.5`. */
function unmapRemoteAddresses(server: Server): void {
  server.prependListener("connection", (socket) => {
    const value = /^::ffff:([\d.]+)$/.exec(socket.remoteAddress ?? "")?.[1];
    if (value !== undefined) Object.defineProperty(socket, "remoteAddress", { value });
  });
}

/** Without link-local addresses, as libp2p lists them. */
const ownIpv4Addresses = (): readonly string[] =>
  Object.values(networkInterfaces())
    .flatMap((addresses = []) => addresses)
    .flatMap(({ family, address }) => (family === "IPv4" && !address.startsWith("169.254.") ? address : []));
