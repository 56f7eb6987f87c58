/** The panel of rollups in the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({ name: "Rollups", group: "Apps", pages: ["rollups"], module: "rollups", load: () => import("./page.tsx") });
