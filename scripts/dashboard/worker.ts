/** Entry of the dashboard's worker, with the tasks that panels add to it. */

import "./glob.ts";
import { serveTasks, type Tasks } from "../../client/dashboard/proof/worker.ts";

serveTasks(
  Object.values(
    import.meta.glob<Tasks>(["../../exchange/modules/*/panel/worker.ts", "../../modules/*/panel/worker.ts"], {
      eager: true,
      import: "tasks",
    }),
  ),
);
