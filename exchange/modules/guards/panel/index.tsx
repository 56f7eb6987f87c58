/** The guards' panel of the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({ name: "Guards", group: "Venue", pages: ["guards"], module: "guards", load: () => import("./page.tsx") });
