/** The frame of the page: its name, the navigation, and the open panel. */

import { useEffect, useState } from "preact/hooks";
import { createChainPanels } from "./chain_panels.ts";
import type { Feed } from "./feed/feed.ts";
import { troubleOf } from "./feed/verdict.ts";
import { lazyPanel } from "./lazy_panel.tsx";
import { Icon } from "./look/icon.tsx";
import { Navigation } from "./navigation.tsx";
import { Overview } from "./overview/overview.tsx";
import type { Panel } from "./panel.ts";
import { route } from "./route.ts";
import { useHold } from "./sending.ts";
import { useStore } from "./store.ts";

const OVERVIEW: Panel = { name: "Overview", group: undefined, pages: [""], show: (feed) => <Overview feed={feed} /> };
const EXPLORER = lazyPanel({
  name: "Explorer",
  group: undefined,
  pages: ["blocks", "block", "transaction", "account"],
  load: () => import("./explorer/explorer.tsx"),
});
const CHAOS = lazyPanel({ name: "Chaos", group: "Testnet", pages: ["chaos"], isOfAllNodes: true, load: () => import("./chaos/chaos.tsx") });
const FAUCET = lazyPanel({ name: "Faucet", group: "Testnet", pages: ["faucet"], load: () => import("./faucet.tsx") });

export function App({ feed, panels }: { readonly feed: Feed; readonly panels: readonly Panel[] }) {
  const at = useStore(route);
  const { verdict, nodes, hasMoney } = useStore(feed.state);
  useTitle(feed);
  useHold(troubleOf(verdict));
  const [panelsOf] = useState(() => createChainPanels(panels));
  const active = panelsOf(nodes.flatMap(({ status }) => status ?? []));
  const ofTestnet = [...(feed.site.hasFaucet && hasMoney ? [FAUCET] : []), ...(feed.site.testnet === undefined ? [] : [CHAOS])];
  const applications = active.filter(({ group }) => group === undefined);
  const parts = [...new Set([...applications, OVERVIEW, EXPLORER, ...active, ...ofTestnet])];
  const open = parts.find(({ pages }) => pages.includes(at.page) || pages.includes(`${at.page}/${at.name}`)) ?? OVERVIEW;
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
        {open.show(feed, at, active)}
      </main>
    </>
  );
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
