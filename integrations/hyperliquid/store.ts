/** The gateway's file: the orders (HG7), and beside them nonces, the list of markets and each market's leverage. */

import { SqliteStore } from "../orders/sqlite_store.ts";
import { LIMITS } from "./requests.ts";

/** What the gateway keeps with an order. */
export type Data = Record<never, never>;
export type Store = SqliteStore<Data>;

export const STORE_FILE = "hyperliquid.sqlite";

const SCHEMA = `
  CREATE TABLE IF NOT EXISTS nonces (nonce INTEGER PRIMARY KEY);
  CREATE TABLE IF NOT EXISTS listed (position INTEGER PRIMARY KEY, json TEXT NOT NULL);
  CREATE TABLE IF NOT EXISTS leverages (market INTEGER PRIMARY KEY, leverage INTEGER NOT NULL)`;

/** Throws CommandFailure. */
export const openStore = (directory: string, identity: Readonly<Record<string, string>>): Store =>
  new SqliteStore({ directory, file: STORE_FILE, identity, keptMax: LIMITS.keptOrders, schema: SCHEMA });
