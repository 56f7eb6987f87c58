/** The panel of bridges. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({
  name: "Bridges",
  group: "Network",
  pages: ["bridges"],
  module: "bridges",
  load: () => import("./page.tsx"),
});
