/** A panel whose page is loaded when it is first opened. */

import type { ComponentType } from "preact";
import { useEffect, useState } from "preact/hooks";
import { ask } from "./ask.ts";
import type { Feed } from "./feed/feed.ts";
import type { Panel } from "./panel.ts";
import type { Route } from "./route.ts";
import { SourceWarning } from "./source.tsx";
import { useStore } from "./store.ts";

export interface PageProps {
  readonly feed: Feed;
  /** The URL prefix before `/v1` of the node that the user looks through. */
  readonly node: string;
  readonly route: Route;
  /** Those that the chain has. */
  readonly panels: readonly Panel[];
}

type Load = () => Promise<{ readonly Page: ComponentType<PageProps> }>;
type LazyPanel = Omit<Panel, "show"> & {
  readonly load: Load;
  /** The page reads from all nodes, so it needs no warning about one. */
  readonly isOfAllNodes?: true;
};

export function lazyPanel({ load, isOfAllNodes, ...panel }: LazyPanel): Panel {
  return {
    ...panel,
    show: (feed, route, panels) => (
      <>
        {isOfAllNodes || <SourceWarning feed={feed} />}
        <LazyPage key={panel.pages[0]} load={load} feed={feed} route={route} panels={panels} />
      </>
    ),
  };
}

const WAITING = {
  loading: "Loading…",
  unanswered: "The page's server does not respond. The page loads as soon as it does.",
  failed: "The page could not be loaded. Reload to try again.",
} as const;

function LazyPage({ load, ...props }: Omit<PageProps, "node"> & { readonly load: Load }) {
  const [loaded, setLoaded] = useState<Awaited<ReturnType<Load>> | keyof typeof WAITING>("loading");
  const { viewpoint, nowMs } = useStore(props.feed.state);
  useEffect(() => void load().then(setLoaded, async () => setLoaded((await isServed()) ? "failed" : "unanswered")), []);
  useEffect(() => {
    // A browser remembers that an import has failed, until the page is reloaded.
    if (loaded === "unanswered") void isServed().then((isBack) => isBack && location.reload());
  }, [nowMs]);
  if (typeof loaded === "object") return <loaded.Page {...props} node={props.feed.site.nodes[viewpoint] ?? "."} />;
  return (
    <p role="status" class="panel">
      {WAITING[loaded]}
    </p>
  );
}

const isServed = async (): Promise<boolean> => (await ask("site.json")) !== undefined;
