/** Starts the page. */

import { render } from "preact";
import { App } from "./app.tsx";
import { startFeed } from "./feed/feed.ts";
import type { Panel } from "./panel.ts";
import { setWorkerFactory } from "./proof/prove.ts";
import { readSite } from "./site.ts";
import { nameSource } from "./source.tsx";

/** `createWorker` starts the worker that checks proofs; it is called when the first proof is needed. */
export async function startDashboard(options: { readonly panels: readonly Panel[]; readonly createWorker: () => Worker }): Promise<void> {
  const root = document.querySelector("#page");
  if (root === null) return;
  setWorkerFactory(options.createWorker);
  const feed = startFeed(await readSite());
  nameSource(feed);
  root.replaceChildren();
  render(<App feed={feed} panels={options.panels} />, root);
}
