/** Who loads the engine, and what happens without it. */

import { execFile } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { findPeer, PEERS } from "../../command/peers.ts";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { loadSqlite, sqlite } from "../../scripts/entries/sqlite_browser.ts";
import { ALLOWED_FUNCTIONS } from "../../sqlite/allowed.ts";
import { ENGINE_PACKAGE, ENGINE_VERSION } from "../../sqlite/build.ts";
import { readOnlyFile } from "../../types/modules/database.ts";
import { createFolder } from "../applications/folder.ts";
import { alwaysLoadedFrom } from "../support/loaded_files.ts";

t.test("a node, the SDK and sealstone/engine do not import the engine", async (t) => {
  const entries = [
    "scripts/programs/validator_node.ts",
    "node/node.ts",
    "ledger/ledger.ts",
    "client/index.ts",
    "scripts/entries/engine.ts",
  ];
  t.strictSame(
    [...alwaysLoadedFrom(entries)].filter((file) => file.startsWith("sqlite/")),
    [],
  );
});

t.test("QL2: a browser declares a database without the engine, and takes only the pinned build", async (t) => {
  const imports = [...alwaysLoadedFrom(["scripts/entries/sqlite_browser.ts"])].map((file) =>
    readFileSync(join(PROJECT_ROOT, file), "utf8"),
  );
  t.notOk(imports.some((text) => text.includes('from "node:')));
  const connect = () => sqlite("").connect(readOnlyFile({ timeMs: 0, workMax: 1_000, pageOf: () => new Uint8Array(1_024) }));
  t.throws(connect, /first await loadSqlite/);
  const wasm = readFileSync(findPeer(`${ENGINE_PACKAGE}/sqlite3.wasm`));
  await t.rejects(loadSqlite(wasm.with(500_000, wasm[500_000] ^ 1)), /is not sqlite3\.wasm of .* install exactly that version/);
  await loadSqlite(wasm);
  wasm.fill(0);
  t.strictSame(connect().all("SELECT 1 + 1 AS two"), [{ two: 2 }]);
});

t.test("without the package, an application with a database says what to install", { skip: OWN_RUNTIME === "deno" }, async (t) => {
  const { path, write } = createFolder(t);
  for (const part of ["command", "crypto", "sqlite", "storage", "types", "package.json"])
    cpSync(join(PROJECT_ROOT, part), join(path, part), { recursive: true });
  mkdirSync(join(path, "node_modules"));
  for (const name of ["@noble", "@chainsafe", "lru-cache"])
    symlinkSync(join(PROJECT_ROOT, "node_modules", name), join(path, "node_modules", name));
  const program = write("main.js", 'import { findEngine } from "./sqlite/find_engine.ts"; findEngine();');
  await t.rejects(promisify(execFile)(process.execPath, [program], { cwd: path, env: {} }), {
    stderr: /needs @sqlite\.org\/sqlite-wasm 3\.55\.0-build1; run "npm install --save-exact/,
  });
});

t.test("the list of peers and the manual have the engine's version, and the manual lists every allowed function", async (t) => {
  const page = readFileSync(join(PROJECT_ROOT, "docs/reference/sql.md"), "utf8");
  t.equal(PEERS.find(({ name }) => name === ENGINE_PACKAGE).version, ENGINE_VERSION);
  t.match(page, `${ENGINE_PACKAGE}@${ENGINE_VERSION}`);
  const [table] = /(?<=\| Kind \| Functions \|\n).*?\n\n/s.exec(page);
  t.strictSame(table.match(/(?<=`)[^`, ]+(?=`)/g), [...ALLOWED_FUNCTIONS]);
});
