/** The panel of blobs in the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({ name: "Blobs", group: "Apps", pages: ["blobs"], module: "blobs", load: () => import("./page.tsx") });
