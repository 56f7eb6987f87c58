/** What `npm run screenshots` injects into the page before the page's own scripts. It is not part of the dashboard's build. */

import { recordCanvases } from "./canvas_recorder.ts";
import { SANS_FONTS } from "./markup.ts";
import { pageToSvg } from "./page_to_svg.ts";

recordCanvases();
addEventListener("DOMContentLoaded", () => {
  document.documentElement.style.fontFamily = SANS_FONTS;
});
Object.assign(globalThis, { pageToSvg });
