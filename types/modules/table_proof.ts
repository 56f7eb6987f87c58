/** The one proof format for every declared table (MK17). `verifyTableProof` in crypto/ checks it. */

import { asciiBytes } from "../bytes.ts";
import { type Codec, defineCodec, ssz } from "../codec.ts";
import { TABLE_DEPTH_MAX } from "./limits.ts";

/** MK15: field 4 of the state is H(meta, H(modules, MODULES_TAG)). */
export const MODULES_TAG: Uint8Array = asciiBytes("sealstone module tree 0000000001");
export const META_FIELD = 4;
export const MODULES_DEPTH = 8;
/** The leaves of a module's tree. Table n has leaf `tables + n`, or lies below the leaf `events` if that is beyond `count`. */
export const MODULE_LEAVES = { settings: 0, events: 1, tables: 2, count: 16 } as const;

const STATE_DEPTH = 3;
const RECORDS_MAX = 40;

export interface TableRecord {
  readonly slot: number;
  /** 128 bytes. */
  readonly record: Uint8Array;
  /** From the record up to the root of the table's records, one for each level of the tree. For a further table (MK15) those up to the
   *  module's leaf follow. */
  readonly siblings: readonly Uint8Array[];
}

/** Every record of a table, 128 bytes each, and the siblings from the table's root up to the state root. */
export interface WholeTable {
  readonly records: Uint8Array;
  readonly siblings: readonly Uint8Array[];
}

export interface TableProof {
  /** Presence: all records of the entry. Absence: the first record of the entry before the key, or the header, and then the first record
   *  of the entry after the key, if there is one. */
  readonly records: readonly TableRecord[];
  /** How many records the table has. */
  readonly count: number;
  /** The hash of the module's version and parameters. */
  readonly settings: Uint8Array;
  /** The 16 leaves of the module's tree. */
  readonly moduleLeaves: readonly Uint8Array[];
  /** From the module's root up to the root of all modules. */
  readonly moduleSiblings: readonly Uint8Array[];
  readonly metaRoot: Uint8Array;
  /** From field 4 up to the state root. */
  readonly stateSiblings: readonly Uint8Array[];
}

const hashes = (countMax: number) => ssz.list(ssz.bytes(32), countMax);
const recordType = ssz.container({ slot: ssz.uint32, record: ssz.bytes(128), siblings: hashes(TABLE_DEPTH_MAX) }, "TableRecord");

export const tableProofCodec: Codec<TableProof> = defineCodec({
  name: "TableProof",
  version: 1,
  type: ssz.container(
    {
      records: ssz.list(recordType, RECORDS_MAX),
      count: ssz.uint32,
      settings: ssz.bytes(32),
      moduleLeaves: hashes(MODULE_LEAVES.count),
      moduleSiblings: hashes(MODULES_DEPTH),
      metaRoot: ssz.bytes(32),
      stateSiblings: hashes(STATE_DEPTH),
    },
    "TableProof",
  ),
  bytesMax: 48 * 1024,
  toSsz: (proof: TableProof) => ({
    ...proof,
    records: proof.records.map((record) => ({ ...record, siblings: [...record.siblings] })),
    moduleLeaves: [...proof.moduleLeaves],
    moduleSiblings: [...proof.moduleSiblings],
    stateSiblings: [...proof.stateSiblings],
  }),
  fromSsz(value) {
    const lengths = [value.moduleLeaves.length, value.moduleSiblings.length, value.stateSiblings.length];
    return value.records.length > 0 && lengths.join() === [MODULE_LEAVES.count, MODULES_DEPTH, STATE_DEPTH].join() ? value : undefined;
  },
});
