/** Formats a validator's log lines for reading: time, level, message and fields. */

const LEVELS: ReadonlyMap<unknown, string> = new Map([
  [10, "trace"],
  [20, "debug"],
  [30, "info"],
  [40, "warn"],
  [50, "error"],
  [60, "fatal"],
]);

/** Lines that are not from the logger, such as the runtime's own, are left unchanged. */
export function readableLine(line: string): string {
  const entry = parse(line);
  if (entry === undefined) return line;
  const { level, time, msg, node: _, ...rest } = entry;
  const clock = typeof time === "number" ? new Date(time).toISOString().slice(11, 23) : "";
  const details = Object.entries(rest).map(([key, value]) => `${key}=${textOf(value)}`);
  return [clock, (LEVELS.get(level) ?? String(level)).padEnd(5), msg ?? "", ...details].join(" ").trimEnd();
}

/** DB9: as `readableLine`, and below a fatal line the frames of its error. */
export function readableWithStack(line: string): string {
  const { level, err } = parse(line) ?? {};
  const stack = LEVELS.get(level) === "fatal" ? String(Object(err).stack ?? "") : "";
  return [readableLine(line), ...stack.split("\n").filter((frame) => /^\s+at |^caused by: /.test(frame))].join("\n");
}

/** Shows only an error's message. The log file has the stack. */
function textOf(value: unknown): string {
  if (typeof value === "string") return value;
  if (typeof value === "object" && value !== null && "message" in value) return String(value.message);
  return JSON.stringify(value);
}

function parse(line: string): Readonly<Record<string, unknown>> | undefined {
  if (!line.startsWith("{")) return undefined;
  try {
    return JSON.parse(line) as Readonly<Record<string, unknown>>;
  } catch {
    // The line was truncated at the offset where reading began.
    return undefined;
  }
}
