/** The panel of programs in the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({
  name: "Programs",
  group: "Apps",
  pages: ["programs"],
  module: "programs",
  load: () => import("./page.tsx"),
});
