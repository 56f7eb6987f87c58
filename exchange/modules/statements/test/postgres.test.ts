/** Views on a real PostgreSQL server. `.ci/run` installs it and pg. */

import t from "tap";
import { findPeer } from "../../../../command/peers.ts";
import { loadLibrary } from "../commands/books/libraries.ts";
import { readBook } from "../commands/books/read_book.ts";
import { EUR, partyOf } from "./books.ts";
import { findPostgres, startPostgres } from "./postgres_server.ts";

t.setTimeout(120_000);

const programs = findPostgres();
const skip = (programs === undefined && "PostgreSQL is not installed") || (findPeer("pg") === undefined && "pg is not installed");

t.test("BR15: a PostgreSQL view", { skip, timeout: 120_000 }, async (t) => {
  const server = await startPostgres(programs);
  const { Client } = loadLibrary("pg");
  const [writer, slowWriter] = [0, 1].map(() => new Client({ connectionString: server.urlOf() }));
  t.teardown(async () => {
    await Promise.all([writer.end(), slowWriter.end()]);
    await server.stop();
  });
  await Promise.all([writer.connect(), slowWriter.connect()]);
  const read = (view, flags = {}) => readBook(`pg:${view}`, { asset: EUR, database: server.urlOf(), ...flags });
  await writer.query(`
    ALTER DATABASE postgres SET DateStyle = 'SQL, DMY'; ALTER DATABASE postgres SET TimeZone = 'Asia/Kolkata';
    CREATE TABLE payments (id serial, booked_at timestamptz DEFAULT '2026-01-05 10:00Z', amount numeric, reference bigint, counterparty bytea);
    INSERT INTO payments (amount, reference, counterparty)
      VALUES (-90071992547409931.01, 9007199254740991, decode('${partyOf(1)}', 'hex')), (1.500, NULL, NULL);
    CREATE SCHEMA "Books"; CREATE VIEW "Books"."open""; DROP TABLE payments; --" AS SELECT * FROM payments ORDER BY id`);

  await t.test("BR29: names are identifiers, and figures are exact whatever the server's settings", async (t) => {
    t.hasStrict((await read('Books.open"; DROP TABLE payments; --')).entries, [
      { id: "1", timeMs: Date.UTC(2026, 0, 5, 10), amount: -9_007_199_254_740_993_101n, reference: 2 ** 53 - 1, counterparty: partyOf(1) },
      { id: "2", amount: 150n, reference: undefined, counterparty: undefined },
    ]);
    t.match(await read("payments; DROP TABLE payments"), { status: "unknown", reason: /does not exist/ });
    await writer.query(`CREATE VIEW odd AS SELECT date '2026-01-05' AS "da""y", 1.25::float8 AS net`);
    t.match(await read("odd"), { reason: /--columns time=NAME/ });
    t.hasStrict((await read("odd", { columns: 'time=da"y,amount=net' })).entries, [{ amount: 125n, isWholeDay: true }]);
  });

  await t.test("BR91: columns without a role are looked at, and money has no currency of its own", async (t) => {
    await writer.query(`CREATE VIEW sides AS SELECT now() AS time, 2.5::money AS amount, 'D' AS side;
      CREATE VIEW kinds AS SELECT now() AS time, 1 AS amount, 'debit' AS kind`);
    t.hasStrict((await read("sides")).entries, [{ amount: -250n }]);
    t.match(await read("kinds"), { reason: /"kind" .* may give the direction/ });
    t.hasStrict(await read("payments"), { currencyDoubt: undefined, entries: [{ doubt: undefined }, { doubt: undefined }] });
  });

  await t.test("BR15: a row that commits out of order is in the next snapshot", async (t) => {
    await slowWriter.query("BEGIN; INSERT INTO payments (amount) VALUES (3)");
    await writer.query("INSERT INTO payments (amount) VALUES (4)");
    const idsOf = ({ entries }) => entries.map(({ id }) => id).sort();
    t.same(idsOf(await read("payments")), ["1", "2", "4"]);
    await slowWriter.query("COMMIT");
    t.same(idsOf(await read("payments")), ["1", "2", "3", "4"]);
  });

  await t.test("BR15: all rows come from one transaction, which is repeatable-read and cannot write", async (t) => {
    await writer.query(`
      CREATE VIEW settings AS SELECT now() AS time, n AS amount, current_setting('transaction_isolation') AS memo FROM generate_series(1, 20000) n;
      CREATE VIEW writing AS SELECT now() AS time, nextval('payments_id_seq') AS amount`);
    const { entries, cutOffMs } = await read("settings");
    t.equal(entries.length, 20_000);
    t.ok(entries.every(({ text, timeMs }) => text === "repeatable read" && Math.abs(timeMs - cutOffMs) <= 1));
    t.match(await read("writing"), { status: "unknown", reason: /read-only transaction/ });
  });

  await t.test("BR16 BR29: a bad row, a lost connection and a wrong password make the book unknown", async (t) => {
    await writer.query("INSERT INTO payments (id, amount) VALUES (99, NULL)");
    t.match(await read("payments"), { status: "unknown", reason: /the row with id 99: "" is no amount/ });
    await writer.query("CREATE VIEW ending AS SELECT now() AS time, pg_terminate_backend(pg_backend_pid())::int AS amount");
    t.match(await read("ending"), { status: "unknown", reason: /^PostgreSQL: / });
    // The server's message names the user, who here has the password's text.
    const refused = await read("payments", { database: server.urlOf("books") });
    t.same(refused, { status: "unknown", name: "pg:payments", reason: 'PostgreSQL: password authentication failed for user "***"' });
  });
});
