/** X283: the limits of a repayment from an insurance fund, and the encoding of its list of payments. */

import { toHex, writeHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";

/** As many as fit into one announcement. */
export const PAYMENTS_MAX = 24;
/** The owner (32 bytes), the subaccount (2) and the amount (8), little-endian. */
export const PAYMENT_BYTES = 42;
/** A fund remembers its last 128 lists, by the first bytes of their SHA-256. */
export const LIST_DIGEST_BYTES = 8;
export const PAID_LISTS_BYTES = 128 * LIST_DIGEST_BYTES;
export const REPAYMENT_PERIOD_MS = 7 * 86_400_000;

export interface Payment {
  readonly owner: AccountId;
  readonly subaccount: number;
  readonly grains: number;
}

export function encodePayments(payments: readonly Payment[]): Uint8Array {
  const bytes = new Uint8Array(PAYMENT_BYTES * payments.length);
  const view = new DataView(bytes.buffer);
  for (const [index, { owner, subaccount, grains }] of payments.entries()) {
    writeHex(owner, bytes, PAYMENT_BYTES * index);
    view.setUint16(PAYMENT_BYTES * index + 32, subaccount, true);
    view.setBigUint64(PAYMENT_BYTES * index + 34, BigInt(grains), true);
  }
  return bytes;
}

/** Undefined unless there is at least one whole entry, and each amount is from 1 and below 2^51. */
export function decodePayments(bytes: Uint8Array): readonly Payment[] | undefined {
  if (bytes.length === 0 || bytes.length % PAYMENT_BYTES !== 0) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const payments: Payment[] = [];
  for (let at = 0; at < bytes.length; at += PAYMENT_BYTES) {
    const grains = Number(view.getBigUint64(at + 34, true));
    if (grains === 0 || grains >= 2 ** 51) return undefined;
    payments.push({ owner: toHex<AccountId>(bytes.subarray(at, at + 32)), subaccount: view.getUint16(at + 32, true), grains });
  }
  return payments;
}
