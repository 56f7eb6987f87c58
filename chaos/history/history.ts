/** What the clients of the consistency workload were told, in the order of real time. CF14 It is written as a history of Jepsen. */

export type Call = { readonly f: "read" } | { readonly f: "cas"; readonly from: number };

/** ok: a read, or a write that took effect. fail: it had no effect, and never will. info: it may take effect at any later time. */
export interface Completion {
  readonly type: "ok" | "fail" | "info";
  /** What a read has proven. */
  readonly value?: number;
  /** The block of a write, or the one after which the value was read. */
  readonly height?: number;
  /** "higher" or "lower" if the register did not have the value `from`. Anything else is the SDK's reason. */
  readonly error?: string;
}

/** A client has one call at a time, so a completion belongs to its last invocation. */
export type ClientEvent = Call & (Completion | { readonly type: "invoke" }) & { readonly client: number };

export type HistoryEvent = ClientEvent & { readonly atMs: number };

/** One EDN map on each line. Jepsen's processes end with an indefinite call, so the client then goes on as a new one. */
export function formatHistory(events: readonly HistoryEvent[], clients: number): string {
  const processes = new Map<number, number>();
  const lines = events.map((event, index) => {
    const { client, type, f, atMs } = event;
    const { value, height, error }: Partial<Completion> = event.type === "invoke" ? {} : event;
    const process = processes.get(client) ?? client;
    if (type === "info") processes.set(client, process + clients);
    const fields = {
      index,
      time: Math.round(atMs * 1e6),
      type: `:${type}`,
      process,
      f: `:${f}`,
      value: event.f === "cas" ? `[${event.from} ${event.from + 1}]` : (value ?? "nil"),
      client,
      height,
      // A node chooses the code of its refusal.
      error: error && `:${error.replaceAll(/^\d|\W/g, "_")}`,
    };
    const pairs = Object.entries(fields).flatMap(([key, text]) => (text === undefined ? [] : `:${key} ${text}`));
    return `{${pairs.join(", ")}}\n`;
  });
  return lines.join("");
}
