/** The store, the network and the launcher of `sealstone init --replica`. The launcher's processes are real, and their nodes and stores are stubs. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, existsSync, readFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { createClient, testnetAccount } from "../../client/index.ts";
import { findRuntime } from "../../command/runtimes.ts";
import { openMachine, serve } from "../../examples/kv_store.ts";
import { readGenesis } from "../../node/config/genesis_file.ts";
import { createReplicaNetwork } from "../../scripts/entries/node.ts";
import { createFolder } from "./folder.ts";

t.setTimeout(300_000);

/** A node takes a while to stop, and then leaves a file. The replica on the port `TAKEN` cannot listen, and that on `DIVERGED` diverges. */
const STUBS = `import { writeFileSync } from "node:fs";
import { setTimeout as wait } from "node:timers/promises";
if (process.argv.length === 2) throw new Error("the launcher has loaded Sealstone");
export async function createReplicaNetwork() {
  throw new Error("ENOSPC");
}
export async function startNode({ config, resumeSigning }) {
  if (resumeSigning) writeFileSync(config + ".resumed", "");
  const { promise: ended, resolve } = Promise.withResolvers();
  const timer = setInterval(() => undefined, 1_000);
  let isAsked = false;
  process.prependOnceListener("SIGTERM", () => (isAsked = true));
  async function stop() {
    if (!isAsked) writeFileSync(config + ".unasked", "");
    await wait(300);
    clearInterval(timer);
    resolve({ exitCode: 0 }, writeFileSync(config + ".stopped", ""));
  }
  return { ended, stop, [Symbol.asyncDispose]: stop };
}
export async function serve({ port }) {
  if (port === Number(process.env.TAKEN)) throw new Error("EADDRINUSE");
  const { promise: ended, resolve, reject } = Promise.withResolvers();
  if (port === Number(process.env.DIVERGED)) reject(Object.assign(new Error("differs"), { reason: "diverged" }));
  return { url: "", ended, stop: async () => resolve() };
}`;

const entriesOf = (...all) => all.map((each) => ({ data: Buffer.from(each) }));
const writeOf = (key, value) => JSON.stringify({ key, value });

t.test("the store's machine: an invalid entry gets a result, and changes nothing but the cursor", async (t) => {
  const machine = openMachine(":memory:");
  t.teardown(machine.close);
  const notUtf8 = Buffer.from('{"key":"/a","value":"\xff"}', "latin1");
  const shapes = [writeOf("/a"), writeOf("/a", {}), writeOf(["/a"], "x"), writeOf("/a\0b", "x"), writeOf("/\ud800", "x")];
  const entries = entriesOf("set x 1", "null", "", "[".repeat(40_000), notUtf8, '{"key":"/a","value":"x","expect":null}', ...shapes);
  t.same(
    machine.apply(entries, "after").map(([status]) => status),
    entries.map(() => 400),
  );
  t.same([machine.get("/a"), machine.digest(), machine.cursor()], [null, "", "after"]);
  machine.apply(entriesOf(writeOf("/a", "x\0y")), "later");
  t.equal(machine.get("/a"), "x\0y");
});

t.test("SM8: the store's digest is of the stored rows, and not of the requests", async (t) => {
  const { path } = createFolder(t);
  const digests = ["SELECT 1", "SELECT 2", "ALTER TABLE kv ADD COLUMN clock DEFAULT 1"].map((change, at) => {
    const file = join(path, `${at}.sqlite`);
    const machine = openMachine(file);
    using other = new DatabaseSync(file);
    other.exec(change);
    machine.apply(entriesOf(writeOf("/a", "x")), "after");
    t.teardown(machine.close);
    return machine.digest();
  });
  t.same(
    digests.map((digest) => digest === digests[0]),
    [true, true, false],
  );
});

t.test("the store's machine: after a kill it keeps its own log, and never applies that to a copy", async (t) => {
  const { path } = createFolder(t);
  const [own, other, killed, replaced] = ["own", "other", "killed", "replaced"].map((name) => join(path, name));
  for (const [file, value] of [
    [own, "own"],
    [other, "copied"],
  ]) {
    const machine = openMachine(file);
    t.teardown(machine.close);
    machine.apply(entriesOf(writeOf("/a", value)), value);
  }
  for (const suffix of ["", "-wal"]) copyFileSync(own + suffix, killed + suffix);
  copyFileSync(`${own}-wal`, `${replaced}-wal`);
  using source = new DatabaseSync(other);
  source.exec(`VACUUM INTO '${other}.copy'`);
  copyFileSync(`${other}.copy`, replaced);
  const machines = [openMachine(killed), openMachine(replaced)];
  t.same(
    machines.map((machine) => `${machine.get("/a")} ${machine.cursor()}`),
    ["own own", "copied copied"],
  );
  for (const machine of machines) machine.close();
});

t.test("the store's API refuses a foreign host name, and what it does not know", async (t) => {
  const client = createClient({ account: testnetAccount(0), fetch: () => Promise.reject(new Error("down")) });
  const { url, stop } = await serve({ client, replicas: [client.account], file: ":memory:", port: 0 });
  t.teardown(stop);
  const cases = [
    ["GET /a?stale", "localhost", undefined, 200],
    ["GET /a?stale", "page.example", undefined, 403],
    ["GET /a?stale=false", "localhost", undefined, 400],
    ["PUT /a?expected=y", "localhost", '{"value":"x"}', 400],
    ["PUT /a", "localhost", '{"value":"x","expect":"y"}', 400],
    ["PUT /a", "localhost", '{"value":"x","key":"/b"}', 400],
    ["PUT /a", "localhost", "null", 400],
  ];
  for (const [line, host, body, status] of cases) {
    const [method, path] = line.split(" ");
    const headers = { host, "content-length": body?.length ?? 0 };
    const [response] = await once(request(url + path, { method, headers, agent: false }).end(body), "response");
    t.equal(response.resume().statusCode, status, `${line} ${body}`);
  }
});

t.test("init --replica", async (t) => {
  const { path, write } = createFolder(t);
  await createReplicaNetwork(join(path, "network"));
  const configs = [0, 1, 2, 3].map((at) => join(path, `network/127.0.0.1/v${at}/config.json`));
  write("package.json", '{ "type": "module" }');
  write("stubs.js", STUBS);
  const source = readFileSync(new URL("../../examples/kv_start.ts", import.meta.url), "utf8");
  write("start.ts", source.replace(/import\("\.[^"]+"\)/g, 'import("./stubs.js")'));

  /** Starts the launcher, and ends it after its summary. */
  async function launch(env) {
    const options = { cwd: path, env: { ...process.env, API_PORT: "7000", ...env }, stdio: ["ignore", "pipe", "ignore"], timeout: 60_000 };
    const child = spawn(findRuntime("node").executable, ["start.ts"], options);
    const [exited, closed] = [once(child, "exit"), once(child, "close")];
    let summary = "";
    for await (summary of createInterface({ input: child.stdout })) if (summary.includes("replicas run")) break;
    child.stdout.resume();
    child.kill("SIGINT");
    const [code] = await exited;
    const stopped = configs.filter((file) => existsSync(`${file}.stopped`)).length;
    await closed;
    return { summary, code, stopped };
  }

  await t.test("SM9: a validator that returns late executes the blocks, since state sync would leave its replica a gap", async (t) => {
    for (const file of configs) t.match(JSON.parse(readFileSync(file, "utf8")), { preferBlockSync: true, history: "all", closed: {} });
  });

  await t.test("the network has the encrypted mempool only with `sealed`", async (t) => {
    await createReplicaNetwork(join(path, "sealed"), { hosts: ["127.0.0.1"], sealed: true });
    const suiteOf = async (name) => (await readGenesis(join(path, name, "127.0.0.1/genesis.json"))).parameters.sealingSuite;
    t.same([await suiteOf("network"), await suiteOf("sealed")], [0, 1]);
    await t.rejects(createReplicaNetwork(join(path, "wrong"), { sealed: "no" }), { message: /sealed must be true or false/ });
  });

  await t.test("the launcher ends after its replicas, so that a second start finds their ports and files free", async (t) => {
    t.match(await launch({}), { summary: /^Four replicas run/, code: 0, stopped: 4 });
  });

  await t.test("SM8: the validator of a diverged replica runs on, since the others need a quorum to report anew", async (t) => {
    t.match(await launch({ DIVERGED: "7001" }), { code: 1 });
    t.notOk(existsSync(`${configs[1]}.unasked`));
  });

  await t.test("one replica takes --resume-signing, for a lost disk", async (t) => {
    const options = { cwd: path, env: { ...process.env, TAKEN: "7003" }, timeout: 60_000 };
    spawnSync(findRuntime("node").executable, ["start.ts", "network/127.0.0.1/v3", "7003", "--resume-signing"], options);
    t.same(
      configs.map((file) => existsSync(`${file}.resumed`)),
      [false, false, false, true],
    );
  });

  await t.test("the launcher starts no replica if the network cannot be made", async (t) => {
    const { path: cwd } = createFolder(t);
    const ended = spawnSync(findRuntime("node").executable, [join(path, "start.ts")], { cwd, encoding: "utf8", timeout: 60_000 });
    t.match(ended, { status: 1, stdout: /^$/, stderr: /Error: ENOSPC/ });
  });

  await t.test("the launcher reports a replica that could not start", async (t) => {
    t.match(await launch({ TAKEN: "7002" }), { summary: /^Only 3 of 4 replicas run/, code: 1 });
  });
});
