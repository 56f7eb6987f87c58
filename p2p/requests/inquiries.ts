/** Questions that every node asks the validators, for its operator to read: the time (`/sealstone/clock/1`), and the inquiries that it is given.
 *  Opening a stream gets one short response. Nothing is decided by it (R14 trusts only the node's own clock), so a response never costs score. */

import type { Connection, Stream } from "@libp2p/interface";
import type { PeerKey } from "../../types/sender.ts";
import type { Inquiry, PeerInfo } from "../interface.ts";
import type { Peer, PeerTable } from "../peers/peer_table.ts";
import { createDeadline, createMessageReader, endStream, writeMessage } from "./stream_io.ts";

export const CLOCK_PROTOCOL = "/sealstone/clock/1";
const CLOCK_BYTES = 8;
/** How often each validator is asked. A response that misses the deadline is useless. */
const INTERVAL_MS = 10_000;
const DEADLINE_MS = 2_000;

export interface Inquiries {
  readonly protocols: readonly string[];
  /** The clock offset is accurate to half the round-trip time. */
  answersOf(peer: Peer): Pick<PeerInfo, "clockAheadMs">;
  tick(nowMs: number): void;
  /** libp2p's handler of inbound streams. Never rejects. */
  readonly serve: (stream: Stream, connection: Connection) => Promise<void>;
}

interface Question<Answer> {
  readonly protocol: string;
  readonly responseBytes: number;
  /** The response stays valid as long as the peer's process runs. */
  readonly isLasting: boolean;
  /** Returns undefined for a malformed response. */
  readonly read: (bytes: Uint8Array, tookMs: number) => Answer | undefined;
}

interface Asking<Answer> {
  readonly askedMs: number;
  isUnderWay: boolean;
  answer: Answer | undefined;
}

export function createInquiries(options: {
  readonly peers: PeerTable;
  readonly nowMs: () => number;
  readonly wallMs: () => number;
  readonly inquiries: readonly Inquiry[];
}): Inquiries {
  const { peers, nowMs, wallMs, inquiries } = options;
  const aheadMs = (bytes: Uint8Array, tookMs: number): number =>
    Math.round(Number(new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0, true)) + tookMs / 2 - wallMs());
  const clocks = createAsker({ protocol: CLOCK_PROTOCOL, responseBytes: CLOCK_BYTES, isLasting: false, read: aheadMs }, nowMs);
  const askers = inquiries.map((inquiry) => ({ name: inquiry.name, asker: createAsker({ ...inquiry, isLasting: true }, nowMs) }));

  function responseTo({ protocol }: Stream): Uint8Array {
    const inquiry = inquiries.find((each) => each.protocol === protocol);
    if (inquiry !== undefined) return inquiry.response;
    const bytes = new Uint8Array(CLOCK_BYTES);
    new DataView(bytes.buffer).setBigUint64(0, BigInt(Math.max(0, Math.floor(wallMs()))), true);
    return bytes;
  }

  return {
    protocols: [CLOCK_PROTOCOL, ...inquiries.map(({ protocol }) => protocol)],
    answersOf({ connection }) {
      const answers = askers.map(({ name, asker }) => [name, asker.of(connection)?.answer] as const);
      return { clockAheadMs: clocks.of(connection)?.answer, ...Object.fromEntries(answers) };
    },
    tick(atMs) {
      for (const { identity, connection } of peers.all) {
        if (identity.validator === undefined) continue;
        clocks.askIfDue(connection, atMs);
        for (const { asker } of askers) asker.askIfDue(connection, atMs);
      }
    },
    async serve(stream, connection) {
      const peer = peers.get(connection.remotePeer.toString() as PeerKey);
      if (peer === undefined || (peer.identity.validator === undefined && !peer.requestLimiter.take(1, nowMs()))) {
        stream.abort(new Error("inquiry refused"));
        return;
      }
      const deadline = createDeadline(DEADLINE_MS, "answering an inquiry");
      try {
        await writeMessage(stream, responseTo(stream), { signal: deadline.signal });
        await endStream(stream, DEADLINE_MS);
      } catch (error) {
        stream.abort(error instanceof Error ? error : new Error(String(error)));
      } finally {
        deadline.clear();
      }
    },
  };
}

/** Sends one inquiry and keeps its result per connection. */
function createAsker<Answer>({ protocol, responseBytes, isLasting, read }: Question<Answer>, nowMs: () => number) {
  const askings = new WeakMap<Connection, Asking<Answer>>();

  async function ask(connection: Connection, askedMs: number): Promise<void> {
    const asking = { askedMs, isUnderWay: true, answer: askings.get(connection)?.answer };
    askings.set(connection, asking);
    const deadline = createDeadline(DEADLINE_MS, protocol);
    let stream: Stream | undefined;
    try {
      stream = await connection.newStream(protocol, { signal: deadline.signal });
      const bytes = await createMessageReader(stream, responseBytes).next(deadline.signal);
      if (bytes?.length !== responseBytes) throw new Error(`the answer has ${responseBytes} bytes`);
      asking.answer = await read(bytes, nowMs() - askedMs);
    } catch (error) {
      asking.answer = undefined;
      stream?.abort(error instanceof Error ? error : new Error(String(error)));
    } finally {
      asking.isUnderWay = false;
      deadline.clear();
      if (stream !== undefined) void endStream(stream, DEADLINE_MS);
    }
  }

  const isDue = ({ askedMs, isUnderWay, answer }: Asking<Answer>, atMs: number): boolean =>
    !isUnderWay && !(isLasting && answer !== undefined) && atMs - askedMs >= INTERVAL_MS;

  return {
    of: (connection: Connection): Readonly<Asking<Answer>> | undefined => askings.get(connection),
    askIfDue(connection: Connection, atMs: number): void {
      const last = askings.get(connection);
      if (last === undefined || isDue(last, atMs)) void ask(connection, atMs);
    },
  };
}
