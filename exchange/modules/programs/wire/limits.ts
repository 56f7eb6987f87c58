/** The bounds of programs on the ledger (exchange/modules/programs/SPEC.md). They decide results, so validators must agree on them. */

export const CODE_BYTES_MAX = 64 * 1_024;
export const CODES_MAX = 256;
export const UPLOADS_MAX = 4_095;
/** VM15: so many of the places for codes, and for uploads, are for the accounts that the plan lists. */
export const RESERVED_PLACES = 64;
/** VM6: code is stored in chunks of this size, and an upload's chunks begin at a multiple of it. */
export const CHUNK_BYTES = 1_024;
export const CHUNK_BYTES_MAX = 32 * CHUNK_BYTES;
export const DEPLOYERS_MAX = 24;

export const INPUT_BYTES_MAX = 4_096;
/** What the input of a query has room for. */
export const VIEW_INPUT_BYTES_MAX = 896;
export const OUTPUT_BYTES_MAX = 4_096;
/** Of what a program emits, and of the output that the event of a call repeats. */
export const EVENT_DATA_BYTES_MAX = 256;
export const METHOD_BYTES_MAX = 32;
/** VM8: so that programs cannot fill a block with events (MK13). */
export const RUN_EVENTS_MAX = 16;
export const CELL_BYTES = 64;

export const FUEL_MAX = 10_000_000;
export const FUEL_PER_GAS = 500;
export const INSTALL_FUEL = 50_000_000;
/** VM7, VM9: what each bucket holds, and gains in a second of block time. */
export const BUCKET_FUEL = { calls: 100_000_000, timers: 20_000_000 } as const;

export const gasOfFuel = (fuel: number): number => Math.ceil(fuel / FUEL_PER_GAS);

export const NAME_BYTES_MAX = 32;
export const NAME_RULE = `1 to ${NAME_BYTES_MAX} small letters, digits, ".", "_" or "-" that begin with a letter or digit`;
export const isProgramName = (name: unknown): name is string => typeof name === "string" && /^[a-z0-9][a-z0-9._-]{0,31}$/.test(name);

/** VM7: only the chain runs these. */
export const RESERVED_METHODS: readonly string[] = ["init", "onTimer"];
