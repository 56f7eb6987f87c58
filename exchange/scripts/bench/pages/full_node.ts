/** One validator with a perpetual, and a full node that is held to one core. Both are of the given checkout. */

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import process from "node:process";
import type { Testnet } from "../../../../scripts/entries/testnet.ts";
import { assert } from "../../../../types/assert.ts";
import { importFrom } from "../orders/venue.ts";

export interface FullNode {
  readonly net: Testnet;
  readonly url: string;
  /** False on a system without Linux's `taskset`. */
  readonly isPinned: boolean;
  /** A missing metric is 0. */
  scrape(): Promise<(metric: string) => number>;
}

export async function withFullNode<Result>(root: string, work: (node: FullNode) => Promise<Result>): Promise<Result> {
  const { startTestnet } = (await importFrom(
    root,
    "scripts/entries/testnet.ts",
  )) as typeof import("../../../../scripts/entries/testnet.ts");
  await using net = await startTestnet({ validators: 1, perps: 1 });
  const before = childIds();
  await net.command("add");
  const url = (await net.status()).guests?.[0]?.rpc;
  assert(typeof url === "string", "the full node serves");
  const pid = [...childIds()].find((each) => !before.has(each));
  const core = pid && /Cpus_allowed_list:.*?(\d+)$/m.exec(readFileSync("/proc/self/status", "utf8"))?.[1];
  const isPinned = pid !== undefined && core !== undefined && spawnSync("taskset", ["-a", "-p", "-c", core, pid]).status === 0;
  async function scrape() {
    const text = await (await fetch(`${url}/metrics`)).text();
    return (metric: string) => Number(new RegExp(`^${metric} (\\S+)`, "m").exec(text)?.[1] ?? 0);
  }
  return await work({ net, url, isPinned, scrape });
}

function childIds(): ReadonlySet<string> {
  const { stdout } = spawnSync("pgrep", ["-P", `${process.pid}`], { encoding: "utf8" });
  return new Set((stdout as string | null)?.match(/\d+/g));
}
