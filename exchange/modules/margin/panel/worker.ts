/** What the trading screen runs in the worker. The module's declaration and the signing code are loaded with the first task. */

import type { Tasks } from "../../../../client/dashboard/proof/worker.ts";
import type { IdentifyTask } from "../../markets/panel/tasks.ts";
import type { PositionQuestion, SignedTask } from "./tasks.ts";

export const tasks: Tasks = {
  position: async (question: PositionQuestion, node) => (await import("./position_proof.ts")).provePosition(question, node),
  identify: async ({ seed }: IdentifyTask) => (await import("./signing.ts")).identify(seed),
  signed: async (task: SignedTask, node) => (await import("./signing.ts")).perform(task, node),
};
