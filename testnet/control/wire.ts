/** The control socket: lines of JSON over a local socket. The first line of a connection has the token and either a command, which gets one
 *  answer, or says that a validator follows the faults, which gets a line for each change, or that it conspires: each of its lines goes to all others that
 *  do. */

import { timingSafeEqual } from "node:crypto";
import { createConnection, createServer, type Server, type Socket } from "node:net";
import * as z from "zod";
import { CommandFailure, EXIT_CODES, type FailureCode, failureOf, messageOf } from "../../node/command/failure.ts";
import type { FaultFeed, FaultInForce } from "../faults/in_force.ts";
import { afterRunning } from "../running_time.ts";

const LINE_BYTES_MAX = 1_024 * 1_024;
const CONNECT_MS_MAX = 5_000;

const helloSchema = z.union([
  z.strictObject({ token: z.string(), command: z.unknown() }),
  z.strictObject({ token: z.string(), follow: z.literal(true) }),
  z.strictObject({ token: z.string(), conspire: z.literal(true) }),
]);

const FAILURE_CODES = Object.keys(EXIT_CODES).filter((code) => code !== "ok") as [FailureCode, ...FailureCode[]];
const answerSchema = z.union([
  z.strictObject({ ok: z.literal(true), result: z.unknown() }),
  z.strictObject({ ok: z.literal(false), code: z.enum(FAILURE_CODES), message: z.string() }),
]);

/** Nobody listens at the socket, or whoever does gives no answer. */
export class NoAnswer extends Error {
  override readonly name = "NoAnswer";
}

export interface ControlServer {
  /** To all validators that follow. */
  tell(faults: readonly FaultInForce[]): void;
  close(): void;
}

export async function openControl(options: {
  readonly path: string;
  readonly token: string;
  /** What it returns is the answer; what it throws is told by its message and exit code. */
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

/** Does anybody listen at the socket? */
export async function isKept(path: string): Promise<boolean> {
  try {
    (await connect(path)).destroy();
    return true;
  } catch (error) {
    if (!(error instanceof NoAnswer)) throw error;
    return false;
  }
}

/** Sends one command and returns its result. Throws the failure that the testnet tells, or NoAnswer. */
export async function ask(
  { path, token }: { readonly path: string; readonly token: string },
  command: object,
  deadlineMs: number,
): Promise<unknown> {
  const socket = await connect(path);
  try {
    writeLine(socket, { token, command });
    const line = await Promise.race([firstLineOf(socket), failAfter(deadlineMs)]);
    const answer = answerSchema.safeParse(parseJson(line));
    if (!answer.success) throw new NoAnswer("the testnet answered with something else than an answer");
    if (!answer.data.ok) throw new CommandFailure(answer.data.code, answer.data.message);
    return answer.data.result;
  } finally {
    socket.destroy();
  }
}

const REACHED_MS_MAX = 30_000;

/** A validator has met what a fault waits for. Resolves when the testnet has acted, or is gone; false: the drill has not begun. */
export async function reportReached(control: { readonly path: string; readonly token: string }, fault: number): Promise<boolean> {
  try {
    return (await ask(control, { type: "reached", fault }, REACHED_MS_MAX)) === true;
  } catch (error) {
    if (!(error instanceof NoAnswer)) throw error;
    return true;
  }
}

/** How a validator learns which faults are in force. When the connection ends the testnet is gone, and so is the validator in a moment. */
export async function followFaultsAt(path: string, token: string): Promise<FaultFeed> {
  const socket = await connect(path);
  const { promise: reported, resolve } = Promise.withResolvers<void>();
  const followers: ((faults: readonly FaultInForce[]) => void)[] = [];
  let current: readonly FaultInForce[] = [];
  readLines(socket, (line) => {
    current = parseJson(line) as readonly FaultInForce[];
    for (const follower of followers) follower(current);
    resolve();
  });
  writeLine(socket, { token, follow: true });
  await Promise.race([reported, failAfter(CONNECT_MS_MAX)]);
  return {
    follow(onFaults) {
      followers.push(onFaults);
      onFaults(current);
    },
  };
}

/** Returns what tells all others that conspire; `onReported` hears them. */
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

/** A connection whose line does not end is cut off. */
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
    // The schemas refuse it.
    return undefined;
  }
}
