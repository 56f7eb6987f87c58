/** The indexer on a real PostgreSQL: the same rows as in SQLite, kills of both sides, and the queries of the Grafana dashboard. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import { serve } from "@hono/node-server";
import t from "tap";
import { findPeer } from "../../../../command/peers.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/runtimes.ts";
import { chooseFreePorts } from "../../../../testnet/network/ports.ts";
import { withDatabase } from "../../../integrations/indexer/database/open.ts";
import { findPostgres, startPostgres } from "../../../modules/statements/test/postgres_server.ts";
import { CASES, day, expected } from "./database_cases.ts";
import { dumpOf, rowsOf } from "./served_chain.ts";

const programs = findPostgres();
const skip = programs === undefined ? "PostgreSQL is not installed" : findPeer("pg") === undefined && "pg is not installed";
const server = skip ? undefined : await startPostgres(programs);
t.setTimeout(600_000);
t.teardown(() => server?.stop());

const test = (title, run) =>
  t.test(title, { skip, timeout: 300_000 }, (t) =>
    withDatabase({ postgres: server.urlOf() }, "write", async (database) => {
      await database.query("DROP SCHEMA public CASCADE; CREATE SCHEMA public; SET TimeZone = 'Asia/Tokyo'; SET DateStyle = German");
      await run(t, database);
    }),
  );

for (const [title, run] of Object.entries(CASES)) test(title, run);

test("IX2: the command and then the server are killed between the rows and the cursor", async (t, database) => {
  await day.index(database, { untilHeight: 3 });
  const app = day.appWith({ blockAt: (height) => day.blocks.slice(0, -1)[height - 1] });
  const node = serve({ fetch: app.fetch, hostname: "127.0.0.1", port: 0, overrideGlobalObjects: false });
  await once(node, "listening");
  t.teardown(() => node.close());
  const [port] = await chooseFreePorts(1);
  const line = ["index", "--metrics", `${port}`, "--postgres", server.urlOf(), "--node", `http://127.0.0.1:${node.address().port}`];
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", line);
  async function until(child, sql: string) {
    for (; child.exitCode === null; await pause(100)) {
      const [row] = await database.query(sql).catch(() => database.close().then(() => []));
      if (row !== undefined) return row;
    }
    throw new Error("the indexer has ended");
  }
  /** Returns once the indexer has written its rows, and waits to move the cursor. */
  async function startBlocked() {
    await database.query("BEGIN; LOCK progress IN SHARE MODE");
    const child = spawn(command, args, { cwd: PROJECT_ROOT, env: { ...process.env, ...env }, stdio: ["ignore", "ignore", "inherit"] });
    t.teardown(() => child.kill("SIGKILL"));
    return { child, backend: await until(child, "SELECT pid FROM pg_locks WHERE NOT granted AND relation = 'progress'::regclass") };
  }
  const first = await startBlocked();
  first.child.kill("SIGKILL");
  await once(first.child, "exit");
  await database.query("ROLLBACK");
  t.same(await rowsOf(database, "SELECT height, (SELECT count(*) FROM fills) FROM progress"), ["3 0"]);
  const { child, backend } = await startBlocked();
  // The server then ends all its processes, and recovers from its log.
  process.kill(backend.pid, "SIGKILL");
  await until(child, `SELECT 1 FROM progress WHERE height = ${day.blocks.length - 1}`);
  t.same(await dumpOf(database), expected);
  const [alerted] = readFileSync(`${PROJECT_ROOT}/exchange/docs/venue/indexer-alerts.yaml`, "utf8").match(/sealstone_\w+/);
  t.match(await (await fetch(`http://127.0.0.1:${port}/metrics`)).text(), `\n${alerted} 16999992`);
  process.kill(child.pid, "SIGTERM");
  t.same(await once(child, "exit"), [0, null]);
});

test("a wrong password ends it at once, and is not shown", async (t) => {
  const run = withDatabase({ postgres: server.urlOf("books") }, "write", (database) => day.index(database, { onWait: t.fail }));
  await t.rejects(run, /authentication failed for user "\*\*\*"/);
});

test("each query of the dashboard gives the day's figure", async (t, database) => {
  await day.index(database);
  const { panels } = JSON.parse(readFileSync(`${PROJECT_ROOT}/exchange/docs/venue/business-board.json`, "utf8"));
  const values = {};
  for (const { title, targets } of panels) {
    const sql = targets[0].rawSql.replace("$__timeFilter(time)", "time > '2023-01-01'").replace("$__interval_ms", "60000");
    const rows = await database.transaction("read", () => database.query(sql));
    values[title] = (rows.find(({ metric }) => metric?.startsWith("BTC-PERP")) ?? rows[0]).value;
  }
  t.match(values, {
    Volume: /^11876$/,
    Revenue: /^4\.4$/,
    "Open interest": /^8600$/,
    "Insurance funds": /^4757\.28/,
    "Age of the index": /^\d+/,
  });
});
