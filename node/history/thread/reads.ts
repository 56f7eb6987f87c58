/** Reads that the history thread makes on another thread, one at a time. It waits for each, so the other thread never waits for it. */

import { type ErrorData, errorFromData, errorToData } from "../../threads/errors.ts";
import { createChannel, openPort, type Port, type PortEnd } from "../../threads/port.ts";

export type Outcome = { readonly value: unknown } | { readonly error: ErrorData };
type Request = { readonly name: string; readonly args: readonly unknown[] };
type Methods<Reads> = Record<keyof Reads, (...args: never) => unknown>;

export type ReadsEnd = PortEnd<Request, Outcome>;

export interface ServedReads<Reads> extends Pick<Port<Outcome, Request>, "poll" | "close"> {
  /** For the history thread. */
  readonly end: ReadsEnd;
  /** Call it once. Earlier reads wait for it. */
  readonly serve: (reads: Reads) => void;
}

export type Read<Reads extends Methods<Reads>> = <Name extends keyof Reads & string>(
  name: Name,
  ...args: Parameters<Reads[Name]>
) => ReturnType<Reads[Name]>;

const QUEUE_BYTES_MAX = 2 ** 16;
const WAIT_MS = 1_000;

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

export function offerReads<Reads extends Methods<Reads>>(fail: (error: unknown) => void): ServedReads<Reads> {
  const [own, end] = createChannel<Outcome, Request>({ name: "reads for history", bytesMax: QUEUE_BYTES_MAX, isLocal: false });
  const port = openPort(own, fail);
  const serve = (reads: Reads): void =>
    port.listen(({ name, args }) => port.send(outcomeOf(() => Reflect.apply(reads[name as keyof Reads], reads, args))));
  return { end, serve, poll: (countMax) => port.poll(countMax), close: () => port.close() };
}

/** A read throws what it threw on the other thread. */
export function openReads<Reads extends Methods<Reads>>(end: ReadsEnd, fail: (error: unknown) => void): Read<Reads> {
  const port = openPort(end, fail);
  const responses: Outcome[] = [];
  port.listen((response) => responses.push(response));
  return (name, ...args) => {
    port.send({ name, args });
    while (responses.length === 0) {
      if (port.isClosed) throw new Error("the node is stopping");
      port.blockUntil("handled", WAIT_MS);
      port.poll();
    }
    return unwrap(responses.pop() as Outcome) as never;
  };
}
