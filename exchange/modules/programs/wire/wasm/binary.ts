/** The primitives of WebAssembly's binary format (Core Specification, chapter 5): LEB128 integers, vectors, names and sections. */

export const PREAMBLE: readonly number[] = [0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00];

export const SECTION = {
  custom: 0,
  type: 1,
  import: 2,
  function: 3,
  table: 4,
  memory: 5,
  global: 6,
  export: 7,
  start: 8,
  element: 9,
  dataCount: 12,
  code: 10,
  data: 11,
} as const;

/** The ids in the order in which sections must stand. */
export const SECTION_ORDER: readonly number[] = Object.values(SECTION).slice(1);

export const VALUE_TYPE = { i32: 0x7f, i64: 0x7e, f32: 0x7d, f64: 0x7c } as const;
export const EMPTY_BLOCK = 0x40;
export const FUNCTION_TYPE = 0x60;
export const FUNCTION_REFERENCE = 0x70;
export const EXTERNAL = { function: 0, table: 1, memory: 2, global: 3 } as const;

/** Code breaks VM1 or VM2. The message is for its author. */
export class Refusal extends Error {
  override readonly name = "Refusal";
}

export function refuse(message: string): never {
  throw new Refusal(message);
}

/** Reads bytes from the front. Throws a Refusal at their end. */
export class Reader {
  readonly bytes: Uint8Array;
  at = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.at === this.bytes.length;
  }

  byte(): number {
    return this.bytes[this.at++] ?? refuse("the code is cut off");
  }

  take(length: number): Uint8Array {
    if (length > this.bytes.length - this.at) refuse("the code is cut off");
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }

  unsigned(): number {
    let value = 0;
    for (let scale = 1; scale < 2 ** 35; scale *= 128) {
      const byte = this.byte();
      value += (byte & 127) * scale;
      if (byte < 128 && value < 2 ** 32) return value;
      if (byte < 128) break;
    }
    return refuse("an integer has more than 32 bits");
  }

  signed(): bigint {
    let value = 0n;
    for (let bits = 7; bits <= 70; bits += 7) {
      const byte = this.byte();
      value |= BigInt(byte & 127) << BigInt(bits - 7);
      if (byte < 128) return BigInt.asIntN(bits, value);
    }
    return refuse("an integer has more than 64 bits");
  }

  sized(): Uint8Array {
    return this.take(this.unsigned());
  }

  /** Every item must take at least a byte, so that a false count ends with the bytes. */
  vector<T>(item: () => T): T[] {
    const items: T[] = [];
    for (let count = this.unsigned(); count > 0; count--) items.push(item());
    return items;
  }
}

export type Bytes = readonly number[] | Uint8Array;

export function unsigned(value: number): number[] {
  return value < 128 ? [value] : [(value & 127) | 128, ...unsigned(value >>> 7)];
}

export function signed(value: number | bigint): number[] {
  const whole = BigInt(value);
  const low = Number(whole & 127n);
  return whole >= -64n && whole < 64n ? [low] : [low | 128, ...signed(whole >> 7n)];
}

export function join(parts: readonly Bytes[]): Uint8Array {
  const joined = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}

export const sized = (bytes: Bytes): Uint8Array => join([unsigned(bytes.length), bytes]);

export const vector = (items: readonly Bytes[]): Uint8Array => join([unsigned(items.length), ...items]);

/** A module from the contents of its sections, by id. */
export function writeModule(sections: ReadonlyMap<number, Bytes>): Uint8Array {
  const parts = SECTION_ORDER.flatMap((id) => {
    const content = sections.get(id);
    return content === undefined ? [] : [[id], sized(content)];
  });
  return join([PREAMBLE, ...parts]);
}

/** Printable ASCII as it is, and `?` for any other byte. */
export const printable = (bytes: Uint8Array): string =>
  Array.from(bytes, (byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : "?")).join("");
