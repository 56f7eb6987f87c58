/** Settlement's panel of the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({
  name: "Settlement",
  group: "Trading",
  pages: ["settlement"],
  module: "settlement",
  load: () => import("./page.tsx"),
});
