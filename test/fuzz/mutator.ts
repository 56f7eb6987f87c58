/** The one mutator of all fuzz targets: a few random edits of a valid input. The generator decides everything, so a seed repeats it. */

import { concatBytes } from "../../types/bytes.ts";
import type { Prng } from "../support/prng.ts";

export interface MutationSource {
  readonly input: Uint8Array;
  /** Another valid input of the same decoder, from which pieces are taken. */
  readonly donor: Uint8Array;
  /** Text is mostly edited by tokens, so that it stays well formed often enough to reach what lies behind the parser. */
  readonly isText: boolean;
}

export function mutate({ input, donor, isText }: MutationSource, prng: Prng): Uint8Array {
  let bytes = input;
  for (let edits = 1 + prng.below(2) * prng.below(4); edits > 0; edits--) {
    const edit = isText && prng.below(4) > 0 ? replaceToken : pick(BYTE_EDITS, prng);
    bytes = edit(bytes, prng, donor);
  }
  return bytes;
}

export const pick = <T>(items: readonly T[], prng: Prng): T => items[prng.below(items.length)] as T;

type Edit = (bytes: Uint8Array, prng: Prng, donor: Uint8Array) => Uint8Array;

/** One edit adds at most so many bytes. */
const REPEATED_BYTES_MAX = 64 * 1024;
const EDGES = [0, 1, 2, 4, 127, 128, 255, 256, 65_535, 65_536, 2 ** 24, 2 ** 31 - 1, 2 ** 31, 2 ** 32 - 1]
  .map(BigInt)
  .concat(2n ** 53n - 1n, 2n ** 53n, 2n ** 63n - 1n, 2n ** 63n, 2n ** 64n - 1n);

const BYTE_EDITS: readonly Edit[] = [
  flipBit,
  flipBit,
  editInteger,
  editInteger,
  editInteger,
  (bytes, prng) => overwrite(bytes, positionIn(bytes, prng), prng.bytes(spanOf(prng))),
  (bytes, prng) => overwrite(bytes, positionIn(bytes, prng), new Uint8Array(spanOf(prng)).fill(pick([0, 255], prng))),
  (bytes, prng, donor) => overwrite(bytes, positionIn(bytes, prng), chunkOf(donor, prng)),
  (bytes, prng) => bytes.slice(0, prng.below(bytes.length)),
  (bytes, prng) => splice(bytes, { at: positionIn(bytes, prng), removed: spanOf(prng) }, new Uint8Array(0)),
  (bytes, prng, donor) => splice(bytes, { at: prng.below(bytes.length + 1), removed: 0 }, chunkOf(donor, prng)),
  (bytes, prng, donor) => concatBytes([bytes.subarray(0, positionIn(bytes, prng)), donor.subarray(positionIn(donor, prng))]),
  (bytes, prng) => concatBytes([bytes, prng.bytes(spanOf(prng))]),
  repeatChunk,
];

/** Versions, counts and offsets stand near the start, so every third edit goes there. */
const positionIn = ({ length }: Uint8Array, prng: Prng): number => prng.below(prng.below(3) === 0 ? Math.min(length, 64) : length);
const spanOf = (prng: Prng): number => pick([1, 1, 2, 3, 4, 8, 16, 32, 33, 64], prng);

function chunkOf(bytes: Uint8Array, prng: Prng): Uint8Array {
  const at = positionIn(bytes, prng);
  return bytes.subarray(at, at + spanOf(prng));
}

function splice(bytes: Uint8Array, { at, removed }: { readonly at: number; readonly removed: number }, added: Uint8Array): Uint8Array {
  return concatBytes([bytes.subarray(0, at), added, bytes.subarray(at + removed)]);
}

function overwrite(bytes: Uint8Array, at: number, added: Uint8Array): Uint8Array {
  return splice(bytes, { at, removed: added.length }, added.subarray(0, bytes.length - at));
}

function flipBit(bytes: Uint8Array, prng: Prng): Uint8Array {
  const at = positionIn(bytes, prng);
  return overwrite(bytes, at, Uint8Array.of((bytes[at] ?? 0) ^ (1 << prng.below(8))));
}

/** A little-endian integer becomes an edge value, a neighbour of itself, or about the length of the input. */
function editInteger(bytes: Uint8Array, prng: Prng): Uint8Array {
  const [at, width] = [positionIn(bytes, prng), pick([1, 2, 4, 4, 8], prng)];
  const word = new Uint8Array(8);
  word.set(bytes.subarray(at, at + width));
  const view = new DataView(word.buffer);
  const step = BigInt(prng.below(9) - 4);
  view.setBigUint64(
    0,
    pick([pick(EDGES, prng), pick(EDGES, prng), view.getBigUint64(0, true) + step, BigInt(bytes.length) + step], prng),
    true,
  );
  return overwrite(bytes, at, word.subarray(0, width));
}

/** Long lists, long texts and deep nesting. */
function repeatChunk(bytes: Uint8Array, prng: Prng): Uint8Array {
  const at = positionIn(bytes, prng);
  const piece = bytes.subarray(at, at + spanOf(prng));
  const count = Math.min(2 ** prng.below(17), REPEATED_BYTES_MAX / Math.max(1, piece.length));
  return splice(bytes, { at, removed: 0 }, concatBytes(Array.from({ length: count }, () => piece)));
}

/** A text in quotes, a number or word, or the innermost list or object. */
const TOKEN = /"[^"\n]*"|[\w.+-]+/g;
const INNERMOST = /\[[^[\]{}]*\]|\{[^[\]{}]*\}/g;
const TOKENS = [
  ...["null", "true", "[]", "{}", "[null]", "[[]]", '{"a":{}}', "-1", "-0", "0.5", "1e21", "1e999", "9".repeat(41)],
  ...EDGES.flatMap((edge) => [`${edge}`, `"${edge}"`]),
  ...[`"${2n ** 128n - 1n}"`, `"${2n ** 128n}"`, '"-1"', '"1e999"', '""', '" "', '"\\u0000"', '"\\ud800"', '"é😀"', `"${"0".repeat(64)}"`],
  ...['"__proto__"', '"constructor"', '"toString"', '{"toString":0}', "/**/", "//", "&a [*a]", "*a", "!!binary", "~", ".nan"],
  ...["[".repeat(5_000), '{"a":'.repeat(5_000), `${"[".repeat(5_000)}${"]".repeat(5_000)}`],
];

function replaceToken(bytes: Uint8Array, prng: Prng, donor: Uint8Array): Uint8Array {
  const text = new TextDecoder().decode(bytes);
  const pattern = prng.below(5) === 0 ? INNERMOST : TOKEN;
  const found = Array.from(text.matchAll(pattern));
  if (found.length === 0) return flipBit(bytes, prng);
  const { 0: token, index } = pick(found, prng);
  const others = new TextDecoder().decode(donor).match(pattern) ?? TOKENS;
  const added = pick([pick(TOKENS, prng), pick(TOKENS, prng), pick(others, prng), `${token},${token}`], prng);
  return new TextEncoder().encode(text.slice(0, index) + added + text.slice(index + token.length));
}
