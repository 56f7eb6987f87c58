/** Peer exchange between validators (`/sealstone/addresses/1`), so that listing one reachable validator is enough to find the others.
 *
 *  A validator sends each linked validator its own record, and the records of those that the peer reports no link with. A stream carries
 *  one list of records and an acknowledgement. Each record is sent once on a connection, so a stable network is silent.
 *  PX5: full nodes take no part, and a peer that lacks the protocol is tried once. */

import type { Connection, Stream } from "@libp2p/interface";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { PenaltyReason } from "../../types/sender.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import type { PeerAddresses } from "../interface.ts";
import type { NetworkOptions } from "../options.ts";
import { createRateLimiter, type RateLimiter } from "../rate_limiter.ts";
import { createDeadline, createMessageReader, endStream, writeMessage } from "../requests/stream_io.ts";
import type { Host } from "../transport/host.ts";
import { ADDRESSES_PROTOCOL } from "../wire.ts";
import { type AddressBook, createAddressBook } from "./address_book.ts";
import { type AddressRecord, addressRecordsCodec, scopeOf, withoutPeerId } from "./address_record.ts";
import type { Dialer } from "./dialer.ts";
import type { Peer, PeerTable } from "./peer_table.ts";
import type { Sessions } from "./sessions.ts";

export interface AddressExchange {
  /** Call it when the host listens. */
  start(): Promise<void>;
  /** Replaces the peers of the configuration and the chain. */
  setPeers(peers: readonly PeerAddresses[]): void;
  tick(nowMs: number): void;
}

interface Parts {
  readonly host: Host;
  readonly peers: Pick<PeerTable, "all">;
  readonly sessions: Pick<Sessions, "peerOf">;
  readonly dialer: Pick<Dialer, "setPeers">;
  readonly penalize: (peer: Peer, reason: PenaltyReason) => void;
}

/** The state of the exchange on one connection. */
interface Exchange {
  /** By validator: the highest sequence that the peer is known to hold. */
  readonly held: Map<ValidatorIndex, number>;
  /** Infinite while a list is under way, and for a peer that lacks the protocol. */
  nextMs: number;
}

const DEADLINE_MS = 10_000;
const END_MS = 1_000;
const ACKNOWLEDGEMENT = Uint8Array.of(1);
/** The lists that a validator may send at once, since those of an honest one can bunch up in transit. */
const BURST = 4;

export function createAddressExchange(network: NetworkOptions, parts: Parts): AddressExchange {
  const { host, dialer } = parts;
  if (network.exchangesAddresses !== true || network.self === undefined)
    return { start: async () => undefined, setPeers: (peers) => dialer.setPeers(peers), tick: () => undefined };
  const configured = network.peers.flatMap(({ addresses }) => addresses).map(withoutPeerId);
  const takesLoopback = network.isLocalCluster || configured.some((address) => scopeOf(address) === "loopback");
  const book = createAddressBook({ ...network, takesLoopback });
  const exchanges = new WeakMap<Connection, Exchange>();
  let known = network.peers;

  function exchangeOf({ connection }: Peer): Exchange {
    const exchange = exchanges.get(connection) ?? { held: new Map(), nextMs: Number.NEGATIVE_INFINITY };
    exchanges.set(connection, exchange);
    return exchange;
  }

  async function sendNew(peer: Peer, exchange: Exchange): Promise<void> {
    const isNew = ({ validator, sequence }: AddressRecord): boolean => sequence > (exchange.held.get(validator) ?? -1);
    // A peer has no link with itself, so it also gets its own record, and can replace an outdated one (PX2).
    const isWanted = ({ validator }: AddressRecord): boolean =>
      validator === network.self || (peer.links !== undefined && !Signers.has(peer.links, validator));
    const records = [...book.records.values()].filter((record) => isNew(record) && isWanted(record));
    if (records.length === 0) return;
    exchange.nextMs = Number.POSITIVE_INFINITY;
    const outcome = await send(peer.connection, records);
    if (outcome === "delivered") for (const { validator, sequence } of records) exchange.held.set(validator, sequence);
    if (outcome !== "unsupported") exchange.nextMs = network.nowMs() + network.limits.addressIntervalMs;
  }

  return {
    async start() {
      book.publish(host.getMultiaddrs().map(String), (network.wallMs ?? Date.now)());
      await host.handle(ADDRESSES_PROTOCOL, createReceiver(network, parts, book), { maxInboundStreams: 1 });
    },
    setPeers(peers) {
      known = peers;
      dialer.setPeers(book.complete(known));
    },
    tick(nowMs) {
      if (book.refresh(nowMs)) dialer.setPeers(book.complete(known));
      for (const peer of parts.peers.all) {
        if (peer.linkRole !== "peerValidator" || peer.link?.isUp !== true) continue;
        const exchange = exchangeOf(peer);
        if (nowMs >= exchange.nextMs) void sendNew(peer, exchange);
      }
    },
  };
}

/** Never rejects. */
async function send(connection: Connection, records: readonly AddressRecord[]): Promise<"delivered" | "failed" | "unsupported"> {
  const { signal, clear } = createDeadline(DEADLINE_MS, "sending addresses");
  let stream: Stream | undefined;
  try {
    stream = await connection.newStream(ADDRESSES_PROTOCOL, { signal });
    const reader = createMessageReader(stream, ACKNOWLEDGEMENT.length);
    await writeMessage(stream, addressRecordsCodec.encode(records), { signal });
    const isAcknowledged = (await reader.next(signal)) !== undefined;
    await endStream(stream, END_MS);
    return isAcknowledged ? "delivered" : "failed";
  } catch (error) {
    stream?.abort(asError(error));
    return asError(error).name === "UnsupportedProtocolError" ? "unsupported" : "failed";
  } finally {
    clear();
  }
}

/** libp2p's handler of inbound streams. Never rejects. */
function createReceiver(network: NetworkOptions, { sessions, penalize }: Parts, book: AddressBook) {
  const { limits, nowMs } = network;
  /** By validator, so that reconnecting does not reset the limit. */
  const limiters = new Map<ValidatorIndex, RateLimiter>();

  function isWithinRate(validator: ValidatorIndex): boolean {
    const limiter =
      limiters.get(validator) ?? createRateLimiter({ perSecond: 1_000 / limits.addressIntervalMs, burst: BURST, nowMs: nowMs() });
    limiters.set(validator, limiter);
    return limiter.take(1, nowMs());
  }

  return async (stream: Stream, connection: Connection): Promise<void> => {
    const { signal, clear } = createDeadline(DEADLINE_MS, "receiving addresses");
    try {
      const peer = await sessions.peerOf(connection);
      if (peer?.identity.validator === undefined || !isWithinRate(peer.identity.validator)) throw new Error("addresses refused");
      const bytes = await createMessageReader(stream, addressRecordsCodec.bytesMax).next(signal);
      if (bytes === undefined) throw new Error("no addresses came");
      const decoded = addressRecordsCodec.decode(bytes);
      // An honest validator verifies what it passes on.
      if (!decoded.ok || !book.add(decoded.value)) {
        penalize(peer, decoded.ok ? "invalidSignature" : "malformedMessage");
        throw new Error("invalid addresses");
      }
      await writeMessage(stream, ACKNOWLEDGEMENT, { signal });
      await endStream(stream, END_MS);
    } catch (error) {
      stream.abort(asError(error));
    } finally {
      clear();
    }
  };
}

const asError = (error: unknown): Error => (error instanceof Error ? error : new Error(String(error)));
