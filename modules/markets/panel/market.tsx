/** A market: its prices over time, its order book, its latest trades, and a place to trade. Prices are in ticks and sizes in lots, as in all commands. */

import { Nothing } from "../../../client/dashboard/explorer/facts.tsx";
import { useAnswer } from "../../../client/dashboard/explorer/use_answer.ts";
import type { Feed } from "../../../client/dashboard/feed/feed.ts";
import { useStore } from "../../../client/dashboard/store.ts";
import { countOf, numberText } from "../../../client/dashboard/words.ts";
import { bookOf, marketsOf } from "./answers.ts";
import { Book } from "./book.tsx";
import { Candles } from "./candles.tsx";
import { Tape } from "./tape.tsx";
import { Trade } from "./trade.tsx";

const LIST_EVERY_MS = 2_000;
const BOOK_EVERY_MS = 500;
const DEPTH = 12;

export function MarketPage({ feed, name }: { readonly feed: Feed; readonly name: string }) {
  const { viewpoint, bands, verdict } = useStore(feed.state);
  const node = feed.site.nodes[viewpoint] ?? ".";
  const list = useAnswer(`${node}/v1/markets`, marketsOf, LIST_EVERY_MS);
  const market = list?.find((each) => String(each.market) === name) ?? list?.[0];
  const book = useAnswer(market && `${node}/v1/markets/${market.market}/book?depth=${DEPTH}`, bookOf, BOOK_EVERY_MS);
  if (!list) return <Nothing answer={list} what="markets" />;
  if (market === undefined)
    return (
      <p role="status" class="panel">
        The venue has opened no market yet.
        {feed.site.testnet !== undefined && (
          <>
            {" "}
            A testnet opens some, with traders, when it is started with <code>--markets 2</code>.
          </>
        )}
      </p>
    );
  const [bid, ask] = book ? [book.bids[0]?.price, book.asks[0]?.price] : [market.bid, market.ask];
  const last = bid !== undefined && ask !== undefined ? (bid + ask) / 2 : (bid ?? ask);
  return (
    <>
      <header class="market-head">
        <h1>Market {market.market}</h1>
        <p class="large">{last === undefined ? "–" : numberText(last)}</p>
        <p class="soft">
          ticks for a lot. A lot is {countOf(market.lot, "grain")} of asset {market.base}, a tick {countOf(market.tickValue, "grain")} of
          asset {market.quote}.
          {market.state !== "open" && (
            <b class="warn"> {market.state === "noTakers" ? "nobody may take yet" : "orders can only be cancelled"}</b>
          )}
        </p>
        {list.length > 1 && (
          <nav aria-label="Markets">
            {list.map((each) => (
              <a key={each.market} href={`#/markets/${each.market}`} aria-current={each === market ? "page" : undefined}>
                {each.market}
              </a>
            ))}
          </nav>
        )}
      </header>
      <p role="status" class="warn">
        {verdict.state !== "final" && `${verdict.word}. ${verdict.sentence}`}
      </p>
      <div class="venue">
        <div>
          <Candles key={market.market} node={node} market={market.market} bands={bands} />
          <Trade key={`trade ${market.market}`} node={node} market={market} isTestnet={feed.site.testnet !== undefined} />
        </div>
        <div>
          <Book book={book ?? undefined} />
          <Tape key={`tape ${node} ${market.market}`} node={node} market={market.market} />
        </div>
      </div>
    </>
  );
}
