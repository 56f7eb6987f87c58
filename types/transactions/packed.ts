/** Byte strings in one buffer, for a message to another thread. A view that is sent alone would take its whole buffer along. */

export interface Packed {
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** Where each one ends. */
  readonly ends: readonly number[];
}

export function pack(parts: readonly Uint8Array[]): Packed {
  let length = 0;
  for (const part of parts) length += part.length;
  const bytes = new Uint8Array(length);
  const ends: number[] = [];
  let end = 0;
  for (const part of parts) {
    bytes.set(part, end);
    end += part.length;
    ends.push(end);
  }
  return { bytes, ends };
}

/** Returns views. */
export const unpack = ({ bytes, ends }: Packed): Uint8Array[] =>
  ends.map((end, index) => bytes.subarray(index === 0 ? 0 : ends[index - 1], end));
