/** The panel of private transfers in the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({
  name: "Private",
  group: "Apps",
  pages: ["private"],
  module: "validity",
  load: () => import("./page.tsx"),
});
