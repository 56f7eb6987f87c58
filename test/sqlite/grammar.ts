/** Draws schemas and statements that cover every allowed function and clause, and some that are refused. The same seed gives the same
 *  text and values on every runtime. */

import { FUNCTIONS } from "../../sqlite/allowed.ts";
import { createPrng } from "../support/prng.ts";

const TABLES = ["t0", "t1", "t2"];
const COLUMNS = ["id", "a", "b", "c"];
const CONFLICTS = ["", "", "OR IGNORE", "OR REPLACE", "OR FAIL", "OR ABORT", "OR ROLLBACK"];
const OPERATORS = "+ - * / % || & | << >> < <= = <> >= AND OR IS LIKE GLOB".split(" ").concat("IS NOT", "IS DISTINCT FROM", "NOT LIKE");
const JOINS = [",", "JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN", "CROSS JOIN"];
const FRAMES = ["", "ROWS 2 PRECEDING", "GROUPS BETWEEN 1 PRECEDING AND 1 FOLLOWING EXCLUDE TIES", "RANGE UNBOUNDED PRECEDING"];
const TIMES = [
  "'now'",
  "'2024-02-29 12:00:00.5'",
  "2460000.25",
  "1700000000, 'unixepoch'",
  "'now', '+1 month', 'weekday 3'",
  "'now', 'subsec'",
];

/** The arguments of the functions that do not take one value: x is any, n a small number, j JSON, p a path, t a time, and f a fraction. */
const ARGUMENTS = Object.fromEntries(
  Object.entries({
    "": "pi current_date current_time current_timestamp cume_dist dense_rank percent_rank rank row_number",
    xx: "coalesce concat glob ifnull instr like ltrim max min nullif rtrim trim atan2 log mod pow power string_agg",
    xxx: "concat_ws if iif replace",
    xn: "round substr lag lead nth_value",
    xnn: "substring",
    n: "char zeroblob ntile median",
    xf: "likelihood",
    nf: "percentile percentile_cont percentile_disc",
    "%xx": "format printf",
    t: "date datetime julianday time unixepoch",
    $t: "strftime",
    dd: "timediff",
    j: "json json_array_length json_error_position json_pretty json_type json_valid",
    jp: "-> ->> json_extract json_remove",
    jpn: "json_insert json_replace json_set",
    jj: "json_patch",
    kn: "json_array json_object json_group_object",
  }).flatMap(([kinds, names]) => names.split(" ").map((name) => [name, kinds])),
);
const AGGREGATES = [...FUNCTIONS.aggregate, "min", "max", "json_group_array", "json_group_object"];
const SCALARS = [...FUNCTIONS.scalar, ...FUNCTIONS.time, ...FUNCTIONS.math, ...FUNCTIONS.json].filter(
  (name) => !name.startsWith("json_group"),
);

const OTHERS = [
  "SELECT random()",
  "SELECT total_changes(), last_insert_rowid()",
  "SELECT datetime('now', 'localtime')",
  "SELECT * FROM sqlite_stmt",
  "SELECT * FROM pragma_page_count",
  "SELECT * FROM sqlite_schema",
  "SELECT * FROM sqlite_sequence",
  "EXPLAIN QUERY PLAN SELECT * FROM v0",
  "EXPLAIN SELECT * FROM t1 WHERE a = 1",
  // SQLite names the later of these columns at random.
  "SELECT * FROM (SELECT 1 AS a, 2 AS a, 3 AS a, 4 AS a, 5 AS a, 6 AS a, 7 AS a)",
  "BEGIN",
  "VACUUM",
  "PRAGMA cache_size",
  "DROP TABLE t0",
  "SELEC 1",
  "SELECT * FROM nowhere",
  "SELECT * FROM (SELECT random())",
  "INSERT INTO log (line) VALUES (datetime())",
  "INSERT INTO v0 (id, a) VALUES (1, 2)",
  "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n",
  "SELECT json(printf('%.*c', 900, '[') || printf('%.*c', 900, ']'))",
  "SELECT length(zeroblob(2000000))",
];

export function schemaOf(seed: number): string {
  const { below } = createPrng(seed);
  const pick = (...items) => items[below(items.length)];
  const tableOf = (name, at) => {
    const isStrict = below(4) === 0;
    const type = () => (isStrict ? "ANY" : pick("", "INTEGER", "TEXT", "REAL", "BLOB", "NUMERIC"));
    const collation = () => pick("", "", "COLLATE NOCASE", "COLLATE RTRIM");
    const [key, options] = pick(
      ["INTEGER PRIMARY KEY", []],
      ["INTEGER PRIMARY KEY AUTOINCREMENT", []],
      [`${type()} PRIMARY KEY`, ["WITHOUT ROWID"]],
    );
    const action = () => pick("CASCADE", "SET NULL", "RESTRICT", "NO ACTION");
    const parent = `REFERENCES t0 ON DELETE ${action()} ON UPDATE ${action()} ${pick("", "DEFERRABLE INITIALLY DEFERRED")}`;
    return `CREATE TABLE ${name} (id ${key}, a ${type()} ${collation()} ${pick("", "", "UNIQUE", "NOT NULL DEFAULT 7")},
      b ${type()} ${pick("", "CHECK (b IS NOT 13)", "DEFAULT CURRENT_TIMESTAMP", "DEFAULT (1 + 1)")}, c ${type()} ${at === 1 ? parent : collation()},
      g ${type()} AS (length(a) * 1.5) ${pick("STORED", "VIRTUAL")}) ${[...options, ...(isStrict ? ["STRICT"] : [])].join(", ")};
      CREATE INDEX ${name}_by ON ${name} (${pick("b", "b DESC, a", "lower(b)", "g, c")}) ${pick("", "", "WHERE c IS NOT NULL")};
      CREATE TRIGGER ${name}_on ${pick("BEFORE", "AFTER")} ${pick("INSERT", "UPDATE", "UPDATE OF b")} ON ${name} WHEN new.b < 5 BEGIN ${pick(
        "INSERT INTO log (line) VALUES (new.a)",
        "SELECT raise(ABORT, 'no ' || new.b) WHERE new.b = 3",
        "SELECT raise(IGNORE) WHERE new.b = 2",
        "SELECT raise(FAIL, 'failed') WHERE new.b = 4",
        "UPDATE t2 SET b = b + 0.1 WHERE id = new.id",
      )}; END;`;
  };
  return `${TABLES.map(tableOf).join("\n")}
    CREATE VIEW v0 AS SELECT t0.id, t0.a, t2.b, t2.c FROM t0 LEFT JOIN t2 USING (id);
    CREATE TRIGGER v0_on INSTEAD OF INSERT ON v0 BEGIN INSERT INTO log (line) VALUES (new.a); END;
    ALTER TABLE t2 ADD CONSTRAINT other CHECK (a IS NOT 14);
    ${pick("", "ALTER TABLE t2 DROP CONSTRAINT other;", "ALTER TABLE t1 ALTER b SET NOT NULL;", "ALTER TABLE t2 ALTER a DROP NOT NULL;")}
    CREATE TABLE log (id INTEGER PRIMARY KEY, line);
    INSERT INTO log VALUES (9223372036854775807, 'from now on SQLite draws row ids at random')`;
}

/** `functions` are those that the statement calls. Every fourth one has the text of an earlier one, so that the cache is used. */
export function statementOf(seed: number): { sql: string; values: unknown[]; functions: string[] } {
  const random = createPrng(seed);
  const { below } = random.below(4) === 0 ? createPrng(random.below(64)) : random;
  const pick = (items) => items[below(items.length)];
  const one = (...makers) => pick(makers)();
  const maybe = (make, odds = 2) => (below(odds) === 0 ? make() : "");
  const values = [];
  const functions = [];
  const bound = (value) => `?${values.push(value)}`;
  const small = () => bound(random.below(40));
  const value = () => bound(drawValue(random));
  const json = () =>
    one(
      () => `'{"a":[1,2.5,{"b":null}],"c":"é"}'`,
      () => `json_array(${small()}, 'x')`,
      () => `json_object('a', ${small()})`,
    );

  function call(name, depth, columns) {
    functions.push(name);
    const makers = {
      x: () => expression(depth - 1, columns),
      n: () => `1 + ${small()}`,
      f: () => "0.25",
      j: json,
      p: () => pick(["'$.a'", "'$[0]'", "'$.a[#-1]'", "'$.z.y'"]),
      k: () => "'k'",
      t: () => pick(TIMES),
      d: () => pick(TIMES.slice(0, 3)),
      "%": () => pick(["'%d %s'", "'%.3f %q'", "'%!.17g %x'", "'%10.4s %,d'"]),
      $: () => "'%Y %j %f %s %W'",
    };
    const given = [...(ARGUMENTS[name] ?? "x")].map((kind) => makers[kind]());
    if (name.startsWith("current_")) return name;
    return name.startsWith("->") ? `(${given[0]} ${name} ${given[1]})` : `${name}(${given.join(", ")})`;
  }

  function expression(depth, columns = COLUMNS) {
    if (depth <= 0) return columns.length > 0 && below(2) === 0 ? pick(columns) : value();
    const inner = () => expression(depth - 1 - below(2), columns);
    const scalar = () => call(pick(SCALARS), depth, columns);
    return one(
      scalar,
      scalar,
      scalar,
      scalar,
      () => `(${inner()} ${pick(OPERATORS)} ${inner()})`,
      () => `(${pick(["NOT", "-", "~"])} ${inner()})`,
      () => `CAST(${inner()} AS ${pick(["INTEGER", "REAL", "TEXT", "BLOB", "NUMERIC"])})`,
      () => `CASE WHEN ${inner()} THEN ${inner()} ELSE ${inner()} END`,
      () =>
        `(${inner()} ${one(
          () => `BETWEEN ${inner()} AND ${inner()}`,
          () => `IN (${inner()}, 1, 'a', 2.5)`,
          () => "COLLATE NOCASE",
          () => "ISNULL",
          () => "LIKE 'a!%%' ESCAPE '!'",
        )})`,
      () =>
        one(
          () => `(${inner()} IN (SELECT a FROM ${pick(TABLES)}))`,
          () => `EXISTS (SELECT 1 FROM ${pick(TABLES)} WHERE ${condition()})`,
          () => `(SELECT b FROM ${pick(TABLES)} LIMIT 1)`,
        ),
    );
  }

  const condition = () =>
    one(
      () => `id = ${small()}`,
      () => `id = ${small()}`,
      () => `b > ${value()}`,
      () => `(a, b) < (${value()}, ${value()})`,
      () => `a = ${value()} OR b = ${small()}`,
      () => expression(2),
    );
  const source = () =>
    one(
      () => pick(TABLES),
      () => pick(TABLES),
      () => "v0",
      () =>
        `(SELECT x.id, x.a, y.b, y.c FROM ${pick(TABLES)} x ${pick(JOINS)} ${pick(TABLES)} y ON x.${pick(COLUMNS)} = y.${pick(COLUMNS)})`,
      () =>
        `(SELECT id, key AS a, atom AS b, fullkey AS c FROM ${pick(["json_each", "json_tree", "jsonb_each", "jsonb_tree"])}(${json()}))`,
      () => `(SELECT id, a, b, c FROM t0 ${pick(["UNION", "UNION ALL", "INTERSECT", "EXCEPT"])} SELECT id, a, b, c FROM ${pick(TABLES)})`,
      () =>
        `(WITH RECURSIVE n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < ${small()}) SELECT i AS id, i * 1.1 AS a, i % 7 AS b, NULL AS c FROM n)`,
      () => `(WITH m AS ${pick(["", "NOT "])}MATERIALIZED (SELECT * FROM ${pick(TABLES)}) SELECT id, a, b, c FROM m NATURAL JOIN m)`,
    );
  const where = () => maybe(() => ` WHERE ${condition()}`);
  const tail = () =>
    `${maybe(() => ` ORDER BY ${pick([1, 2])} ${pick(["", "DESC", "NULLS LAST"])}`)} LIMIT ${1 + below(12)}${maybe(() => " OFFSET 1", 4)}`;
  const aggregate = () => `${call(pick(AGGREGATES), 1, COLUMNS)}${maybe(() => ` FILTER (WHERE ${expression(1)})`, 4)}`;
  const select = () =>
    one(
      () => `SELECT ${expression(2, [])} AS x, ${expression(2, [])} AS y`,
      () => `SELECT ${maybe(() => "DISTINCT ", 4)}${expression(2)} AS x, ${expression(1)} AS y FROM ${source()}${where()}${tail()}`,
      () =>
        `SELECT ${aggregate()} AS x, group_concat(DISTINCT b ORDER BY b DESC) AS y FROM ${source()}${where()}${maybe(() => ` GROUP BY ${pick(COLUMNS)} HAVING count(*) > 0`)}${tail()}`,
      () =>
        `SELECT ${one(aggregate, () => call(pick(FUNCTIONS.window), 1, COLUMNS))} OVER w AS x, id AS y FROM ${source()} WINDOW w AS (${maybe(() => "PARTITION BY c")} ORDER BY b ${pick(FRAMES)})${tail()}`,
    );
  const returning = () => maybe(() => ` RETURNING id, g, ${expression(1)} AS x`, 3);
  const row = () => `(${one(small, small, () => "NULL")}, ${expression(below(3), [])}, ${one(small, value)}, ${one(small, () => "NULL")})`;
  const upsert = () =>
    pick(["", "", " ON CONFLICT DO NOTHING", " ON CONFLICT (id) DO UPDATE SET b = excluded.b, a = a || 'x' WHERE b IS NOT 1"]);
  const insert = () =>
    `INSERT ${pick(CONFLICTS)} INTO ${pick(TABLES)} (id, a, b, c) VALUES ${row()}${maybe(() => `, ${row()}, ${row()}`)}${upsert()}${returning()}`;
  const sql = one(
    insert,
    insert,
    insert,
    () =>
      `${pick(["REPLACE", "INSERT OR IGNORE", "INSERT OR FAIL"])} INTO ${pick(TABLES)} (id, a, b) SELECT ${small()}, x, y FROM (${select()})`,
    () => `INSERT INTO log (line) SELECT x FROM (${select()}) LIMIT 2`,
    () =>
      `UPDATE ${pick(CONFLICTS)} ${pick(TABLES)} SET ${pick(COLUMNS)} = ${one(small, () => expression(2))} WHERE ${condition()}${returning()}`,
    () => `UPDATE ${pick(TABLES)} SET (a, b) = (x, y) FROM (${select()}) WHERE id = ${small()}`,
    () => `DELETE FROM ${pick(TABLES)} WHERE ${condition()}${returning()}`,
    select,
    select,
    select,
    () =>
      one(
        () => pick(OTHERS),
        () => pick(OTHERS),
        () => `DELETE FROM log WHERE id % 40 = ${small()}`,
        () => `INSERT INTO ${pick(TABLES)} DEFAULT VALUES`,
      ),
  );
  return { sql, values, functions };
}

const EDGES = [
  null,
  0,
  -1,
  0.1,
  -0,
  1e308,
  5e-324,
  2 ** 53,
  -(2n ** 63n),
  2n ** 63n - 1n,
  Infinity,
  true,
  "",
  "a\0b",
  "É",
  "é ",
  "\ud800",
  "\ufeffa",
  "1e3",
  "%a_",
  "\\u00e9",
  "c3a9",
];

function drawValue({ below, real, bytes }) {
  const kind = below(10);
  if (kind < 3) return EDGES[below(EDGES.length)];
  if (kind < 6) return kind === 5 ? (real() - 0.5) * 1_000 : below(40);
  if (kind === 6) return bytes(below(8) === 0 ? below(3_000) : below(12));
  return `w${below(1_000)} `.repeat(kind === 7 ? below(400) : 1 + below(3));
}
