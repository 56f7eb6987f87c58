/** A user's program with nodes inside: `program.ts PLAN`. It prints what it observes as JSON lines, and must end by itself. */

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import process from "node:process";
import { BroadcastChannel, Worker } from "node:worker_threads";
import type { EmbeddedNode, NodeConfig, NodeOptions } from "../../../scripts/entries/node.ts";
import type { Fault } from "./counter.ts";
import { changedSince, recordGlobals } from "./globals.ts";

export interface Plan {
  /** The file of a validator without threads. */
  readonly validator: string;
  /** The lock file of that validator. */
  readonly lock: string;
  readonly fullNode: NodeConfig;
  readonly passphrase: string;
  readonly account: string;
}

const plan = JSON.parse(readFileSync(process.argv[2] as string, "utf8")) as Plan;
const say = (name: string, value: unknown): void => console.log(JSON.stringify([name, value]));
// Deno adds listeners of its own with the first thread of any program.
await once(new Worker("process.exit()", { eval: true }), "exit");
const before = recordGlobals();
const { startNode } = await import("../../../scripts/entries/node.ts");
const { application } = await import("./counter.ts");

const lines: unknown[] = [];
const record = (method: string) => (fields: object, message: string) => {
  lines.push({ method, message, fields });
  throw new Error("a logger that throws");
};
const logger = { error: record("error"), warn: record("warn"), info: record("info"), debug: record("debug") };
const start = (config: NodeOptions["config"], more: Partial<NodeOptions> = {}): Promise<EmbeddedNode> =>
  startNode({ config, application: new URL("./counter.ts", import.meta.url), passphrase: plan.passphrase, logger, ...more });
const startValidator = (): Promise<EmbeddedNode> => start(plan.validator, { account: plan.account });
const failureOf = (starting: Promise<unknown>): Promise<unknown> => starting.catch(({ exitCode, message }) => ({ exitCode, message }));
const add = (node: EmbeddedNode) => node.client.use(application).counter.add({});
const channel = new BroadcastChannel("faults");
const inject = (fault: Fault): void => channel.postMessage(fault);

/** Waits until the node has the count, with a proof. */
async function countOf(node: EmbeddedNode, least: number): Promise<number> {
  for (;;) {
    const count = (await node.client.use(application).counter.counts.prove({ id: 0 })).value?.count ?? 0;
    if (count >= least) return count;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

async function threadsOf({ url }: EmbeddedNode): Promise<string[]> {
  const metrics = await (await fetch(`${url}/metrics`)).text();
  return ["ledger", "history", "admission"].filter((name) => metrics.includes(`thread="${name}"`));
}

/** Reads the lock file, as a backup would, and waits until Linux lists its lock again. */
async function isLockedAfterRead(): Promise<boolean> {
  readFileSync(plan.lock);
  const held = new RegExp(`WRITE \\d+ \\w+:\\w+:${statSync(plan.lock, { bigint: true }).ino} `);
  for (let count = 0; count < 600; count++) {
    if (held.test(readFileSync("/proc/locks", "utf8"))) return true;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  return false;
}

/** Stops a validator whose thread no longer takes messages. */
async function stopStuck(fault: "hang" | "block"): Promise<void> {
  const validator = await startValidator();
  await new Promise((resolve) => {
    channel.onmessage = resolve;
    inject({ fault, thread: "main" });
  });
  await validator.stop();
  say(fault, await validator.ended);
}

async function runTwoNodes(): Promise<void> {
  await using validator = await startValidator();
  await add(validator);
  if (process.platform === "linux") say("locked after a read", await isLockedAfterRead());
  say("same data", await failureOf(startValidator()));
  const taken = createServer();
  await new Promise<void>((resolve) => taken.listen(0, "127.0.0.1", resolve));
  const config = { ...plan.fullNode, rpc: { port: (taken.address() as AddressInfo).port } };
  say("port in use", await failureOf(start(config, { passphrase: `${plan.passphrase}\n` })));
  await new Promise((resolve) => taken.close(resolve));
  await using fullNode = await start(config, { logger: undefined });
  say("count at the full node", await countOf(fullNode, 1));
  say("threads", [await threadsOf(validator), await threadsOf(fullNode)]);
  say("changed while they run", changedSince(before));
  inject({ fault: "diverge", thread: "ledger" });
  let hasEnded = false;
  void fullNode.ended.then(() => {
    hasEnded = true;
  });
  while (!hasEnded) await add(validator);
  say("diverged", await fullNode.ended);
  await Promise.all([validator.stop(), validator.stop()]);
  say("stopped", await validator.ended);
}

async function breakAndStartAgain(): Promise<void> {
  for (const fault of ["throw", "exit"] as const) {
    const validator = await startValidator();
    inject({ fault, thread: "main" });
    say(fault, await validator.ended);
  }
  if (process.versions.deno === undefined) await stopStuck("hang");
  await using validator = await startValidator();
  const count = await countOf(validator, 2);
  await add(validator);
  say("added after the restarts", (await countOf(validator, count + 1)) - count);
  await using fullNode = await start(plan.fullNode);
  inject({ fault: "exit", thread: "ledger" });
  say("dead thread", await fullNode.ended);
}

await runTwoNodes();
await breakAndStartAgain();
if (process.versions.deno === undefined) {
  execFileSync("mkfifo", ["pipe"]);
  await stopStuck("block");
  writeFileSync("pipe", "");
}
channel.close();
say("changed at the end", changedSince(before));
say("log", lines);
