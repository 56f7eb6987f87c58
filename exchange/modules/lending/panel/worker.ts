/** What the panel runs in the dashboard's worker. The module's declaration and the signing code are loaded with the first task. */

import type { Tasks } from "../../../../client/dashboard/proof/worker.ts";
import type { LendingTask } from "./signing.ts";

export const tasks: Tasks = { lending: async (task: LendingTask, node) => (await import("./signing.ts")).perform(task, node) };
