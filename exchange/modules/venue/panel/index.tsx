/** The venue's panel of the dashboard. Its page is loaded when it is first opened. */

import { lazyPanel } from "../../../../client/dashboard/lazy_panel.tsx";

export const panel = lazyPanel({
  name: "Announcements",
  group: "Venue",
  pages: ["announcements"],
  module: "venue",
  load: () => import("./page.tsx"),
});
