/** OM3: the ids that orders and triggers have on the chain. */

import { sha256 } from "../../../crypto/hashes.ts";
import { ORDER_ID_MAX } from "../../types/markets/markets.ts";

export const TRIGGER_ID_MAX = 2 ** 32;
/** It is odd, so 2^32 numbers in a row get different ids. */
const TRIGGER_ID_STRIDE = 0x9e37_79b1;

interface Kind {
  readonly isTrigger: boolean;
}

let lastId = 0;

/** X15: other programs number their orders by the time. A random start above those keeps clear of them and of other gateways. */
export const firstOfSeries = (): number => 2 ** 51 + numberOf(randomBytes(), 2 ** 47);

/** For a program that stores its series of numbers. Its triggers' ids lie far apart, since the SDK counts on from the highest. */
export const chainIdOfSerial = (serial: number, { isTrigger }: Kind): number =>
  isTrigger ? Math.imul(serial, TRIGGER_ID_STRIDE) >>> 0 : serial;

/** For a program that stores nothing. A client id is hashed, so that its order is found after a restart too. */
export function chainIdOf(clientId: string | undefined, { isTrigger }: Kind): number {
  const bytes = clientId === undefined ? randomBytes() : sha256(new TextEncoder().encode(clientId));
  const number = numberOf(bytes, isTrigger ? TRIGGER_ID_MAX : ORDER_ID_MAX);
  if (isTrigger || clientId !== undefined) return number;
  // The random part keeps two programs on one subaccount apart.
  lastId = Math.max(lastId + 1, Date.now() * 1_000 + (number % 1_000));
  return lastId;
}

const randomBytes = (): Uint8Array => crypto.getRandomValues(new Uint8Array(8));

const numberOf = (bytes: Uint8Array, end: number): number =>
  Number(new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0) % BigInt(end));
