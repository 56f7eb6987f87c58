/** Runs a user's builder on a thread of its own (BF6), so that a loop, an exit or a leak in it ends only that thread. The caller blocks
 *  while `build` runs and responds to its calls, so the state cannot change under it and the simulator stays deterministic. The file is
 *  the operator's own code, and has all rights of the process. */

import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import { messageOf, usageFailure } from "../../command/failure.ts";
import { moduleFile } from "../../command/module_file.ts";
import type { ChainReader } from "../../engine/builder/file_builder.ts";
import type { BuilderFile, FileCall, FileFailure, RunResult } from "../../engine/builder/file_messages.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import type { Application } from "../../types/application.ts";
import type { MarketsView } from "../../types/markets/terms.ts";
import { isApplicationFile } from "../modules/application_option.ts";
import { isFile } from "../modules/user_file.ts";

export interface OpenBuilderFile extends BuilderFile {
  close(): void;
}

export interface ThreadData {
  readonly file: string;
  /** Of one call. */
  readonly timeoutMs: number;
  readonly port: MessagePort;
  /** The number of messages that were sent on `port`: by the thread, and to it. */
  readonly counts: Readonly<Record<"fromThread" | "toThread", Int32Array>>;
}

export type ThreadMessage =
  | { readonly type: "loaded"; readonly name: string }
  | { readonly type: "call"; readonly call: FileCall }
  | Exclude<RunResult, { readonly type: "loading" }>;

export interface FileThreadOptions {
  /** Whether `run` waits until a replaced thread has loaded the file. */
  readonly waitsForReload: boolean;
  /** For tests. */
  readonly timeoutMs?: number;
}

export const BUILD_MS_MAX = 2_000;
const LOAD_MS_MAX = 30_000;
const HEAP_MB_MAX = 1_024;
const WORKER_FILE = new URL(moduleFile("./file_worker.ts"), import.meta.url);

/** `file` is absolute. Blocks until it is loaded. Throws CommandFailure "usage". */
export function openBuilderFile(file: string, { waitsForReload, timeoutMs = BUILD_MS_MAX }: FileThreadOptions): OpenBuilderFile {
  const fail = (message: string) => usageFailure(`builder ${file}: ${message}`);
  if (!isApplicationFile(file)) throw fail("expected a file that ends in .ts, .mts, .js or .mjs");
  if (!isFile(file)) throw fail('there is no such file; "sealstone init --builder" writes an example');
  let thread: FileThread | undefined = new FileThread(file, timeoutMs);
  const loaded = thread.load({ waits: true });
  if (typeof loaded !== "string") {
    thread.stop();
    throw fail(loaded?.message ?? "it does not load");
  }

  function close(): void {
    thread?.stop();
    thread = undefined;
  }

  return {
    name: loaded,
    timeoutMs,
    run(request, respond) {
      thread ??= new FileThread(file, timeoutMs);
      const state = thread.load({ waits: waitsForReload });
      if (state === undefined) return { type: "loading" };
      const result =
        typeof state === "string" ? thread.run({ request, respond, timeoutMs }) : ({ type: "failed", failure: state } as const);
      if (result.type === "failed" && result.failure.kind !== "threw") close();
      return result;
    },
    close,
  };
}

/** Returns the builder's name. Throws CommandFailure "usage". */
export function checkBuilderFile(file: string): string {
  const opened = openBuilderFile(file, { waitsForReload: false });
  opened.close();
  return opened.name;
}

/** What a file may read of an application. It is valid until the next block or restore. */
export function chainReaderOf(application: Application, ledger: Partial<Pick<Ledger, "service">> | undefined): ChainReader {
  const { parse, query, describeCode } = application;
  return { parse, query, describeCode, markets: ledger?.service?.("markets") as MarketsView | undefined };
}

type RunArguments = Parameters<BuilderFile["run"]>;

class FileThread {
  readonly #worker: Worker;
  readonly #port: MessagePort;
  readonly #counts = { fromThread: new Int32Array(new SharedArrayBuffer(4)), toThread: new Int32Array(new SharedArrayBuffer(4)) };
  readonly #startedMs = performance.now();
  #received = 0;
  #name: string | undefined;
  #crash: FileFailure | undefined;

  constructor(file: string, timeoutMs: number) {
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    const workerData: ThreadData = { file, timeoutMs, port: port2, counts: this.#counts };
    const resourceLimits = { maxOldGenerationSizeMb: HEAP_MB_MAX };
    this.#worker = new Worker(WORKER_FILE, { name: "builder file", workerData, transferList: [port2], resourceLimits });
    this.#worker.on("error", (error) => {
      this.#crash = { kind: "crashed", message: messageOf(error) };
    });
    this.#worker.unref();
  }

  /** The builder's name, or why there is none. Undefined while it loads. */
  load({ waits }: { readonly waits: boolean }): string | FileFailure | undefined {
    if ((this.#crash ?? this.#name) !== undefined) return this.#crash ?? this.#name;
    const untilMs = this.#startedMs + LOAD_MS_MAX;
    const message = this.#receive(waits ? untilMs : 0);
    if (message?.type === "failed") return message.failure;
    if (message?.type === "loaded") this.#name = message.name;
    const isLate = this.#name === undefined && performance.now() >= untilMs;
    return isLate ? { kind: "crashed", message: `it did not load within ${LOAD_MS_MAX / 1_000} s` } : this.#name;
  }

  run({
    request,
    respond,
    timeoutMs,
  }: {
    readonly request: RunArguments[0];
    readonly respond: RunArguments[1];
    readonly timeoutMs: number;
  }): RunResult {
    const untilMs = performance.now() + timeoutMs;
    this.#worker.postMessage(request);
    for (let message = this.#receive(untilMs); message !== undefined; message = this.#receive(untilMs)) {
      if (message.type === "returned" || message.type === "failed") return message;
      if (message.type !== "call" || performance.now() >= untilMs) break;
      this.#port.postMessage(respond(message.call));
      Atomics.add(this.#counts.toThread, 0, 1);
      Atomics.notify(this.#counts.toThread, 0);
    }
    return { type: "failed", failure: { kind: "timedOut", message: `build() did not return within ${timeoutMs} ms` } };
  }

  stop(): void {
    this.#port.close();
    void this.#worker.terminate();
  }

  #receive(untilMs: number): ThreadMessage | undefined {
    const { fromThread } = this.#counts;
    while (Atomics.load(fromThread, 0) === this.#received) {
      const leftMs = untilMs - performance.now();
      if (leftMs <= 0) return undefined;
      Atomics.wait(fromThread, 0, this.#received, leftMs);
    }
    this.#received = (this.#received + 1) | 0;
    return receiveMessageOnPort(this.#port)?.message as ThreadMessage;
  }
}
