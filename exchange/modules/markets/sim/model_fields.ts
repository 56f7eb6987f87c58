/** Reads the fields of a market operation from its 64 bytes by the table in the rules, and detects set bytes that its kind does not use.
 *  Shares no code with `state/`. */

import { slotBytes } from "../../../../chaos/modules/model_runs.ts";
import { toHex } from "../../../../types/bytes.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";

/** A field's offset and length in bytes. */
export type ModelField = readonly [at: number, length: number];

const SUBACCOUNT: ModelField = [2, 2];
const FOUR: ModelField = [4, 4];
const LAST: ModelField = [56, 8];

/** The fields of each kind from 32 on, besides kind and flags. */
const KINDS = [
  ["subaccountOpen", { subaccount: SUBACCOUNT }],
  ["subaccountClose", { subaccount: SUBACCOUNT }],
  ["deposit", { subaccount: SUBACCOUNT, asset: FOUR, grains: LAST }],
  ["withdraw", { subaccount: SUBACCOUNT, asset: FOUR, grains: LAST }],
  ["agentSet", { subaccount: SUBACCOUNT, market: FOUR, key: [8, 32], rights: [40, 1], till: LAST }],
  ["agentServe", { subaccount: SUBACCOUNT, owner: [8, 32] }],
  ["place", { subaccount: SUBACCOUNT, market: FOUR, options: [8, 1], price: [12, 4], size: [16, 4], till: [24, 8], id: LAST }],
  ["cancel", { subaccount: SUBACCOUNT, market: FOUR, size: [16, 4], id: LAST }],
  ["cancelAll", { subaccount: SUBACCOUNT, market: FOUR, sides: [8, 1] }],
  ["cancelAfter", { subaccount: SUBACCOUNT, height: LAST }],
  [
    "quote",
    {
      subaccount: SUBACCOUNT,
      market: FOUR,
      layer: [8, 1],
      bid: [12, 4],
      bidSize: [16, 4],
      till: [24, 8],
      ask: [32, 4],
      askSize: [36, 4],
      number: LAST,
    },
  ],
  ["assetAdmit", { asset: FOUR, digits: [8, 1], unit: LAST }],
  ["marketSet", { market: FOUR, state: [8, 1] }],
  ["marketOpen", { market: FOUR, base: [8, 4], quote: [12, 4], lot: [16, 8], tickValue: [24, 8] }],
] as const satisfies readonly (readonly [string, Readonly<Record<string, ModelField>>])[];

export type ModelOperationName = (typeof KINDS)[number][0];

/** X72: bytes that are reserved in version 1. */
const ADDED_IN_VERSION_2 = {
  cancelAll: { number: LAST },
  cancelAfter: { options: [8, 1], units: LAST },
  marketSet: { batch: [12, 4], auctionAt: [24, 8] },
} as const satisfies Partial<Record<ModelOperationName, Readonly<Record<string, ModelField>>>>;

/** With reductions, `cancel` also has the size that it keeps (X238). */
const ADDED_WITH_REDUCTIONS = { ...ADDED_IN_VERSION_2, cancel: { kept: [12, 4] } } as const;

type KeysOf<Fields> = Fields extends unknown ? keyof Fields : never;
export type ModelFieldName = KeysOf<(typeof KINDS)[number][1] | (typeof ADDED_WITH_REDUCTIONS)[keyof typeof ADDED_WITH_REDUCTIONS]>;
type Layout = Readonly<Partial<Record<ModelFieldName, ModelField>>>;

export interface ModelFields {
  readonly name: ModelOperationName;
  /** As a number; 0 where the kind has no such field. */
  value(field: ModelFieldName): bigint;
  /** In hex, as ids are written. */
  id(field: ModelFieldName): string;
  readonly usesReserved: boolean;
}

const FIRST_KIND = 32;

/** Returns undefined if the operation is not a market operation. */
export function readFields(operation: Operation, version: number, hasReductions = false): ModelFields | undefined {
  const known = KINDS[operation.kind - FIRST_KIND];
  if (known === undefined) return undefined;
  const [name, first] = known as readonly [ModelOperationName, Layout];
  const added: Partial<Record<ModelOperationName, Layout>> =
    version === 1 ? {} : hasReductions ? ADDED_WITH_REDUCTIONS : ADDED_IN_VERSION_2;
  const fields = { ...first, ...added[name] };
  const bytes = slotBytes(operation);
  const slice = (field: ModelFieldName): Uint8Array => {
    const [at, length] = fields[field] ?? [0, 0];
    return bytes.subarray(at, at + length);
  };
  const unused = bytes.slice();
  for (const [at, length] of [[0, 2], ...Object.values(fields)] as const) unused.fill(0, at, at + length);
  return {
    name,
    value: (field) => slice(field).reduceRight((sum, byte) => (sum << 8n) + BigInt(byte), 0n),
    id: (field) => toHex(slice(field)),
    usesReserved: unused.some((byte) => byte !== 0),
  };
}
