/** Reads that the history thread makes on another thread, one at a time. It waits for each, so the other thread never waits for it. */

import { type ErrorData, errorFromData, errorToData } from "../../threads/errors.ts";
import { createChannel, openPort, type Port, type PortEnd } from "../../threads/port.ts";

export type Outcome = { readonly value: unknown } | { readonly error: ErrorData };
type Request = { readonly id: number; readonly name: string; readonly args: readonly unknown[] };
type Response = { readonly id: number } & Outcome;
type Methods<Reads> = Record<keyof Reads, (...args: never) => unknown>;

export type ReadsEnd = PortEnd<Request, Response>;

export interface ServedReads extends Pick<Port<Response, Request>, "poll" | "close"> {
  /** For the history thread. */
  readonly end: ReadsEnd;
}

export type Read<Reads extends Methods<Reads>> = <Name extends keyof Reads & string>(
  name: Name,
  ...args: Parameters<Reads[Name]>
) => ReturnType<Reads[Name]>;

const QUEUE_BYTES_MAX = 2 ** 16;
const WAIT_MS = 10;
const WAITS_BEFORE_REPEAT = 100;

export function outcomeOf(run: () => unknown): Outcome {
  try {
    return { value: run() };
  } catch (error) {
    return { error: errorToData(error) };
  }
}

export function unwrap(outcome: Outcome): unknown {
  if ("error" in outcome) throw errorFromData(outcome.error);
  return outcome.value;
}

export function serveReads<Reads extends Methods<Reads>>(reads: Reads, fail: (error: unknown) => void): ServedReads {
  const [own, end] = createChannel<Response, Request>({ name: "reads for history", bytesMax: QUEUE_BYTES_MAX, isLocal: false });
  const port = openPort(own, fail);
  port.listen(({ id, name, args }) => port.send({ id, ...outcomeOf(() => Reflect.apply(reads[name as keyof Reads], reads, args)) }));
  return { end, poll: () => port.poll(), close: () => port.close() };
}

/** A read throws what it threw on the other thread. */
export function openReads<Reads extends Methods<Reads>>(end: ReadsEnd, fail: (error: unknown) => void): Read<Reads> {
  const port = openPort(end, fail);
  let id = 0;
  let last: Response | undefined;
  port.listen((response) => {
    if (response.id === id) last = response;
  });
  return (name, ...args) => {
    id += 1;
    for (let waits = 0; last?.id !== id; waits++) {
      if (port.isClosed) throw new Error("the node is stopping");
      // A runtime may have taken the request off the queue just before its thread began to wait for ours. Polling finds only a repeat.
      if (waits === 0 || waits === WAITS_BEFORE_REPEAT) port.send({ id, name, args });
      port.blockUntil("handled", WAIT_MS);
      port.poll();
    }
    return unwrap(last) as never;
  };
}
