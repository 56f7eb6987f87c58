/** Starts `chaos --kernel` with a temporary directory of its own, and finds what it has left on the machine. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import type { Test } from "tap";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../../command/runtimes.ts";
import { GATE_ENVIRONMENT } from "../../../scripts/gate/environment.ts";
import { findMissing } from "../../../testnet/kernel/requirements.ts";
import { runTool } from "../../../testnet/kernel/tools.ts";

const missing = findMissing();
export const skip = missing.length > 0 && `--kernel needs ${missing.join("; ")}`;

export const EVERY_FAULT = "test/testnet/kernel/every_fault.yaml";

interface Event {
  readonly type: string;
}

export function startKernel(t: Test, words: readonly string[], { flags = [] as readonly string[], env = {} } = {}) {
  const directory = mkdtempSync(join(tmpdir(), "ss-"));
  const args = [...flags, ...scriptArgs(OWN_RUNTIME, "scripts/chaos.ts", ["--kernel", "--json", ...words])];
  const child = spawn(process.execPath, args, {
    cwd: PROJECT_ROOT,
    env: { ...process.env, ...GATE_ENVIRONMENT, TMPDIR: directory, ...env },
  });
  t.teardown(() => {
    child.kill("SIGKILL");
    rmSync(directory, { recursive: true, force: true });
  });
  const events: Event[] = [];
  const faultBegan = Promise.withResolvers<void>();
  let stderr = "";
  child.stderr.on("data", (chunk) => (stderr += chunk));
  createInterface({ input: child.stdout }).on("line", (line) => {
    events.push(JSON.parse(line));
    if (events.at(-1)?.type === "fault") faultBegan.resolve();
  });
  const ended = once(child, "close").then(([exitCode]) => ({ exitCode, events, stderr }));
  return { child, directory, ended, faultBegan: Promise.race([faultBegan.promise, ended]) };
}

/** What belongs to the run in `directory`, as the host sees it. */
export function tracesOf(directory: string) {
  const naming = (folder: string, file: string): readonly string[] =>
    readdirSync(folder).filter((name) => readIfThere(join(folder, name, file)).includes(directory));
  return {
    processes: naming("/proc", "environ"),
    mounts: readIfThere("/proc/self/mountinfo")
      .split("\n")
      .filter((line) => line.includes(directory)),
    // Once its file system is gone, the kernel shows an image's path without the mount point.
    loopDevices: readdirSync("/sys/block").filter((name) => {
      const image = readIfThere(`/sys/block/${name}/loop/backing_file`);
      return image.includes(directory) || image.startsWith("/kernel.files");
    }),
    files: readdirSync(directory, { recursive: true, withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [] : entry.name)),
  };
}

/** The host's links, firewall and resolvers. */
export const hostNetwork = (): readonly string[] => [
  runTool(["ip", "-brief", "link"]),
  runTool(["nft", "list tables"]),
  readIfThere("/etc/resolv.conf"),
];

function readIfThere(path: string): string {
  try {
    return existsSync(path) ? readFileSync(path, "utf8") : "";
  } catch {
    // The process or the device has just gone.
    return "";
  }
}
