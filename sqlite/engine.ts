/** SQLite's calls on a machine: opening the database, and preparing, binding and stepping a statement. Each must be a part of a run. */

import { type KeptTables, PAGE_BYTES, type SqlInput, type SqlRow, type SqlValue } from "../types/modules/database.ts";
import { ACTIONS, ALLOWED_FUNCTIONS, type Authorizer, LIMITS, VALUE_BYTES_MAX } from "./allowed.ts";
import { pointersTo } from "./build.ts";
import { lossOf, SqlError, type SqlErrorCode } from "./error.ts";
import { type Image, Machine, TICKS_PER_WORK } from "./machine.ts";

export interface Statement {
  readonly at: number;
  readonly columns: readonly string[];
  readonly parameters: number;
  readonly isReadOnly: boolean;
}

const OK = 0;
const DENY = 1;
const FULL = 13;
const ROW = 100;
const DONE = 101;
const ERROR_CODES: Readonly<Record<number, SqlErrorCode>> = { 18: "tooBig", 19: "constraint", 20: "constraint" };
/** SQLite reports these limits as ordinary errors. */
const LIMIT_MESSAGE = /^(too many |at most |Recursion limit|[\w /]+ too (deep|large|complex)\b)/;
const TYPES = { integer: 1, real: 2, text: 3, null: 5 } as const;
const CONFIG = { pageCache: 7, memoryStatistics: 9, lookaside: 13, foreignKeys: 1002, stablePlans: 1007, legacyRename: 1012 } as const;
const READ_WRITE_CREATE = 6;
const UTF8 = 1;

/** QL5: what the host does for a value that it binds or reads. */
const VALUE_TICKS = TICKS_PER_WORK / 4;
const VALUE_BYTE_TICKS = 8;

/** A failed statement is discarded with its memory, so SQLite needs no journal, and must write nothing before it commits. */
const SETTINGS = `PRAGMA page_size = ${PAGE_BYTES}; PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA temp_store = MEMORY;
  PRAGMA cache_spill = OFF; PRAGMA cache_size = 8192; PRAGMA secure_delete = ON; PRAGMA foreign_keys = ON; SELECT 1 FROM sqlite_schema LIMIT 0`;

let shared: Engine | undefined;

/** All databases of a thread share one instance. Images fit every instance. */
export function sharedEngine(): Engine {
  if (shared === undefined || shared.machine.isWorn) shared = new Engine();
  return shared;
}

export class Engine {
  readonly machine = new Machine();
  /** SQLite with an open connection that has read nothing yet. */
  readonly unopened: Image;
  /** Undefined: the statement is this folder's own. */
  authorizer: Authorizer | undefined;
  #connection = 0;
  /** Two words for what a call returns by reference. */
  #out = 0;
  #refusedFunctions: ReadonlySet<string> = new Set();
  /** Why the authorizer has refused the statement. */
  #refusal: string | undefined;
  /** The function pointer of `#noteChange`. */
  #changeHook = 0;
  #kept: KeptTables | undefined;

  constructor() {
    const { machine } = this;
    const started = this.#imageAfter(machine.capture(), () => this.#start());
    let functions: SqlRow[] = [];
    this.#imageAfter(started, () => {
      functions = this.query("SELECT DISTINCT name, narg FROM pragma_function_list ORDER BY 1, 2");
    });
    this.unopened = this.#imageAfter(started, () => this.#restrict(functions.filter(({ name }) => !ALLOWED_FUNCTIONS.has(name as string))));
  }

  /** Reads the schema. */
  open(): void {
    this.authorizer = undefined;
    for (const statement of this.statementsOf(SETTINGS)) this.step(statement);
  }

  /** Prepares each statement only when it is asked for, since it may use what the one before has created. */
  *statementsOf(sql: string): Generator<Statement> {
    const { exports: c, words } = this.machine;
    if (sql.includes("\0")) throw new SqlError("error", "SQL cannot hold a zero character; pass such text as a value");
    if (!sql.isWellFormed()) throw new SqlError("error", "the SQL is not well-formed Unicode");
    const [start, length] = this.machine.addText(sql);
    for (let next = start; next < start + length;) {
      this.#refusal = undefined;
      this.#check(c.sqlite3_prepare_v2(this.#connection, next, -1, this.#out, this.#out + 4));
      const at = words[this.#out >>> 2] as number;
      next = words[(this.#out >>> 2) + 1] as number;
      if (at === 0) continue;
      const columns = Array.from({ length: c.sqlite3_column_count(at) }, (_, index) =>
        this.machine.textAt(c.sqlite3_column_name(at, index)),
      );
      yield { at, columns, parameters: c.sqlite3_bind_parameter_count(at), isReadOnly: c.sqlite3_stmt_readonly(at) !== 0 };
    }
  }

  /** Returns the first `rowsMax` rows. A statement that writes runs to its end in any case. */
  step({ at, columns, parameters, isReadOnly }: Statement, values: readonly SqlInput[] = [], rowsMax = Number.POSITIVE_INFINITY): SqlRow[] {
    const { exports: c } = this.machine;
    if (values.length !== parameters) throw new SqlError("error", `the statement takes ${parameters} values, and got ${values.length}`);
    this.#refusal = undefined;
    for (let index = 0; index < parameters; index++) this.#check(this.#bind(at, index + 1, values[index]));
    // Its next random number is then seeded anew.
    c.sqlite3_randomness(0, 0);
    const rows: SqlRow[] = [];
    let code = c.sqlite3_step(at);
    for (; code === ROW; code = c.sqlite3_step(at)) {
      if (rows.length === rowsMax) continue;
      const row: SqlRow = {};
      for (let index = 0; index < columns.length; index++) row[columns[index] as string] = this.#column(at, index);
      if (rows.push(row) === rowsMax && isReadOnly) return rows;
    }
    this.#check(code);
    return rows;
  }

  /** Runs one statement of this folder's own. */
  query(sql: string, ...values: readonly SqlInput[]): SqlRow[] {
    const { authorizer } = this;
    this.authorizer = undefined;
    const [statement] = this.statementsOf(sql);
    const rows = this.step(statement as Statement, values);
    this.finalize(statement as Statement);
    this.authorizer = authorizer;
    return rows;
  }

  /** Runs one query of this folder's own, without keeping its rows. */
  scan(sql: string, visit: (values: readonly SqlValue[]) => void): void {
    const { exports: c } = this.machine;
    const { authorizer } = this;
    this.authorizer = undefined;
    const [first] = this.statementsOf(sql);
    const statement = first as Statement;
    let code = c.sqlite3_step(statement.at);
    for (; code === ROW; code = c.sqlite3_step(statement.at)) visit(statement.columns.map((_, index) => this.#column(statement.at, index)));
    this.#check(code);
    this.finalize(statement);
    this.authorizer = authorizer;
  }

  finalize({ at }: Statement): void {
    this.machine.exports.sqlite3_finalize(at);
  }

  /** The rows that the last statement has changed. */
  get changes(): number {
    return this.machine.exports.sqlite3_changes(this.#connection);
  }

  /** Unlike the pragma, it works inside a transaction. */
  enforceForeignKeys(isOn: boolean): void {
    this.machine.exports.sqlite3__wasm_db_config_ip(this.#connection, CONFIG.foreignKeys, Number(isOn), 0);
  }

  /** While this is on, renaming a table neither checks nor rewrites views and the bodies of triggers. */
  renameWithoutViews(isOn: boolean): void {
    this.machine.exports.sqlite3__wasm_db_config_ip(this.#connection, CONFIG.legacyRename, Number(isOn), 0);
  }

  /** QL10: the rest of this run fails at the first row that leaves a kept table, by DELETE, REPLACE, a cascade or a trigger. A statement
   *  must also be prepared after this call, or SQLite empties a table without reporting its rows. */
  keepRows(kept: KeptTables): void {
    this.#kept = kept;
    this.machine.exports.sqlite3_preupdate_hook(this.#connection, this.#changeHook, 0);
  }

  #noteChange(action: number, table: number): void {
    this.machine.spend(VALUE_TICKS);
    const origin = action === ACTIONS.delete ? this.#kept?.(this.machine.textAt(table)) : undefined;
    if (origin !== undefined) throw lossOf(origin, `deletes rows of ${origin}`);
  }

  #imageAfter(image: Image, body: () => void): Image {
    const { error } = this.machine.run({ image, file: undefined, workMax: Number.POSITIVE_INFINITY }, body);
    if (error !== undefined) throw new Error("SQLite does not start", { cause: error });
    return this.machine.capture();
  }

  #start(): void {
    const { exports: c, words, files } = this.machine;
    c.__wasm_call_ctors();
    // Pools would make every image larger. The third figure of the page cache is read from the stack, which is still zero.
    c.sqlite3__wasm_config_ii(CONFIG.pageCache, 0, 0);
    c.sqlite3__wasm_config_ii(CONFIG.lookaside, 0, 0);
    c.sqlite3__wasm_config_i(CONFIG.memoryStatistics, 0);
    c.sqlite3_initialize();
    const [name] = this.machine.addText("pages");
    files.register(name);
    this.#out = c.malloc(8);
    const code = c.sqlite3_open_v2(name, this.#out, READ_WRITE_CREATE, name);
    this.#connection = words[this.#out >>> 2] as number;
    this.#check(code);
  }

  #restrict(refused: readonly SqlRow[]): void {
    const { machine } = this;
    const { exports: c } = machine;
    const [message] = machine.addText("the schema calls a function that is not allowed");
    const to = pointersTo(c, {
      authorize: ["iiiiiii", (_: number, action: number, first: number, second: number) => this.#authorize(action, first, second)],
      refuse: ["viii", (context: number) => c.sqlite3_result_error(context, message, -1)],
      change: ["viiiiijj", (_: number, __: number, action: number, ___: number, table: number) => this.#noteChange(action, table)],
    });
    this.#changeHook = to.change;
    this.#refusedFunctions = new Set(refused.map(({ name }) => name as string));
    // The authorizer does not see a generated column that ALTER TABLE adds, so the functions are replaced too.
    for (const { name, narg } of refused) {
      const count = Math.max(-1, narg as number);
      this.#check(c.sqlite3_create_function(this.#connection, machine.addText(name as string)[0], count, UTF8, 0, to.refuse, 0, 0));
    }
    c.sqlite3_drop_modules(this.#connection, 0);
    c.sqlite3_set_authorizer(this.#connection, to.authorize, 0);
    for (const [limit, value] of Object.values(LIMITS)) c.sqlite3_limit(this.#connection, limit, value);
    // Otherwise SQLite prepares some statements again for each value.
    c.sqlite3__wasm_db_config_ip(this.#connection, CONFIG.stablePlans, 1, 0);
  }

  #authorize(action: number, first: number, second: number): number {
    if (this.authorizer === undefined) return OK;
    this.machine.spend(VALUE_TICKS);
    const subject = this.machine.textAt(action === ACTIONS.function || action === ACTIONS.alterTable ? second : first);
    const isRefusedCall = action === ACTIONS.function && this.#refusedFunctions.has(subject);
    const refusal = isRefusedCall ? `the function ${subject}() is not allowed` : this.authorizer(action, subject);
    this.#refusal ??= refusal;
    return refusal === undefined ? OK : DENY;
  }

  #check(code: number): void {
    if (code === OK || code === DONE) return;
    if (this.#refusal !== undefined) throw new SqlError("refused", this.#refusal);
    // The file's own limit ends the call later (QL8), so SQLite can lack only row ids.
    if (code === FULL) throw new SqlError("tooBig", "the table has no row id left");
    const message = this.machine.textAt(this.machine.exports.sqlite3_errmsg(this.#connection));
    throw new SqlError(ERROR_CODES[code] ?? (LIMIT_MESSAGE.test(message) ? "tooBig" : "error"), message);
  }

  #bind(at: number, index: number, given: unknown): number {
    const { machine } = this;
    const { exports: c } = machine;
    const value = typeof given === "boolean" ? Number(given) : given;
    machine.spend(VALUE_TICKS);
    if (value === null) return c.sqlite3_bind_null(at, index);
    if (typeof value === "number" && !Number.isNaN(value))
      return Number.isSafeInteger(value) ? c.sqlite3_bind_int64(at, index, BigInt(value)) : c.sqlite3_bind_double(at, index, value);
    if (typeof value === "bigint") {
      if (BigInt.asIntN(64, value) !== value) throw new SqlError("tooBig", `value ${index} does not fit an INTEGER of 64 bits`);
      return c.sqlite3_bind_int64(at, index, value);
    }
    if (typeof value !== "string" && !(value instanceof Uint8Array))
      throw new SqlError("error", `value ${index} is not null, a number, a bigint, a boolean, a string or a Uint8Array`);
    if (value.length > VALUE_BYTES_MAX) throw new SqlError("tooBig", "string or blob too big");
    if (typeof value === "string" && !value.isWellFormed()) throw new SqlError("error", `value ${index} is not well-formed Unicode`);
    machine.spend(VALUE_BYTE_TICKS * value.length);
    if (typeof value === "string") return c.sqlite3_bind_text(at, index, ...machine.addText(value), 0);
    const copy = c.malloc(value.length + 1);
    machine.bytes.set(value, copy);
    return c.sqlite3_bind_blob(at, index, copy, value.length, 0);
  }

  #column(at: number, index: number): SqlValue {
    const { machine } = this;
    const { exports: c } = machine;
    machine.spend(VALUE_TICKS);
    const type = c.sqlite3_column_type(at, index);
    if (type === TYPES.null) return null;
    if (type === TYPES.real) return c.sqlite3_column_double(at, index);
    if (type === TYPES.integer) {
      const value = c.sqlite3_column_int64(at, index);
      return Number.isSafeInteger(Number(value)) ? Number(value) : value;
    }
    const [from, length] = [c.sqlite3_column_blob(at, index), c.sqlite3_column_bytes(at, index)];
    machine.spend(VALUE_BYTE_TICKS * length);
    return type === TYPES.text ? machine.textAt(from, length) : machine.bytes.slice(from, from + length);
  }
}
