/** Z11: one bound on the memory of all request bodies that are still arriving. A body counts with what has arrived, not with what it
 *  declares, and the oldest makes room. So a sender that stalls holds little, or loses it to the next one. */

import { assert } from "../assert.ts";

export const UNFINISHED_BYTES_MAX = 64 * 2 ** 20;
/** A body of at most this size, such as a cancel, is dropped only if no larger one is left. */
export const SMALL_BODY_BYTES_MAX = 16 * 1_024;
/** An address with more than this share of the bound makes room before any other does, as in Z3. */
const HEAVY_SHARE = 1 / 8;

/** dropped: it had to make room. broken: the connection ended early. */
export type BodyFailure = "tooLarge" | "dropped" | "broken";

export interface BodyOptions {
  /** The client's address; empty if it is unknown. */
  readonly address: string;
  readonly lengthMax: number;
  /** Called once, with the whole body or the reason why there is none. */
  readonly onEnd: (result: Uint8Array | BodyFailure) => void;
}

/** After the end, the methods do nothing. */
export interface UnfinishedBody {
  readonly isEnded: boolean;
  add(part: Uint8Array): void;
  end(failure?: BodyFailure): void;
}

interface Held {
  readonly address: string;
  readonly blocks: Uint8Array[];
  /** The size of the blocks. Only the last one has free space. */
  bytes: number;
  readonly end: UnfinishedBody["end"];
}

const BLOCK_BYTES = 2 * SMALL_BODY_BYTES_MAX;

export class UnfinishedBodies {
  readonly #bytesMax: number;
  /** In the order of their first bytes. */
  readonly #held = new Set<Held>();
  readonly #bytesByAddress = new Map<string, number>();
  /** Blocks of dropped bodies. As garbage they would wait for a full collection, and a flood would take several times the bound. */
  readonly #spare: Uint8Array[] = [];
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }

  begin({ address, lengthMax, onEnd }: BodyOptions): UnfinishedBody {
    let length = 0;
    const end = (failure?: BodyFailure): void => {
      if (body.isEnded) return;
      body.isEnded = true;
      const blocks = held.blocks.splice(0);
      this.#held.delete(held);
      this.#count(held, -held.bytes);
      if (failure === "dropped") this.#spare.push(...blocks.filter((block) => block.length === BLOCK_BYTES));
      else if (this.#bytes === 0) this.#spare.length = 0;
      onEnd(failure ?? joined(blocks, length));
    };
    // Parts are copied: each has a cost of its own, however short it is, and may pin a larger buffer.
    const add = (part: Uint8Array): void => {
      if (length + part.length > lengthMax) return end("tooLarge");
      for (let rest = part; rest.length > 0 && !body.isEnded;) {
        if (length === held.bytes) this.#grow(held, { wanted: Math.max(rest.length, length), most: lengthMax - length });
        const block = held.blocks.at(-1) as Uint8Array;
        const piece = rest.subarray(0, held.bytes - length);
        block.set(piece, block.length - (held.bytes - length));
        length += piece.length;
        rest = rest.subarray(piece.length);
        while (this.#bytes > this.#bytesMax) this.#nextToDrop().end("dropped");
      }
    };
    const held: Held = { address, blocks: [], bytes: 0, end };
    const body = { isEnded: false, add, end };
    return body;
  }

  #grow(held: Held, { wanted, most }: { readonly wanted: number; readonly most: number }): void {
    const size = Math.min(most, wanted > SMALL_BODY_BYTES_MAX ? BLOCK_BYTES : wanted);
    held.blocks.push((size === BLOCK_BYTES ? this.#spare.pop() : undefined) ?? new Uint8Array(size));
    this.#held.add(held);
    this.#count(held, size);
  }

  #count(held: Held, change: number): void {
    const ofAddress = (this.#bytesByAddress.get(held.address) ?? 0) + change;
    held.bytes += change;
    this.#bytes += change;
    if (ofAddress === 0) this.#bytesByAddress.delete(held.address);
    else this.#bytesByAddress.set(held.address, ofAddress);
  }

  #nextToDrop(): Held {
    let oldestLarge: Held | undefined;
    for (const held of this.#held) {
      if (held.bytes <= SMALL_BODY_BYTES_MAX) continue;
      if ((this.#bytesByAddress.get(held.address) ?? 0) > HEAVY_SHARE * this.#bytesMax) return held;
      oldestLarge ??= held;
    }
    const [oldest] = this.#held;
    assert(oldest !== undefined, "some body holds the bytes");
    return oldestLarge ?? oldest;
  }
}

/** The rest of the last block is left out, since it may hold bytes of a dropped body. */
function joined(blocks: readonly Uint8Array[], length: number): Uint8Array {
  if (blocks[0]?.length === length) return blocks[0];
  const whole = new Uint8Array(length);
  let position = 0;
  for (const block of blocks) {
    whole.set(block.subarray(0, length - position), position);
    position += block.length;
  }
  return whole;
}
