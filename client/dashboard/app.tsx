/** The frame of the page: its name, the navigation, and the open panel. */

import { useEffect, useRef } from "preact/hooks";
import { EXPLORER_PAGES, Explorer } from "./explorer/explorer.tsx";
import { Faucet } from "./faucet.tsx";
import type { Feed } from "./feed/feed.ts";
import { troubleOf } from "./feed/verdict.ts";
import { LazyPage } from "./lazy_panel.tsx";
import { Icon } from "./look/icon.tsx";
import { Navigation } from "./navigation.tsx";
import { Overview } from "./overview/overview.tsx";
import type { Panel } from "./panel.ts";
import { route } from "./route.ts";
import { useHold } from "./sending.ts";
import { useStore } from "./store.ts";

const OVERVIEW: Panel = { name: "Overview", group: undefined, pages: [""], show: (feed) => <Overview feed={feed} /> };
const explorerWith = (panels: readonly Panel[]): Panel => ({
  name: "Explorer",
  group: undefined,
  pages: EXPLORER_PAGES,
  show: (feed, at) => <Explorer feed={feed} route={at} panels={panels} />,
});
const loadChaos = async () => ({ Page: (await import("./chaos/chaos.tsx")).Chaos });
const CHAOS: Panel = {
  name: "Chaos",
  group: "Testnet",
  pages: ["chaos"],
  show: (feed, at) => <LazyPage key="Chaos" load={loadChaos} feed={feed} route={at} />,
};
const FAUCET: Panel = {
  name: "Faucet",
  group: "Testnet",
  pages: ["faucet"],
  show: (feed, { name }) => <Faucet key={name} feed={feed} account={name} />,
};

export function App({ feed, panels }: { readonly feed: Feed; readonly panels: readonly Panel[] }) {
  const at = useStore(route);
  useTitle(feed);
  useHold(troubleOf(useStore(feed.state).verdict));
  const ofTestnet = [...(feed.site.hasFaucet ? [FAUCET] : []), ...(feed.site.testnet === undefined ? [] : [CHAOS])];
  const active = useActivePanels(feed, panels);
  const parts = [OVERVIEW, explorerWith(active), ...active, ...ofTestnet];
  const open = parts.find(({ pages }) => pages.includes(at.page)) ?? OVERVIEW;
  return (
    <>
      <button type="button" class="skip" onClick={toContent}>
        Skip to content
      </button>
      <header class="top">
        <a class="brand" href="#/">
          <Icon name="final" /> Sealstone
        </a>
        <ChainName feed={feed} />
        <Clusters feed={feed} />
        <Navigation panels={parts} open={open} />
      </header>
      <main id="main" tabIndex={-1}>
        {open.show(feed, at)}
      </main>
    </>
  );
}

/** A panel stays once it was active, so it does not disappear while the nodes are down. */
function useActivePanels(feed: Feed, panels: readonly Panel[]): readonly Panel[] {
  const { nodes } = useStore(feed.state);
  const active = useRef(new Set<Panel>()).current;
  for (const panel of panels) {
    const { isActive } = panel;
    if (isActive === undefined || nodes.some(({ status }) => status !== undefined && isActive(status.json))) active.add(panel);
  }
  return panels.filter((panel) => active.has(panel));
}

/** A button rather than a link, because the URL fragment holds the route. */
const toContent = (): void => document.querySelector<HTMLElement>("#main")?.focus();

/** Shows the chain's state in the tab's title. */
function useTitle(feed: Feed): void {
  const { verdict } = useStore(feed.state);
  useEffect(() => {
    document.title = `${verdict.word} – Sealstone`;
  }, [verdict.word]);
}

function Clusters({ feed }: { readonly feed: Feed }) {
  const { clusters, cluster, token } = feed.site;
  if (clusters.length === 0) return null;
  return (
    <nav class="clusters" aria-label="Clusters">
      {clusters.map((url, index) => (
        <a
          key={url}
          href={index === cluster ? "#/" : `${url}/${token === undefined ? "" : `#token=${token}`}`}
          aria-current={index === cluster ? "true" : undefined}
        >
          Cluster {index}
        </a>
      ))}
    </nav>
  );
}

function ChainName({ feed }: { readonly feed: Feed }) {
  const { nodes } = useStore(feed.state);
  const status = nodes.find((node) => node.status !== undefined)?.status;
  return (
    <span class="chain" title={status === undefined ? "" : `chain id ${status.chainId}`}>
      {status?.name}
    </span>
  );
}
