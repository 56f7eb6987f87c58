/** Entry of the dashboard. Panels are found by their path, because importing the module list would put the node into the page. */

import "./glob.ts";
// Nearly every page that is loaded on demand needs these small files, and they compress better within the first load.
import "../../client/dashboard/explorer/account_response.ts";
import "../../client/dashboard/explorer/facts.tsx";
import "../../client/dashboard/look/send_button.tsx";
import "../../client/dashboard/use_query.ts";
import type { Panel } from "../../client/dashboard/panel.ts";
import { startDashboard } from "../../client/dashboard/start.tsx";

import.meta.glob(["../../exchange/modules/*/panel/*.css", "../../modules/*/panel/*.css"], { eager: true });

await startDashboard({
  panels: Object.values(
    import.meta.glob<Panel | Panel[]>(["../../exchange/modules/*/panel/index.tsx", "../../modules/*/panel/index.tsx"], {
      eager: true,
      import: "panel",
    }),
  ).flat(),
  createWorker: () => new Worker(new URL("./worker.ts", import.meta.url), { type: "module" }),
});
