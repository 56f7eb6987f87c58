/** `sealstone network run`: runs one operator's node and programs without a supervisor (VF10). */

import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import * as z from "zod";
import { EXIT_CODES, messageOf, usageFailure } from "../../../command/failure.ts";
import { pause } from "../../../command/pause.ts";
import { type CommandLine, commandLineOf, OWN_RUNTIME } from "../../../command/runtimes.ts";
import { readJsonFile } from "../../../node/config/json_file.ts";

export const SERVICES_FILE = "services.json";

const serviceSchema = z.strictObject({ name: z.string(), arguments: z.array(z.string()) });
const servicesSchema = z.strictObject({ node: serviceSchema, programs: z.array(serviceSchema) });

type Service = z.output<typeof serviceSchema>;
/** Commands of `sealstone`, with paths relative to the operator's folder. */
export type Services = z.output<typeof servicesSchema>;

export interface Supervision {
  readonly directory: string;
  readonly signal: AbortSignal;
  readonly restartMs: number;
  /** How long the node goes on at most while the programs stop. */
  readonly graceMs: number;
  readonly commandOf: (words: readonly string[]) => CommandLine;
  readonly log: (line: string) => void;
}

const RESTART_MS = 5_000;
const GRACE_MS = 3_000;
const STOP_MS_MAX = 30_000;
const STOP_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Returns the node's exit code. Throws CommandFailure. */
export async function runServices(directory: string): Promise<number> {
  const file = join(directory, SERVICES_FILE);
  if (!existsSync(file)) throw usageFailure(`${file} is missing; name a folder that "sealstone network join" has written without --deploy`);
  const services = await readJsonFile(file, "the list of services", servicesSchema);
  const stopping = new AbortController();
  for (const name of STOP_SIGNALS) process.on(name, () => stopping.abort());
  return supervise(services, {
    directory,
    signal: stopping.signal,
    restartMs: RESTART_MS,
    graceMs: GRACE_MS,
    commandOf: (words) => commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", words),
    log: (line) => void process.stdout.write(`${line}\n`),
  });
}

/** The programs start once the node is ready, and end with it. The node is never restarted, since its exit code may forbid that. */
export async function supervise({ node, programs }: Services, supervision: Supervision): Promise<number> {
  const nodeEnd = new AbortController();
  const endNode = (): void => nodeEnd.abort();
  let running: readonly Promise<void>[] | undefined;
  function startPrograms(): void {
    const signal = AbortSignal.any([supervision.signal, nodeEnd.signal]);
    running ??= programs.map((each) => keepRunning(each, { ...supervision, signal }));
  }
  // A maker needs its node to cancel its orders.
  supervision.signal.addEventListener("abort", () => {
    Promise.race([Promise.all(running ?? []), pause(supervision.graceMs, nodeEnd.signal)]).then(endNode, endNode);
  });
  // No process is left behind if this one ends for another reason, such as a closed pipe.
  process.once("exit", endNode);
  const code = await runOnce(node, { ...supervision, signal: nodeEnd.signal }, startPrograms);
  endNode();
  process.off("exit", endNode);
  await Promise.all(running ?? []);
  return code;
}

async function keepRunning(program: Service, supervision: Supervision): Promise<void> {
  const { signal, restartMs, log } = supervision;
  while (!signal.aborted) {
    const code = await runOnce(program, supervision);
    if (!signal.aborted) log(`${program.name} has ended with exit code ${code}, and will restart`);
    await pause(restartMs, signal);
  }
}

/** A node's only line on stdout says that it is ready. */
function runOnce(service: Service, { directory, signal, commandOf, log }: Supervision, onReady?: () => void): Promise<number> {
  const { command, args, env } = commandOf(service.arguments);
  // In a session of its own it gets one signal on Ctrl-C, and Linux schedules it like a separate service.
  const child = spawn(command, args, {
    cwd: directory,
    env: { ...process.env, ...env },
    stdio: ["ignore", "pipe", "pipe"],
    detached: true,
  });
  for (const input of [child.stdout, child.stderr]) createInterface({ input }).on("line", (line) => log(`${service.name} | ${line}`));
  if (onReady !== undefined) child.stdout.once("data", onReady);
  let timer: ReturnType<typeof setTimeout> | undefined;
  function stop(): void {
    child.kill("SIGTERM");
    timer = setTimeout(() => child.kill("SIGKILL"), STOP_MS_MAX);
  }
  signal.addEventListener("abort", stop);
  child.on("error", (error) => log(`${service.name} cannot run: ${messageOf(error)}`));
  return new Promise((resolve) => {
    child.once("close", (code) => {
      signal.removeEventListener("abort", stop);
      clearTimeout(timer);
      resolve(code ?? (signal.aborted ? EXIT_CODES.ok : EXIT_CODES.environment));
    });
  });
}
