/** The client of settlement's commands, and how they print a time. */

import { commandsOf } from "../../../../command/sdk/command_table.ts";
import { settlement } from "../client/index.ts";

export const { read, send } = commandsOf((client) => client.use(settlement).settlement);

export const timeText = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+Z$/, "Z");
