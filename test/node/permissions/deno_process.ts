/** Starts programs on Deno with the permissions of docs/reference/runtimes.md, and no others. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { createInterface } from "node:readline";
import type { Test } from "tap";
import { commandLineOf, PROJECT_ROOT } from "../../../command/runtimes.ts";
import { TESTNET_PASSPHRASE } from "../../../testnet/network/parameters.ts";

export interface DenoProcess {
  /** The first line of standard output, as JSON. */
  readonly ready: { readonly rpc: string; readonly address: string; readonly addresses: readonly string[] };
  /** Resolves when the process has ended. `code` is null after a signal that it did not handle. */
  readonly ended: Promise<{ readonly code: number | null; readonly errors: string }>;
  stop(): DenoProcess["ended"];
}

/** The table "Permissions on Deno", for a node that owns these folders. */
export const nodePermissions = (...folders: readonly string[]): string[] => [
  "--allow-net",
  "--allow-env",
  "--allow-sys",
  `--allow-read=${[PROJECT_ROOT, ...folders, "/etc/alpine-release"].join(",")}`,
  `--allow-write=${folders.join(",")}`,
  "--allow-ffi",
];

const { command: DENO, env: DENO_VARIABLES } = commandLineOf("deno", "scripts/sealstone.ts", []);

/** Runs `deno SUBCOMMAND --no-prompt ARGS` in `folder`, and resolves at its first line. If it ends before that, it rejects with the
 *  standard error. The process is killed when the test ends. */
export async function startOnDeno(t: Test, folder: string, [subcommand, ...args]: readonly string[]): Promise<DenoProcess> {
  const child = spawn(DENO, [subcommand, "--no-prompt", ...args], {
    cwd: folder,
    env: { ...process.env, ...DENO_VARIABLES, NO_COLOR: "1", SEALSTONE_PASSPHRASE: TESTNET_PASSPHRASE },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let errors = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    errors += text;
  });
  const ended = once(child, "close").then(([code]) => ({ code, errors }));
  function signal(name: "SIGTERM" | "SIGKILL"): DenoProcess["ended"] {
    // On Deno, `child.kill` reports the signal as the end of the process, even if the process exits by itself.
    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null) process.kill(child.pid, name);
    return ended;
  }
  t.teardown(() => signal("SIGKILL"));
  const [line] = await Promise.race([once(createInterface({ input: child.stdout }), "line"), ended.then(() => [])]);
  if (line === undefined) throw new Error(`the process ended with ${child.exitCode} before it was ready:\n${errors}`);
  return { ready: JSON.parse(line), ended, stop: () => signal("SIGTERM") };
}
