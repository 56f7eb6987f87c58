/** The fees' panel of the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({ name: "Fees", group: "Network", pages: ["fees"], module: "fees", load: () => import("./page.tsx") });
