/** The orders of a gateway in one SQLite file, which can hold the gateway's own tables too. This is the only file of the layer that does
 *  not run in a browser. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync, type SQLInputValue, type StatementSync } from "node:sqlite";
import { setImmediate as nextTurn } from "node:timers/promises";
import { CommandFailure, messageOf, usageFailure } from "../../../command/failure.ts";
import { firstOfSeries } from "./ids.ts";
import { isLive, type Order } from "./order.ts";
import type { Counters, OrderStore } from "./store.ts";

export interface SqliteOptions<Data> {
  readonly directory: string;
  readonly file: string;
  /** What the file belongs to, such as the chain and the keys. It refuses to open for anything else. */
  readonly identity: Readonly<Record<string, string>>;
  /** How many client ids, and how many ids of the chain, are kept. */
  readonly keptMax: number;
  /** Statements that create the gateway's own tables unless they exist. */
  readonly schema?: string;
  /** Converts the JSON of an order in a file of format 1. */
  readonly upgrade?: (json: string) => Order<Data>;
}

const FORMAT = "2";
const SCHEMA = `
  CREATE TABLE IF NOT EXISTS settings (name TEXT PRIMARY KEY, value TEXT NOT NULL);
  CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, isLive INTEGER NOT NULL, json TEXT NOT NULL);
  CREATE TABLE IF NOT EXISTS names (position INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, orderId INTEGER NOT NULL);
  CREATE INDEX IF NOT EXISTS namesByOrder ON names (orderId);
  CREATE TRIGGER IF NOT EXISTS forgetOrder AFTER DELETE ON names BEGIN
    DELETE FROM orders WHERE id = old.orderId AND NOT isLive AND NOT EXISTS (SELECT 1 FROM names WHERE orderId = old.orderId);
  END;
  CREATE TABLE IF NOT EXISTS chainIds (position INTEGER PRIMARY KEY, chainId INTEGER NOT NULL UNIQUE, orderId INTEGER NOT NULL);`;

export class SqliteStore<Data, Own extends Counters = Counters> implements OrderStore<Data> {
  readonly counters: Own;
  readonly #database: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();
  readonly #keptMax: number;
  #isWriting = false;
  #committing: Promise<void> | undefined;
  /** Why nothing more is written. */
  #failure: { readonly error: unknown } | undefined;

  /** Throws CommandFailure. */
  constructor(options: SqliteOptions<Data>) {
    this.#database = openDatabase(options);
    this.#keptMax = options.keptMax;
    try {
      this.counters = this.write(() => this.#load(options));
      this.commit();
    } catch (error) {
      this.close();
      throw error;
    }
  }

  write<T>(change: () => T): T {
    if (this.#failure !== undefined) throw this.#failure.error;
    try {
      if (!this.#isWriting) this.run("BEGIN");
      this.#isWriting = true;
      return change();
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
  }

  committed(): Promise<void> {
    this.#committing ??= nextTurn().then(() => {
      this.#committing = undefined;
      this.commit();
    });
    return this.#committing;
  }

  /** Returns once all that was written is on disk. It does not sync if nothing has changed. */
  commit(): void {
    this.write(() => {
      const counters = JSON.stringify(this.counters);
      this.run("UPDATE settings SET value = ? WHERE name = 'counters' AND value != ?", counters, counters);
      this.run("COMMIT");
      this.#isWriting = false;
    });
  }

  nextId(): number {
    return ++this.counters.lastId;
  }

  liveOrders(): readonly Order<Data>[] {
    return this.#orders("WHERE isLive ORDER BY id");
  }

  /** The newest first. */
  latestOrders(count: number): readonly Order<Data>[] {
    return this.#orders("ORDER BY id DESC LIMIT ?", count);
  }

  order(id: number): Order<Data> | undefined {
    return this.#orders("WHERE id = ?", id)[0];
  }

  orderNamed(clientId: string): Order<Data> | undefined {
    return this.#orders("WHERE id = (SELECT orderId FROM names WHERE name = ?)", clientId)[0];
  }

  orderOfChainId(chainId: number): Order<Data> | undefined {
    return this.#orders("WHERE id = (SELECT orderId FROM chainIds WHERE chainId = ?)", chainId)[0];
  }

  saveOrder(order: Order<Data>): void {
    this.run("INSERT OR REPLACE INTO orders VALUES (?, ?, ?)", order.id, Number(isLive(order)), JSON.stringify(order));
    if (isLive(order)) return;
    // An order is forgotten with its last name, so one that has none, or has outlived its names, needs one.
    if (order.clientId !== undefined) this.name(order.clientId, order);
    if (this.all("SELECT 1 FROM names WHERE orderId = ? LIMIT 1", order.id).length === 0) this.name(unnamed(order.id), order);
  }

  name(clientId: string, { id }: Pick<Order<Data>, "id">): void {
    this.run("INSERT OR IGNORE INTO names VALUES (?, ?, ?)", this.nextNamePosition(), clientId, id);
    this.run("DELETE FROM names WHERE position <= (SELECT max(position) FROM names) - ?", this.#keptMax);
  }

  /** Frees a client id. Its order can still be found by its id. */
  forgetName(clientId: string): void {
    this.write(() => this.run("UPDATE names SET name = char(1) || 'at ' || position WHERE name = ?", clientId));
  }

  noteChainId(chainId: number, { id }: Order<Data>): void {
    this.run("INSERT OR REPLACE INTO chainIds (chainId, orderId) VALUES (?, ?)", chainId, id);
    this.run("DELETE FROM chainIds WHERE position <= (SELECT max(position) FROM chainIds) - ?", this.#keptMax);
  }

  all<Row>(sql: string, ...values: SQLInputValue[]): readonly Row[] {
    return this.#prepared(sql).all(...values) as Row[];
  }

  /** Call it within `write`. */
  run(sql: string, ...values: SQLInputValue[]): void {
    this.#prepared(sql).run(...values);
  }

  /** Drops what is not committed. */
  close(): void {
    this.#failure ??= { error: new Error("the store is closed") };
    this.#database.close();
  }

  protected nextNamePosition(): number {
    return (this.all<{ last: number | null }>("SELECT max(position) AS last FROM names")[0]?.last ?? 0) + 1;
  }

  #load({ directory, identity, upgrade }: SqliteOptions<Data>): Own {
    if (upgrade !== undefined && this.#setting("format", FORMAT) === "1") {
      for (const { id, json } of this.all<{ id: number; json: string }>("SELECT id, json FROM orders"))
        this.run("UPDATE orders SET json = ? WHERE id = ?", JSON.stringify(upgrade(json)), id);
      this.run("UPDATE settings SET value = ? WHERE name = 'format'", FORMAT);
    }
    for (const [name, value] of Object.entries({ format: FORMAT, ...identity })) {
      const stored = this.#setting(name, value);
      if (stored !== value)
        throw usageFailure(`${directory} belongs to another session: its ${name} is ${stored}, not ${value}; choose another --data`);
    }
    return JSON.parse(this.#setting("counters", JSON.stringify({ height: 0, lastId: firstOfSeries() }))) as Own;
  }

  /** The stored value, which is `first` in a new file. */
  #setting(name: string, first: string): string {
    this.run("INSERT OR IGNORE INTO settings VALUES (?, ?)", name, first);
    return this.all<{ value: string }>("SELECT value FROM settings WHERE name = ?", name)[0]?.value ?? first;
  }

  #orders(clauses: string, ...values: SQLInputValue[]): Order<Data>[] {
    return this.all<{ json: string }>(`SELECT json FROM orders ${clauses}`, ...values).map(({ json }) => JSON.parse(json) as Order<Data>);
  }

  #prepared(sql: string): StatementSync {
    const statement = this.#statements.get(sql) ?? this.#database.prepare(sql);
    this.#statements.set(sql, statement);
    return statement;
  }
}

/** No client id has the character 1, which separates the fields of FIX. */
const unnamed = (id: number): string => `\u0001${id}`;

/** The exclusive lock keeps a second gateway out, and ends with the process. */
function openDatabase({ directory, file, schema = "" }: Pick<SqliteOptions<unknown>, "directory" | "file" | "schema">): DatabaseSync {
  let database: DatabaseSync | undefined;
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    database = new DatabaseSync(join(directory, file));
    database.exec(`PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON;
      BEGIN EXCLUSIVE; ${SCHEMA} ${schema}; COMMIT;`);
    return database;
  } catch (cause) {
    database?.close();
    const why = /locked/.test(messageOf(cause)) ? "another gateway uses it; stop that one, or choose another --data" : messageOf(cause);
    throw new CommandFailure("environment", `${directory} cannot be opened: ${why}`, { cause });
  }
}
