/** Bounds on what the other end of a connection can make yamux do and hold (Z7). yamux itself only limits a frame's length, and anybody gets this far: the encryption asks for no
 *  known key. A connection that exceeds one is aborted. Like `internals.ts`, this uses fields that libp2p does not document. */

import type { Connection, MessageStream, StreamMuxerFactory } from "@libp2p/interface";
import { assert } from "../../types/assert.ts";
import type { NetworkLimits } from "../limits.ts";
import { createRateLimiter, type RateLimiter } from "../rate_limiter.ts";

type Limits = Pick<NetworkLimits, "strangerOpeningsPerSecond" | "validatorOpeningsPerSecond" | "unreadWritesMax">;

interface BoundedMuxer {
  handleFrame?(frame: { readonly header: { readonly flag: number } }): void;
  onData?(data: unknown): void;
}

/** The flag of a frame that opens a stream or asks for a pong. Either one makes us send a reply. */
const SYN = 1;
/** An honest peer fills its noise frames, of 64 KiB each. Joining very many small pieces takes quadratic time. */
const FRAME_CHUNKS_MAX = 1_024;

const raisers = new WeakMap<object, () => void>();

export function boundedMuxer(create: () => StreamMuxerFactory, limits: Limits): () => StreamMuxerFactory {
  return () => {
    const factory = create();
    const createStreamMuxer = factory.createStreamMuxer.bind(factory);
    factory.createStreamMuxer = (connection) => {
      const muxer = createStreamMuxer(connection);
      boundFrames(muxer as BoundedMuxer, limits);
      boundWrites(connection, limits);
      return muxer;
    };
    return factory;
  };
}

/** The peer has proven that it is a validator, and may open streams at a validator's rate. */
export function allowValidatorRate(connection: Connection): void {
  const { muxer } = connection as { readonly muxer?: object };
  if (muxer !== undefined) raisers.get(muxer)?.();
}

/** The muxer aborts its connection when `onData` or `handleFrame` throws. */
function boundFrames(muxer: BoundedMuxer, limits: Limits): void {
  const [handleFrame, onData] = [muxer.handleFrame?.bind(muxer), muxer.onData?.bind(muxer)];
  assert(handleFrame !== undefined && onData !== undefined, "yamux has handleFrame and onData");
  const limiterOf = (perSecond: number): RateLimiter => createRateLimiter({ perSecond, burst: 2 * perSecond, nowMs: performance.now() });
  let openings = limiterOf(limits.strangerOpeningsPerSecond);
  let pieces = 0;
  raisers.set(muxer, () => {
    openings = limiterOf(limits.validatorOpeningsPerSecond);
  });
  muxer.handleFrame = (frame) => {
    pieces = 0;
    if ((frame.header.flag & SYN) !== 0 && !openings.take(1, performance.now())) throw new Error("too many streams or pings");
    handleFrame(frame);
  };
  muxer.onData = (data) => {
    onData(data);
    if (++pieces > FRAME_CHUNKS_MAX) throw new Error("a frame comes in too many pieces");
  };
}

/** Streams stop writing when the connection is full, but pongs and resets do not. */
function boundWrites(connection: MessageStream, { unreadWritesMax }: Limits): void {
  const send = connection.send.bind(connection);
  let waiting = 0;
  connection.send = (data) => {
    waiting = connection.writeBufferLength === 0 ? 0 : waiting + 1;
    const canSendMore = send(data);
    if (waiting === unreadWritesMax) connection.abort(new Error("the peer does not read"));
    return canSendMore;
  };
}
