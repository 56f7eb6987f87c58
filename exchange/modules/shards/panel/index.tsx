/** The shards' panel of the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({ name: "Shards", group: "Network", pages: ["shards"], module: "shards", load: () => import("./page.tsx") });
