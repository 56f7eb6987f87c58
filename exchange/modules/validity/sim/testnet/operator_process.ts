/** Runs `sealstone private operate` as a user would, and follows what it prints. */

import { spawn } from "node:child_process";
import process from "node:process";
import { createInterface } from "node:readline";
import { CommandFailure } from "../../../../../command/failure.ts";
import { commandLineOf, OWN_RUNTIME } from "../../../../../command/runtimes.ts";
import { toHex } from "../../../../../types/bytes.ts";
import type { OperatorEvent } from "../../client/operator.ts";

export type PrintedEvent = OperatorEvent | { readonly type: "serving" | "ready" };

export interface OperatorProcess {
  /** Resolves with its next event of this type, and rejects if it ends first. It passes over the events before. */
  next<Type extends PrintedEvent["type"]>(type: Type): Promise<PrintedEvent & { readonly type: Type }>;
  end(signal: "SIGKILL" | "SIGTERM"): Promise<void>;
}

/** Compiling or proving the full shape on a busy machine. */
const EVENT_MS_MAX = 300_000;

export function startOperatorProcess(seed: Uint8Array, words: readonly string[]): OperatorProcess {
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", ["private", "operate", "--json", ...words]);
  // In a group of its own, since a terminal's SIGINT is for the testnet, which ends it.
  const child = spawn(command, args, {
    env: { ...process.env, ...env, SEALSTONE_SEED: toHex(seed) },
    stdio: ["ignore", "pipe", "pipe"],
    detached: true,
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const ended = new Promise((resolve) => child.on("exit", resolve).on("error", resolve));
  const kill = (): boolean => child.kill("SIGKILL");
  let last = "";
  child.stderr.on("data", (text) => (last = String(text)));
  process.once("exit", kill);
  return {
    async next(type) {
      const deadline = setTimeout(kill, EVENT_MS_MAX);
      try {
        for (let line = await lines.next(); line.done !== true; line = await lines.next()) {
          const event = JSON.parse(line.value);
          if (event.type === type) return event;
          last = line.value;
        }
        throw new CommandFailure("liveness", `the operator has ended before it reported "${type}": ${last.trim()}`);
      } finally {
        clearTimeout(deadline);
      }
    },
    async end(signal) {
      child.kill(signal);
      await ended;
      process.off("exit", kill);
    },
  };
}
