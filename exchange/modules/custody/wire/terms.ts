/** The limits of custody, and the list of witnesses as a plan and the table `terms` hold it. */

import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";

export const ADDRESS_BYTES = 20;
/** r, s and v. */
export const SIGNATURE_BYTES = 65;
export const WITNESS_BYTES = 32 + ADDRESS_BYTES;
/** The parameters of a plan have 1,024 bytes. */
export const WITNESSES_MAX = 16;
/** CU3: a report carries so many entries. */
export const REPORT_ENTRIES_MAX = 32;
/** CU13: so many of the latest entries are kept, and a repair can undo them. */
export const ENTRIES_KEPT = 65_536;
/** CU13: no entry is displaced sooner, so that credits can be stopped first. */
export const ENTRY_KEPT_MS_MIN = 15 * 60_000;
/** CU4: an amount of the log is below this, so that no total of 128 bits overflows. */
export const AMOUNT_LIMIT = 2n ** 96n;
/** The query `open` returns so many withdrawals, and reads at most `OPEN_SCANNED_MAX`. */
export const OPEN_LISTED_MAX = 64;
export const OPEN_SCANNED_MAX = 4_096;
/** CU19: a witness has one free quote in this time. */
export const QUOTE_INTERVAL_MS = 600_000;
/** CU25: a step runs at most four slots. */
export const STEP_BYTES_MAX = 4 * 64;
/** CU26: one `reopen` releases so many records. */
export const RELEASED_MAX = 32;
export const NOBODY = "0".repeat(64) as AccountId;

/** "0x" and 40 hex digits. This module writes them in lower case. */
export type EvmAddress = `0x${string}`;

export interface Witness {
  /** Signs its transactions on this chain. */
  readonly account: AccountId;
  /** Signs withdrawals for the contract. */
  readonly address: EvmAddress;
}

/** More than two thirds. */
export const quorumOf = (witnesses: number): number => Math.floor((2 * witnesses) / 3) + 1;

/** CU112: with so many witnesses elsewhere, the `hosted` ones on the validators' hosts are no quorum. */
export const independentWitnessesMinOf = (hosted: number): number => Math.ceil(hosted / 2);
/** The most witnesses on the validators' hosts for which the list has room beside those. */
export const HOSTED_WITNESSES_MAX = Math.floor((2 * WITNESSES_MAX) / 3);

export const addressOf = (bytes: Uint8Array): EvmAddress => `0x${toHex(bytes)}`;
export const addressBytesOf = (address: EvmAddress): Uint8Array => fromHex(address.slice(2).toLowerCase());
/** Whether the bytes are an address other than zero. */
export const isAddress = (bytes: Uint8Array): boolean => bytes.length === ADDRESS_BYTES && bytes.some((byte) => byte !== 0);

export const encodeWitnesses = (witnesses: readonly Witness[]): Uint8Array =>
  concatBytes(witnesses.flatMap(({ account, address }) => [fromHex(account), addressBytesOf(address)]));

/** Undefined unless the bytes name at least one witness, and no account or address is zero or occurs twice. */
export function decodeWitnesses(bytes: Uint8Array): readonly Witness[] | undefined {
  if (bytes.length === 0 || bytes.length % WITNESS_BYTES !== 0) return undefined;
  const witnesses: Witness[] = [];
  for (let at = 0; at < bytes.length; at += WITNESS_BYTES) {
    const address = bytes.subarray(at + 32, at + WITNESS_BYTES);
    const witness = { account: toHex<AccountId>(bytes.subarray(at, at + 32)), address: addressOf(address) };
    if (witness.account === NOBODY || !isAddress(address)) return undefined;
    if (witnesses.some((each) => each.account === witness.account || each.address === witness.address)) return undefined;
    witnesses.push(witness);
  }
  return witnesses;
}
