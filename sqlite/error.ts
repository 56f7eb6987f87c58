/** The error of a statement (QL4). */

/** constraint: a UNIQUE, NOT NULL, CHECK, foreign key, column type or RAISE. refused: SQL that a handler may not use. tooBig: a limit on
 *  sizes or nesting. error: any other, such as bad syntax or malformed JSON. */
export type SqlErrorCode = "constraint" | "refused" | "tooBig" | "error";

/** The statement has changed nothing. Its code and message are the same on every node, so a handler may catch it and act on them. */
export class SqlError extends Error {
  override readonly name = "SqlError";
  readonly code: SqlErrorCode;

  constructor(code: SqlErrorCode, message: string) {
    super(message);
    this.code = code;
  }

  /** The simulator replays a handler in another process, which gets a copy of the error. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return value instanceof Error && value.name === "SqlError";
  }
}

/** QL10: refuses a script or an `activate`. `loss` says what it does to `table`. */
export function lossOf(table: string, loss: string): SqlError {
  return new SqlError("refused", `it ${loss}; if that is meant, write sqlite(script, { discards: ["${table}"] })`);
}
