/** Opens the database that a command's options name. */

import process from "node:process";
import { usageFailure } from "../../../../command/failure.ts";
import { readTextFile } from "../../../../node/config/text_file.ts";
import type { Database } from "./database.ts";
import { openPostgres } from "./postgres.ts";
import { openSqlite } from "./sqlite.ts";

export interface DatabaseChoice {
  readonly postgres?: string | undefined;
  readonly postgresFile?: string | undefined;
  readonly sqlite?: string | undefined;
}

/** Closes it when `work` has ended. Throws CommandFailure. */
export async function withDatabase<Result>(
  { postgres, postgresFile, sqlite }: DatabaseChoice,
  access: "read" | "write",
  work: (database: Database) => Promise<Result>,
): Promise<Result> {
  if ([postgres, postgresFile, sqlite].filter((given) => given !== undefined).length > 1)
    throw usageFailure("name one database: by --postgres, --postgres-file or --sqlite");
  const fallback = (sqlite === undefined && process.env.SEALSTONE_POSTGRES) || undefined;
  const url = postgresFile === undefined ? (postgres ?? fallback) : (await readTextFile(postgresFile, "--postgres-file")).trim();
  if (url === "" && postgresFile !== undefined) throw usageFailure(`${postgresFile} is empty. Write the URL of PostgreSQL into it`);
  if (sqlite === "") throw usageFailure("--sqlite needs the name of a file");
  const database = url === undefined ? openSqlite(sqlite ?? "index.sqlite", access) : openPostgres(url, access);
  try {
    return await work(database);
  } finally {
    await database.close();
  }
}
