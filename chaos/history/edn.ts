/** CF14 Writes values as EDN, and a history in Jepsen's format. */

import { toHex } from "../../types/bytes.ts";
import type { Call, History } from "./history.ts";

/** The keys of a line that depend on the workload, as EDN. Those that are undefined are left out. */
export type FieldsOf = (call: Call, edge: "invoked" | "ended") => Readonly<Record<string, string | number | undefined>>;

/** A text that can follow the colon of a keyword. */
export const KEYWORD = /^[A-Za-z][\w.-]{0,63}$/;

const DEPTH_MAX = 32;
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

/** Throws TypeError unless the value is plain data. EDN has one word for null and undefined, so `absent` can tell them apart. */
export function ednOf(value: unknown, absent = "nil", depth = 0): string {
  if (value === undefined) return absent;
  if (value === null) return "nil";
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint") return `${value}N`;
  if (typeof value === "boolean" || Number.isFinite(value)) return `${value as boolean | number}`;
  if (typeof value === "number") return Number.isNaN(value) ? "##NaN" : value > 0 ? "##Inf" : "##-Inf";
  if (value instanceof Uint8Array) return `"0x${toHex(value)}"`;
  if (depth === DEPTH_MAX) throw new TypeError(`it contains itself, or is nested more than ${DEPTH_MAX} deep`);
  const inner = (each: unknown): string => ednOf(each, absent, depth + 1);
  if (Array.isArray(value)) return `[${Array.from(value, inner).join(" ")}]`;
  if (value instanceof Set) return `#{${Array.from(value, inner).join(" ")}}`;
  if (value instanceof Map) return `{${Array.from(value, (pair: readonly unknown[]) => pair.map(inner).join(" ")).join(", ")}}`;
  if (typeof value !== "object" || ![Object.prototype, null].includes(Object.getPrototypeOf(value)))
    throw new TypeError(`it has ${typeof value === "object" ? "an instance of a class" : `a ${typeof value}`}, which is not plain data`);
  const pairs = Object.entries(value).map(([key, each]) => `${KEYWORD.test(key) ? `:${key}` : JSON.stringify(key)} ${inner(each)}`);
  return `{${pairs.join(", ")}}`;
}
