/** CF14 Writes values as EDN, and a history in Jepsen's format. */

import { toHex } from "../../types/bytes.ts";
import type { Call, History } from "./history.ts";
import { containerOf } from "./plain_data.ts";

/** The keys of a line that depend on the workload, as EDN. Those that are undefined are left out. */
export type FieldsOf = (call: Call, edge: "invoked" | "ended") => Readonly<Record<string, string | number | undefined>>;

/** A text that can follow the colon of a keyword. */
export const KEYWORD = /^[A-Za-z][\w.-]{0,63}$/;

const TYPES = { ok: ":ok", failed: ":fail", unknown: ":info" } as const;

/** One map on each line. Jepsen's processes end with a call of unknown outcome, so the client then goes on as a new process. */
export function formatHistory(history: History, clients: number, fieldsOf = plainFieldsOf): string {
  const processes = new Map<number, number>();
  const events = history.flatMap((call) => (["invoked", "ended"] as const).map((edge) => ({ call, edge })));
  events.sort((left, right) => left.call[left.edge] - right.call[right.edge]);
  const lines = events.map(({ call, edge }) => {
    const { client } = call;
    const process = processes.get(client) ?? client;
    if (edge === "ended" && call.outcome === "unknown") processes.set(client, process + clients);
    const { value, ...others } = fieldsOf(call, edge);
    const time = Math.round(call[`${edge}Ms`] * 1e6);
    const type = edge === "invoked" ? ":invoke" : TYPES[call.outcome];
    const fields = { index: call[edge], time, type, process, f: `:${call.name}`, value, client, ...others };
    const pairs = Object.entries(fields).flatMap(([key, text]) => (text === undefined ? [] : `:${key} ${text}`));
    return `{${pairs.join(", ")}}\n`;
  });
  return lines.join("");
}

const plainFieldsOf: FieldsOf = ({ input, outcome, output, error }, edge) => {
  if (edge === "invoked") return { value: ednOf(input) };
  return outcome === "ok" ? { value: ednOf(output) } : { value: ednOf(input), error: ednOf(error) };
};

/** Throws TypeError unless the value is plain data. A set whose members are equal in EDN, such as 1 and 1n, is written as a vector, since
 *  readers refuse duplicates. A map with such keys is written as a vector of pairs. */
export const ednOf = (value: unknown): string => write(value, "file", 0);

/** "equality" gives one text for all values that are equal to a reader of EDN. */
type Purpose = "file" | "equality";

function write(value: unknown, purpose: Purpose, depth: number): string {
  if (value === undefined || value === null) return "nil";
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint") return purpose === "equality" ? `${value}` : `${value}N`;
  if (typeof value === "boolean" || Number.isFinite(value)) return `${value as boolean | number}`;
  if (typeof value === "number") return Number.isNaN(value) ? "##NaN" : value > 0 ? "##Inf" : "##-Inf";
  const container = containerOf(value, depth);
  if (container.type === "bytes") return `"0x${toHex(container.bytes)}"`;
  const inner = (each: unknown): string => write(each, purpose, depth + 1);
  const ordered = (texts: readonly string[]): readonly string[] => (purpose === "equality" ? texts.toSorted() : texts);
  if (container.type === "object") {
    const pairs = container.entries.map(([key, each]) => `${KEYWORD.test(key) ? `:${key}` : JSON.stringify(key)} ${inner(each)}`);
    return `{${ordered(pairs).join(", ")}}`;
  }
  const keys = container.type === "map" ? container.entries.map(([key]) => key) : container.members;
  const texts = keys.map(inner);
  const areDistinct = (): boolean =>
    new Set(purpose === "equality" ? texts : keys.map((key) => write(key, "equality", depth + 1))).size === keys.length;
  if (container.type !== "map")
    return container.type === "set" && areDistinct() ? `#{${ordered(texts).join(" ")}}` : `[${texts.join(" ")}]`;
  const pairs = container.entries.map(([, each], at) => `${texts[at]} ${inner(each)}`);
  return areDistinct() ? `{${ordered(pairs).join(", ")}}` : `[${pairs.map((pair) => `[${pair}]`).join(" ")}]`;
}
