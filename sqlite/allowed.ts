/** What SQL may do (QL4, QL7). A change of anything here changes results, so it needs a new RULES_VERSION. */

/** QL11: the version of all rules of this folder. */
export const RULES_VERSION = 1;

const names = (text: string): readonly string[] => text.trim().split(/\s+/);

export const FUNCTIONS = {
  scalar: names(`abs char coalesce concat concat_ws format glob hex if ifnull iif instr length like likelihood likely lower ltrim max min
    nullif octet_length printf quote replace round rtrim sign substr substring trim typeof unhex unicode unistr unistr_quote unlikely
    upper zeroblob`),
  aggregate: names("avg count group_concat median percentile percentile_cont percentile_disc string_agg sum total"),
  window: names("cume_dist dense_rank first_value lag last_value lead nth_value ntile percent_rank rank row_number"),
  time: names("current_date current_time current_timestamp date datetime julianday strftime time timediff unixepoch"),
  math: names(`acos acosh asin asinh atan atan2 atanh ceil ceiling cos cosh degrees exp floor ln log log10 log2 mod pi pow power radians sin
    sinh sqrt tan tanh trunc`),
  json: names(`-> ->> json json_array json_array_length json_error_position json_extract json_group_array json_group_object json_insert
    json_object json_patch json_pretty json_quote json_remove json_replace json_set json_type json_valid`),
} as const;

export const ALLOWED_FUNCTIONS: ReadonlySet<string> = new Set(Object.values(FUNCTIONS).flat());

export const VALUE_BYTES_MAX = 2 ** 20;

/** By the numbers of `sqlite3_limit`. */
export const LIMITS = {
  valueBytes: [0, VALUE_BYTES_MAX],
  statementBytes: [1, 2 ** 17],
  expressionDepth: [3, 100],
  compoundTerms: [4, 100],
  attachedFiles: [7, 0],
  patternBytes: [8, 256],
  triggerDepth: [10, 32],
  parserDepth: [12, 500],
} as const;

/** The numbers of `sqlite3_set_authorizer`. */
// biome-ignore format: a table
export const ACTIONS = {
  createIndex: 1, createTable: 2, createTrigger: 7, createView: 8, delete: 9, dropIndex: 10, dropTable: 11, dropTrigger: 16, dropView: 17,
  insert: 18, pragma: 19, read: 20, select: 21, update: 23, alterTable: 26, reindex: 27, function: 31, recursive: 33,
} as const;

/** Returns why the action is refused, or undefined. `subject` is its table, pragma or function. */
export type Authorizer = (action: number, subject: string) => string | undefined;

const HANDLER_ACTIONS: ReadonlySet<number> = new Set(
  (["delete", "insert", "read", "select", "update", "function", "recursive"] as const).map((name) => ACTIONS[name]),
);
const SCRIPT_ACTIONS: ReadonlySet<number> = new Set(Object.values(ACTIONS).filter((action) => action !== ACTIONS.pragma));

export const authorizeHandler: Authorizer = (action) =>
  HANDLER_ACTIONS.has(action)
    ? undefined
    : "a handler may only select, insert, update and delete; change the schema in the script of the next version";

/** SQLite itself runs `quick_check` when a table gains a column with a constraint. */
export const authorizeScript: Authorizer = (action, subject) =>
  SCRIPT_ACTIONS.has(action) || (action === ACTIONS.pragma && subject === "quick_check")
    ? undefined
    : "a script cannot use transactions, pragmas, ANALYZE, ATTACH, or temporary or virtual tables";
