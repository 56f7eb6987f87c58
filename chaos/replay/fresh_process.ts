/** Runs a script of this folder in a fresh process of the same runtime. Request and response are files, because an application may write
 *  to standard output. */

import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { messageOf } from "../../command/failure.ts";
import { commandLineOf, OWN_RUNTIME } from "../../command/runtimes.ts";

export type FreshResult<Response> = { readonly ok: true; readonly response: Response } | { readonly ok: false; readonly reason: string };

const DEADLINE_MS = 300_000;

/** Blocks until the process has ended. `script` is relative to the project, and `env` is added to the environment. */
export function askFreshProcess<Response>(script: string, request: unknown, env: Readonly<Record<string, string>>): FreshResult<Response> {
  let directory: string | undefined;
  try {
    directory = mkdtempSync(join(tmpdir(), "sealstone-replay-"));
    writeFileSync(join(directory, "request"), JSON.stringify(request));
    const { command, args, env: own } = commandLineOf(OWN_RUNTIME, script, [directory]);
    const options = { env: { ...process.env, ...own, ...env }, stdio: "ignore", timeout: DEADLINE_MS, killSignal: "SIGKILL" } as const;
    const { error, status, signal } = spawnSync(command, args, options);
    const file = join(directory, "response");
    if (existsSync(file)) return JSON.parse(readFileSync(file, "utf8")) as FreshResult<Response>;
    return { ok: false, reason: error?.message ?? `it ended ${signal === null ? `with exit code ${status}` : `by ${signal}`}` };
  } catch (error) {
    return { ok: false, reason: messageOf(error) };
  } finally {
    if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
  }
}

/** The other end. It exits even if the application has left a timer running. */
export async function respondAsFreshProcess<Request>(respond: (request: Request) => Promise<unknown>): Promise<never> {
  const directory = process.argv.at(-1) as string;
  const result = await respond(JSON.parse(readFileSync(join(directory, "request"), "utf8")) as Request).then(
    (response): FreshResult<unknown> => ({ ok: true, response }),
    (error: unknown): FreshResult<unknown> => ({ ok: false, reason: messageOf(error).replace(/\s*\n\s*/g, " ") }),
  );
  writeFileSync(join(directory, "response"), JSON.stringify(result));
  process.exit(0);
}
