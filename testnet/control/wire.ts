/** The control socket: JSON lines over a local socket. A connection's first line has the token and one of three requests. A command gets
 *  one response. A validator that follows the faults gets a line for each change. A colluding validator has each of its lines relayed to
 *  the others that collude. */

import { timingSafeEqual } from "node:crypto";
import { createConnection, createServer, type Server, type Socket } from "node:net";
import * as z from "zod";
import { CommandFailure, EXIT_CODES, type FailureCode, failureOf, messageOf } from "../../command/failure.ts";
import type { FaultFeed, FaultInForce } from "../faults/in_force.ts";
import { afterRunning } from "../processes/running_time.ts";

const LINE_BYTES_MAX = 1_024 * 1_024;

const helloSchema = z.union([
  z.strictObject({ token: z.string(), command: z.unknown() }),
  z.strictObject({ token: z.string(), follow: z.literal(true) }),
  z.strictObject({ token: z.string(), conspire: z.literal(true) }),
]);

const FAILURE_CODES = Object.keys(EXIT_CODES).filter((code) => code !== "ok") as [FailureCode, ...FailureCode[]];
const responseSchema = z.union([
  z.strictObject({ ok: z.literal(true), result: z.unknown() }),
  z.strictObject({ ok: z.literal(false), code: z.enum(FAILURE_CODES), message: z.string() }),
]);

/** Nothing listens on the socket, or the listener does not respond. */
export class NoAnswer extends Error {
  override readonly name = "NoAnswer";
}

export interface ControlServer {
  /** Sends the active faults to all validators that follow them. */
  tell(faults: readonly FaultInForce[]): void;
  close(): void;
}

export async function openControl(options: {
  readonly path: string;
  readonly token: string;
  /** Its result is the response. An exception is reported with its message and exit code. */
  readonly onCommand: (command: unknown) => Promise<unknown>;
  readonly faults: () => readonly FaultInForce[];
}): Promise<ControlServer> {
  const followers = new Set<Socket>();
  const conspirators = new Set<Socket>();
  const isToken = (given: string): boolean => {
    const [left, right] = [Buffer.from(given), Buffer.from(options.token)];
    return left.length === right.length && timingSafeEqual(left, right);
  };

  function onFirstLine(socket: Socket, line: string): void {
    const hello = helloSchema.safeParse(parseJson(line));
    if (!hello.success || !isToken(hello.data.token)) return void socket.destroy();
    if ("follow" in hello.data) {
      followers.add(socket);
      socket.once("close", () => followers.delete(socket));
      return writeLine(socket, options.faults());
    }
    if ("conspire" in hello.data) {
      conspirators.add(socket);
      socket.once("close", () => conspirators.delete(socket));
      return;
    }
    options.onCommand(hello.data.command).then(
      (result) => socket.end(`${JSON.stringify({ ok: true, result })}\n`),
      (error: unknown) => {
        const { code, message } = failureOf(error);
        socket.end(`${JSON.stringify({ ok: false, code, message })}\n`);
      },
    );
  }

  const server: Server = createServer((socket) => {
    socket.on("error", () => socket.destroy());
    let isGreeted = false;
    readLines(socket, (line) => {
      if (!isGreeted) onFirstLine(socket, line);
      else if (conspirators.has(socket)) for (const other of conspirators) if (other !== socket) other.write(`${line}\n`);
      isGreeted = true;
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(options.path, resolve);
  });
  return {
    tell(faults) {
      for (const socket of followers) writeLine(socket, faults);
    },
    close() {
      server.close();
      for (const socket of [...followers, ...conspirators]) socket.destroy();
    },
  };
}

/** Whether a process listens on the socket. */
export async function isKept(path: string): Promise<boolean> {
  try {
    (await connect(path)).destroy();
    return true;
  } catch (error) {
    if (!(error instanceof NoAnswer)) throw error;
    return false;
  }
}

/** Sends one command and returns its result. Throws the failure that the testnet reports, or NoAnswer. */
export async function ask(
  { path, token }: { readonly path: string; readonly token: string },
  command: object,
  deadlineMs: number,
): Promise<unknown> {
  const socket = await connect(path);
  try {
    writeLine(socket, { token, command });
    const line = await Promise.race([firstLineOf(socket), failAfter(deadlineMs)]);
    const answer = responseSchema.safeParse(parseJson(line));
    if (!answer.success) throw new NoAnswer("the testnet answered with something else than an answer");
    if (!answer.data.ok) throw new CommandFailure(answer.data.code, answer.data.message);
    return answer.data.result;
  } finally {
    socket.destroy();
  }
}

const REACHED_MS_MAX = 30_000;

/** Reports that this validator has reached a fault's trigger. Resolves once the testnet has acted or is gone, and to false if the chaos
 *  run has not begun. */
export async function reportReached(control: { readonly path: string; readonly token: string }, fault: number): Promise<boolean> {
  try {
    return (await ask(control, { type: "reached", fault }, REACHED_MS_MAX)) === true;
  } catch (error) {
    if (!(error instanceof NoAnswer)) throw error;
    return true;
  }
}

/** Subscribes a validator to the active faults. The connection ends only with the testnet, and the validator exits shortly after. */
export async function followFaultsAt(path: string, token: string): Promise<FaultFeed> {
  const socket = await connect(path);
  const { promise: reported, resolve, reject } = Promise.withResolvers<void>();
  // It has no deadline of its own, because a validator that still loads its code reads late. The testnet bounds the whole start.
  socket.once("close", () => reject(new NoAnswer("the testnet ended without an answer")));
  const followers: ((faults: readonly FaultInForce[]) => void)[] = [];
  let current: readonly FaultInForce[] = [];
  readLines(socket, (line) => {
    current = parseJson(line) as readonly FaultInForce[];
    for (const follower of followers) follower(current);
    resolve();
  });
  writeLine(socket, { token, follow: true });
  await reported;
  return {
    follow(onFaults) {
      followers.push(onFaults);
      onFaults(current);
    },
  };
}

/** Returns a function that sends to all other colluding validators. `onReported` receives their messages. */
export async function conspireAt(path: string, token: string, onReported: (reported: unknown) => void): Promise<(value: object) => void> {
  const socket = await connect(path);
  readLines(socket, (line) => onReported(parseJson(line)));
  writeLine(socket, { token, conspire: true });
  return (value) => writeLine(socket, value);
}

async function connect(path: string): Promise<Socket> {
  const socket = createConnection(path);
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once("connect", resolve);
      socket.once("error", reject);
    });
  } catch (cause) {
    throw new NoAnswer(`nobody listens at ${path} (${messageOf(cause)})`, { cause });
  }
  socket.on("error", () => socket.destroy());
  return socket;
}

function firstLineOf(socket: Socket): Promise<string> {
  return new Promise((resolve, reject) => {
    readLines(socket, resolve);
    socket.once("close", () => reject(new NoAnswer("the testnet ended without an answer")));
  });
}

function failAfter(ms: number): Promise<never> {
  return new Promise((_, reject) => {
    afterRunning(ms, () => reject(new NoAnswer(`no answer within ${ms / 1_000} s`)), { isBackground: true });
  });
}

/** Closes a connection whose line exceeds the limit. */
function readLines(socket: Socket, onLine: (line: string) => void): void {
  let rest = "";
  socket.setEncoding("utf8");
  socket.on("data", (chunk: string) => {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop() ?? "";
    if (rest.length > LINE_BYTES_MAX) socket.destroy();
    for (const line of lines) onLine(line);
  });
}

function writeLine(socket: Socket, value: unknown): void {
  socket.write(`${JSON.stringify(value)}\n`);
}

function parseJson(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    // The schemas reject undefined.
    return undefined;
  }
}
