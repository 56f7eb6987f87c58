/** Runs the project of `sealstone init --replica` from the installed package: on Node, and then with the same data on Deno. */

import { deepStrictEqual } from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { findRuntime } from "../../command/runtimes.ts";
import { assert } from "../../types/assert.ts";
import { choosePortRange } from "../docs/sandbox.ts";
import { DEADLINE_MS, type Project } from "./project.ts";

const REPLICAS = 4;

export async function checkReplicas(
  project: Project,
  { node, command }: { readonly node: string; readonly command: string },
): Promise<void> {
  await project.run(node, [command, "init", "kv", "--replica"]);
  const deno = findRuntime("deno");
  assert(deno !== undefined, "npm brings Deno along");
  const ports = { API_PORT: `${await choosePortRange()}`, NODE_PORT: `${await choosePortRange()}` };
  const starts = [
    { program: node, args: ["start.ts"], expected: null, value: "node" },
    { program: deno.executable, args: ["run", "-A", "--node-modules-dir=manual", "start.ts"], expected: "node", value: "deno" },
  ];
  for (const { program, args, expected, value } of starts) {
    const child = spawn(program, args, {
      cwd: join(project.folder, "kv"),
      env: { ...project.env, ...ports },
      stdio: ["ignore", "pipe", "inherit"],
      timeout: DEADLINE_MS,
    });
    // The replicas share the pipe, so it closes when the last has ended.
    const closed = once(child, "close");
    try {
      const urls: string[] = [];
      for await (const line of createInterface({ input: child.stdout })) if (urls.push(line.split(" ").at(-1) ?? "") === REPLICAS) break;
      assert(urls.length === REPLICAS, "four replicas start");
      const written = await fetch(`${urls[0]}/key`, { method: "PUT", body: JSON.stringify({ value, expected }) });
      deepStrictEqual([written.status, await written.json()], [200, { value }]);
      deepStrictEqual(await (await fetch(`${urls[1]}/key`)).json(), { value });
    } finally {
      child.stdout.resume();
      child.kill();
      await closed;
    }
  }
}
