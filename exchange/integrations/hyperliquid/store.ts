/** The gateway's file: the orders (HG7) with their replaced versions, and beside them nonces, the list of markets and each market's leverage. */

import { SqliteStore } from "../orders/sqlite_store.ts";
import { LIMITS } from "./requests.ts";

/** What the gateway keeps with an order. It is empty until a change gives the order a new `oid` (HG18). */
export interface Data {
  readonly oid?: number;
  /** When that change was executed, and what the order had traded by then. */
  readonly since?: Readonly<Record<"timeMs" | "filledLots", number>>;
}

export type Store = SqliteStore<Data>;

export const STORE_FILE = "hyperliquid.sqlite";

const SCHEMA = `
  CREATE TABLE IF NOT EXISTS nonces (nonce INTEGER PRIMARY KEY);
  CREATE TABLE IF NOT EXISTS listed (position INTEGER PRIMARY KEY, json TEXT NOT NULL);
  CREATE TABLE IF NOT EXISTS replaced (position INTEGER PRIMARY KEY, oid INTEGER NOT NULL UNIQUE, nextOid INTEGER NOT NULL UNIQUE,
    orderId INTEGER NOT NULL, endMs INTEGER NOT NULL, json TEXT NOT NULL);
  CREATE INDEX IF NOT EXISTS replacedByOrder ON replaced (orderId, endMs);
  CREATE TABLE IF NOT EXISTS leverages (market INTEGER PRIMARY KEY, leverage INTEGER NOT NULL)`;

/** Throws CommandFailure. */
export const openStore = (directory: string, identity: Readonly<Record<string, string>>): Store =>
  new SqliteStore({ directory, file: STORE_FILE, identity, keptMax: LIMITS.keptOrders, schema: SCHEMA });
