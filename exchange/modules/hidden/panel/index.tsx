/** The dashboard's panel of hidden pools. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({ name: "Hidden", group: "Trading", pages: ["hidden"], module: "hidden", load: () => import("./page.tsx") });
