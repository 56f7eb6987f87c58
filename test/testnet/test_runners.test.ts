/** `startTestnet` and `runScenario` under the real Jest and Vitest. Both load the sources as they would load the package: Vitest leaves
 *  them to Node, and Jest runs them in its own context. */

import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { findRuntime, PROJECT_ROOT } from "../../command/runtimes.ts";

t.setTimeout(900_000);

const FOLDER = join(homedir(), ".cache", "sealstone-runners");
const node = findRuntime("node");
const skipWithout = (name: string) =>
  (node === undefined || !existsSync(join(FOLDER, "installed"))) && `${name} is not installed in ${FOLDER}`;
const pathOf = (path: string): string => JSON.stringify(join(PROJECT_ROOT, path));

const APPLICATION = `import { defineApplication, t } from ${pathOf("scripts/entries/engine.ts")};
export const application = defineApplication({
  name: "notes",
  tables: { notes: { key: { owner: t.account }, value: { data: t.bytes(8) } } },
  operations: { write: { data: t.bytes(8) } },
  execute: { write: ({ data }, { sender, tables }) => (tables.notes.put({ owner: sender }, { data }), "ok") },
});`;

const TESTNET = `import { startTestnet } from ${pathOf("scripts/entries/testnet.ts")};
test("each handle ends its own fault", async () => {
  const net = await startTestnet({ validators: 1 });
  try {
    const faults = async () => (await net.status()).faults.map(({ fault }) => fault);
    const slow = await net.inject({ type: "slowDisk", validator: 0, by: "5ms" });
    const full = await net.inject({ type: "diskFull", validator: 0 });
    await slow.end();
    expect(await faults()).toEqual(["diskFull 0"]);
    await full.end();
    const replaced = await net.inject({ type: "clockSkew", validator: 0, by: "1ms" });
    await net.command("clockSkew 0 2ms");
    await replaced.end();
    expect(await faults()).toEqual(["clockSkew 0 2ms"]);
    const paused = await net.inject({ type: "pause", validator: 0 });
    await net.kill(0);
    await paused.end();
    expect((await net.status()).validators[0].state).toBe("killed");
    await expect(startTestnet({ name: net.name })).rejects.toThrow("there is a testnet");
  } finally {
    await net.stop();
  }
}, 400_000);`;

const SCENARIO = `import { createClient } from ${pathOf("client/index.ts")};
import { linearizable, runScenario } from ${pathOf("scripts/entries/testnet.ts")};
import { application } from "./notes.mjs";
test("objects are checked, and so are assertions", async () => {
  let total = 0;
  async function writer({ urls, chainId, account, call, isRunning }) {
    const { notes } = createClient({ urls, chainId, account }).use(application);
    while (isRunning())
      await call("add", { by: 1 }, async () => {
        await notes.write({ data: new Uint8Array(8).fill(total) });
        return new Response(JSON.stringify({ total: [++total] })).json();
      });
  }
  const asserting = ({ call }) => call("check", 7, () => expect(1).toBe(2));
  const counter = linearizable({ init: () => 0, step: (state) => ({ state: state + 1, output: { total: [state + 1] } }) });
  const failure = await runScenario({
    scenario: { version: 1, validators: 1, phases: { faultsMs: "1s" } },
    application: new URL("notes.mjs", import.meta.url),
    clients: [writer, asserting],
    checkers: { counter: (history) => counter(history.filter(({ name }) => name === "add")) },
  }).catch((error) => error);
  if (failure.run === undefined) throw failure;
  const { checks } = failure.run.verdict;
  expect(checks.filter(({ outcome, isRequired }) => outcome === "violated" || isRequired)).toMatchObject([
    { name: "clientCalls", detail: expect.stringContaining("Client 1 failed an assertion in check(7): expect") },
  ]);
  expect(checks.find(({ name }) => name === "history.counter").outcome).toBe("held");
}, 400_000);`;

const FILES = {
  "package.json": '{ "type": "module" }',
  "notes.mjs": APPLICATION,
  "testnet.test.js": TESTNET,
  "scenario.test.js": SCENARIO,
};

function run(cwd: string, args: readonly string[]): Promise<string> {
  const env = { ...process.env, NO_COLOR: "1", SEALSTONE_KEPT: "off" };
  return new Promise((resolve) => {
    execFile(node.executable, args, { cwd, env }, (error, stdout, stderr) => resolve(`${stdout}${stderr}\nexit code ${error?.code ?? 0}`));
  });
}

t.test("CF22, TN53: under Jest, a failed expect is a violation, and all else holds", { skip: skipWithout("Jest") }, async (t) => {
  const config = { transform: { "\\.ts$": "<rootDir>/strip.cjs" }, extensionsToTreatAsEsm: [".ts"], cacheDirectory: "<rootDir>/cache" };
  const directory = t.testdir({
    ...FILES,
    "jest.config.json": JSON.stringify(config),
    "strip.cjs": 'exports.process = (text) => ({ code: require("node:module").stripTypeScriptTypes(text) });',
  });
  const output = await run(directory, ["--experimental-vm-modules", join(FOLDER, "node_modules/jest/bin/jest.js"), "--runInBand"]);
  t.match(output, /Tests: +2 passed, 2 total.*exit code 0$/s);
});

t.test("CF22, TN24: the same on the threads of Vitest, with two testnets at once", { skip: skipWithout("Vitest") }, async (t) => {
  const config = `{ globals: true, pool: "threads", maxWorkers: 3, server: { deps: { external: [/\\.ts$/] } } }`;
  const directory = t.testdir({ ...FILES, "second.test.js": TESTNET, "vitest.config.js": `export default { test: ${config} };` });
  const output = await run(directory, [join(FOLDER, "node_modules/vitest/vitest.mjs"), "run"]);
  t.match(output, /Tests +3 passed \(3\).*exit code 0$/s);
});
