/** A layout's bytes as words: a buffer between the word form and the object form, and the check that bytes are canonical. */

import type { Layout, Values } from "../../types/modules/declaration.ts";
import type { Field } from "../../types/schema/index.ts";

interface Shape {
  /** For each word, the bits that belong to a field. */
  readonly mask: Uint32Array;
  /** For each byte, the greatest value that it has in a canonical encoding. */
  readonly maxima: Uint8Array;
  /** The fields with a length, which `maxima` cannot check. */
  readonly sized: readonly { readonly field: Field<unknown>; readonly offset: number }[];
}

/** Each plan and each restore opens the layouts of all active modules again. */
const shapes = new WeakMap<Layout, Shape>();

export class LayoutWords {
  readonly layout: Layout;
  readonly words: Uint32Array;
  readonly bytes: Uint8Array;
  /** What error messages call it, such as "the key of entries". */
  readonly #label: string;
  readonly #mask: Shape["mask"];
  readonly #maxima: Shape["maxima"];
  readonly #sized: Shape["sized"];

  constructor(layout: Layout, label: string) {
    this.layout = layout;
    this.words = new Uint32Array(layout.words);
    this.bytes = new Uint8Array(this.words.buffer);
    this.#label = label;
    const { mask, maxima, sized } = shapes.get(layout) ?? shapeOf(layout);
    this.#mask = mask;
    this.#maxima = maxima;
    this.#sized = sized;
  }

  /** Copies the layout's words from `source`, without its padding: there the source may have its next field. Returns the buffer. */
  load(source: Uint32Array, at: number): Uint32Array {
    const { words } = this;
    if (!(at >= 0 && at + words.length <= source.length)) throw new TypeError(`${this.#label} takes ${words.length} words`);
    for (let word = 0; word < words.length; word++) words[word] = (source[at + word] as number) & (this.#mask[word] as number);
    return words;
  }

  /** Returns the buffer. Throws a TypeError for a value that does not fit the layout. */
  encode(value: Values): Uint32Array {
    const error = this.layout.check(value);
    if (error !== undefined) throw new TypeError(`${this.#label}: ${error}`);
    this.layout.encode(value, this.bytes, 0);
    return this.words;
  }

  decode(): Values {
    const value = this.layout.decode(this.bytes, 0);
    if (value === undefined) throw new TypeError(`${this.#label} was written in words that are no canonical encoding`);
    return value;
  }

  /** Would `layout.decode` accept the bytes at the start of `source`? Allocates only for text and bytes. */
  isCanonical(source: Uint8Array): boolean {
    const maxima = this.#maxima;
    const { bytes, trailingAt: end = bytes } = this.layout;
    for (let index = 0; index < end; index++) if ((source[index] as number) > (maxima[index] as number)) return false;
    for (const { field, offset } of this.#sized) if (field.decode(source, offset) === undefined) return false;
    return true;
  }
}

function shapeOf(layout: Layout): Shape {
  const maxima = new Uint8Array(4 * layout.words);
  const mask = new Uint8Array(maxima.length);
  const sized = [];
  for (const [name, field] of Object.entries(layout.fields)) {
    const { kind } = field;
    const offset = layout.offsets[name] as number;
    mask.fill(0xff, offset, offset + field.bytes);
    maxima.fill(0xff, offset, offset + field.bytes);
    if (kind.type === "bool") maxima[offset] = 1;
    // A u64 is below 2^53.
    if (kind.type === "u64") maxima.set([0x1f, 0], offset + 6);
    if ("values" in kind) maxima[offset] = kind.values.length - 1;
    if ("bytesMax" in kind) sized.push({ field, offset });
  }
  const shape = { mask: new Uint32Array(mask.buffer), maxima, sized };
  shapes.set(layout, shape);
  return shape;
}
