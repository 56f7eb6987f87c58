/** The thread of file_thread.ts: loads a user's builder and calls it. Between calls its event loop runs, so the file may keep timers and
 *  sockets. */

import { writeSync } from "node:fs";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { format } from "node:util";
import { createContext, Script } from "node:vm";
import { parentPort, receiveMessageOnPort, workerData } from "node:worker_threads";
import { systemCodeOf } from "../../command/failure.ts";
import { OWN_RUNTIME } from "../../command/paths.ts";
import type { BuilderDefinition } from "../../engine/builder/definition.ts";
import type { BuildRequest, CallResult, FileCall, FileFailure } from "../../engine/builder/file_messages.ts";
import { callBuild } from "../../engine/builder/file_view.ts";
import { describeLoadError, describeThrown, importFile } from "../modules/user_file.ts";
import type { ThreadData, ThreadMessage } from "./file_thread.ts";

const { file, timeoutMs, port, counts } = workerData as ThreadData;
const NAME = /^[\w .-]{1,64}$/;

function send(message: ThreadMessage): void {
  port.postMessage(message);
  Atomics.add(counts.fromThread, 0, 1);
  Atomics.notify(counts.fromThread, 0);
}

const fail = (kind: FileFailure["kind"], message: string): void => send({ type: "failed", failure: { kind, message } });

const describe = (error: unknown): string => (error instanceof Error ? describeThrown(error, file) : format(error));

function call(request: FileCall): CallResult {
  const before = Atomics.load(counts.toThread, 0);
  send({ type: "call", call: request });
  while (Atomics.load(counts.toThread, 0) === before) Atomics.wait(counts.toThread, 0, before);
  return receiveMessageOnPort(port)?.message as CallResult;
}

/** Deno's `terminate` interrupts no running code, so each endless loop would keep a core. The timeout of a script does interrupt it. It
 *  passes only after the caller has given up, so nothing is sent (TH13). */
function withTimeout(build: (request: BuildRequest) => void): (request: BuildRequest) => void {
  const context = createContext({ build });
  const script = new Script("build(request)");
  return (request) => {
    try {
      script.runInContext(Object.assign(context, { request }), { timeout: timeoutMs });
    } catch (error) {
      if (systemCodeOf(error) !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    }
  };
}

function serve(exports: Readonly<Record<string, unknown>>): void {
  const definition = Object(exports.builder ?? exports.default) as BuilderDefinition;
  if (typeof definition.build !== "function")
    return fail("crashed", "it exports no builder; write: export const builder = defineBuilder({ name, build(block) { … } })");
  if (typeof definition.name !== "string" || !NAME.test(definition.name))
    return fail("crashed", "its name must be 1 to 64 letters, digits, spaces, dots or dashes");
  function build(request: BuildRequest): void {
    try {
      send({ type: "returned", offer: callBuild(definition, request, call) });
    } catch (error) {
      fail("threw", describe(error));
    }
  }
  parentPort?.on("message", OWN_RUNTIME === "deno" ? withTimeout(build) : build);
  send({ type: "loaded", name: definition.name });
}

// Standard output is for the command's result, and a thread's own streams wait for the blocked caller.
for (const level of ["log", "info", "debug", "warn", "error"] as const)
  console[level] = (...values: unknown[]) => void writeSync(2, `${format(...values)}\n`);
process.on("uncaughtException", (error) => fail("crashed", describe(error)));
process.on("exit", () => fail("crashed", "it ended its thread"));
importFile(pathToFileURL(file).href).then(serve, (error: unknown) => fail("crashed", describeLoadError(error)));
