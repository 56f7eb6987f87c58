/** Records the calls of clients. HC1 A call is failed only if its client says so. HC2 The history has a limit. */

import { messageOf } from "../../command/failure.ts";
import { findAssertion } from "./assertion.ts";
import { ednOf, KEYWORD } from "./edn.ts";
import type { Call, History } from "./history.ts";
import { copyPlainData } from "./plain_data.ts";

/** The result of `failed`. */
export class Failed {
  readonly #reason: string;
  readonly output: unknown;

  constructor(reason: string, output: unknown) {
    this.#reason = String(reason);
    this.output = output;
  }

  get reason(): string {
    return this.#reason;
  }
}

/** Return this from a call of `runScenario` that has had no effect, and never will. A call that throws may still have one. */
export function failed(reason: string, output?: unknown): Failed {
  return new Failed(reason, output);
}

/** Does what a call stands for. `signal` aborts when the call is given up. */
export type Act<Output> = (signal: AbortSignal) => Promise<Output | Failed> | Output | Failed;

/** `thrown` is what the call has thrown, if anything. */
export type EndedCall<Input, Output> = Call<Input, Output> & { readonly thrown?: unknown };

export interface Recorder {
  /** Rejects only if the call cannot be recorded: with TypeError, or with the reason of `signal`. */
  record<Input, Output>(call: Pick<Call<Input>, "client" | "name" | "input">, act: Act<Output>): Promise<EndedCall<Input, Output>>;
  /** Aborts at the limit of the history too. Open calls are then unknown, and no more begin. */
  readonly signal: AbortSignal;
  readonly isFull: boolean;
  /** The calls that have ended. */
  read(): History;
}

export interface RecorderOptions {
  readonly signal: AbortSignal;
  readonly deadlineMs: number;
  readonly nowMs: () => number;
  readonly isHealed: () => boolean;
  /** Gets each assertion that fails inside a call, even after the call's deadline. */
  readonly onAssertion: (call: Pick<Call, "client" | "name" | "input">, assertion: object) => void;
  /** Runs a call's function, and reports each validator that responds to it. */
  readonly observe?: <Result>(act: () => Result, onResponse: (validator: number) => void) => Result;
  readonly limits: { readonly calls: number; readonly characters: number };
}

/** The consistency workload makes 300,000 calls in the longest soak. `characters` counts inputs, outputs and errors. */
export const HISTORY_LIMITS = { calls: 500_000, characters: 64 * 2 ** 20 } as const;

const ERROR_LENGTH_MAX = 200;

type Result = Pick<EndedCall<unknown, unknown>, "outcome" | "output" | "error" | "thrown">;

const unknownFor = (error: string): Result => ({ outcome: "unknown", output: undefined, error: error.slice(0, ERROR_LENGTH_MAX) });

export function createRecorder(options: RecorderOptions): Recorder {
  const { signal: given, deadlineMs, nowMs, isHealed, onAssertion, observe = (act) => act(), limits } = options;
  const full = new AbortController();
  const signal = AbortSignal.any([given, full.signal]);
  const calls: Call[] = [];
  const open = new Map<number, (error: string) => void>();
  let events = 0;
  let characters = 0;
  signal.addEventListener("abort", () => [...open.values()].map((giveUp) => giveUp("unfinished")), { once: true });

  /** Copies the value, since the client may change it later. Returns undefined if the history has no room for it. */
  function keep(value: unknown, what: string): { readonly value: unknown } | undefined {
    try {
      characters += ednOf(value).length;
    } catch (cause) {
      throw new TypeError(`${what} cannot be recorded: ${messageOf(cause)}`, { cause });
    }
    if (characters <= limits.characters) return { value: copyPlainData(value) };
    full.abort();
    return undefined;
  }

  async function resultOf(call: Pick<Call, "client" | "name" | "input">, act: Act<unknown>): Promise<Result> {
    const { promise, resolve } = Promise.withResolvers<Result>();
    const givenUp = new AbortController();
    const giveUp = (error: string): void => {
      resolve(unknownFor(error));
      givenUp.abort();
    };
    const timer = setTimeout(giveUp, deadlineMs, "deadline");
    open.set(call.client, giveUp);
    (async () => act(givenUp.signal))().then(
      (output) =>
        resolve(
          output instanceof Failed
            ? { ...unknownFor(output.reason), outcome: "failed", output: output.output }
            : { outcome: "ok", output, error: undefined },
        ),
      (thrown: unknown) => {
        const assertion = findAssertion(thrown);
        if (assertion !== undefined) onAssertion(call, assertion);
        resolve({ ...unknownFor(reasonOf(thrown)), thrown });
      },
    );
    return promise.finally(() => clearTimeout(timer));
  }

  async function record({ client, name, input }: Pick<Call, "client" | "name" | "input">, act: Act<unknown>) {
    if (typeof name !== "string" || !KEYWORD.test(name) || typeof act !== "function")
      throw new TypeError('call takes a name of one word, an input and a function, as in call("read", key, async () => value)');
    if (open.has(client)) throw new TypeError(`a client makes one call at a time: await the last one before "${name}", or add a client`);
    if (calls.length + open.size >= limits.calls) full.abort();
    const kept = keep(input, `the input of "${name}"`);
    signal.throwIfAborted();
    const begun = { client, name, input: kept?.value, invoked: events++, invokedMs: nowMs(), isAfterHeal: isHealed() };
    let validators: readonly number[] = [];
    const onResponse = (validator: number): void => {
      validators = [...validators.filter((each) => each !== validator), validator];
    };
    const { thrown, ...result } = await resultOf(begun, (givenUp) => observe(() => act(givenUp), onResponse));
    open.delete(client);
    const at =
      calls.push({
        ...begun,
        ...(validators.length > 0 && { validators }),
        ...unknownFor("unrecorded"),
        ended: events++,
        endedMs: nowMs(),
      }) - 1;
    characters += result.error?.length ?? 0;
    const output = keep(result.output, `the output of "${name}"`);
    if (output !== undefined) calls[at] = { ...(calls[at] as Call), ...result, output: output.value };
    // The client gets its own objects back, so that it cannot change the history.
    return { ...(calls[at] as Call), input, output: output && result.output, ...(thrown !== undefined && { thrown }) };
  }

  return {
    record: record as Recorder["record"],
    signal,
    get isFull() {
      return full.signal.aborted;
    },
    read: () => calls.toSorted((left, right) => left.invoked - right.invoked),
  };
}

/** The SDK's errors have a short `reason`. */
function reasonOf(thrown: unknown): string {
  const { reason } = Object(thrown) as { readonly reason?: unknown };
  return typeof reason === "string" ? reason : messageOf(thrown);
}
