/** The panel of options. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({
  name: "Options",
  group: "Trading",
  pages: ["options"],
  module: "options",
  load: () => import("./page.tsx"),
});
