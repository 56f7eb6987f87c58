/** Runs installers one after the other, each within a time limit. A failure does not stop the others. */

import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { PROJECT_ROOT } from "../../command/paths.ts";
import type { Installer } from "./installers.ts";
import { runProcess } from "./processes.ts";

export interface InstallError {
  readonly installer: Installer;
  /** The exit code and the end of the output, on one line. */
  readonly text: string;
}

const INSTALLER_SECONDS_MAX = 240;
/** Seconds after the start by which installers must have ended. Optional ones that hang leave time for the required ones. */
const END_SECONDS = { optional: 900, required: 1_200 };
const SHOWN_LINES = 6;

/** `folder` takes the installers' output. */
export async function installAll(installers: readonly Installer[], folder: string): Promise<InstallError[]> {
  const startedMs = performance.now();
  const log = resolve(folder, "install.log");
  const errors: InstallError[] = [];
  for (const installer of installers) {
    const { check, install, isRequired = false, secondsMax = INSTALLER_SECONDS_MAX } = installer;
    const endMs = startedMs + END_SECONDS[isRequired ? "required" : "optional"] * 1_000;
    const attempt = (script: string): Promise<string | undefined> =>
      errorOf(script, log, Math.max(1_000, Math.min(secondsMax * 1_000, endMs - performance.now())));
    if (check !== undefined && (await attempt(check)) === undefined) continue;
    let text = await attempt(install);
    if (text !== undefined && isRequired) text = await attempt(install);
    if (text !== undefined) errors.push({ installer, text });
  }
  return errors;
}

/** Undefined if the script succeeds. Its output goes to a file, since a service that a package starts would keep a pipe open. */
async function errorOf(script: string, log: string, deadlineMs: number): Promise<string | undefined> {
  writeFileSync(log, "");
  // With a trap, bash waits for the program, which undoes a partial installation.
  const args = ["-c", `exec >"$1" 2>&1; trap "exit 143" TERM\n${script}`, "bash", log];
  const plan = { command: "bash", args, cwd: PROJECT_ROOT, env: {}, deadlineMs, isEndedGently: true } as const;
  const { exitCode, isOverdue, stderr } = await runProcess(plan);
  if (exitCode === 0 && !isOverdue) return undefined;
  const output = `${stderr}${readFileSync(log, "utf8")}`.trim().split("\n").slice(-SHOWN_LINES).join(" ").replace(/\s+/g, " ");
  return `${isOverdue ? "not done in time" : `exit code ${exitCode}`}: ${output}`;
}
