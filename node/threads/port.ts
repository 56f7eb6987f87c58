/** TH2: a typed, bounded queue in each direction between two parts of a node. A part cannot tell whether the other end is on its own
 *  thread, so a message must be plain data that its sender never changes or reads again. */

import { MessageChannel, type MessagePort, receiveMessageOnPort, type Transferable } from "node:worker_threads";
import { OWN_RUNTIME } from "../../command/paths.ts";
import { assert } from "../../types/assert.ts";
import { blockOn } from "./blocked_time.ts";

export interface SendOptions {
  /** About what the message holds. It counts against the bound until the other end has handled it. */
  readonly bytes?: number;
  /** Moved to another thread without a copy. A view that is not moved is copied with its whole buffer. */
  readonly transfer?: readonly Transferable[];
}

export interface Port<Out, In> {
  /** True while less than the bound waits. The next message is then taken, whatever its size. */
  readonly hasRoom: boolean;
  readonly isClosed: boolean;
  /** Returns false, and sends nothing, if there is no room. */
  trySend(message: Out, options?: SendOptions): boolean;
  /** For messages that are bounded by other means, such as responses. Throws if there is no room. */
  send(message: Out, options?: SendOptions): void;
  /** Resolves when there is room, or the channel is closed. */
  room(): Promise<void>;
  /** Blocks this thread until there is room, or all is handled. False if the channel is closed, or nothing was handled for `stalledMs`. */
  blockUntil(goal: "room" | "handled", stalledMs: number): boolean;
  /** Call it once. Messages come in order, also those sent earlier, and never from within a `send`. */
  listen(handle: (message: In) => void): void;
  /** Handles the waiting messages now, without a turn of the event loop. */
  poll(countMax?: number): void;
  /** Closes both directions. What waits or is sent later is dropped. */
  close(): void;
}

/** Plain data, so it can be part of a thread's setup, with `transferOf(end)`. */
export interface PortEnd<Out, In> {
  readonly name: string;
  readonly bytesMax: number;
  readonly side: 0 | 1;
  /** The waiting bytes of each side, and whether the channel is closed. */
  readonly cells: Int32Array;
  readonly wire: MessagePort | { readonly outbox: Mailbox<Out>; readonly inbox: Mailbox<In> };
  /** Deno takes a message for a listener before that can run, and `poll` would miss it. So there the wire has no listener, and each
   *  message is announced on this port. */
  readonly announcements: MessagePort | undefined;
}

/** Without content, it says that there is room again. */
type Envelope<Message> = readonly [bytes: number, message: Message] | readonly [];

interface Mailbox<Message> {
  readonly envelopes: Envelope<Message>[];
  deliver?: () => void;
}

/** What each message counts beside its `bytes`. */
export const MESSAGE_BYTES = 256;
const CLOSED = 2;

/** `isLocal`: both ends stay on this thread, and nothing is copied. */
export function createChannel<Out, In>(options: {
  readonly name: string;
  readonly bytesMax: number;
  readonly isLocal: boolean;
}): [PortEnd<Out, In>, PortEnd<In, Out>] {
  const { name, bytesMax, isLocal } = options;
  assert(bytesMax <= 2 ** 30, "the waiting bytes fit their cell");
  const cells = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
  const there: Mailbox<Out> = { envelopes: [] };
  const back: Mailbox<In> = { envelopes: [] };
  const channel = isLocal ? undefined : new MessageChannel();
  const second = isLocal || OWN_RUNTIME !== "deno" ? undefined : new MessageChannel();
  return [
    { name, bytesMax, cells, side: 0, announcements: second?.port1, wire: channel?.port1 ?? { outbox: there, inbox: back } },
    { name, bytesMax, cells, side: 1, announcements: second?.port2, wire: channel?.port2 ?? { outbox: back, inbox: there } },
  ];
}

export const transferOf = ({ wire, announcements }: PortEnd<unknown, unknown>): Transferable[] =>
  "inbox" in wire ? [] : [wire, announcements ?? []].flat();

/** `onError` gets what the handler throws. The channel is closed before. */
export const openPort = <Out, In>(end: PortEnd<Out, In>, onError: (error: unknown) => void): Port<Out, In> => new OpenPort(end, onError);

class OpenPort<Out, In> implements Port<Out, In> {
  readonly #end: PortEnd<Out, In>;
  readonly #onError: (error: unknown) => void;
  #handle: ((message: In) => void) | undefined;
  #isHandling = false;
  #room: PromiseWithResolvers<void> | undefined;

  constructor(end: PortEnd<Out, In>, onError: (error: unknown) => void) {
    this.#end = end;
    this.#onError = onError;
  }

  get isClosed(): boolean {
    return Atomics.load(this.#end.cells, CLOSED) === 1;
  }

  get hasRoom(): boolean {
    const { cells, side, bytesMax } = this.#end;
    return Atomics.load(cells, side) < bytesMax || this.isClosed;
  }

  trySend(message: Out, { bytes = 0, transfer }: SendOptions = {}): boolean {
    if (this.isClosed) return true;
    if (!this.hasRoom) return false;
    const counted = MESSAGE_BYTES + Math.ceil(bytes);
    Atomics.add(this.#end.cells, this.#end.side, counted);
    this.#post([counted, message], transfer);
    return true;
  }

  send(message: Out, options?: SendOptions): void {
    if (!this.trySend(message, options)) throw new Error(`the queue "${this.#end.name}" between two threads is full`);
  }

  async room(): Promise<void> {
    assert(this.#handle !== undefined, "only a port that listens learns of room");
    while (!this.hasRoom) {
      this.#room ??= Promise.withResolvers();
      await this.#room.promise;
    }
  }

  blockUntil(goal: "room" | "handled", stalledMs: number): boolean {
    const { cells, side, bytesMax, wire } = this.#end;
    if ("inbox" in wire) wire.outbox.deliver?.();
    for (;;) {
      const waiting = Atomics.load(cells, side);
      if (this.isClosed) return false;
      if (waiting < (goal === "room" ? bytesMax : 1)) return true;
      if ("inbox" in wire || blockOn(cells, side, waiting, stalledMs) === "timed-out") return false;
    }
  }

  listen(handle: (message: In) => void): void {
    assert(this.#handle === undefined, "a port has one handler");
    this.#handle = handle;
    const { wire, announcements } = this.#end;
    if ("inbox" in wire) {
      wire.inbox.deliver = () => this.poll();
      queueMicrotask(wire.inbox.deliver);
    } else if (announcements !== undefined) announcements.on("message", () => this.#receiveNext());
    else wire.on("message", (envelope: Envelope<In>) => this.#receive(envelope));
  }

  poll(countMax = Number.POSITIVE_INFINITY): void {
    if (this.#handle === undefined || this.#isHandling) return;
    for (let count = 0; count < countMax && this.#receiveNext(); count++);
  }

  #receiveNext(): boolean {
    const { wire } = this.#end;
    const envelope = "inbox" in wire ? wire.inbox.envelopes.shift() : (receiveMessageOnPort(wire)?.message as Envelope<In> | undefined);
    if (envelope !== undefined) this.#receive(envelope);
    return envelope !== undefined;
  }

  close(): void {
    const { cells, side, wire } = this.#end;
    if (Atomics.exchange(cells, CLOSED, 1) === 0) this.#post([]);
    // The value changes too, for a sender that is just about to block.
    Atomics.sub(cells, 1 - side, 1);
    Atomics.notify(cells, 1 - side);
    this.#room?.resolve();
    if (!("inbox" in wire)) wire.close();
    this.#end.announcements?.close();
  }

  #post(envelope: Envelope<Out>, transfer: readonly Transferable[] = []): void {
    const { wire } = this.#end;
    if (!("inbox" in wire)) wire.postMessage(envelope, [...transfer]);
    else if (wire.outbox.envelopes.push(envelope) === 1) queueMicrotask(() => wire.outbox.deliver?.());
    this.#end.announcements?.postMessage(0);
  }

  #receive(envelope: Envelope<In>): void {
    if (envelope.length === 0 || this.isClosed) {
      this.#room?.resolve();
      this.#room = undefined;
      return;
    }
    const [bytes, message] = envelope;
    const { cells, side, bytesMax } = this.#end;
    this.#isHandling = true;
    try {
      this.#handle?.(message);
    } catch (error) {
      this.close();
      this.#onError(error);
    } finally {
      this.#isHandling = false;
    }
    const before = Atomics.sub(cells, 1 - side, bytes);
    Atomics.notify(cells, 1 - side);
    if (before >= bytesMax && before - bytes < bytesMax && !this.isClosed) this.#post([]);
  }
}
