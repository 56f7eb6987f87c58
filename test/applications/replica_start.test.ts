/** The network and the launcher of `sealstone init --replica`. The launcher's processes are real, and their nodes and stores are stubs. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import t from "tap";
import { findRuntime } from "../../node/command/runtimes.ts";
import { createReplicaNetwork } from "../../scripts/entries/node.ts";
import { createFolder } from "./folder.ts";

t.setTimeout(300_000);

/** A node takes a while to stop, and then leaves a file. The replica on the port `TAKEN` cannot listen, and that on `DIVERGED` diverges. */
const STUBS = `import { writeFileSync } from "node:fs";
import { setTimeout as wait } from "node:timers/promises";
export const createReplicaNetwork = undefined;
export async function startNode({ config }) {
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

t.test("init --replica", async (t) => {
  const { path, write } = createFolder(t);
  await createReplicaNetwork(join(path, "network"));
  const configs = [0, 1, 2, 3].map((at) => join(path, `network/127.0.0.1/v${at}/config.json`));
  write("package.json", '{ "type": "module" }');
  write("stubs.js", STUBS);
  const source = readFileSync(new URL("../../examples/kv_start.ts", import.meta.url), "utf8");
  write("start.ts", source.replace(/from "\.[^"]+"/g, 'from "./stubs.js"'));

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

  await t.test("the launcher ends after its replicas, so that a second start finds their ports and files free", async (t) => {
    t.match(await launch({}), { summary: /^Four replicas run/, code: 0, stopped: 4 });
  });

  await t.test("SM8: the validator of a diverged replica runs on, since the others need a quorum to report anew", async (t) => {
    t.match(await launch({ DIVERGED: "7001" }), { code: 1 });
    t.notOk(existsSync(`${configs[1]}.unasked`));
  });

  await t.test("the launcher reports a replica that could not start", async (t) => {
    t.match(await launch({ TAKEN: "7002" }), { summary: /^Only 3 of 4 replicas run/, code: 1 });
  });
});
