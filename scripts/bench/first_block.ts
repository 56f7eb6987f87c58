/** `npm run bench -- --against COMMIT --only first-block`: the time from the start of `sealstone testnet` to its first final block, in a
 *  checkout and in the package. Each side is copied first, so both have a prebuild and caches of their own, and neither is changed. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { CommandFailure } from "../../command/failure.ts";
import { OWN_RUNTIME, scriptArgs } from "../../command/runtimes.ts";
import type { Checkout } from "./checkout.ts";
import { runChild } from "./child.ts";
import { type ComparedRow, compareRow, type Row, type Side } from "./comparison.ts";
import { inDirectory } from "./harness.ts";
import { readThreadTimes } from "./thread_times.ts";

interface Start {
  readonly ms: number;
  /** Of the command and its validators. Undefined where the system does not show it. */
  readonly processorMs: number | undefined;
}

type Starts = Readonly<Record<"checkout" | "installed", Start>>;

export const FIRST_BLOCK_ROW: Row<Starts> = {
  name: "first-block",
  about: "testnet with its defaults, from the start of the command to the first final block",
  args: [],
  figures: [
    { name: "checkout, ms", read: ({ checkout }) => checkout.ms },
    { name: "checkout, processor ms", read: ({ checkout }) => checkout.processorMs },
    { name: "package, ms", read: ({ installed }) => installed.ms },
    { name: "package, processor ms", read: ({ installed }) => installed.processorMs },
  ],
};

interface Context {
  readonly pairs: number;
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

const DEADLINE_MS = 900_000;
const NOT_COPIED = ["node_modules", ".git", ".tap", ".sealstone"];
const BUILD = 'await (await import("./scripts/package/build.ts")).buildPackage()';

export function compareFirstBlocks(checkouts: Readonly<Record<"ours" | "theirs", Checkout>>, context: Context): Promise<ComparedRow> {
  return inDirectory(async (directory) => {
    const theirs = await prepareSide(checkouts.theirs, join(directory, "theirs"), context);
    const ours = await prepareSide(checkouts.ours, join(directory, "ours"), context);
    return compareRow(FIRST_BLOCK_ROW, { ...context, sides: { theirs, ours } });
  });
}

async function prepareSide({ name, root }: Checkout, directory: string, { say, signal }: Context): Promise<Side<Starts>> {
  say(`building the package of ${name}, and warming up`);
  const copy = join(directory, "checkout");
  cpSync(root, copy, { recursive: true, filter: (path) => path === root || !NOT_COPIED.includes(basename(path)) });
  linkPackages(root, copy);
  // A checkout without this file of npm's makes no prebuild.
  writeFileSync(join(copy, "node_modules", ".package-lock.json"), "{}");
  const args = OWN_RUNTIME === "deno" ? ["eval", BUILD] : ["--input-type=module", "-e", BUILD];
  const { exitCode, errors } = await runChild({ command: process.execPath, args, cwd: copy, signal, deadlineMs: DEADLINE_MS });
  if (exitCode !== 0) throw new CommandFailure("environment", [`the package of ${name} cannot be built`, ...errors].join("\n  "));
  const project = join(directory, "project");
  const installed = join(project, "node_modules", "sealstone");
  linkPackages(root, project);
  mkdirSync(installed);
  writeFileSync(join(project, "package.json"), JSON.stringify({ dependencies: { sealstone: "*" } }));
  renameSync(join(copy, "dist"), join(installed, "dist"));
  cpSync(join(copy, "package.json"), join(installed, "package.json"));
  const run = async (): Promise<Starts> => ({
    checkout: await timeStart(join(copy, "scripts", "sealstone.ts"), signal),
    installed: await timeStart(join(installed, "dist", "scripts", "sealstone.js"), signal),
  });
  await run();
  if (OWN_RUNTIME === "node" && !existsSync(join(copy, "node_modules", ".cache", "sealstone", "prebuilds")))
    say(`${name} has made no prebuild, and runs from its sources`);
  return { name, run };
}

function linkPackages(from: string, to: string): void {
  mkdirSync(join(to, "node_modules"), { recursive: true });
  for (const name of readdirSync(join(from, "node_modules")).filter((each) => !each.startsWith(".")))
    symlinkSync(join(from, "node_modules", name), join(to, "node_modules", name));
}

/** Ends the testnet at its first final block. */
async function timeStart(script: string, signal: AbortSignal): Promise<Start> {
  const args = scriptArgs(OWN_RUNTIME, script, ["testnet", "--json", "--duration", "1"]);
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"], timeout: DEADLINE_MS });
  const startMs = performance.now();
  const end = (): void => void child.kill("SIGTERM");
  const pids = [child.pid ?? 0];
  let start: Start | undefined;
  let lastError = "";
  createInterface({ input: child.stderr }).on("line", (line) => {
    lastError = line;
  });
  createInterface({ input: child.stdout }).on("line", (line) => {
    const { type, pid } = JSON.parse(line) as { readonly type: string; readonly pid: number };
    if (type === "ready") pids.push(pid);
    if (type !== "firstFinal") return;
    start = { ms: performance.now() - startMs, processorMs: processorMsOf(pids) };
    end();
  });
  signal.addEventListener("abort", end);
  await once(child, "close").finally(() => signal.removeEventListener("abort", end));
  signal.throwIfAborted();
  if (start === undefined) throw new CommandFailure("environment", `${script} testnet ended without a final block: ${lastError}`);
  return start;
}

function processorMsOf(pids: readonly number[]): number | undefined {
  const threads = pids.flatMap((pid) => [...(readThreadTimes(pid)?.values() ?? [])]);
  return threads.length === 0 ? undefined : threads.reduce((sum, { us }) => sum + us / 1_000, 0);
}
