/** `sealstone rollup sequence` as a child of the testnet. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { createInterface } from "node:readline";
import { CommandFailure } from "../../../../../command/failure.ts";
import { commandLineOf, OWN_RUNTIME } from "../../../../../command/runtimes.ts";
import { toHex } from "../../../../../types/bytes.ts";

interface Launch {
  readonly rollup: number;
  readonly urls: readonly string[];
  readonly seed: Uint8Array;
  readonly directory: string;
  readonly claims: number;
}

export class SequencerProcess {
  /** It changes with each start. */
  url = "";
  /** Set if it has ended by itself. */
  failure: CommandFailure | undefined;
  readonly #launch: Launch;
  #running: { readonly child: ChildProcess; readonly ended: Promise<unknown> } | undefined;

  constructor(launch: Launch) {
    this.#launch = launch;
  }

  /** Resolves when it listens. Throws CommandFailure. */
  async start(): Promise<void> {
    const { rollup, urls, seed, directory, claims } = this.#launch;
    const nodes = urls.flatMap((url, at) => [at === 0 ? "--node" : "--also-node", url]);
    const flags = [...nodes, "--data", directory, "--port", "0", "--claims", `${claims}`, "--supervised", "--json"];
    const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", ["rollup", "sequence", `${rollup}`, ...flags]);
    // In a group of its own, since a terminal's SIGINT is for the testnet, which ends it.
    const child = spawn(command, args, { env: { ...process.env, ...env, SEALSTONE_SEED: toHex(seed) }, detached: true });
    let errors = "";
    child.stderr.on("data", (text) => {
      errors = `${errors}${text}`.slice(-2_000);
    });
    const ended = once(child, "close").then(() => {
      if (this.#running?.child === child) this.failure = new CommandFailure("crash", `the sequencer has ended: ${errors}`);
    });
    this.#running = { child, ended };
    const ready = once(createInterface({ input: child.stdout }), "line") as Promise<[string]>;
    const first = await Promise.race([ready, ended]);
    if (first === undefined) throw this.failure ?? new CommandFailure("liveness", "the sequencer was killed at its start");
    this.url = (JSON.parse(first[0]) as { readonly url: string }).url;
  }

  async kill(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    running?.child.kill("SIGKILL");
    await running?.ended;
  }
}
