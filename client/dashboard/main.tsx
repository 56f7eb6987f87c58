/** Starts the page. */

import { render } from "preact";
import { App } from "./app.tsx";
import { startFeed } from "./feed/feed.ts";
import { readSite } from "./site.ts";

const place = document.querySelector("#page");
if (place !== null) {
  const feed = startFeed(await readSite());
  place.replaceChildren();
  render(<App feed={feed} />, place);
}
