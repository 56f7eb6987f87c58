/** The panel of rent and cold storage. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({
  name: "Cold storage",
  group: "Network",
  pages: ["cold"],
  module: "rent",
  load: () => import("./page.tsx"),
});
