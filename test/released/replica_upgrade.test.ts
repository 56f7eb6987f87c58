/** A project that `init --replica` of the previous release has written gets this release, one process at a time, and then the latest
 *  revision. Its own files stay as they are. All the while a client of each replica writes. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import t, { type Test } from "tap";
import { findRuntime, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { PREVIOUS_RELEASE } from "../../scripts/previous_release.ts";
import { chooseFreePorts } from "../../testnet/network/ports.ts";
import { addToJson, until } from "../support/local_nodes.ts";
import { runSealstone } from "../support/run_sealstone.ts";
import { moveToFreePorts } from "./released_network.ts";
import { checkOut, skipWithout, temporaryDirectory } from "./releases.ts";

t.setTimeout(900_000);

const REPLICAS = [0, 1, 2, 3];
const skip = skipWithout(PREVIOUS_RELEASE) || (OWN_RUNTIME !== "node" && "its programs run on Node");

/** The project's programs in a folder whose package `sealstone` forwards to the sources in `root`. */
async function install(t: Test, { project, root }: { project: string; root: string }): Promise<string> {
  const folder = temporaryDirectory(t);
  const { linkPackage } = await import(join(root, "scripts/docs/project.ts"));
  linkPackage(folder, findRuntime("node").executable);
  for (const file of ["package.json", "start.ts", "store.ts"]) copyFileSync(join(project, file), join(folder, file));
  return folder;
}

async function startProject(t: Test) {
  const node = findRuntime("node").executable;
  const children = [];
  const stop = (at: number) => children[at].kill() && once(children[at], "exit");
  const release = checkOut(t, PREVIOUS_RELEASE);
  const project = join(temporaryDirectory(t), "kv");
  execFileSync(node, [join(release, "scripts/sealstone.ts"), "init", project, "--replica"]);
  const [previous, present] = [await install(t, { project, root: release }), await install(t, { project, root: PROJECT_ROOT })];
  // Teardowns run in reverse order, so the processes end before their folders go.
  t.teardown(() => Promise.all(children.map((_, at) => stop(at))));
  const found = `await (await import("sealstone/node")).createReplicaNetwork(${JSON.stringify(join(project, "network"))})`;
  execFileSync(node, ["--input-type=module", "--eval", found], { cwd: previous });
  const own = (at: number, ...names: string[]): string => join(project, "network", "127.0.0.1", `v${at}`, ...names);
  const configs = REPLICAS.map((at) => own(at, "config.json"));
  for (const config of configs) addToJson(config, { signatureWorkers: 0 });
  await moveToFreePorts(configs);
  const rpcs = configs.map((config) => `http://127.0.0.1:${JSON.parse(readFileSync(config, "utf8")).rpc.port}`);
  const ports = await chooseFreePorts(REPLICAS.length);
  const logOf = (at: number): string => readFileSync(own(at, "log"), "utf8").slice(-2_000);

  function start(at: number, installed: string): void {
    const stdio = ["ignore", "ignore", openSync(own(at, "log"), "a")];
    children[at] = spawn(node, [join(installed, "start.ts"), own(at), String(ports[at])], { stdio });
  }

  /** Undefined while the replica does not answer. Throws if it has ended by itself. */
  async function ask(at: number, key: string, write?: object) {
    if (children[at].exitCode !== null && !children[at].killed) throw new Error(logOf(at));
    return fetch(`http://127.0.0.1:${ports[at]}/${key}`, write && { method: "PUT", body: JSON.stringify(write) })
      .then(async (response) => ({ status: response.status, ...(await response.json()) }))
      .catch(() => undefined);
  }

  async function upgrade(at: number): Promise<void> {
    await stop(at);
    start(at, present);
    let voting = "";
    const isVoting = async (): Promise<boolean> => {
      voting = await fetch(`${rpcs[at]}/voting`).then((response) => response.text(), String);
      return voting.includes('"voting"');
    };
    await until(`validator ${at} votes`, isVoting).catch((error) => Promise.reject(Object.assign(error, { voting, log: logOf(at) })));
  }

  for (const at of REPLICAS) start(at, previous);
  return { own, rpcs, ask, upgrade };
}

/** Each client writes new keys at its own replica. It names `expected: null`, so a write that ran twice would be answered with 409. */
function startWriters(t: Test, ask) {
  const acknowledged = REPLICAS.map((): string[] => []);
  const conflicts: string[] = [];
  let isStopped = false;
  const running = Promise.all(
    REPLICAS.map(async (at) => {
      for (let count = 0; !isStopped; count++) {
        const key = `key-${at}-${count}`;
        const status = (await ask(at, key, { value: key, expected: null }))?.status;
        if (status === 409) conflicts.push(key);
        if (status === 200) acknowledged[at].push(key);
        await setTimeout(50);
      }
    }),
  );
  function stop() {
    isStopped = true;
    return running;
  }
  t.teardown(stop);
  async function writeEverywhere(): Promise<void> {
    const counts = acknowledged.map(({ length }) => length);
    for (const at of REPLICAS) await until(`replica ${at} takes writes`, async () => acknowledged[at].length >= counts[at] + 3);
  }
  return { acknowledged, conflicts, writeEverywhere, stop };
}

async function succeed(...words: string[]) {
  const { code, json, stderr } = await runSealstone(...words);
  if (code !== 0) throw new Error(`${words.join(" ")}: ${stderr}`);
  return json;
}

/** Returns when every validator runs the latest revision. */
async function takePlan({ own, rpcs }): Promise<void> {
  const [plan, seed] = [own(0, "plan.json"), own(0, "payer.seed")];
  writeFileSync(seed, JSON.parse(readFileSync(own(0, "replica.json"), "utf8")).account, { mode: 0o600 });
  await succeed("upgrade", "plan", "--latest", "--height", "+200", "--out", plan, "--node", rpcs[0]);
  const signatures = REPLICAS.slice(1).map((at) => own(at, "signature.json"));
  for (const at of REPLICAS.slice(1)) {
    const key = ["--key-file", own(at, "keys.json"), "--passphrase-file", own(at, "passphrase")];
    await succeed("upgrade", "sign", plan, ...key, "--out", own(at, "signature.json"));
  }
  await succeed("upgrade", "submit", ...signatures, "--seed-file", seed, "--node", rpcs[0]);
  const statusAt = async (rpc: string) => (await fetch(`${rpc}/v1/status`)).json();
  const { height } = JSON.parse(readFileSync(plan, "utf8"));
  for (let next = (await statusAt(rpcs[0])).executedHeight; next < height; next += 20)
    await until(`block ${next} is executed`, async () => (await statusAt(rpcs[0])).executedHeight >= next);
  for (const rpc of rpcs) await until("the plan has taken effect", async () => (await statusAt(rpc)).revision === 5);
}

t.test("a replicated store of the previous release is upgraded under load, and keeps every write", { skip }, async (t) => {
  const project = await startProject(t);
  const writers = startWriters(t, project.ask);
  await writers.writeEverywhere();
  for (const at of REPLICAS) {
    await project.upgrade(at);
    await writers.writeEverywhere();
  }
  await takePlan(project);
  await writers.writeEverywhere();
  await writers.stop();

  t.strictSame(writers.conflicts, [], "no write ran twice");
  const keys = writers.acknowledged.flat();
  for (const at of REPLICAS) {
    t.equal((await project.ask(at, keys[0]))?.status, 200, `replica ${at} has passed a barrier`);
    const lost = [];
    for (const key of keys) if ((await project.ask(at, `${key}?stale`))?.value !== key) lost.push(key);
    t.strictSame(lost, [], `replica ${at} has all ${keys.length} acknowledged writes`);
  }
});
