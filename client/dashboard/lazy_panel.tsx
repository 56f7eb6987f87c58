/** A module's panel whose page is loaded when it is first opened. */

import type { ComponentType } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Feed } from "./feed/feed.ts";
import type { Panel } from "./panel.ts";
import type { Route } from "./route.ts";
import { useStore } from "./store.ts";

export interface PageProps {
  readonly feed: Feed;
  /** The URL prefix before `/v1` of the node that the user looks through. */
  readonly node: string;
  readonly route: Route;
}

type Load = () => Promise<{ readonly Page: ComponentType<PageProps> }>;

/** The panel is shown once a node's status lists `module` as active, unless it has an `isActive` of its own. */
export function lazyPanel({ module, load, ...panel }: Omit<Panel, "show"> & { readonly module: string; readonly load: Load }): Panel {
  return {
    isActive: ({ modules }) => Array.isArray(modules) && modules.includes(module),
    ...panel,
    show: (feed, route) => <LazyPage key={panel.name} load={load} feed={feed} route={route} />,
  };
}

export function LazyPage({ load, feed, route }: Omit<PageProps, "node"> & { readonly load: Load }) {
  const [loaded, setLoaded] = useState<Awaited<ReturnType<Load>> | "failed" | undefined>(undefined);
  useEffect(() => void load().then(setLoaded, () => setLoaded("failed")), []);
  const node = feed.site.nodes[useStore(feed.state).viewpoint] ?? ".";
  if (typeof loaded === "object") return <loaded.Page feed={feed} node={node} route={route} />;
  return (
    <p role="status" class="panel">
      {loaded === undefined ? "Loading…" : "The page could not be loaded. Reload to try again."}
    </p>
  );
}
