/** RS7: one TCP connection between a node and its signer. A frame is a Noise message behind its length (2 bytes, big-endian). After the
 *  handshake, a frame's first plaintext byte says whether the message continues in the next one. Any mistake of the other side closes the
 *  connection, and nothing else. */

import { randomBytes } from "node:crypto";
import { isIPv6, type Socket } from "node:net";
import { NOISE_KEY_BYTES, NOISE_MESSAGE_BYTES_MAX, NOISE_TAG_BYTES, type NoiseSession, noiseKeyPairOf } from "../../crypto/noise.ts";
import { concatBytes } from "../../types/bytes.ts";
import { FIELDS_BYTES_MAX } from "./fields.ts";

/** The lengths of the two handshake messages, which have no payload. */
export const OPENING_BYTES = 2 * (NOISE_KEY_BYTES + NOISE_TAG_BYTES);
export const RESPONSE_BYTES = NOISE_KEY_BYTES + NOISE_TAG_BYTES;
/** From connecting to the first encrypted message. */
export const HANDSHAKE_MS = 5_000;

const CHUNK_BYTES = NOISE_MESSAGE_BYTES_MAX - NOISE_TAG_BYTES - 1;
/** What a side that does not read can make us hold: the largest message, and some more. */
const UNSENT_BYTES_MAX = FIELDS_BYTES_MAX + 2 ** 20;

export const newLinkKeys = () => noiseKeyPairOf(new Uint8Array(randomBytes(NOISE_KEY_BYTES)));

/** "host:port" or "[IPv6]:port". */
export function parseHostPort(text: string): { readonly host: string; readonly port: number } | undefined {
  const [, name, ipv6 = "", port] = /^(?:([\w.-]+)|\[(.+)\]):(\d{1,5})$/.exec(text) ?? [];
  return Number(port) <= 65_535 && (name !== undefined || isIPv6(ipv6)) ? { host: name ?? ipv6, port: Number(port) } : undefined;
}

export const formatHostPort = (host: string, port: number): string => `${isIPv6(host) ? `[${host}]` : host}:${port}`;

export interface ChannelOptions {
  /** The length of the other side's handshake message. */
  readonly handshakeBytes: number;
  readonly messageBytesMax: number;
  /** The owner then calls `secure` or `close`. Until it does, the other side must send nothing more. */
  readonly onHandshake: (message: Uint8Array) => void;
  readonly onMessage: (message: Uint8Array) => void;
  /** Called once, also by `close`. No other call follows. */
  readonly onClosed: (reason: string) => void;
}

export class Channel {
  readonly #socket: Socket;
  readonly #options: ChannelOptions;
  #unread: Uint8Array = new Uint8Array(0);
  readonly #chunks: Uint8Array[] = [];
  #hasHandshake = false;
  #session: NoiseSession | undefined;
  #isClosed = false;

  constructor(socket: Socket, options: ChannelOptions) {
    this.#socket = socket;
    this.#options = options;
    socket.setNoDelay(true);
    socket.on("data", (bytes: Uint8Array) => this.#onData(bytes));
    socket.on("error", (error) => this.close(error.message || String((error as { code?: string }).code)));
    for (const event of ["end", "close"]) socket.on(event, () => this.close(CLOSED_BY_PEER));
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  sendHandshake(message: Uint8Array): void {
    this.#write([message]);
  }

  secure(session: NoiseSession): void {
    this.#session = session;
  }

  /** Does nothing before `secure` or after `close`. */
  send(message: Uint8Array): void {
    if (this.#session === undefined) return;
    const frames: Uint8Array[] = [];
    for (let at = 0; at < message.length; at += CHUNK_BYTES) {
      const continues = Uint8Array.of(at + CHUNK_BYTES < message.length ? 1 : 0);
      frames.push(this.#session.encrypt(concatBytes([continues, message.subarray(at, at + CHUNK_BYTES)])));
    }
    this.#write(frames);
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

  #write(frames: readonly Uint8Array[]): void {
    if (this.#socket.writableLength > UNSENT_BYTES_MAX) this.close("the other side does not read");
    if (this.#isClosed) return;
    this.#socket.write(concatBytes(frames.flatMap((frame) => [Uint8Array.of(frame.length >> 8, frame.length & 0xff), frame])));
  }

  #onData(bytes: Uint8Array): void {
    this.#unread = concatBytes([this.#unread, bytes]);
    while (!this.#isClosed && this.#unread.length >= 2) {
      const length = ((this.#unread[0] ?? 0) << 8) | (this.#unread[1] ?? 0);
      if (this.#session === undefined && (this.#hasHandshake || length !== this.#options.handshakeBytes)) {
        this.close("the other side does not speak the signer's protocol");
      }
      if (this.#isClosed || this.#unread.length < 2 + length) return;
      const frame = this.#unread.slice(2, 2 + length);
      this.#unread = this.#unread.subarray(2 + length);
      this.#hasHandshake = true;
      if (this.#session === undefined) this.#options.onHandshake(frame);
      else this.#onChunk(this.#session.decrypt(frame));
    }
  }

  #onChunk(plaintext: Uint8Array | undefined): void {
    const continues = plaintext?.[0] === 1;
    // Only the last chunk may be short, so that the number of chunks is bounded too.
    if (plaintext === undefined || (continues && plaintext.length !== 1 + CHUNK_BYTES)) {
      this.close("a frame is damaged");
    } else if (this.#chunks.length * CHUNK_BYTES + plaintext.length - 1 > this.#options.messageBytesMax) {
      this.close("a message is too long");
    } else {
      this.#chunks.push(plaintext.subarray(1));
      if (!continues) this.#options.onMessage(concatBytes(this.#chunks.splice(0)));
    }
  }
}

export const CLOSED_BY_PEER = "the other side closed the connection";
