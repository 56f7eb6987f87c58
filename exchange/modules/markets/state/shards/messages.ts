/** SH3: what the hub and a shard say to each other, and its bytes. No message is stored or hashed, and both ends are one program, so the
 *  format has no version. Between them a subaccount is named by its slot on the hub. */

import { asciiBytes } from "../../../../../types/bytes.ts";
import type { FeeLevel } from "../../../../../types/markets/parameters.ts";
import type { SubaccountId } from "../../../../../types/markets/terms.ts";
import type { MarketHalt } from "../../../../types/markets/markets.ts";
import type { MarketLimits } from "../../limits.ts";

/** An entry of a queue, in words. `run` is first + 2^16 · end of the slots that succeed or fail together in the transaction at `position`,
 *  and 0 for an entry that cannot fail. `slot` is the operation as it was signed, or one of ENTRY_KINDS. */
export const ENTRY = { isSealed: 0, subaccount: 1, position: 2, run: 3, slot: 4, words: 20 } as const;
/** No operation on markets has these kinds. */
export const ENTRY_KINDS = { transfer: 1, market: 2 } as const;
/** The slot of a transfer. With `isUpTo` it moves as much of `grains` as is free, and cannot fail (SH15). */
export const TRANSFER = { asset: 1, to: 2, target: 3, grains: 4, isUpTo: 6 } as const;
/** The slot that sets a market: its number, and from `shown` on its MIRRORED_WORDS. */
export const MARKET_ENTRY = { market: 1, shown: 2 } as const;
/** SH8: a subaccount as a shard knows it. `key` is owner and number. */
export const MEMBER = { subaccount: 0, key: 1, orderUnitsMax: 10, cancelAfter: 12, words: 14 } as const;
/** An operation that a shard has refused. */
export const FAILURE = { position: 0, run: 1, failedAt: 2, code: 3, words: 4 } as const;

export interface Credit {
  readonly to: number;
  readonly subaccount: number;
  readonly asset: number;
  readonly grains: number;
}

export interface AssetTerms {
  readonly asset: number;
  readonly grainDigits: number;
  readonly unit: number;
}

export interface Queue {
  readonly height: number;
  readonly timeMs: number;
  /** The chain's revision in this block (RV2). */
  readonly revision: number;
  /** The spot fees of this block, if the venue has set any (X332). */
  readonly feeLevels?: readonly FeeLevel[] | undefined;
  /** X142: for ending orders. It is equal in all requests of a block, and is given once. */
  readonly work: number;
  /** MEMBER rows, which apply before the entries. */
  readonly members: Uint8Array;
  readonly entries: Uint8Array;
}

/** The records in use in two of a shard's tables. */
export interface Counts {
  readonly orders: number;
  readonly holdings: number;
}

export interface Matched extends Counts {
  readonly events: Uint8Array;
  readonly failures: Uint8Array;
  readonly credits: readonly Credit[];
  /** The subaccounts that have sent away their last money. */
  readonly emptied: readonly number[];
  /** Whether `feeSubaccount` has money here. */
  readonly holdsFees: boolean;
  /** For each market that has changed, its number and its MIRRORED_WORDS. */
  readonly markets: readonly (readonly number[])[];
  readonly halts: readonly MarketHalt[];
  /** The next time priority. */
  readonly sequenceNumber: number;
  /** X142: below 0 if it has used more than it was given. */
  readonly workLeft: number;
}

export interface LastQueue extends Omit<Queue, "entries"> {
  readonly closed: readonly number[];
  /** The subaccount that takes the fees; 0 until the venue names one (X330). */
  readonly feeSubaccount: number;
  readonly sequenceNumber: number;
  /** X141, X142: the time of the block before, and more work. */
  readonly lastMs: number;
  readonly isAfterHalt: boolean;
  readonly matchingWork: number;
}

/** X27: the volumes of an owner's holding in the quote asset. */
export interface Volumes {
  readonly subaccount: number;
  readonly period: number;
  readonly volume: number;
  readonly volumeBefore: number;
}

/** SH5: a market on its way. */
export interface Handover {
  readonly market: number;
  readonly record: readonly number[];
  readonly assets: readonly AssetTerms[];
  readonly owners: readonly Volumes[];
  /** Whole records, in order of priority. */
  readonly orders: Uint8Array;
  /** What the orders reserve. */
  readonly baseGrains: number;
  readonly quoteGrains: number;
}

export interface Closed extends Counts {
  readonly root: Uint8Array;
  /** By asset. Only after a block with an exchange. */
  readonly held: readonly (readonly [asset: number, grains: number])[];
}

/** A shard's tables. `pages` are all their records, one table after the other. */
export interface Image {
  readonly meta: Uint8Array;
  readonly counts: readonly number[];
  readonly pages: Uint8Array;
}

/** The methods of `MarketsReader` that a shard answers. */
export type ReadName = "book" | "conditions" | "openOrders" | "subaccount";

/** What a shard does, by request. A block is any number of `run`, one `match`, perhaps `release` or `adopt`, and one `close`. */
export interface ShardCalls {
  run(queue: Queue): undefined;
  /** `members` are the subaccounts whose terms the block has changed, and `sequenceNumber` is the chain's next one. */
  match(last: LastQueue): Matched;
  release(request: { readonly market: number }): Handover & { readonly events: Uint8Array; readonly emptied: readonly number[] };
  adopt(request: Handover & { readonly members: Uint8Array }): { readonly events: Uint8Array; readonly ended: number };
  close(exchange: {
    readonly members: Uint8Array;
    readonly assets: readonly AssetTerms[];
    readonly credits: readonly Credit[];
    readonly isChecked: boolean;
  }): Closed;
  /** The state between blocks. */
  describe(request: object): Closed;
  read(request: { readonly name: ReadName; readonly query: object }): { readonly value?: unknown };
  /** By market, the number of resting orders. */
  countOrders(request: object): { readonly orders: readonly number[] };
  /** Rows of market, side (1: sell), price, size and orders. */
  changedLevels(request: object): { readonly rows: readonly number[] };
  wouldCancel(request: { readonly subaccount: number; readonly slot: Uint8Array; readonly scansMax: number }): { readonly isSo: boolean };
  /** `above` are the siblings from the shard's root up to the state root. */
  freeze(request: { readonly view: number; readonly above: Uint8Array }): undefined;
  prove(request: SubaccountId & { readonly view: number; readonly id?: number }): { readonly proof?: Uint8Array };
  snapshot(request: object): Image & { readonly pageRoots: Uint8Array };
  /** Only for a new shard. It is unusable afterwards unless the image has this root and is consistent. */
  load(request: Image & { readonly root: Uint8Array }): { readonly isSound: boolean };
  /** Converts stored heights to those of a successor chain (E16). */
  rebaseHeights(request: { readonly lastHeight: number }): undefined;
}

/** The first request. */
export interface Opening {
  readonly shard: number;
  /** Encoded `MarketParameters`. */
  readonly parameters: Uint8Array;
  readonly limits: MarketLimits;
}

const padded = (length: number): number => (length + 3) & ~3;

/** The length of a JSON text, the text, and the message's fields of bytes. Each part begins at a whole word. */
export function encodeMessage(message: object): Uint8Array {
  const fields = Object.entries(message);
  const parts = fields.filter((field): field is [string, Uint8Array] => field[1] instanceof Uint8Array);
  const plain = Object.fromEntries(fields.filter(([, value]) => !(value instanceof Uint8Array)));
  const json = JSON.stringify([plain, parts.map(([name, { length }]) => [name, length])]);
  const text = asciiBytes(json.replace(/[\u0080-\uffff]/g, "?"));
  const bytes = new Uint8Array(parts.reduce((sum, [, { length }]) => sum + padded(length), 4 + padded(text.length)));
  new DataView(bytes.buffer).setUint32(0, text.length, true);
  let at = 4;
  for (const part of [text, ...parts.map(([, each]) => each)]) {
    bytes.set(part, at);
    at += padded(part.length);
  }
  return bytes;
}

/** The fields of bytes are views of the argument. */
export function decodeMessage<Message>(bytes: Uint8Array): Message {
  const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0, true);
  let json = "";
  for (let at = 0; at < length; at += TEXT_CHUNK)
    json += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(4 + at, 4 + Math.min(length, at + TEXT_CHUNK)));
  const [message, parts] = JSON.parse(json) as [Record<string, unknown>, [string, number][]];
  let at = 4 + padded(length);
  for (const [name, size] of parts) {
    message[name] = bytes.subarray(at, at + size);
    at += padded(size);
  }
  return message as Message;
}

const TEXT_CHUNK = 4_096;

export function wordsOf(bytes: Uint8Array): Uint32Array {
  const aligned = bytes.byteOffset % 4 === 0 ? bytes : new Uint8Array(bytes);
  return new Uint32Array(aligned.buffer, aligned.byteOffset, aligned.length / 4);
}

export const bytesOf = (words: Uint32Array): Uint8Array => new Uint8Array(words.buffer, words.byteOffset, words.byteLength);

/** Rows of equal length in one array that grows. */
export class Rows {
  words = new Uint32Array(1_024);
  count = 0;
  readonly #width: number;

  constructor(width: number) {
    this.#width = width;
  }

  /** Returns the first word of a new row. The caller writes all words that are read later. */
  add(): number {
    const at = this.count++ * this.#width;
    if (at + this.#width > this.words.length) {
      const larger = new Uint32Array(2 * this.words.length);
      larger.set(this.words);
      this.words = larger;
    }
    return at;
  }

  /** Empties the list. The bytes are valid until the next `add`. */
  take(): Uint8Array {
    const bytes = bytesOf(this.words.subarray(0, this.count * this.#width));
    this.count = 0;
    return bytes;
  }
}
