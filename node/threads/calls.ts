/** TH6: calls of named functions on another thread, over a port. A notice has no response, a question resolves later, and a blocking call
 *  stops its thread until the response is there. The main thread makes no blocking call. */

import { MessageChannel, type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import { assert } from "../../types/assert.ts";
import { blockOn } from "./blocked_time.ts";
import { type ErrorData, errorFromData, errorToData } from "./errors.ts";
import { fromPlain, type Plain, toPlain } from "./plain.ts";
import type { Port } from "./port.ts";

type Response = { readonly value: Plain } | { readonly error: ErrorData };

interface Call {
  readonly type: "notice" | "question" | "blocking";
  readonly id: number;
  readonly name: string;
  readonly input: Plain;
  readonly hasSignal: boolean;
}

export type NamedCall = readonly [name: string, input: readonly unknown[]];
/** Gives the result of a blocking call. `block` makes the call. */
type Interceptor = (call: NamedCall, block: () => unknown) => unknown;

export type CallMessage =
  Call | { readonly type: "response"; readonly id: number; readonly response: Response } | { readonly type: "abort"; readonly id: number };

/** Carries the responses to blocking calls, one at a time, past the messages that wait in the port. */
export interface BlockingEnd {
  readonly wire: MessagePort;
  readonly isAnswered: Int32Array;
  readonly mayBlock: boolean;
}

/** The end that responds, and the end that may block. */
export function createBlockingEnds(): [BlockingEnd, BlockingEnd] {
  const { port1, port2 } = new MessageChannel();
  const isAnswered = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  return [
    { wire: port1, isAnswered, mayBlock: false },
    { wire: port2, isAnswered, mayBlock: true },
  ];
}

export class QueueFullError extends Error {
  override readonly name = "QueueFullError";
}

export interface CallsOptions {
  readonly port: Port<CallMessage, CallMessage>;
  readonly blocking: BlockingEnd;
  /** TH2: the open questions of one name may hold this much, so that none fills the port. */
  readonly openBytesMax: number;
  /** Gets what a notice's function throws, and a port that is full. */
  readonly fail: (error: unknown) => void;
  /** Resolves with the reason if the other thread fails. */
  readonly ended?: Promise<unknown>;
  /** May put off the other thread's questions and blocking calls, in order. */
  readonly schedule?: (respond: () => void, isBlocking: boolean) => void;
}

/** What an open question counts beside its input. */
const QUESTION_BYTES = 512;
const TICK_MS = 100;
const ALL = "all";
/** The name of the error of a call that can get no response. */
export const THREAD_ENDED = "ThreadEnded";

export class Calls {
  /** What the other thread may call. */
  readonly functions = new Map<string, (...input: unknown[]) => unknown>();
  /** They run before each notice and response, and at an interval. */
  readonly refreshers: (() => void)[] = [];
  receivedCount = 0;
  readonly #options: CallsOptions;
  readonly #open = new Map<number, (response: Response) => void>();
  readonly #openBytes = new Map<string, number>();
  readonly #aborts = new Map<number, AbortController>();
  readonly #timer = setInterval(() => (this.#options.port.isClosed ? this.close() : this.refresh()), TICK_MS);
  #lastId = 0;
  #interceptor: Interceptor | undefined;
  #endReason: unknown = Object.assign(new Error("the other thread has ended"), { name: THREAD_ENDED });

  constructor(options: CallsOptions) {
    this.#options = options;
    void options.ended?.then((reason) => {
      this.#endReason = reason;
    });
    this.functions.set(ALL, (list) => (list as NamedCall[]).map(([name, input]) => this.#functionOf(name)(...input)));
    options.port.listen((message) => this.#receive(message));
  }

  refresh(): void {
    for (const refresh of this.refreshers) refresh();
  }

  notify(name: string, input: readonly unknown[]): void {
    this.refresh();
    const call = this.#callOf("notice", name, input);
    this.#send(call, call.input.bytes);
  }

  /** The last input may be an AbortSignal. Rejects with QueueFullError if too many are open. */
  async ask(name: string, input: readonly unknown[]): Promise<unknown> {
    if (this.#options.port.isClosed) throw this.#endReason;
    const openBytes = this.#openBytes.get(name) ?? 0;
    if (openBytes >= this.#options.openBytesMax) throw new QueueFullError(`too many calls of ${name} wait for another thread`);
    const call = this.#callOf("question", name, input);
    const signal = call.hasSignal ? (input.at(-1) as AbortSignal) : undefined;
    const abort = (): void => this.#send({ type: "abort", id: call.id }, 0);
    const bytes = QUESTION_BYTES + call.input.bytes;
    this.#openBytes.set(name, openBytes + bytes);
    this.#send(call, bytes);
    if (signal?.aborted === true) abort();
    signal?.addEventListener("abort", abort);
    const response = await new Promise<Response>((resolve) => this.#open.set(call.id, resolve));
    signal?.removeEventListener("abort", abort);
    this.#open.delete(call.id);
    this.#openBytes.set(name, (this.#openBytes.get(name) as number) - bytes);
    return resultOf(response);
  }

  /** One question, so that all results are of the same moment. */
  askAll(list: readonly NamedCall[]): Promise<readonly unknown[]> {
    return this.ask(ALL, [list]) as Promise<unknown[]>;
  }

  /** A notice that is dropped while too many of its name wait. */
  hint(name: string, input: readonly unknown[]): void {
    this.ask(name, input).catch((error: unknown) => {
      if (!(error instanceof QueueFullError || this.#options.port.isClosed)) this.#options.fail(error);
    });
  }

  get isIntercepted(): boolean {
    return this.#interceptor !== undefined;
  }

  /** Until `run` returns, its blocking calls go to `interceptor`. */
  intercept<Result>(run: () => Result, interceptor: Interceptor): Result {
    this.#interceptor = interceptor;
    try {
      return run();
    } finally {
      this.#interceptor = undefined;
    }
  }

  block(name: string, input: readonly unknown[]): unknown {
    const block = (): unknown => this.#block(name, input);
    return this.#interceptor === undefined ? block() : this.#interceptor([name, input], block);
  }

  #block(name: string, input: readonly unknown[]): unknown {
    const { port, blocking } = this.#options;
    assert(blocking.mayBlock, "TH6: the main thread waits for no other");
    Atomics.store(blocking.isAnswered, 0, 0);
    const call = this.#callOf("blocking", name, input);
    port.send(call, { bytes: call.input.bytes });
    // The notification of the last response may come late, and wake us too early.
    while (Atomics.load(blocking.isAnswered, 0) === 0) {
      if (port.isClosed) throw this.#endReason;
      blockOn(blocking.isAnswered, 0, 0, TICK_MS);
    }
    return resultOf(receiveMessageOnPort(blocking.wire)?.message as Response);
  }

  /** Rejects the open questions. */
  close(): void {
    clearInterval(this.#timer);
    this.#options.blocking.wire.close();
    for (const resolve of this.#open.values()) resolve({ error: errorToData(this.#endReason) });
  }

  #callOf(type: Call["type"], name: string, input: readonly unknown[]): Call {
    const hasSignal = input.at(-1) instanceof AbortSignal;
    return { type, id: ++this.#lastId, name, input: toPlain(hasSignal ? input.slice(0, -1) : input), hasSignal };
  }

  #send(message: CallMessage, bytes: number): void {
    try {
      this.#options.port.send(message, { bytes });
    } catch (error) {
      // Nothing may follow a message that was lost.
      this.#options.port.close();
      this.#options.fail(error);
    }
  }

  #receive(message: CallMessage): void {
    this.receivedCount++;
    if (message.type === "response") return this.#open.get(message.id)?.(message.response);
    if (message.type === "abort") return this.#aborts.get(message.id)?.abort();
    if (message.hasSignal) this.#aborts.set(message.id, new AbortController());
    const { schedule = (respond) => respond(), fail } = this.#options;
    if (message.type !== "notice") return schedule(() => void this.#respond(message).catch(fail), message.type === "blocking");
    try {
      this.#run(message);
    } catch (error) {
      fail(error);
    }
  }

  #functionOf(name: string): (...input: unknown[]) => unknown {
    const called = this.functions.get(name);
    assert(called !== undefined, "only what was shared is called");
    return called;
  }

  #run({ id, name, input }: Call): unknown {
    const signal = this.#aborts.get(id)?.signal;
    return this.#functionOf(name)(...(fromPlain(input) as unknown[]), ...(signal === undefined ? [] : [signal]));
  }

  async #respond(call: Call): Promise<void> {
    let response: Response;
    try {
      const result = this.#run(call);
      response = { value: toPlain(result instanceof Promise ? await result : result) };
    } catch (error) {
      response = { error: errorToData(error) };
    }
    this.#aborts.delete(call.id);
    this.refresh();
    if (call.type === "question")
      return this.#send({ type: "response", id: call.id, response }, "value" in response ? response.value.bytes : 0);
    const { wire, isAnswered } = this.#options.blocking;
    wire.postMessage(response);
    Atomics.store(isAnswered, 0, 1);
    Atomics.notify(isAnswered, 0);
  }
}

function resultOf(response: Response): unknown {
  if ("error" in response) throw errorFromData(response.error);
  return fromPlain(response.value);
}
