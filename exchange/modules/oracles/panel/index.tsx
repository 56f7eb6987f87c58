/** The oracles' panel of the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({ name: "Feeds", group: "Venue", pages: ["feeds"], module: "oracles", load: () => import("./page.tsx") });
