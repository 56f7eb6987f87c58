/** NM7: requests whose meaning the network does not know. Each has a stream of its own, with one length-prefixed message each way.
 *  They have their own limits, so they never take the place of a request for blocks. A refusal costs no score. */

import type { Connection, Stream } from "@libp2p/interface";
import { assert } from "../../types/assert.ts";
import type { PeerKey } from "../../types/sender.ts";
import { describeError, NetworkError } from "../errors.ts";
import type { Exchange, Network } from "../interface.ts";
import type { Peer, PeerTable } from "../peers/peer_table.ts";
import { type Budget, createBudget } from "../rate_limiter.ts";
import type { Host } from "../transport/host.ts";
import { createDeadline, createMessageReader, endStream, orAborted, writeMessage } from "./stream_io.ts";

/** Requests in flight with one peer in one direction, and from all peers of that kind together. */
const EXCHANGE_LIMITS = { validator: { each: 16, all: 64 }, fullNode: { each: 8, all: 16 } } as const;
/** What a full node may send and get together. Each request counts REQUEST_BYTES more. */
const FULL_NODE_BYTES_PER_SECOND = 8 * 2 ** 20;
const REQUEST_BYTES = 64 * 1_024;
const DEADLINE_MS = 10_000;
const END_MS = 1_000;

export interface Exchanges {
  readonly ask: Network["exchange"];
  listen(host: Host): Promise<void>;
}

interface ExchangesOptions {
  readonly exchanges: readonly Exchange[];
  readonly peers: PeerTable;
  readonly nowMs: () => number;
  readonly isCutOff: ((peer: PeerKey) => boolean) | undefined;
}

interface Use {
  inbound: number;
  outbound: number;
  readonly budget: Budget;
}

export function createExchanges({ exchanges, peers, nowMs, isCutOff }: ExchangesOptions): Exchanges {
  const uses = new WeakMap<Peer, Use>();
  const inbound = { validator: 0, fullNode: 0 };

  function useOf(peer: Peer): Use {
    const use = uses.get(peer) ?? {
      inbound: 0,
      outbound: 0,
      budget: createBudget({ perSecond: FULL_NODE_BYTES_PER_SECOND, nowMs: nowMs() }),
    };
    uses.set(peer, use);
    return use;
  }

  async function serve(exchange: Exchange, stream: Stream, connection: Connection): Promise<void> {
    const peer = peers.get(connection.remotePeer.toString() as PeerKey);
    if (peer === undefined || isCutOff?.(peer.key) === true) return stream.abort(new Error("request refused"));
    const [use, kind] = [useOf(peer), peer.identity.validator === undefined ? "fullNode" : "validator"] as const;
    const isOverRate = kind === "fullNode" && use.budget.waitMs(nowMs()) > 0;
    if (isOverRate || use.inbound >= EXCHANGE_LIMITS[kind].each || inbound[kind] >= EXCHANGE_LIMITS[kind].all)
      return stream.abort(new Error("request refused"));
    use.inbound++;
    inbound[kind]++;
    use.budget.spend(REQUEST_BYTES, nowMs());
    await respond(exchange, stream, (bytes) => use.budget.spend(bytes, nowMs()));
    use.inbound--;
    inbound[kind]--;
  }

  return {
    async ask(key, protocol, request) {
      const [peer, exchange] = [peers.get(key), exchanges.find((each) => each.protocol === protocol)];
      assert(exchange !== undefined, "a node asks only what it can be asked");
      if (peer === undefined || isCutOff?.(key) === true)
        throw new NetworkError({ code: "gone", detail: "not connected", cause: undefined });
      const use = useOf(peer);
      if (use.outbound >= EXCHANGE_LIMITS.validator.each)
        throw new NetworkError({ code: "busy", detail: "too many requests are under way", cause: undefined });
      use.outbound++;
      return await send(exchange, peer.connection, request).finally(() => use.outbound--);
    },
    async listen(host) {
      const options = { maxInboundStreams: 2 * EXCHANGE_LIMITS.validator.each };
      for (const exchange of exchanges)
        await host.handle(exchange.protocol, (stream, connection) => serve(exchange, stream, connection), options);
    },
  };
}

/** Never rejects. */
async function respond(exchange: Exchange, stream: Stream, onMoved: (bytes: number) => void): Promise<void> {
  const { signal, clear } = createDeadline(DEADLINE_MS, exchange.protocol);
  try {
    const request = await createMessageReader(stream, exchange.bytesMax).next(signal);
    if (request === undefined) throw new Error("nothing was asked");
    const response = await orAborted(exchange.respond(request), signal);
    onMoved(request.length + response.length);
    await writeMessage(stream, response, { signal });
    await stream.close({ signal });
    void endStream(stream, END_MS);
  } catch (error) {
    stream.abort(error instanceof Error ? error : new Error(String(error)));
  } finally {
    clear();
  }
}

async function send({ protocol, bytesMax }: Exchange, connection: Connection, request: Uint8Array): Promise<Uint8Array> {
  const { signal, clear } = createDeadline(DEADLINE_MS, protocol);
  let stream: Stream | undefined;
  try {
    const opened = await connection.newStream(protocol, { signal, maxOutboundStreams: 2 * EXCHANGE_LIMITS.validator.each });
    stream = opened;
    const read = createMessageReader(opened, bytesMax).next(signal);
    const written = writeMessage(opened, request, { signal }).then(() => opened.close({ signal }));
    const [response] = await orAborted(Promise.all([read, written]), signal);
    if (response === undefined) throw new Error("the peer closed the stream unanswered");
    return response;
  } catch (error) {
    stream?.abort(error instanceof Error ? error : new Error(String(error)));
    if (signal.aborted) throw signal.reason;
    const isUnknown = error instanceof Error && error.name === "UnsupportedProtocolError";
    const code = isUnknown ? "unsupported" : connection.status === "open" ? "refused" : "gone";
    throw new NetworkError({ code, detail: describeError(error), cause: error });
  } finally {
    clear();
    if (stream !== undefined) void endStream(stream, END_MS);
  }
}
