/** `sealstone chaos --list`: the built-in scenarios, with what each shows and the drivers that run it. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { createOutput } from "../../command/output.ts";
import { isForPeople } from "../../command/result.ts";
import type { DriverName } from "./options.ts";

export interface ListedScenario {
  readonly name: string;
  readonly drivers: readonly DriverName[];
  /** Real processes run it only with `--kernel`. */
  readonly needsKernel?: true;
  readonly purpose: string;
}

/** The scenarios to start with, one for each family of faults. */
const FEATURED = [
  "halves",
  "all_killed",
  "rolling_restart",
  "slow_leader",
  "lossy_wide_area",
  "disk_full",
  "clock_jump",
  "equivocating_leader",
  "withheld_shares",
  "members_partition",
];

const GROUPS = {
  "Both drivers:": "process,simulated",
  "Only real processes:": "process",
  "With --kernel, or --driver simulated:": "simulated,kernel",
  "Only with --kernel:": "kernel",
  "Only --driver simulated:": "simulated",
};

/** The result of `listScenarios`, one on each line. `write_list.ts` writes it, and a test fails if it is stale. */
export const LIST_FILE = join(import.meta.dirname, "list.jsonl");

export function readList(): readonly ListedScenario[] {
  const lines = readFileSync(LIST_FILE, "utf8").trim().split("\n");
  return lines.map((line) => JSON.parse(line) as ListedScenario);
}

/** Scripts get every scenario, as JSON or as text in a pipe. Only a terminal or `--text` gets the short list. */
export function printList({ json, all }: { readonly json: boolean; readonly all: boolean }): void {
  const scenarios = readList();
  const output = createOutput({ json, stdout: process.stdout, stderr: process.stderr, nowMs: () => performance.now() });
  output.say(describeList(scenarios, { all: all || !isForPeople() }));
  output.event({ type: "list", scenarios });
}

export function describeList(scenarios: readonly ListedScenario[], { all }: { readonly all: boolean }): string {
  const shown = all ? scenarios : FEATURED.flatMap((name) => scenarios.filter((each) => each.name === name));
  const width = Math.max(...shown.map(({ name }) => name.length));
  const groups = Object.entries(GROUPS).flatMap(([title, drivers]) => {
    const rows = shown.filter((row) => [...row.drivers, ...(row.needsKernel ? ["kernel"] : [])].join() === drivers);
    return rows.length === 0 ? [] : [title, ...rows.map(({ name, purpose }) => `  ${name.padEnd(width)}  ${purpose}`), ""];
  });
  const more = `Run one with --scenario NAME. --list --all shows ${scenarios.length - shown.length} more.`;
  return [...groups, ...(all ? [] : [more])].join("\n");
}
