/** Sends bytes to a listener on this machine in ways that no client should: cut off, changed, slowly, with a reset, or without ever reading or closing.
 *  The seed decides what is sent; when it arrives is up to the machine. */

import { connect, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { concatBytes } from "../../../types/bytes.ts";
import type { Prng } from "../prng.ts";

/** A port of 127.0.0.1, or the path of a local socket. Nothing here can name another host. */
export type Target = { readonly port: number } | { readonly path: string };

export interface Sender {
  /** One connection. Each part is sent when the one before it has been answered, or has been read. */
  send(target: Target, parts: readonly Uint8Array[]): Promise<void>;
  /** How often each thing happened, such as "HTTP 400", "reset" or "unreachable". */
  readonly counts: ReadonlyMap<string, number>;
  count(what: string): void;
  /** Closes the connections that were left open. */
  release(): void;
}

const ENDINGS = ["close", "reset", "resetAtOnce", "halfClose", "hold"] as const;
const RESPONSE_MS = 100;
const BUSY_MS_MAX = 5_000;
const SLOW_CHUNKS = 8;
const SLOW_PAUSE_MS = 5;
/** Fewer than the handshakes that libp2p lets wait at once, so that later cases still get in. */
const HELD_MAX = 32;

export const ascii = (text: string): Uint8Array => Buffer.from(text, "latin1");

export function pick<Value>(prng: Prng, values: readonly Value[]): Value {
  return values[prng.below(values.length)] as Value;
}

/** The bytes as they are, or cut off, or with bytes changed, inserted or repeated. */
export function mutate(prng: Prng, bytes: Uint8Array): Uint8Array {
  const at = prng.below(bytes.length + 1);
  const [before, after] = [bytes.subarray(0, at), bytes.subarray(at)];
  if (prng.below(3) > 0) return bytes;
  return pick(prng, [
    () => before,
    () => concatBytes([before, prng.bytes(1), after.subarray(1)]),
    () => concatBytes([before, prng.bytes(1 + prng.below(64)), after]),
    () => concatBytes([bytes, after]),
  ])();
}

/** Undefined: nobody accepted the connection. */
export function open(target: Target): Promise<Socket | undefined> {
  const socket = connect("port" in target ? { host: "127.0.0.1", port: target.port, noDelay: true, allowHalfOpen: true } : target);
  return new Promise((resolve) => {
    socket.once("connect", () => resolve(socket));
    socket.on("error", (error: NodeJS.ErrnoException) => {
      socket.destroy();
      // A reset can overtake the news that the connection was made.
      resolve(error.code === "ECONNRESET" ? socket : undefined);
    });
  });
}

export function createSender(prng: Prng): Sender {
  const counts = new Map<string, number>();
  const held: Socket[] = [];
  const count = (what: string): void => void counts.set(what, (counts.get(what) ?? 0) + 1);

  function end(socket: Socket, target: Target, ending: (typeof ENDINGS)[number]): void {
    count(ending);
    if (socket.destroyed) return;
    if (ending === "halfClose") socket.end();
    if (ending === "halfClose" || ending === "hold") held.push(socket.pause());
    else if (ending === "close" || "path" in target) socket.destroy();
    else socket.resetAndDestroy();
    if (held.length > HELD_MAX) held.shift()?.destroy();
  }

  return {
    async send(target, parts) {
      const [ending, isSlow] = [pick(prng, ENDINGS), prng.below(6) === 0];
      const socket = await open(target);
      if (socket === undefined) return count("unreachable");
      socket.once("data", (data: Buffer) =>
        count(/^HTTP\/1\.1 \d{3}/.exec(data.toString("latin1"))?.[0].replace("/1.1", "") ?? "answered"),
      );
      for (const [index, part] of parts.entries()) {
        await write(socket, part, isSlow);
        if (ending !== "resetAtOnce" || index < parts.length - 1) await answerOf(socket, target);
      }
      end(socket, target, ending);
    },
    counts,
    count,
    release() {
      for (const socket of held.splice(0)) socket.destroy();
    },
  };
}

async function write(socket: Socket, bytes: Uint8Array, isSlow: boolean): Promise<void> {
  const step = isSlow ? Math.ceil(bytes.length / SLOW_CHUNKS) : bytes.length;
  for (let at = 0; at < bytes.length && !socket.destroyed; at += step) {
    if (at > 0) await sleep(SLOW_PAUSE_MS);
    socket.write(bytes.subarray(at, at + step));
  }
}

/** Many parts get no response. The wait for one ends when the listener has closed a later, empty connection: then it has had its turn,
 *  however busy it is. */
async function answerOf(socket: Socket, target: Target): Promise<void> {
  if (socket.destroyed || socket.readableEnded || (await isObservedWithin(socket, RESPONSE_MS))) return;
  const later = await open(target);
  if (later?.destroyed === false) await isObservedWithin(later.end(), BUSY_MS_MAX);
  later?.destroy();
}

function isObservedWithin(socket: Socket, withinMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const finish = (skipsDoubleSignCheck: boolean): void => {
      clearTimeout(timer);
      socket.off("data", onEvent).off("end", onEvent).off("close", onEvent);
      resolve(skipsDoubleSignCheck);
    };
    const onEvent = (): void => finish(true);
    const timer = setTimeout(() => finish(false), withinMs);
    socket.on("data", onEvent).on("end", onEvent).on("close", onEvent);
  });
}
