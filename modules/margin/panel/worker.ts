/** What the panel runs in the dashboard's worker. The module's declaration and the signing code are loaded with the first task. */

import type { Tasks } from "../../../client/dashboard/proof/worker.ts";
import type { MarginTask, PositionQuestion } from "./tasks.ts";

const load = () => import("./signing.ts");

export const tasks: Tasks = {
  position: async (question: PositionQuestion, node) => (await load()).provePosition(question, node),
  margin: async (task: MarginTask, node) => (await load()).perform(task, node),
};
