/** NM9: one module's verifier as the main thread sees it: sends each job once, and remembers the validation results. */

import process from "node:process";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";
import { CommandFailure, messageOf } from "../../../command/failure.ts";
import { OWN_RUNTIME, scriptArgs } from "../../../command/runtimes.ts";
import { sha256 } from "../../../crypto/hashes.ts";
import { toHex } from "../../../types/bytes.ts";
import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import { FAILED, JOBS_IN_FLIGHT_MAX, SHARED, type SupervisorOptions } from "./protocol.ts";

const RESULTS_MAX = 4 * JOBS_IN_FLIGHT_MAX;
const DEADLINE_MS = 600_000;
const SUPERVISOR_FILE = new URL("./supervisor.ts", import.meta.url);
const PROCESS_FILE = new URL("./process.ts", import.meta.url);

export interface VerifierOptions {
  readonly module: string;
  /** A `ProofVerifierFile`. */
  readonly file: URL;
  readonly onResult: () => void;
  /** There will be no more validation results. */
  readonly onFailure: (error: Error) => void;
  readonly deadlineMs?: number;
}

export class Verifier {
  readonly #module: string;
  readonly #deadlineMs: number;
  readonly #worker: Worker;
  readonly #ended: Promise<unknown>;
  readonly #shared = new SharedArrayBuffer(4 * SHARED.words);
  readonly #words = new Int32Array(this.#shared);
  readonly #verdicts = createBoundedMap<string, boolean>(RESULTS_MAX);
  /** The hashes of the jobs whose validation results have not been collected, oldest first. */
  readonly #inFlight = new Set<string>();
  #collected = 0;

  constructor({ module, file, onResult, onFailure, deadlineMs = DEADLINE_MS }: VerifierOptions) {
    this.#module = module;
    this.#deadlineMs = deadlineMs;
    const args = scriptArgs(OWN_RUNTIME, fileURLToPath(PROCESS_FILE), [file.href]);
    const workerData: SupervisorOptions = { shared: this.#shared, command: process.execPath, args, deadlineMs };
    this.#worker = new Worker(SUPERVISOR_FILE, { workerData })
      .on("message", (answered: number) => (answered === FAILED ? onFailure(this.#death()) : onResult()))
      .on("error", (error) => onFailure(this.#failure(`cannot run (${messageOf(error)})`)));
    this.#ended = new Promise((resolve) => this.#worker.on("exit", resolve));
  }

  poll(job: Uint8Array): boolean | undefined {
    this.#collect();
    const hash = toHex(sha256(job));
    const result = this.#verdicts.get(hash);
    if (result !== undefined || this.#inFlight.has(hash) || this.#inFlight.size === JOBS_IN_FLIGHT_MAX) return result;
    this.#inFlight.add(hash);
    // A view would be sent with all of its buffer.
    this.#worker.postMessage(Uint8Array.from(job));
    return undefined;
  }

  wait(job: Uint8Array): boolean {
    for (;;) {
      const result = this.poll(job);
      if (result !== undefined) return result;
      if (Atomics.load(this.#words, SHARED.answered) === FAILED) throw this.#death();
      // The thread gives up after two deadlines, unless it has died itself.
      const waited = Atomics.wait(this.#words, SHARED.answered, this.#collected, 3 * this.#deadlineMs);
      if (waited === "timed-out") throw this.#failure("does not answer");
    }
  }

  async stop(): Promise<void> {
    this.#worker.postMessage("stop");
    await this.#ended;
  }

  #collect(): void {
    const answered = Atomics.load(this.#words, SHARED.answered);
    for (const hash of this.#inFlight) {
      if (this.#collected >= answered) return;
      this.#verdicts.set(hash, this.#words[SHARED.verdicts + (this.#collected++ % JOBS_IN_FLIGHT_MAX)] === 1);
      this.#inFlight.delete(hash);
    }
  }

  #death(): Error {
    const reason = new TextDecoder().decode(new Uint8Array(this.#shared, 4 * SHARED.reason).filter((byte) => byte !== 0));
    return this.#failure(`has ended twice on one proof (${reason})`);
  }

  #failure(what: string): Error {
    const advice = "the block is not executed and the store stays valid; remove the cause and start again";
    return new CommandFailure("environment", `the proof verifier of ${this.#module} ${what}; ${advice}`);
  }
}
