/** Runs the testnet's command in a process of its own, and collects what it says. */

import { spawn } from "node:child_process";
import process from "node:process";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import type { Summary } from "../../testnet/run/summary.ts";

export interface Event {
  readonly type: string;
  readonly pid?: number;
  readonly address?: string;
  readonly rpc?: string;
  readonly directory?: string;
}

export interface Outcome {
  readonly exitCode: number | null;
  readonly events: readonly Event[];
  readonly summary: Summary;
  readonly stderr: string;
  /** Of every validator process that was ever ready. */
  readonly pids: readonly number[];
  readonly directory: string;
}

interface RunChoice {
  /** Through npm or Deno's tasks. */
  readonly isTyped?: boolean;
  /** A signal to its process group then acts like a terminal's. */
  readonly hasOwnGroup?: boolean;
  readonly script?: string;
}

/** What people type. */
const TYPED = {
  node: { command: "npm", args: ["run", "--silent", "testnet", "--"], env: {} },
  deno: { command: process.execPath, args: ["task", "--quiet", "testnet"], env: {} },
} as const;

/** Runs the testnet with --json; `onEvent` may act on what it says. */
export async function runTestnet(
  args: readonly string[],
  onEvent: (event: Event, testnetPid: number) => void = () => undefined,
  { isTyped = false, hasOwnGroup = isTyped, script = "scripts/testnet.ts" }: RunChoice = {},
): Promise<Outcome> {
  const direct = commandLineOf(OWN_RUNTIME, script, ["--json", ...args]);
  const line = isTyped ? { ...TYPED[OWN_RUNTIME], args: [...TYPED[OWN_RUNTIME].args, "--json", ...args] } : direct;
  const { NODE_OPTIONS: _, ...env } = process.env;
  const child = spawn(line.command, line.args, {
    cwd: PROJECT_ROOT,
    env: { ...env, ...line.env },
    stdio: ["ignore", "pipe", "pipe"],
    detached: hasOwnGroup,
  });
  const events: Event[] = [];
  let stderr = "";
  let rest = "";
  child.stderr.on("data", (chunk: Buffer) => {
    stderr += chunk.toString();
  });
  child.stdout.on("data", (chunk: Buffer) => {
    const lines = (rest + chunk.toString()).split("\n");
    rest = lines.pop() ?? "";
    for (const text of lines) {
      const event = JSON.parse(text) as Event;
      events.push(event);
      onEvent(event, child.pid ?? 0);
    }
  });
  const exitCode = await new Promise<number | null>((resolve) => child.on("close", resolve));
  return {
    exitCode,
    events,
    summary: events.at(-1) as unknown as Summary,
    stderr,
    pids: events.flatMap(({ type, pid }) => (type === "ready" && pid !== undefined ? [pid] : [])),
    directory: events.find(({ type }) => type === "cluster")?.directory ?? "",
  };
}
