/** HC6 Reads a history in Jepsen's format: EDN maps as in `history.edn`, or lines as in `history.txt` and `jepsen.log`. */

import { fileURLToPath } from "node:url";
import { CommandFailure } from "../../command/failure.ts";
import { readTextFile } from "../../node/config/text_file.ts";
import { LARGE_FILE_BYTES_MAX } from "../../types/file_limits.ts";
import { EdnReader } from "./edn_reader.ts";
import type { Call, History } from "./history.ts";

/** One invocation or end, with the keys of its map. */
type Fields = Readonly<Record<string, unknown>>;

const OUTCOMES = new Map<unknown, Call["outcome"]>([
  ["ok", "ok"],
  ["fail", "failed"],
  ["info", "unknown"],
]);
/** A log's line may begin with a bracket too, but no map follows that. */
const BEGINS_WITH_MAP = /^(?:\s|;.*[\n\r])*(?:[[(](?:\s|;.*[\n\r])*)?(?:#[\w.:/-]+\s*)?\{/;
/** The process and the type, after whatever a logger puts first. */
const EVENT = /(?:^|\s)(\d+|:nemesis)\s+:(invoke|ok|fail|info)(?!\S)/;
/** The analysis at the end of a log quotes operations as maps, which are no events. */
const STRAY_INVOCATION = /(?<!:type\s):invoke\b/;

/** Throws CommandFailure. */
export async function readHistory(file: string | URL): Promise<History> {
  const path = file instanceof URL ? fileURLToPath(file) : file;
  if (typeof path !== "string" || path.includes("\n")) throw new CommandFailure("usage", "readHistory takes the path of a file");
  const text = await readTextFile(path, "the history", LARGE_FILE_BYTES_MAX);
  try {
    return parseHistory(text);
  } catch (cause) {
    throw cause instanceof SyntaxError ? new CommandFailure("usage", `the history ${path}: ${cause.message}`, { cause }) : cause;
  }
}

/** Throws SyntaxError, which names the line. */
export function parseHistory(text: string): History {
  const calls = new Calls();
  const position = { offset: 0 };
  try {
    for (const fields of (BEGINS_WITH_MAP.test(text) ? mapsOf : linesOf)(text, position)) calls.add(fields);
  } catch (cause) {
    if (!(cause instanceof SyntaxError)) throw cause;
    throw new SyntaxError(`line ${text.slice(0, position.offset).split(/\r\n?|\n/).length}: ${cause.message}`, { cause });
  }
  const history = calls.finish();
  if (history.length > 0) return history;
  throw new SyntaxError("it has no call; expected lines such as {:process 0, :type :invoke, :f :read, :value nil} or 0 :invoke :read nil");
}

/** The maps may stand in one vector or list. `position` follows the start of each. */
function* mapsOf(text: string, position: { offset: number }): Generator<Fields> {
  const reader = new EdnReader(text);
  const closing = { "[": "]", "(": ")" }[reader.peek() ?? ""];
  if (closing !== undefined) reader.offset++;
  while (reader.peek() !== closing) {
    position.offset = reader.offset;
    const fields = reader.read();
    if (Object.getPrototypeOf(fields ?? 0) !== Object.prototype)
      throw new SyntaxError("expected a map with :process, :type, :f and :value");
    yield fields as Fields;
  }
  if (closing !== undefined) position.offset = ++reader.offset;
  if (reader.peek() !== undefined) throw new SyntaxError("something follows the end of the history");
}

/** A log has other lines too. What follows the value is the error. */
function* linesOf(text: string, position: { offset: number }): Generator<Fields> {
  for (const { 0: line, index } of text.matchAll(/.+/g)) {
    position.offset = index;
    const event = EVENT.exec(line);
    if (event === null && STRAY_INVOCATION.test(line))
      throw new SyntaxError("expected a process before :invoke, as in 0 :invoke :read nil");
    if (event === null || event[1] === ":nemesis") continue;
    const reader = new EdnReader(line);
    reader.offset = event.index + event[0].length;
    const [f, value] = [reader.read(), reader.read()];
    const error = line.slice(reader.offset).trim().replace(/^:/, "");
    if (error !== "" && (event[2] === "invoke" || event[2] === "ok")) throw new SyntaxError(`${error.slice(0, 40)} follows the value`);
    yield { process: Number(event[1]), type: event[2], f, value, error };
  }
}

class Calls {
  readonly #calls: Call[] = [];
  /** By process, the position of its open call. */
  readonly #open = new Map<number, number>();
  #events = 0;
  #lastMs = 0;

  add(fields: Fields): void {
    const { process, type, f: name, value = null, time, error } = fields;
    if (typeof process === "string" && process.includes("nemesis")) return;
    if (typeof process !== "number" || !Number.isSafeInteger(process)) throw new SyntaxError(":process must be a whole number or :nemesis");
    if (typeof name !== "string") throw new SyntaxError(":f must be a keyword, such as :read");
    const event = this.#events++;
    this.#lastMs = typeof time === "number" || typeof time === "bigint" ? Number(time) / 1e6 : event;
    const at = this.#open.get(process);
    const call = at === undefined ? undefined : this.#calls[at];
    const end = { ended: event, endedMs: this.#lastMs };
    if (type === "invoke") {
      if (call !== undefined) throw new SyntaxError(`process ${process} invokes :${name} before its :${call.name} has ended`);
      const client = typeof fields.client === "number" ? fields.client : process;
      const input = Object.hasOwn(fields, "key") ? { key: fields.key, value } : value;
      const begun = { client, name, input, invoked: event, invokedMs: this.#lastMs, isAfterHeal: false };
      this.#open.set(process, this.#calls.push({ ...begun, outcome: "unknown", output: undefined, error: "unfinished", ...end }) - 1);
      return;
    }
    const outcome = OUTCOMES.get(type);
    if (outcome === undefined) throw new SyntaxError(":type must be :invoke, :ok, :fail or :info");
    if (call?.name !== name) throw new SyntaxError(`process ${process} ends a :${name} that it has not invoked`);
    this.#open.delete(process);
    const result = outcome === "ok" ? { output: value, error: undefined } : { error: reasonOf(error) ?? String(type) };
    this.#calls[at as number] = { ...call, outcome, ...result, ...end };
  }

  /** A call without an end is unknown. */
  finish(): History {
    for (const at of this.#open.values()) this.#calls[at] = { ...(this.#calls[at] as Call), ended: this.#events++, endedMs: this.#lastMs };
    return this.#calls;
  }
}

/** Jepsen's errors are mostly a keyword, or a vector that begins with one. */
const reasonOf = (error: unknown): string | undefined =>
  [error].flat().find((each): each is string => typeof each === "string" && each !== "");
