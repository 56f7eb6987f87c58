/** CL85: a *pack* is one transaction of raw bytes that holds several payloads. Validators know nothing of it. */

import { hashTransaction } from "../../crypto/hashes.ts";
import { asciiBytes, bytesEqual } from "../../types/bytes.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { TRANSACTION_BYTES_MAX } from "../../types/limits.ts";

const TAG = /* @__PURE__ */ asciiBytes("sealstone pack/1");
const TIME_AT = 16;
const ID_AT = 24;
const HEADER_BYTES = 40;
export const LENGTH_BYTES = 4;
/** For the payloads and their lengths. */
export const PACK_SPACE = TRANSACTION_BYTES_MAX - HEADER_BYTES;
/** CL86: a pack counts only for so much block time, so a reader can forget it afterwards. Stored logs depend on this value. */
export const PACK_LIFE_MS = 30_000;

export interface Pack {
  /** The time of a block that was final when the pack was made. */
  readonly afterMs: number;
  readonly payloads: readonly Uint8Array[];
}

/** A random id makes each result unique, also for equal payloads. */
export function encodePack({ afterMs, payloads }: Pack): Uint8Array {
  const bytes = new Uint8Array(payloads.reduce((sum, { length }) => sum + LENGTH_BYTES + length, HEADER_BYTES));
  const view = new DataView(bytes.buffer);
  bytes.set(TAG);
  view.setBigUint64(TIME_AT, BigInt(afterMs), true);
  crypto.getRandomValues(bytes.subarray(ID_AT, HEADER_BYTES));
  let at = HEADER_BYTES;
  for (const payload of payloads) {
    view.setUint32(at, payload.length, true);
    bytes.set(payload, at + LENGTH_BYTES);
    at += LENGTH_BYTES + payload.length;
  }
  return bytes;
}

/** Undefined for any other transaction. The payloads are views of `bytes`. */
export function decodePack(bytes: Uint8Array): Pack | undefined {
  if (bytes.length <= HEADER_BYTES || !bytesEqual(bytes.subarray(0, TIME_AT), TAG)) return undefined;
  const payloads = partsOf(bytes.subarray(HEADER_BYTES));
  return payloads && { afterMs: Number(new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(TIME_AT, true)), payloads };
}

/** CL86: whether a pack may count in a block of this time. */
export const isAlive = ({ afterMs }: Pick<Pack, "afterMs">, timeMs: number): boolean =>
  timeMs > afterMs && timeMs <= afterMs + PACK_LIFE_MS;

/** Splits parts that each follow their length as a u32. Undefined unless they fill `bytes` exactly. */
export function partsOf(bytes: Uint8Array): Uint8Array[] | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const parts: Uint8Array[] = [];
  let at = 0;
  while (at + LENGTH_BYTES <= bytes.length) {
    const start = at + LENGTH_BYTES;
    at = start + view.getUint32(at, true);
    parts.push(bytes.subarray(start, at));
  }
  return at === bytes.length ? parts : undefined;
}

/** The part of `node:crypto` that is used. */
interface NodeCrypto {
  hash?(algorithm: "sha256", bytes: Uint8Array): TransactionHash;
}

/** Equals `hashTransaction`, and is several times faster where the runtime has `node:crypto`. */
export function hashOf(bytes: Uint8Array): TransactionHash {
  const { process } = globalThis as { process?: { getBuiltinModule?(name: string): unknown } };
  return (process?.getBuiltinModule?.("node:crypto") as NodeCrypto | undefined)?.hash?.("sha256", bytes) ?? hashTransaction(bytes);
}
