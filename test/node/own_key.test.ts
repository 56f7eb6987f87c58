/** Where a validator's key must not sign: in a copy that runs beside the original, and over a data directory that was emptied. Real processes; what they
 *  sign is written down before it could leave them (`crashing_validator.ts`). */

import { spawn } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { cp, mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { prepareDirectory } from "../../testnet/network/directory.ts";
import { TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import { type Cluster, createCluster } from "../../testnet/processes/cluster.ts";

t.setTimeout(240_000);

const directory = prepareDirectory(undefined);
const cluster: Cluster = createCluster({
  directory,
  validators: 4,
  builders: 0,
  takesBids: false,
  runtime: OWN_RUNTIME,
  application: "null",
  accounts: 0,
  onReady: () => undefined,
  onCrash: ({ name, logTail }) => t.fail(`${name} ended: ${logTail.join("\n")}`),
});
t.teardown(async () => {
  await cluster.stop();
  directory.remove();
});
const file = (...names: string[]): string => join(directory.path, ...names);
const signedBy = (records: string): string => (existsSync(file(records, "signed")) ? readFileSync(file(records, "signed"), "utf8") : "");

interface Status {
  readonly finalHeight: number;
  readonly hasStoppedSigning: boolean;
  readonly whyNotFinal: string | null;
}

async function until<T>(what: string, find: () => Promise<T | undefined> | T | undefined): Promise<T> {
  for (const endMs = performance.now() + 60_000; performance.now() < endMs;) {
    const found = await find();
    if (found !== undefined) return found;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  throw new Error(`waited in vain: ${what}`);
}

const statusAt = async (rpc: string): Promise<Status> => (await (await fetch(`${rpc}/v1/status`)).json()) as Status;
const statusWhere = (rpc: string, what: string, isTrue: (status: Status) => boolean): Promise<Status> =>
  until(what, async () => {
    const status = await statusAt(rpc);
    return isTrue(status) ? status : undefined;
  });

interface Ended {
  readonly code: number | null;
  readonly log: string;
}

/** Runs a script until it ends; `act` gets the RPC's address once it serves, and the process is stopped when it is through. */
async function run(script: string, args: readonly string[], act?: (rpc: string) => Promise<void>): Promise<Ended> {
  const { command, args: all, env } = commandLineOf(OWN_RUNTIME, script, args);
  const child = spawn(command, all, {
    cwd: PROJECT_ROOT,
    env: { ...process.env, ...env, SEALSTONE_PASSPHRASE: TESTNET_PASSPHRASE },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const ended = new Promise<number | null>((resolve) => child.once("close", resolve));
  let [output, log] = ["", ""];
  child.stdout.on("data", (data: Uint8Array) => {
    output += new TextDecoder().decode(data);
  });
  child.stderr.on("data", (data: Uint8Array) => {
    log += new TextDecoder().decode(data);
  });
  try {
    if (act !== undefined) {
      const line = await until(`${script} serves`, () => (output.includes("\n") ? output : undefined));
      await act((JSON.parse(line) as { rpc: string }).rpc);
      // Not `child.kill`: on Deno that reports the signal as the end of the process even when the process exits by itself.
      if (child.pid !== undefined) process.kill(child.pid, "SIGTERM");
    }
    return { code: await ended, log };
  } finally {
    child.kill("SIGKILL");
  }
}

/** With what it signs in the folder `records`. */
async function runRecorded(config: string, records: string, act?: (rpc: string) => Promise<void>): Promise<Ended> {
  await mkdir(file(records), { recursive: true });
  return run("test/support/crashing_validator.ts", [config, file(records)], act);
}

await cluster.start();
const rpcOf = (validator: number): string => cluster.serving().find((each) => each.validator === validator)?.rpc ?? "";
await statusWhere(rpcOf(3), "the first block is final", ({ finalHeight }) => finalHeight > 0);

t.test("R16: a second process with a validator's key ends with the reason, has signed nothing, and the first goes on", async (t) => {
  await mkdir(file("copy"));
  await cp(file("v3", "keys.json"), file("copy", "keys.json"));
  const config = JSON.parse(readFileSync(file("v3", "config.json"), "utf8")) as object;
  writeFileSync(file("copy", "config.json"), JSON.stringify({ ...config, listen: ["/ip4/127.0.0.1/tcp/0"], rpc: { port: 0 } }));
  const { code, log } = await runRecorded(file("copy", "config.json"), "copy_records");
  t.equal(code, 129, log);
  t.match(
    log,
    /another process runs with this validator's key, from 127\.0\.0\.1, and v\d, v\d.* were linked with it first; this one ends/,
  );
  t.match(log, /stop the other process first/);
  t.equal(signedBy("copy_records"), "");
  const warning = /another process runs with this validator's key and tried to take its links, from 127\.0\.0\.1/;
  await until("the first one names it", () => (warning.test(readFileSync(file("v3", "log"), "utf8")) ? true : undefined));
  const { finalHeight } = await statusAt(rpcOf(3));
  t.notOk((await statusWhere(rpcOf(3), "the next block is final", (status) => status.finalHeight > finalHeight)).hasStoppedSigning);
});

t.test("R17: the data directory was emptied, the validator signs nothing, says the way back, and takes it", async (t) => {
  // Only a signature above its final view stops a validator, and it may catch up past all of its own before a peer reports one. So the
  // chain's last certificate must have its signature: the last blocks are made without v2, and the chain stands until v3 has stopped.
  await cluster.kill(2);
  const before = await statusAt(rpcOf(0));
  await statusWhere(rpcOf(0), "blocks are final without v2", ({ finalHeight }) => finalHeight > before.finalHeight + 2);
  await cluster.kill(3);
  await rm(file("v3", "data"), { recursive: true });
  const config = file("v3", "config.json");
  for (const start of ["over the empty directory", "and again"]) {
    const { log } = await runRecorded(config, "wiped_records", async (rpc) => {
      const { whyNotFinal } = await statusWhere(rpc, "it has stopped signing", ({ hasStoppedSigning }) => hasStoppedSigning);
      t.match(whyNotFinal, /data directory was emptied.*signs nothing.*start it once with --resume-signing/, start);
      if (cluster.rpcOf(2) === undefined) await cluster.restart(2);
      const { finalHeight } = await statusAt(rpcOf(0));
      await statusWhere(rpc, "it follows", (status) => status.finalHeight > finalHeight);
    });
    t.match(log, /start it once with --resume-signing/, start);
  }
  t.equal(signedBy("wiped_records"), "");
  const { code, log } = await run("scripts/validator.ts", ["--config", config, "--resume-signing"], async (rpc) => {
    await statusWhere(rpc, "it signs again", ({ hasStoppedSigning }) => !hasStoppedSigning);
  });
  t.equal(code, 0, log);
  t.match(log, /signs again: the chain is final beyond/);
});
