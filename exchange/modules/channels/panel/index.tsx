/** The panel of channels in the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({
  name: "Channels",
  group: "Apps",
  pages: ["channels"],
  module: "channels",
  load: () => import("./page.tsx"),
});
