/** Multiplies points that are used many times, such as G, Ḡ and Y, by tables of their multiples. It runs in variable time (C3). */

import { bytesEqual } from "../../../types/bytes.ts";
import { bytesOfTable, createTableArithmetic, TABLES_START } from "../../ed25519_tables/arithmetic.ts";
import { instantiateTableModule } from "../../ed25519_tables/table_module.ts";
import type { Coordinates } from "./edwards.ts";

export interface FixedPoint {
  readonly bytes: Uint8Array;
  readonly coordinates: Coordinates;
}

/** A table has 512 KB. */
const WINDOW_BITS = 8;
/** G, Ḡ, and the keys before and after a change. */
export const FIXED_TABLES_MAX = 4;

/** The scalar is 32 little-endian bytes below ℓ. A point without a table takes that of the least recently used one. */
export function createFixedMultiplier(): (point: FixedPoint, scalar: Uint8Array) => Coordinates {
  const addressOf = (slot: number): number => TABLES_START + slot * bytesOfTable(WINDOW_BITS);
  const arithmetic = createTableArithmetic(instantiateTableModule(addressOf(FIXED_TABLES_MAX)));
  const tables = Array.from({ length: FIXED_TABLES_MAX }, (_, slot) => ({
    address: addressOf(slot),
    windowBits: WINDOW_BITS,
    bytes: new Uint8Array(0),
    lastUse: 0,
  }));
  let useCount = 0;

  return ({ bytes, coordinates }, scalar) => {
    let table = tables.find((each) => bytesEqual(each.bytes, bytes));
    if (table === undefined) {
      table = tables.reduce((oldest, each) => (each.lastUse < oldest.lastUse ? each : oldest));
      table.bytes = new Uint8Array(bytes);
      arithmetic.build(table, coordinates);
    }
    table.lastUse = ++useCount;
    arithmetic.clear(0);
    arithmetic.addMultiple(0, table, scalar, 1);
    return arithmetic.coordinatesOf(0);
  };
}
