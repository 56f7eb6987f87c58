/** Parses the commands for TCP-level faults: `reset 0-3`, `half-open 0:3`, `freeze 0:3`. */

import type { ConnectionCommand } from "./commands.ts";

/** The syntax of each command, for help and error messages. */
export const CONNECTION_USAGE = {
  reset: "reset 0-3",
  "half-open": "half-open 0:3 (0 has lost the connection, and 3 does not know)",
  freeze: "freeze 0:3 (the connection stays, and nothing flows)",
} as const;
type ConnectionWord = keyof typeof CONNECTION_USAGE;

const ACTS = { reset: "reset", "half-open": "halfOpen", freeze: "freeze" } as const satisfies Record<
  ConnectionWord,
  ConnectionCommand["act"]
>;

export function connectionCommand(name: ConnectionWord, link: string, ways: ConnectionCommand["ways"]): ConnectionCommand {
  return { type: "connections", act: ACTS[name], label: `${name} ${link}`, ways };
}
