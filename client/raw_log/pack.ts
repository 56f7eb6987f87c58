/** CL85: a *pack* is one transaction of raw bytes that holds several payloads. Validators know nothing of it. */

import { hashTransaction } from "../../crypto/hashes.ts";
import { asciiBytes, bytesEqual, concatBytes } from "../../types/bytes.ts";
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

/** Gathers payloads in one buffer that is used again. A *draft* is a pack whose header is still empty. */
export class PackDrafter {
  readonly #bytes = new Uint8Array(TRANSACTION_BYTES_MAX);
  readonly #view = new DataView(this.#bytes.buffer);
  /** How much of PACK_SPACE is used. */
  size = 0;

  /** The payload must fit. */
  add(payload: Uint8Array): void {
    this.#view.setUint32(HEADER_BYTES + this.size, payload.length, true);
    this.#bytes.set(payload, HEADER_BYTES + this.size + LENGTH_BYTES);
    this.size += LENGTH_BYTES + payload.length;
  }

  takeDraft(): Uint8Array {
    const draft = this.#bytes.slice(0, HEADER_BYTES + this.size);
    this.size = 0;
    return draft;
  }
}

export const joinDrafts = (drafts: readonly Uint8Array[]): Uint8Array =>
  drafts.length === 1
    ? (drafts[0] as Uint8Array)
    : concatBytes(drafts.map((draft, index) => draft.subarray(index === 0 ? 0 : HEADER_BYTES)));

/** Writes the header in place. A random id makes each pack unique, also for equal payloads. */
export function finishPack(bytes: Uint8Array, afterMs: number): Uint8Array {
  bytes.set(TAG);
  new DataView(bytes.buffer, bytes.byteOffset).setBigUint64(TIME_AT, BigInt(afterMs), true);
  bytes.set(crypto.getRandomValues(new Uint8Array(HEADER_BYTES - ID_AT)), ID_AT);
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
