/** What the page of a module runs in the worker. The code is loaded with the first task. */

import type { Tasks } from "../proof/worker.ts";
import type { RowTask } from "./row_proof.ts";
import type { OperationTask } from "./send_operation.ts";
import type { SqlTask } from "./sql_proof.ts";

export const MODULE_TASKS: Tasks = {
  row: async (task: RowTask, node) => (await import("./row_proof.ts")).proveRow(task, node),
  sqlRows: async (task: SqlTask, node) => (await import("./sql_proof.ts")).proveSqlRows(task, node),
  operation: async (task: OperationTask, node) => (await import("./send_operation.ts")).sendOperation(task, node),
};
