/** What a fuzz target is, and the properties of one case: only the declared refusal, bounded allocation, and an equal value after a round trip. */

import process from "node:process";
import { isDeepStrictEqual } from "node:util";
import { crc32 } from "node:zlib";
import { assert } from "../../types/assert.ts";
import { createPrng } from "../support/prng.ts";
import { mutate, pick } from "./mutator.ts";

/** Decodes one input. True: accepted. False: refused in the declared way. It throws when a property does not hold. */
export type Check = (bytes: Uint8Array) => boolean | Promise<boolean>;

export interface Sample {
  /** A valid input, the same in every process. */
  readonly bytes: Uint8Array;
  readonly check: Check;
}

export interface Target {
  /** Unique, and safe to type in a shell. */
  readonly name: string;
  readonly isText: boolean;
  /** In one round; fewer where a case is slow. */
  readonly cases: number;
  readonly samples: readonly Sample[];
}

export interface Case {
  readonly seed: number;
  readonly target: string;
  readonly index: number;
}

/** `decode` returns undefined for a refusal. Without `encode`, the format is only ever read. */
export function roundTrip<T>(decode: (bytes: Uint8Array) => T | undefined, encode?: (value: T) => Uint8Array): Check {
  return (bytes) => {
    const value = decode(bytes);
    if (value === undefined) return false;
    if (encode !== undefined) assert(isDeepStrictEqual(decode(encode(value)), value), "what decodes is equal after it was encoded again");
    return true;
  };
}

export function binaryTarget(name: string, inputs: readonly Uint8Array[], check: Check): Target {
  return { name, isText: false, cases: 100, samples: inputs.map((bytes) => ({ bytes, check })) };
}

export function textTarget(name: string, inputs: readonly string[], check: Check): Target {
  return { name, isText: true, cases: 100, samples: inputs.map((text) => ({ bytes: new TextEncoder().encode(text), check })) };
}

/** Each case has a generator of its own, so it can be replayed without those before it. */
export function inputOf(target: Target, { seed, index }: Case): Sample {
  const prng = createPrng(crc32(`${seed}/${target.name}/${index}`));
  const { bytes, check } = pick(target.samples, prng);
  return { bytes: mutate({ input: bytes, donor: pick(target.samples, prng).bytes, isText: target.isText }, prng), check };
}

/** Garbage that is not collected yet counts too, so this bound is for lengths that an input merely claims. */
const ALLOCATED_BYTES_BASE = 48 * 1024 * 1024;
const ALLOCATED_BYTES_PER_BYTE = 1_024;

/** Resolves to whether the input was accepted. Rejects when a property does not hold. */
export async function runCase({ bytes, check }: Sample): Promise<boolean> {
  const before = heldBytes();
  const isAccepted = await check(bytes);
  const allocated = heldBytes() - before;
  if (allocated > ALLOCATED_BYTES_BASE + ALLOCATED_BYTES_PER_BYTE * bytes.length)
    throw new Error(`${allocated} bytes were allocated for an input of ${bytes.length}`);
  return isAccepted;
}

function heldBytes(): number {
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}
