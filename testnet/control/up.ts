/** `testnet up`: starts the host process, which keeps the testnet running, and prints the banner. */

import { spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { CommandFailure } from "../../command/failure.ts";
import { withoutPasswords } from "../../command/options.ts";
import type { Output } from "../../command/output.ts";
import { withPeerPlaces } from "../../command/peers.ts";
import { formatTable } from "../../command/result.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { defaultNodeUrl, defaultPort } from "../../command/testnet_registry.ts";
import { assert } from "../../types/assert.ts";
import { describeWorkload } from "../modules/workload.ts";
import { readLogTail } from "../processes/processes.ts";
import { describeClusters, type TestnetAccess } from "./banner.ts";
import { claimDirectory, clearClusters, findNames, type TestnetDirectory, testnetDirectoryOf } from "./directories.ts";
import { type HostUpdate, STAY } from "./host_updates.ts";
import type { HostPlan } from "./up_options.ts";

/** Throws CommandFailure. */
export async function up(plan: HostPlan, output: Output): Promise<void> {
  const place = testnetDirectoryOf(plan.name);
  // Reports a bad SEALSTONE_PORT before anything starts.
  defaultPort();
  claimDirectory(place);
  const update = await startHost(place, plan, output);
  if (update.type === "failed") throw new CommandFailure(update.code, update.message);
  const clusters = update.clusters.map(({ status, access }, cluster) => {
    return { directory: testnetDirectoryOf(plan.name, cluster).network, ...status, ...access };
  });
  const [first] = clusters;
  assert(first !== undefined, "a testnet has a cluster");
  const { workload } = plan;
  const described = workload === undefined ? [] : [describeWorkload(workload).join("\n")];
  if (plan.venue !== undefined) described.push(`The accounts of the venue file have their keys in ${join(first.directory, "accounts")}`);
  output.say([describeClusters(clusters), ...described, await describeNextSteps(plan, first)].join("\n\n"));
  output.event({ type: "up", ...first, workload, ...(clusters.length > 1 && { clusters }) });
}

async function describeNextSteps({ name, clusters }: HostPlan, { url, funds, applicationModule }: TestnetAccess): Promise<string> {
  const asked = process.env.SEALSTONE_NODE || (await defaultNodeUrl());
  const node = asked === url ? "" : ` --node ${url}`;
  const named = findNames().length === 1 ? "" : ` --name ${name}`;
  const pay = funds.length === 0 ? [] : [["  Pay", `npx sealstone pay 12.5 --from 0 --to 1${node}`]];
  const steps = [
    ...(applicationModule === undefined ? pay : [["  Use it", `npx sealstone module ${applicationModule}${node}`]]),
    ["  Break it", "npx sealstone testnet --help"],
    ...(clusters === undefined ? [] : [["  One cluster", `npx sealstone testnet logs --cluster 1${named}`]]),
    ["  Stop it", `npx sealstone testnet down${named}`],
  ];
  const warning = node === "" ? "" : ` Commands ask ${withoutPasswords(asked)} by default, so give them${node}.`;
  return `It keeps running in the background.${warning}\n${formatTable(steps)}`;
}

/** Starts the host process and resolves with its last update. The host outlives this process. */
async function startHost(
  place: TestnetDirectory,
  plan: HostPlan,
  output: Output,
): Promise<Extract<HostUpdate, { readonly type: "up" | "failed" }>> {
  const paths = Array.from({ length: plan.clusters ?? 1 }, (_, cluster) => testnetDirectoryOf(plan.name, cluster).path);
  const line = commandLineOf(OWN_RUNTIME, "scripts/programs/host.ts", [JSON.stringify(plan), ...paths]);
  const log = openSync(place.log, "a", 0o600);
  const child = spawn(line.command, line.args, {
    cwd: PROJECT_ROOT,
    env: withPeerPlaces({ ...process.env, ...line.env }),
    stdio: ["pipe", "pipe", log],
    detached: true,
    windowsHide: true,
  });
  closeSync(log);
  const { stdin, stdout } = child;
  assert(stdin !== null && stdout !== null, "both are pipes");
  stdin.on("error", () => undefined);
  const { promise, resolve } = Promise.withResolvers<Extract<HostUpdate, { readonly type: "up" | "failed" }>>();
  createInterface({ input: stdout }).on("line", (text) => {
    const update = JSON.parse(text) as HostUpdate;
    if (update.type === "progress") output.live(update.text);
    else if (update.type === "dashboard") output.say([`dashboard: ${update.address}`, update.notice ?? []].flat().join("\n"));
    else resolve(update);
  });
  const exited = new Promise<void>((ended) => {
    child.once("exit", () => ended());
    child.once("error", () => ended());
  });
  const update = await Promise.race([promise, exited]);
  if (update?.type === "up") {
    await new Promise<void>((reported) => stdin.end(`${STAY}\n`, () => reported()));
    return update;
  }
  // The host cleans up first, and we remove what it leaves.
  await exited;
  const tail = (await readLogTail(place.log)).join("\n");
  await clearClusters(plan.name);
  return update ?? { type: "failed", code: "crash", message: `the testnet ended before it was up. ${tail}` };
}
