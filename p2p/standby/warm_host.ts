/** SB1: a standby's second libp2p host. It has the identity that the node will use as the validator, listens nowhere, and keeps one warm
 *  connection with each validator: encrypted, but without a handshake. The network of a new lease takes the host over. */

import type { Connection } from "@libp2p/interface";
import { multiaddr } from "@multiformats/multiaddr";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { PeerKey } from "../../types/sender.ts";
import type { PeerAddresses } from "../interface.ts";
import type { NetworkOptions } from "../options.ts";
import { createDialer, type DialResult } from "../peers/dialer.ts";
import { endStream } from "../requests/stream_io.ts";
import { createHost, type Host, stopHost } from "../transport/host.ts";
import { STANDBY_PROTOCOL } from "../wire.ts";

export interface WarmHost {
  /** The validators that have agreed to keep our connection. */
  readonly connected: readonly ValidatorIndex[];
  setPeers(peers: readonly PeerAddresses[]): void;
  /** Ends the dials and renewals. From now on the caller owns the host and all its connections. */
  takeHost(isBanned: (peer: PeerKey) => boolean): Host;
  /** Returns each connection once. */
  takeConnection(validator: ValidatorIndex): Connection | undefined;
  stop(): Promise<void>;
}

/** `self` and `nodeSeed` are those of the node as the validator. Nothing is signed, and no handler is called. */
export async function openWarmHost(options: NetworkOptions): Promise<WarmHost> {
  const { limits } = options;
  const connections = new Map<ValidatorIndex, Connection>();
  let isBanned = (_: PeerKey): boolean => false;
  let peers = options.peers;
  let isOver = false;
  const host = await createHost({ ...options, listensLater: true }, (peer) => isBanned(peer));
  // The node's other network dials the same addresses, and reports those that fail.
  const dialer = createDialer({ ...options, isLinked: (validator) => connections.has(validator), dial, report: () => undefined });

  /** Never rejects. A full node refuses the protocol. */
  async function renew(connection: Connection): Promise<void> {
    try {
      const stream = await connection.newStream(STANDBY_PROTOCOL, { signal: AbortSignal.timeout(limits.handshakeDeadlineMs) });
      await endStream(stream, limits.handshakeDeadlineMs);
    } catch (cause) {
      if (!isOver) connection.abort(new Error("the peer keeps no warm connection", { cause }));
    }
  }

  async function dial(address: string, validator: ValidatorIndex): Promise<DialResult> {
    const connection = await host.dial(multiaddr(address), { signal: AbortSignal.timeout(limits.dialDeadlineMs) });
    if (!isOver) await renew(connection);
    if (isOver || connection.status !== "open") return { ok: false, detail: "refused", isHopeless: false };
    connections.set(validator, connection);
    connection.addEventListener("close", () => {
      if (connections.get(validator) !== connection) return;
      connections.delete(validator);
      dialer.onLost(validator);
    });
    return { ok: true };
  }

  function renewAll(): void {
    for (const [validator, connection] of connections) {
      if (peers.some((peer) => peer.validator === validator)) void renew(connection);
      else connection.abort(new Error("the peer has left the validator set"));
    }
  }

  function end(): void {
    isOver = true;
    dialer.stop();
    clearInterval(renewals);
  }

  await host.start();
  dialer.start();
  const renewals = setInterval(renewAll, limits.statusRepeatMs);
  return {
    get connected() {
      return [...connections.keys()];
    },
    setPeers(next) {
      peers = next;
      dialer.setPeers(next);
    },
    takeHost(check) {
      end();
      isBanned = check;
      return host;
    },
    takeConnection(validator) {
      const connection = connections.get(validator);
      connections.delete(validator);
      return connection;
    },
    stop() {
      end();
      return stopHost(host, options);
    },
  };
}
