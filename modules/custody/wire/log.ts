/** CU1: an entry of the contract's log, in the bytes that the contract hashes and that a report carries. */

import { concatBytes, fromHex, toHex } from "../../../types/bytes.ts";

export const ENTRY_KINDS = { deposit: 1, payment: 2 } as const;
/** kind (1) ‖ subject (32) ‖ amount (32, big-endian). */
export const ENTRY_BYTES = 65;

export interface LogEntry {
  readonly kind: keyof typeof ENTRY_KINDS;
  /** 64 hex digits without "0x": the account of a deposit, or the withdrawal's id of a payment. */
  readonly subject: string;
  /** Below 2^256. */
  readonly amount: bigint;
}

/** The log after `count` entries. Entries are numbered from 1, so `count` is also the number of the last one. */
export interface LogHead {
  readonly count: number;
  /** 64 hex digits without "0x". */
  readonly logHash: string;
}

export const uint256Of = (value: bigint): Uint8Array => fromHex(value.toString(16).padStart(64, "0"));

export const encodeEntries = (entries: readonly LogEntry[]): Uint8Array =>
  concatBytes(entries.flatMap(({ kind, subject, amount }) => [Uint8Array.of(ENTRY_KINDS[kind]), fromHex(subject), uint256Of(amount)]));

/** Undefined unless the bytes are one or more entries of known kinds. */
export function decodeEntries(bytes: Uint8Array): readonly LogEntry[] | undefined {
  if (bytes.length === 0 || bytes.length % ENTRY_BYTES !== 0) return undefined;
  const entries: LogEntry[] = [];
  for (let at = 0; at < bytes.length; at += ENTRY_BYTES) {
    if (bytes[at] !== ENTRY_KINDS.deposit && bytes[at] !== ENTRY_KINDS.payment) return undefined;
    entries.push({
      kind: bytes[at] === ENTRY_KINDS.deposit ? "deposit" : "payment",
      subject: toHex(bytes.subarray(at + 1, at + 33)),
      amount: BigInt(`0x${toHex(bytes.subarray(at + 33, at + ENTRY_BYTES))}`),
    });
  }
  return entries;
}
