/** What the panel runs in the dashboard's worker. The wallet is loaded with the first task. */

import type { Tasks } from "../../../../client/dashboard/proof/worker.ts";
import type { HiddenTask } from "./wallet.ts";

export const tasks: Tasks = { hidden: async (task: HiddenTask, node) => (await import("./wallet.ts")).perform(task, node) };
