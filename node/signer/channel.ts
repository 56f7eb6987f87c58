/** RS7: one TCP connection between a node and its signer. A frame is a Noise message behind its length (2 bytes, big-endian). After the
 *  handshake, a frame's first plaintext byte says what it is part of. RS19: a block goes in front of its message, only as fast as the
 *  socket takes it, so that reports can overtake it. Any mistake of the other side closes the connection, and nothing else.
 *
 *  Frames are encrypted and decrypted in buffers that are used again. Collecting copies of each block would cost more than the cipher. */

import { randomBytes } from "node:crypto";
import { isIPv6, type Socket } from "node:net";
import { NOISE_KEY_BYTES, NOISE_MESSAGE_BYTES_MAX, NOISE_TAG_BYTES, type NoiseSession, noiseKeyPairOf } from "../../crypto/noise.ts";
import { assert } from "../../types/assert.ts";
import { BLOCK_BYTES_MAX } from "../../types/blocks/block.ts";
import { concatBytes } from "../../types/bytes.ts";
import { FIELDS_BYTES_MAX } from "./fields.ts";

/** The lengths of the two handshake messages, which have no payload. */
export const OPENING_BYTES = 2 * (NOISE_KEY_BYTES + NOISE_TAG_BYTES);
export const RESPONSE_BYTES = NOISE_KEY_BYTES + NOISE_TAG_BYTES;
/** From connecting to the first encrypted message. */
export const HANDSHAKE_MS = 5_000;

const LENGTH_BYTES = 2;
const CHUNK_BYTES = NOISE_MESSAGE_BYTES_MAX - NOISE_TAG_BYTES - 1;
/** lastWithBlock: it ends a message to which the parts of a block before it belong. */
const FRAMES = { last: 0, continues: 1, blockPart: 2, lastWithBlock: 3 } as const;
/** A block's next parts wait while the socket holds so much. */
const WINDOW_BYTES = 256 * 1_024;
/** What a side that does not read can make us hold: the largest message, and some more. */
const UNSENT_BYTES_MAX = FIELDS_BYTES_MAX + 2 ** 20;

export const newLinkKeys = () => noiseKeyPairOf(new Uint8Array(randomBytes(NOISE_KEY_BYTES)));

/** "host:port" or "[IPv6]:port". */
export function parseHostPort(text: string): { readonly host: string; readonly port: number } | undefined {
  const [, name, ipv6 = "", port] = /^(?:([\w.-]+)|\[(.+)\]):(\d{1,5})$/.exec(text) ?? [];
  return Number(port) <= 65_535 && (name !== undefined || isIPv6(ipv6)) ? { host: name ?? ipv6, port: Number(port) } : undefined;
}

export const formatHostPort = (host: string, port: number): string => `${isIPv6(host) ? `[${host}]` : host}:${port}`;

export interface ChannelMessage {
  readonly bytes: Uint8Array;
  readonly block?: Uint8Array | undefined;
}

export interface ChannelOptions {
  /** The length of the other side's handshake message. */
  readonly handshakeBytes: number;
  readonly messageBytesMax: number;
  /** The owner then calls `secure` or `close`. Until it does, the other side must send nothing more. */
  readonly onHandshake: (message: Uint8Array) => void;
  readonly onMessage: (message: ChannelMessage) => void;
  /** Called once, also by `close`. No other call follows. */
  readonly onClosed: (reason: string) => void;
}

interface Frame {
  readonly kind: number;
  readonly chunk: Uint8Array;
}

export class Channel {
  readonly #socket: Socket;
  readonly #options: ChannelOptions;
  /** What has arrived of the next frame, with its length. */
  readonly #frame = new ReusedBuffer();
  readonly #chunks: Uint8Array[] = [];
  readonly #block = new ReusedBuffer();
  #output = new Uint8Array(0);
  /** In order. `at`: how much of its block is written. */
  readonly #unsent: (ChannelMessage & { at: number })[] = [];
  #unsentBytes = 0;
  #hasHandshake = false;
  #session: NoiseSession | undefined;
  #isClosed = false;

  constructor(socket: Socket, options: ChannelOptions) {
    this.#socket = socket;
    this.#options = options;
    socket.setNoDelay(true);
    socket.on("data", (bytes: Uint8Array) => this.#onData(bytes));
    socket.on("drain", () => this.#flush());
    socket.on("error", (error) => this.close(error.message || String((error as { code?: string }).code)));
    for (const event of ["end", "close"]) socket.on(event, () => this.close(CLOSED_BY_PEER));
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  sendHandshake(message: Uint8Array): void {
    if (!this.#isClosed) this.#socket.write(concatBytes([lengthField(message.length), message]));
  }

  secure(session: NoiseSession): void {
    this.#session = session;
  }

  /** Does nothing before `secure` or after `close`. */
  send(message: ChannelMessage): void {
    this.#closeIfUnread();
    if (this.#session === undefined || this.#isClosed) return;
    this.#unsent.push({ ...message, at: 0 });
    this.#unsentBytes += sizeOf(message);
    this.#flush();
  }

  /** Like `send`, ahead of blocks and of whatever waits behind them. */
  sendAhead(bytes: Uint8Array): void {
    this.#closeIfUnread();
    if (this.#session !== undefined) this.#write(framesOf(bytes, FRAMES.last));
  }

  /** Stops or resumes reading. Messages that were read already still arrive. */
  hold(isHeld: boolean): void {
    if (isHeld) this.#socket.pause();
    else if (this.#socket.isPaused()) this.#socket.resume();
  }

  close(reason: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#socket.destroy();
    this.#options.onClosed(reason);
  }

  #flush(): void {
    while (!this.#isClosed && this.#unsent[0] !== undefined) {
      const next = this.#unsent[0];
      const { bytes, block } = next;
      if (block !== undefined && this.#socket.writableLength >= WINDOW_BYTES) return;
      const frames: Frame[] = [];
      const end = Math.min(block?.length ?? 0, next.at + WINDOW_BYTES);
      for (; block !== undefined && next.at < end; next.at += CHUNK_BYTES)
        frames.push({ kind: FRAMES.blockPart, chunk: block.subarray(next.at, next.at + CHUNK_BYTES) });
      if (next.at >= (block?.length ?? 0)) {
        frames.push(...framesOf(bytes, block === undefined ? FRAMES.last : FRAMES.lastWithBlock));
        this.#unsentBytes -= sizeOf(next);
        this.#unsent.shift();
      }
      this.#write(frames);
    }
  }

  #closeIfUnread(): void {
    if (this.#socket.writableLength + this.#unsentBytes > UNSENT_BYTES_MAX) this.close("the other side does not read");
  }

  #write(frames: readonly Frame[]): void {
    if (this.#isClosed) return;
    assert(this.#session !== undefined, "messages follow the handshake");
    const size = frames.reduce((sum, { chunk }) => sum + LENGTH_BYTES + 1 + chunk.length + NOISE_TAG_BYTES, 0);
    // The socket reads from a buffer until all of it is sent.
    if (this.#socket.writableLength > 0 || this.#output.length < size) this.#output = new Uint8Array(size);
    let end = 0;
    for (const { kind, chunk } of frames) {
      const space = this.#output.subarray(end + LENGTH_BYTES);
      space[0] = kind;
      space.set(chunk, 1);
      const { length } = this.#session.encrypt(space.subarray(0, 1 + chunk.length), space);
      this.#output.set(lengthField(length), end);
      end += LENGTH_BYTES + length;
    }
    this.#socket.write(this.#output.subarray(0, end));
  }

  #onData(bytes: Uint8Array): void {
    for (let at = 0; !this.#isClosed && at < bytes.length;) {
      const missing = LENGTH_BYTES + (lengthOf(this.#frame.bytes) ?? 0) - this.#frame.bytes.length;
      this.#frame.append(bytes.subarray(at, at + missing));
      at += missing;
      const length = lengthOf(this.#frame.bytes);
      if (length === undefined) return;
      if (this.#session === undefined && (this.#hasHandshake || length !== this.#options.handshakeBytes))
        this.close("the other side does not speak the signer's protocol");
      else if (this.#frame.bytes.length === LENGTH_BYTES + length) this.#onFrame(this.#frame.take().subarray(LENGTH_BYTES));
    }
  }

  #onFrame(frame: Uint8Array): void {
    this.#hasHandshake = true;
    if (this.#session === undefined) this.#options.onHandshake(frame.slice());
    else this.#onChunk(this.#session.decrypt(frame, frame));
  }

  #onChunk(plaintext: Uint8Array | undefined): void {
    const kind = plaintext?.[0];
    const continues = kind === FRAMES.continues;
    // Only the last chunk may be short, so that the number of chunks is bounded too.
    if (plaintext === undefined || (continues && plaintext.length !== 1 + CHUNK_BYTES)) {
      this.close("a frame is damaged");
    } else if (kind === FRAMES.blockPart) {
      if (this.#block.bytes.length + plaintext.length - 1 > BLOCK_BYTES_MAX) this.close("a block is too long");
      else this.#block.append(plaintext.subarray(1));
    } else if (this.#chunks.length * CHUNK_BYTES + plaintext.length - 1 > this.#options.messageBytesMax) {
      this.close("a message is too long");
    } else {
      this.#chunks.push(plaintext.slice(1));
      if (continues) return;
      const block = kind === FRAMES.lastWithBlock ? new Uint8Array(this.#block.take()) : undefined;
      this.#options.onMessage({ bytes: concatBytes(this.#chunks.splice(0)), block });
    }
  }
}

class ReusedBuffer {
  #space = new Uint8Array(0);
  #length = 0;

  get bytes(): Uint8Array {
    return this.#space.subarray(0, this.#length);
  }

  append(more: Uint8Array): void {
    if (this.#length + more.length > this.#space.length) {
      const { bytes } = this;
      this.#space = new Uint8Array(2 * this.#length + more.length);
      this.#space.set(bytes);
    }
    this.#space.set(more, this.#length);
    this.#length += more.length;
  }

  /** Empties the buffer. The result is valid until the next `append`. */
  take(): Uint8Array {
    const { bytes } = this;
    this.#length = 0;
    return bytes;
  }
}

function framesOf(bytes: Uint8Array, lastKind: number): Frame[] {
  const frames: Frame[] = [];
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES)
    frames.push({ kind: at + CHUNK_BYTES < bytes.length ? FRAMES.continues : lastKind, chunk: bytes.subarray(at, at + CHUNK_BYTES) });
  return frames;
}

const lengthField = (length: number): Uint8Array => Uint8Array.of(length >> 8, length & 0xff);

/** Undefined until the whole field has arrived. */
const lengthOf = ([high, low]: Uint8Array): number | undefined => (high === undefined || low === undefined ? undefined : (high << 8) | low);

const sizeOf = ({ bytes, block }: ChannelMessage): number => bytes.length + (block?.length ?? 0);

export const CLOSED_BY_PEER = "the other side closed the connection";
