/** ZK1: proves batches in a child process, so that an operator goes on serving wallets. */

import { spawn } from "node:child_process";
import process from "node:process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { CommandFailure } from "../../../../../command/failure.ts";
import { moduleFile } from "../../../../../command/module_file.ts";
import { OWN_RUNTIME, scriptArgs } from "../../../../../command/runtimes.ts";
import { fromHex } from "../../../../../types/bytes.ts";
import { type CircuitValues, inputCountOf } from "../../crypto/circuit.ts";
import { type Circuit, LATEST_VERSION, type ShapeName, VERSIONS, type Version } from "../../wire/shapes.ts";
import { requireLibrary } from "./library.ts";

/** A process that proves batches of one shape. */
export interface Prover {
  /** The verification key. It resolves once the circuit is compiled, which takes half a minute for the full shape. */
  readonly key: Promise<Uint8Array>;
  /** One at a time. Rejects if the values do not satisfy the circuit, or the process has ended. */
  prove(values: CircuitValues): Promise<Uint8Array>;
  stop(): Promise<void>;
}

const PROCESS_FILE = fileURLToPath(new URL(moduleFile("./prover_process.ts"), import.meta.url));
const STDERR_LENGTH_MAX = 500;

/** Starts compiling the circuit of private transfers. Throws if o1js is not installed. `version` is the circuit's, by default the latest.
 *  Given values of another version, as after an upgrade, it compiles that circuit instead (ZK19). */
export function startProver(shape: ShapeName, { version: first = LATEST_VERSION }: { readonly version?: Version } = {}): Prover {
  requireLibrary();
  let [version, running, isStopped] = [first, startProcess({ shape, version: first }), false];
  return {
    key: running.key,
    async prove(values) {
      const wanted = VERSIONS.find((each) => inputCountOf({ shape, version: each }) === values.inputs.length) ?? version;
      if (wanted !== version) await running.stop();
      if (wanted !== version && !isStopped) [version, running] = [wanted, startProcess({ shape, version: wanted })];
      return running.prove(values);
    },
    stop() {
      isStopped = true;
      return running.stop();
    },
  };
}

function startProcess({ shape, version }: Circuit): Prover {
  const child = spawn(process.execPath, scriptArgs(OWN_RUNTIME, PROCESS_FILE, [shape, `${version}`]), { stdio: "pipe", windowsHide: true });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const ended = new Promise<unknown>((resolve) => child.on("close", (code, signal) => resolve(signal ?? code)).on("error", resolve));
  let stderr = "";
  const note = (text: unknown): void => {
    stderr = `${stderr}${text}`.slice(-STDERR_LENGTH_MAX);
  };
  child.stderr.on("data", note);
  child.stdin.on("error", note);

  async function nextLine(): Promise<Uint8Array> {
    const { done, value } = await lines.next();
    if (done === true)
      throw new CommandFailure("crash", `the prover has ended (${await ended}); it needs 2 GB of memory. ${stderr}`.trim());
    return fromHex(value);
  }

  const key = nextLine();
  // A caller that stops before it has asked for the key must not end the process by a rejection.
  key.catch(note);
  return {
    key,
    async prove({ inputs, secrets }) {
      await key;
      child.stdin.write(`${[...inputs, ...secrets].join(" ")}\n`);
      const proof = await nextLine();
      if (proof.length === 0) throw new RangeError("the values do not satisfy the circuit");
      return proof;
    },
    async stop() {
      child.kill("SIGKILL");
      await ended;
    },
  };
}
