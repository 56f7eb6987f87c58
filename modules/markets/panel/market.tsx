/** The page of a market: its 24-hour figures, candles, order book and trades, and the order form. */

import { useState } from "preact/hooks";
import { type Catalog, formatPrice, type MarketInfo } from "../../../client/catalog.ts";
import { Nothing } from "../../../client/dashboard/explorer/facts.tsx";
import { MARKET_STATE_WORDS } from "../../../client/dashboard/explorer/market_wording.ts";
import { useResponse } from "../../../client/dashboard/explorer/use_response.ts";
import type { Feed } from "../../../client/dashboard/feed/feed.ts";
import type { PageProps } from "../../../client/dashboard/lazy_panel.tsx";
import { useStore } from "../../../client/dashboard/store.ts";
import { priceText, sizeText } from "../../../client/dashboard/units.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";
import { numberText } from "../../../client/dashboard/words.ts";
import { Book } from "./book.tsx";
import { Candles } from "./candles.tsx";
import type { Draft } from "./order_words.ts";
import { bookOf, type Ticker, tickerOf } from "./responses.ts";
import { Tape } from "./tape.tsx";
import { Trade } from "./trade.tsx";

const TICKER_EVERY_MS = 1_000;
const BOOK_EVERY_MS = 500;
/** More levels than the table shows, for the cost of a large order. */
const DEPTH = 100;

/** Perpetuals and options have their own pages. */
const spotMarketsOf = ({ markets }: Catalog) => markets.filter(({ isContract }) => !isContract);

export function Page({ feed, node, route: { name } }: PageProps) {
  const catalog = useCatalog(node);
  if (catalog === undefined) return <Nothing answer={undefined} what="markets" />;
  const spot = spotMarketsOf(catalog);
  const market = name === "" ? spot[0] : spot.find((each) => String(each.market) === name);
  if (market !== undefined) return <Market key={market.market} feed={feed} node={node} catalog={catalog} market={market} />;
  if (spot.length > 0) return <Nothing answer={null} what="such market" />;
  return (
    <p role="status" class="panel">
      No market is open yet. The venue opens one with <code>npx sealstone spot market open</code>.
      {feed.site.testnet !== undefined && (
        <>
          {" "}
          A testnet that is started with <code>--workload markets</code> has two, with simulated traders.
        </>
      )}
    </p>
  );
}

interface MarketProps {
  readonly node: string;
  readonly catalog: Catalog;
  readonly market: MarketInfo;
}

function Market({ feed, node, catalog, market }: MarketProps & { readonly feed: Feed }) {
  const { bands, verdict, nodes } = useStore(feed.state);
  const book = useResponse(`${node}/v1/markets/${market.market}/book?depth=${DEPTH}`, bookOf, BOOK_EVERY_MS) ?? undefined;
  const [draft, setDraft] = useState<Draft>({ side: "buy", mode: "market", size: "", price: "" });
  const edit = (change: Partial<Draft>): void => setDraft((known) => ({ ...known, ...change }));
  const choosePrice = (ticks: number): void => {
    edit({ price: formatPrice(market, ticks), mode: draft.mode === "market" ? "limit" : draft.mode });
    document.querySelector<HTMLElement>("#order-size")?.focus();
  };
  const chainId = nodes.find(({ status }) => status !== undefined)?.status?.chainId;
  const testnetId = feed.site.testnet && chainId && `${chainId}-${feed.site.startedMs}`;
  return (
    <>
      <Head node={node} catalog={catalog} market={market} />
      <p role="status" class="stalled">
        {verdict.state !== "final" && `${verdict.word}. ${verdict.sentence}`}
      </p>
      <div class="venue">
        <Candles node={node} market={market} bands={bands} />
        <Book market={market} book={book} choosePrice={choosePrice} />
        <Trade node={node} catalog={catalog} market={market} book={book} draft={draft} edit={edit} testnetId={testnetId} />
        <Tape key={node} node={node} market={market} />
      </div>
    </>
  );
}

function Head({ node, catalog, market }: MarketProps) {
  const markets = spotMarketsOf(catalog);
  const ticker = useResponse(`${node}/v1/markets/${market.market}/ticker`, tickerOf, TICKER_EVERY_MS);
  const price = (ticks: number | null | undefined): string => (typeof ticks === "number" ? priceText(market, ticks) : "–");
  const figures = [
    ["24h change", changeText(market, ticker), ["sell", "", "buy"][Math.sign(ticker?.change ?? 0) + 1]],
    ["24h high", price(ticker?.high)],
    ["24h low", price(ticker?.low)],
    ["24h volume", ticker ? `${sizeText(market, ticker.volume)} ${market.base.symbol}` : "–"],
    ["24h trades", ticker ? numberText(ticker.trades) : "–"],
  ];
  return (
    <header class="market-head">
      <h1>
        {market.symbol}{" "}
        <span class="last-price" title="Last price">
          {price(ticker?.last)}
        </span>
      </h1>
      {market.state !== "open" && <b class="warn">{MARKET_STATE_WORDS[market.state]}</b>}
      {ticker?.conditions?.isHalted && <b class="warn">halted by a failed check</b>}
      {ticker?.conditions?.auction && <b class="warn">batch auction</b>}
      <dl>
        {figures.map(([name, value, tone]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd class={tone}>{value}</dd>
          </div>
        ))}
      </dl>
      {markets.length > 1 && (
        <nav class="market-list" aria-label="Markets">
          {markets.map((each) => (
            <a key={each.market} href={`#/markets/${each.market}`} aria-current={each === market ? "page" : undefined}>
              {each.symbol}
            </a>
          ))}
        </nav>
      )}
    </header>
  );
}

function changeText(market: MarketInfo, ticker: Ticker | null | undefined): string {
  const { change, open } = ticker ?? {};
  if (typeof change !== "number" || !open) return "–";
  const sign = change < 0 ? "−" : "+";
  return `${sign}${priceText(market, Math.abs(change))} (${sign}${Math.abs((100 * change) / open).toFixed(2)} %)`;
}
