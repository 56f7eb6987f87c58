/** Runs the projects of `sealstone init --replica` and `init --sql` from the installed package: on one runtime, and then with the same data on
 *  the other. */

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

interface Tools {
  readonly node: string;
  readonly command: string;
}

/** `use` gets the URLs of the four APIs, and the runtimes that have run the project so far, with this one last. */
interface Template {
  readonly folder: string;
  readonly flag: string;
  /** The first creates the network. */
  readonly order: readonly ("node" | "deno")[];
  use(urls: readonly string[], runtimes: readonly string[]): Promise<void>;
}

const TEMPLATES: readonly Template[] = [
  {
    folder: "kv",
    flag: "--replica",
    order: ["node", "deno"],
    async use(urls, runtimes) {
      const [value, expected = null] = runtimes.toReversed();
      const written = await fetch(`${urls[0]}/key`, { method: "PUT", body: JSON.stringify({ value, expected }) });
      deepStrictEqual([written.status, await written.json()], [200, { value }]);
      deepStrictEqual(await (await fetch(`${urls[1]}/key`)).json(), { value });
    },
  },
  {
    folder: "registry",
    flag: "--sql",
    order: ["deno", "node"],
    async use(urls, runtimes) {
      const written = await fetch(`${urls[0]}/permits/ada/${runtimes.at(-1)}`, { method: "PUT" });
      deepStrictEqual([written.status, await written.json()], [200, { number: runtimes.length }]);
      const { permits } = (await (await fetch(`${urls[1]}/permits/ada`)).json()) as { readonly permits: { readonly title: string }[] };
      deepStrictEqual(
        permits.map(({ title }) => title),
        runtimes.toSorted(),
      );
    },
  },
];

export async function checkReplicas(project: Project, tools: Tools): Promise<void> {
  for (const template of TEMPLATES) await checkTemplate(project, tools, template);
}

async function checkTemplate(project: Project, { node, command }: Tools, { folder, flag, order, use }: Template): Promise<void> {
  await project.run(node, [command, "init", folder, flag]);
  // The project links the installed package, so npm runs that package's `prepare` script.
  await project.npm(["install", "--no-audit", "--no-fund", "--prefer-offline"], join(project.folder, folder));
  const deno = findRuntime("deno");
  assert(deno !== undefined, "npm brings Deno along");
  const ports = { API_PORT: `${await choosePortRange()}`, NODE_PORT: `${await choosePortRange()}` };
  const starts = {
    node: { program: node, args: ["start.ts"], env: {} },
    // Without a PATH, it finds no Node.
    deno: { program: deno.executable, args: ["run", "-A", "--node-modules-dir=manual", "start.ts"], env: { PATH: "" } },
  };
  for (const [at, runtime] of order.entries()) {
    const { program, args, env } = starts[runtime];
    const child = spawn(program, args, {
      cwd: join(project.folder, folder),
      env: { ...project.env, ...ports, ...env },
      stdio: ["ignore", "pipe", "inherit"],
      timeout: DEADLINE_MS,
    });
    // The replicas share the pipe, so it closes when the last has ended.
    const closed = once(child, "close");
    try {
      const urls: string[] = [];
      for await (const line of createInterface({ input: child.stdout })) if (urls.push(line.split(" ").at(-1) ?? "") === REPLICAS) break;
      assert(urls.length === REPLICAS, "four replicas start");
      await use(urls, order.slice(0, at + 1));
    } finally {
      child.stdout.resume();
      child.kill();
      await closed;
    }
  }
}
