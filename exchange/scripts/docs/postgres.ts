/** `temporary-postgres` in a page's `setup`: runs an empty PostgreSQL until the page ends, and prints its URL. */

import process from "node:process";
import { END_SIGNALS } from "../../../command/run.ts";
import { findPostgres, startPostgres } from "../../modules/statements/test/postgres_server.ts";

const programs = findPostgres();
if (programs === undefined) throw new Error("PostgreSQL is not installed");
// Under root the server runs as another user, who cannot enter the page's own temporary folder.
delete process.env.TMPDIR;
const server = await startPostgres(programs);
for (const signal of END_SIGNALS) process.on(signal, () => void server.stop());
process.stdout.write(`${server.urlOf()}\n`);
