/** Entry of the dashboard's worker, with the tasks that panels add to it. */

import "./glob.ts";
import { MODULE_TASKS } from "../../client/dashboard/module/tasks.ts";
import { serveTasks, type Tasks } from "../../client/dashboard/proof/worker.ts";

serveTasks([
  MODULE_TASKS,
  ...Object.values(
    import.meta.glob<Tasks>(["../../exchange/modules/*/panel/worker.ts", "../../modules/*/panel/worker.ts"], {
      eager: true,
      import: "tasks",
    }),
  ),
]);
