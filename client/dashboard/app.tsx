/** The frame of the page: its name, the ways to its parts, and the part that is open. */

import { useEffect } from "preact/hooks";
import { Chaos } from "./chaos/chaos.tsx";
import { EXPLORER_PAGES, Explorer } from "./explorer/explorer.tsx";
import type { Feed } from "./feed/feed.ts";
import { Icon } from "./look/icon.tsx";
import { MarketPage } from "./markets/market.tsx";
import { Overview } from "./overview/overview.tsx";
import { type Route, route } from "./route.ts";
import { useStore } from "./store.ts";

interface Part {
  readonly name: string;
  /** The first one is where its link leads. */
  readonly pages: readonly string[];
  readonly show: (feed: Feed, route: Route) => preact.JSX.Element;
  readonly isThere?: (feed: Feed) => boolean;
}

const PARTS: readonly [Part, ...Part[]] = [
  { name: "Overview", pages: [""], show: (feed) => <Overview feed={feed} /> },
  { name: "Explorer", pages: EXPLORER_PAGES, show: (feed, at) => <Explorer feed={feed} route={at} /> },
  {
    ...{ name: "Markets", pages: ["markets"], isThere: ({ state }) => state.value.hasMarkets },
    show: (feed, { name }) => <MarketPage feed={feed} name={name} />,
  },
  { name: "Chaos", pages: ["chaos"], show: (feed) => <Chaos feed={feed} />, isThere: ({ site }) => site.testnet !== undefined },
];

export function App({ feed }: { readonly feed: Feed }) {
  const at = useStore(route);
  useTitle(feed);
  const parts = PARTS.filter(({ isThere }) => isThere?.(feed) ?? true);
  const open = parts.find(({ pages }) => pages.includes(at.page)) ?? PARTS[0];
  return (
    <>
      <button type="button" class="skip" onClick={toContent}>
        To the content
      </button>
      <header class="top">
        <a class="brand" href="#/">
          <Icon name="final" /> Sealstone
        </a>
        <ChainName feed={feed} />
        <nav aria-label="Parts of this page">
          {parts.map((part) => (
            <a key={part.name} href={`#/${part.pages[0]}`} aria-current={part === open ? "page" : undefined}>
              {part.name}
            </a>
          ))}
        </nav>
      </header>
      <main id="main" tabIndex={-1}>
        {open.show(feed, at)}
      </main>
    </>
  );
}

/** No link: what stands behind `#` names the part of the page that is open. */
const toContent = (): void => document.querySelector<HTMLElement>("#main")?.focus();

/** For whoever looks at the page's tab alone. */
function useTitle(feed: Feed): void {
  const { verdict } = useStore(feed.state);
  useEffect(() => {
    document.title = `${verdict.word} – Sealstone`;
  }, [verdict.word]);
}

function ChainName({ feed }: { readonly feed: Feed }) {
  const { nodes } = useStore(feed.state);
  const status = nodes.find((node) => node.status !== undefined)?.status;
  return (
    <span class="chain" title={status === undefined ? "" : `chain id ${status.chainId}`}>
      {status?.chainName}
    </span>
  );
}
