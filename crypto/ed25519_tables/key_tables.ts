/** Verifies Ed25519 signatures from tables of the base point and of the signers' keys. It does not decide which keys get a table.
 *  ET1 The result is libsodium's: the strict input checks, then encode(S·B − k·A) = R with k = SHA-512(R ‖ A ‖ M) mod L. */

import type { SignatureCheck } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { isEd25519InputStrict } from "../ed25519_point.ts";
import { hashToScalar } from "../ed25519_sodium.ts";
import { bytesOfTable, createTableArithmetic, TABLES_START, type Table } from "./arithmetic.ts";
import { instantiateTableModule } from "./table_module.ts";

export interface TableCheck {
  /** No other thread may write its bytes. Its message has at most TABLE_MESSAGE_BYTES_MAX. */
  readonly check: SignatureCheck;
  /** The number of the table that was built for the check's key. */
  readonly table: number;
}

export interface KeyTables {
  /** Replaces a table, by its number from 0. Returns false and changes nothing if the key is no point of the curve, or its x is 0. */
  build(table: number, publicKey: Uint8Array): boolean;
  /** The results of at most SUMS_MAX checks, which share one inversion. */
  verify(checks: readonly TableCheck[]): boolean[];
}

/** With a longer message, hashing takes over and a table saves little. */
export const TABLE_MESSAGE_BYTES_MAX = 4_096;

/** 26 additions for S·B, from 1.7 MB. */
const BASE_TABLE: Table = { address: TABLES_START, windowBits: 10 };
/** 43 additions for k·A, from 176 KB. */
const KEY_WINDOW_BITS = 6;
const KEY_TABLE_BYTES = bytesOfTable(KEY_WINDOW_BITS);
const KEYS_START = BASE_TABLE.address + bytesOfTable(BASE_TABLE.windowBits);
/** RFC 8032 §5.1: y = 4/5, and x is even. */
const BASE_POINT = new Uint8Array(32).fill(0x66).fill(0x58, 0, 1);

/** How many keys' tables fit into so much memory, beside the base point's. */
export const keyTablesWithin = (bytes: number): number => Math.max(0, Math.floor((bytes - KEYS_START) / KEY_TABLE_BYTES));

/** Reserves the memory of `count` keys, and builds the base point's table. Throws a RangeError if the runtime has no such memory. */
export function createKeyTables(count: number): KeyTables {
  const arithmetic = createTableArithmetic(instantiateTableModule(KEYS_START + count * KEY_TABLE_BYTES));
  assert(arithmetic.build(BASE_TABLE, BASE_POINT), "the base point is on the curve");
  const tableAt = (table: number): Table => ({ address: KEYS_START + table * KEY_TABLE_BYTES, windowBits: KEY_WINDOW_BITS });
  const hashed = new Uint8Array(64 + TABLE_MESSAGE_BYTES_MAX);
  const challenge = new Uint8Array(32);

  /** Sets a sum to S·B − k·A. */
  function combine(sum: number, { check: { publicKey, message, signature }, table }: TableCheck): void {
    // The key overwrites S, which leaves R ‖ A ‖ M.
    hashed.set(signature);
    hashed.set(publicKey, 32);
    hashed.set(message, 64);
    hashToScalar(challenge, hashed.subarray(0, 64 + message.length));
    arithmetic.clear(sum);
    arithmetic.addMultiple(sum, BASE_TABLE, signature.subarray(32), 1);
    arithmetic.addMultiple(sum, tableAt(table), challenge, -1);
  }

  return {
    build: (table, publicKey) => arithmetic.build(tableAt(table), publicKey),
    verify(checks) {
      let sumCount = 0;
      const sums = checks.map((each) => {
        if (!isEd25519InputStrict(each.check.publicKey, each.check.signature)) return undefined;
        combine(sumCount, each);
        return sumCount++;
      });
      const encodings = arithmetic.encode(sumCount);
      return sums.map((sum, index) => sum !== undefined && isNonceOf((checks[index] as TableCheck).check, encodings[sum] as Uint8Array));
    },
  };
}

/** R is compared as bytes, and is never decoded. */
function isNonceOf({ signature }: SignatureCheck, encoding: Uint8Array): boolean {
  for (let index = 0; index < 32; index++) if (signature[index] !== encoding[index]) return false;
  return true;
}
