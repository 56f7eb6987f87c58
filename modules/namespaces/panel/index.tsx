/** The panel of namespaces in the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({
  name: "Namespaces",
  group: "Apps",
  pages: ["namespaces"],
  module: "namespaces",
  load: () => import("./page.tsx"),
});
