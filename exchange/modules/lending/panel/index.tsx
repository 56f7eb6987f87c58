/** Lending's panel of the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({
  name: "Lending",
  group: "Trading",
  pages: ["lending"],
  module: "lending",
  load: () => import("./page.tsx"),
});
