/** What a declaration may contain. Sizes are those of the encoding, padding between fields included. */

/** Id 0 is the kernel's, and the module tree has 256 leaves. */
export const MODULE_ID_MAX = 255;
/** Markets, members and builders have the ids up to this one. */
export const LEGACY_ID_MAX = 3;
export const MODULE_VERSION_MAX = 65_535;
/** A module has 16 roots, and two of them are for its parameters and its events. An application has only these tables. */
export const FIRST_TABLES_MAX = 14;
/** MK15: further tables share the root of the events, in a tree of this depth. */
export const FURTHER_DEPTH = 4;
export const TABLES_MAX = FIRST_TABLES_MAX + 2 ** FURTHER_DEPTH - 1;
/** The number of an operation or an event is one byte. */
export const OPERATIONS_MAX = 256;
export const EVENTS_MAX = 256;
/** log2 of the limit of a module's list of events in one block. */
export const EVENTS_DEPTH = 32;
export const QUERIES_MAX = 256;
/** MK7: the work of a query, unless its module says otherwise. */
export const QUERY_WORK_MAX = 65_536;
/** A result is one byte, and the codes below this one are the kernel's. */
export const ERROR_CODE_FIRST = 128;
export const ERRORS_MAX = 256 - ERROR_CODE_FIRST;
export const FIELDS_MAX = 64;
export const NAME_LENGTH_MAX = 32;
export const HINT_LENGTH_MAX = 500;

/** A key must fit the first 128-byte record of its entry. */
export const KEY_BYTES_MAX = 96;
export const VALUE_BYTES_MAX = 4_096;
export const EVENT_BYTES_MAX = 1_024;
export const PARAMETERS_BYTES_MAX = 1_024;
/** A head slot and 1,022 continuations, so that every operation also fits a sealed transaction. */
export const OPERATION_BYTES_MAX = 50 + 1_022 * 52;

/** A table holds fewer than 2^depth records of 128 bytes. */
export const TABLE_DEPTH_MIN = 4;
export const TABLE_DEPTH_MAX = 28;
export const TABLE_DEPTH_DEFAULT = 24;
export const PLAN_MODULES_MAX = 32;
