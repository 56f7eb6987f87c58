/** SH20: one end of a two-way channel between threads, in shared memory. Its calls block, and need no turn of either event loop. A message
 *  may be larger than the memory. An end that cannot write reads meanwhile, so two writers never wait for each other. */

import { assert } from "../../../../../types/assert.ts";

export interface Message {
  /** Says whom the message is for, or what it is. */
  readonly tag: number;
  readonly bytes: Uint8Array;
}

/** Each end has one cache line of counters: how often it was woken, and the bytes that it has written and read, modulo 2^32. */
const COUNTER = { wakes: 0, written: 1, read: 2 } as const;
const END_BYTES = 64;
const HEADER_BYTES = 8;
const WAIT_MS = 100;

/** `ringBytes`, a power of two, is the size of each direction. */
export function createChannelMemory(ringBytes: number): SharedArrayBuffer {
  assert(Number.isInteger(Math.log2(ringBytes)), "counters that wrap at 2^32 need a ring whose size divides that");
  return new SharedArrayBuffer(2 * (END_BYTES + ringBytes));
}

export class ChannelEnd {
  readonly #own: Int32Array;
  readonly #other: Int32Array;
  readonly #outgoing: Uint8Array;
  readonly #incoming: Uint8Array;
  readonly #onSilence: (silentMs: number) => void;
  readonly #header = new Uint8Array(HEADER_BYTES);
  readonly #received: Message[] = [];
  /** The header or the body that is being read. */
  #part: Uint8Array = this.#header;
  #filled = 0;

  /** `onSilence` is called while the other end does nothing, and may throw to end the wait. A pause of the whole process counts as 100 ms. */
  constructor(memory: SharedArrayBuffer, end: 0 | 1, onSilence: (silentMs: number) => void) {
    const ringBytes = memory.byteLength / 2 - END_BYTES;
    const countersOf = (which: number) => new Int32Array(memory, which * END_BYTES, END_BYTES / 4);
    const ringOf = (which: number) => new Uint8Array(memory, 2 * END_BYTES + which * ringBytes, ringBytes);
    [this.#own, this.#other] = [countersOf(end), countersOf(1 - end)];
    [this.#outgoing, this.#incoming] = [ringOf(end), ringOf(1 - end)];
    this.#onSilence = onSilence;
  }

  /** Copies the bytes before it returns. */
  send({ tag, bytes }: Message): void {
    this.#writeAll(new Uint8Array(Uint32Array.of(tag, bytes.length).buffer));
    this.#writeAll(bytes);
    this.#wakeOther();
  }

  receive(): Message {
    for (;;) {
      const wakes = Atomics.load(this.#own, COUNTER.wakes);
      this.#readAvailable();
      const message = this.#received.shift();
      if (message !== undefined) return message;
      this.#wait(wakes);
    }
  }

  #writeAll(bytes: Uint8Array): void {
    const ring = this.#outgoing;
    for (let done = 0; done < bytes.length;) {
      const wakes = Atomics.load(this.#own, COUNTER.wakes);
      const written = Atomics.load(this.#own, COUNTER.written);
      const at = written & (ring.length - 1);
      const free = ring.length - ((written - Atomics.load(this.#other, COUNTER.read)) | 0);
      const count = Math.min(bytes.length - done, free, ring.length - at);
      if (count === 0) {
        this.#wakeOther();
        this.#readAvailable();
        this.#wait(wakes);
        continue;
      }
      ring.set(bytes.subarray(done, done + count), at);
      Atomics.add(this.#own, COUNTER.written, count);
      done += count;
    }
  }

  #readAvailable(): void {
    const ring = this.#incoming;
    for (let hasRead = false; ; hasRead = true) {
      const read = Atomics.load(this.#own, COUNTER.read);
      const at = read & (ring.length - 1);
      const count = Math.min(this.#part.length - this.#filled, (Atomics.load(this.#other, COUNTER.written) - read) | 0, ring.length - at);
      if (count === 0) {
        if (hasRead) this.#wakeOther();
        return;
      }
      this.#part.set(ring.subarray(at, at + count), this.#filled);
      Atomics.add(this.#own, COUNTER.read, count);
      this.#filled += count;
      while (this.#filled === this.#part.length) this.#finishPart();
    }
  }

  #finishPart(): void {
    const [tag = 0, length = 0] = new Uint32Array(this.#header.buffer);
    const isHeader = this.#part === this.#header;
    if (!isHeader) this.#received.push({ tag, bytes: this.#part });
    this.#part = isHeader ? new Uint8Array(length) : this.#header;
    this.#filled = 0;
  }

  #wakeOther(): void {
    Atomics.add(this.#other, COUNTER.wakes, 1);
    Atomics.notify(this.#other, COUNTER.wakes);
  }

  #wait(wakes: number): void {
    for (let waits = 1; Atomics.wait(this.#own, COUNTER.wakes, wakes, WAIT_MS) === "timed-out"; waits++) this.#onSilence(waits * WAIT_MS);
  }
}
