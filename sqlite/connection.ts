/** A handler's `db`. It keeps an image of the engine with the schema read, and one for each prepared statement. An image depends only on
 *  the schema and the statement's text, so it does not matter when a node has made it (QL3). */

import type { KeptTables, PageFile, Sql, SqlInput, SqlRow } from "../types/modules/database.ts";
import { authorizeHandler } from "./allowed.ts";
import { type Engine, type Statement, sharedEngine } from "./engine.ts";
import { SqlError } from "./error.ts";
import type { Image, Outcome } from "./machine.ts";

interface Prepared extends Statement {
  readonly image: Image;
  /** What each use counts before its first instruction. */
  readonly work: number;
}

/** QL5: a statement counts this much, a unit for so many bytes of its image, and a share of its preparation, which is mostly cached. */
const STATEMENT_WORK = 2;
const IMAGE_BYTES_PER_WORK = 16_384;
const PREPARATION_SHARE = 1 / 4;
/** An error captures a stack trace. */
const FAILURE_WORK = 16;

const CACHED_BYTES_MAX = 32 * 2 ** 20;

export function connect(file: PageFile, kept?: KeptTables): Sql {
  let opened: Image | undefined;
  const cache = new Map<string, Prepared>();
  let cachedBytes = 0;

  /** It counts no work, since a node does it once after each start. The script has read the same schema within its own work. */
  function open(engine: Engine): Image {
    const run = { image: engine.unopened, file, workMax: Number.POSITIVE_INFINITY, isSchemaOnly: true };
    const { error } = engine.machine.run(run, () => engine.open());
    if (error !== undefined) throw error;
    return engine.machine.capture();
  }

  function prepare(engine: Engine, sql: string): Prepared {
    if (typeof sql !== "string") throw new SqlError("error", "expected the text of a statement");
    opened ??= open(engine);
    const outcome = engine.machine.run({ image: opened, file, workMax: file.workLeft / PREPARATION_SHARE, isSchemaOnly: true }, () => {
      engine.authorizer = authorizeHandler;
      if (kept !== undefined) engine.keepRows(kept);
      const [statement, second] = engine.statementsOf(sql);
      if (statement === undefined || second !== undefined) throw new SqlError("error", "give exactly one statement");
      return statement;
    });
    if (outcome.error !== undefined) return settle(file, outcome) as never;
    const image = engine.machine.capture();
    const bytes = image.variables.length + image.lastVariables.length + image.heap.length;
    const prepared = { ...outcome.value, image, work: Math.ceil(bytes / IMAGE_BYTES_PER_WORK + outcome.work * PREPARATION_SHARE) };
    cachedBytes += bytes;
    if (cachedBytes > CACHED_BYTES_MAX) {
      cache.clear();
      cachedBytes = bytes;
    }
    cache.set(sql, prepared);
    return prepared;
  }

  function execute<Result>(sql: string, finish: (engine: Engine, statement: Statement) => Result): Result {
    file.charge(STATEMENT_WORK);
    return withEngine(file, (engine) => {
      const statement = cache.get(sql) ?? prepare(engine, sql);
      chargeUpTo(file, statement.work);
      if (!statement.isReadOnly) file.requireWritable();
      engine.authorizer = authorizeHandler;
      const outcome = engine.machine.run({ image: statement.image, file, workMax: file.workLeft }, () => {
        if (kept !== undefined) engine.keepRows(kept);
        return finish(engine, statement);
      });
      const result = settle(file, outcome);
      engine.machine.files.commit(file);
      return result;
    });
  }

  const rowsOf = (sql: string, values: readonly SqlInput[], rowsMax?: number): SqlRow[] =>
    execute(sql, (engine, statement) => engine.step(statement, values, rowsMax));
  return {
    all: <Row>(sql: string, ...values: readonly SqlInput[]) => rowsOf(sql, values) as Row[],
    get: <Row>(sql: string, ...values: readonly SqlInput[]) => rowsOf(sql, values, 1)[0] as Row | undefined,
    run: (sql, ...values) =>
      execute(sql, (engine, statement) => {
        engine.step(statement, values, 0);
        return engine.changes;
      }),
  };
}

/** Charges a run's work, and then returns its value or throws its error. */
export function settle<Value>(file: PageFile, outcome: Outcome<Value>): Value {
  chargeUpTo(file, outcome.work + (outcome.error === undefined ? 0 : FAILURE_WORK));
  if (outcome.error !== undefined) throw outcome.error;
  return outcome.value;
}

/** A charge that fails counts nothing. So too much work first takes all that is left, wherever the run has stopped. */
function chargeUpTo(file: PageFile, work: number): void {
  const { workLeft } = file;
  if (work > workLeft) file.charge(workLeft);
  file.charge(work);
}

/** QL7: an engine that does not start is a failure of this host, and so is the RangeError with which V8 reports a lack of stack or
 *  memory. Other nodes go on, so no handler may catch them. */
export function withEngine<Result>(file: PageFile, body: (engine: Engine) => Result): Result {
  let engine: Engine | undefined;
  try {
    engine = sharedEngine();
    return body(engine);
  } catch (error) {
    if (engine === undefined || error instanceof RangeError) file.halt(error);
    throw error;
  }
}
