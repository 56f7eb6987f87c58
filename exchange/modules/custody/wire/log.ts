/** CU1: an entry of the contract's log, in the bytes that the contract hashes and that a report carries. */

import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { logsAddresses } from "../versions.ts";
import { AMOUNT_LIMIT, type EvmAddress } from "./terms.ts";

/** The first byte of an entry of the second contract (CU60). */
export const ENTRY_KINDS = { deposit: 3, payment: 4, void: 5, cover: 6, return: 7, move: 8 } as const;
/** By first byte, from 1. The first two are those of the first contract. */
const KINDS = ["deposit", "payment", ...Object.keys(ENTRY_KINDS)] as readonly LogEntry["kind"][];
/** kind (1) ‖ subject (32) ‖ value (32). The value is the amount in the first contract, and address (20) ‖ amount (12) in the second. */
export const ENTRY_BYTES = 65;
export const ZERO_ADDRESS: EvmAddress = `0x${"0".repeat(40)}`;
const RETURN_PREFIX = "f".repeat(24);

export type ContractVersion = 1 | 2;

export interface LogEntry {
  readonly kind: keyof typeof ENTRY_KINDS;
  /** 64 hex digits without "0x": the account of a deposit, zero for a cover, and otherwise an id. */
  readonly subject: string;
  /** Below 2^256 in the first contract, and below 2^96 in the second. */
  readonly amount: bigint;
  /** Who has sent or received the money, and zero for a void. The first contract logs none. */
  readonly address?: EvmAddress | undefined;
}

/** The log after `count` entries. Entries are numbered from 1, so `count` is also the number of the last one. */
export interface LogHead {
  readonly count: number;
  /** 64 hex digits without "0x". */
  readonly logHash: string;
}

export const uint256Of = (value: bigint): Uint8Array => fromHex(value.toString(16).padStart(64, "0"));

export const encodeEntries = (entries: readonly LogEntry[]): Uint8Array =>
  concatBytes(
    entries.flatMap(({ kind, subject, amount, address }) => [
      Uint8Array.of(address === undefined ? KINDS.indexOf(kind) + 1 : ENTRY_KINDS[kind]),
      fromHex(subject),
      uint256Of(BigInt(address ?? 0) * AMOUNT_LIMIT + amount),
    ]),
  );

/** Undefined unless the bytes are one or more entries of the contracts up to this version. */
export function decodeEntries(bytes: Uint8Array, version: ContractVersion = 1): readonly LogEntry[] | undefined {
  if (bytes.length === 0 || bytes.length % ENTRY_BYTES !== 0) return undefined;
  const entries: LogEntry[] = [];
  for (let at = 0; at < bytes.length; at += ENTRY_BYTES) {
    const subject = toHex(bytes.subarray(at + 1, at + 33));
    const entry = entryOf(bytes[at] ?? 0, { subject, value: toHex(bytes.subarray(at + 33, at + ENTRY_BYTES)) });
    if (entry === undefined || (!logsAddresses(version) && entry.address !== undefined)) return undefined;
    entries.push(entry);
  }
  return entries;
}

/** The entry with this first byte and these words of 64 hex digits. Undefined for an unknown kind. */
export function entryOf(byte: number, { subject, value }: Readonly<Record<"subject" | "value", string>>): LogEntry | undefined {
  const kind = KINDS[byte - 1];
  if (kind === undefined) return undefined;
  if (byte < ENTRY_KINDS.deposit) return { kind, subject, amount: BigInt(`0x${value}`) };
  return { kind, subject, amount: BigInt(`0x${value.slice(40)}`), address: `0x${value.slice(0, 40)}` };
}

/** What the entry adds to the money that backs the module's books. */
export function netOf({ kind, amount }: LogEntry): bigint {
  if (kind === "deposit" || kind === "cover") return amount;
  return kind === "payment" ? -amount : 0n;
}

/** CU64: the id under which the plain transfer in this transaction is returned. */
export const returnIdOf = (transaction: string): string => RETURN_PREFIX + transaction.slice(-40).toLowerCase();
/** Only the second contract limits such a request to its surplus. */
export const isReturnId = (id: string): boolean => id.startsWith(RETURN_PREFIX);

/** CU65: the subject of the entry that moves the funds to this contract. */
export const moveIdOf = (successor: string): string => successor.slice(2).toLowerCase().padStart(64, "0");
/** CU67: the first contract moves its funds by a payment. */
export const isMoveTo = ({ kind, subject, address }: LogEntry, successor: string): boolean =>
  subject === moveIdOf(successor) && (kind === "move" || (kind === "payment" && address === undefined));
