/** The slots with which tests and workloads deploy and call programs. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { programs } from "../api.ts";
import { codeHashOf, programIdOf } from "../crypto/program_ids.ts";
import { CHUNK_BYTES_MAX } from "../wire/limits.ts";

export type CallTerms = Partial<ValuesOf<typeof programs.operations.call>>;
type Slots = readonly Operation[];

const TERMS = { gasPriceMax: 2 ** 44, fuel: 200_000, asset: 0, amount: 0n, depositMax: 10n ** 12n, input: new Uint8Array(0) } as const;

/** Each needs a transaction of its own. */
export const uploadsOf = (code: Uint8Array): readonly Slots[] =>
  Array.from({ length: Math.ceil(code.length / CHUNK_BYTES_MAX) }, (_, at) => {
    const offset = at * CHUNK_BYTES_MAX;
    return slotsOf(programs, "upload", { offset, bytes: code.subarray(offset, offset + CHUNK_BYTES_MAX) });
  });

export const installOf = (code: Uint8Array): Slots =>
  slotsOf(programs, "install", { gasPriceMax: TERMS.gasPriceMax, hash: codeHashOf(code) });

export const creationOf = (name: string, code: Uint8Array, terms: Omit<CallTerms, "program" | "method"> = {}): Slots =>
  slotsOf(programs, "create", { ...TERMS, name, code: codeHashOf(code), ...terms });

export const callOf = (name: string, terms: CallTerms = {}): Slots =>
  slotsOf(programs, "call", { ...TERMS, program: programIdOf(name), method: "run", ...terms });
