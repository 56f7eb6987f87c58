/** The page of options: the chain of one expiry, the book and order ticket of one series, and a portfolio with its Greeks. */

import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { useStore } from "../../../../client/dashboard/store.ts";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { grouped } from "../../../../client/dashboard/words.ts";
import { t } from "../../../../types/schema/index.ts";
import type { MarketInfo } from "../../../client/catalog.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";
import { expiryNameOf, type SeriesTerms } from "../../../types/markets/series_symbols.ts";
import { Host } from "../../margin/panel/host.tsx";
import { Figures, orDash, Table } from "../../margin/panel/shown.tsx";
import { options } from "../api.ts";
import { type ChainView, chainViewOf, type SeriesView } from "../client/views.ts";
import { Trade } from "./trade.tsx";

type Listed = MarketInfo & { readonly series: SeriesTerms };

const readChain = t.object(options.queries.chain.output).read;

const WARNINGS: Readonly<Record<ChainView["status"], string>> = {
  live: "",
  stale: "The index or the volatilities are not valid. Orders may only reduce a position.",
  grace: "Grace period: nothing trades or is liquidated.",
  settling: "The expiry is being settled.",
};

const expiryKeyOf = ({ series }: Listed): string => `${series.perpetual} ${series.expiryMs}`;
const linkTo = (market: number): string => `#/options/${market}`;

/** The route names a series by its market. By default it is the oldest one. */
export function Page({ feed, node, route: { name } }: PageProps) {
  const { verdict } = useStore(feed.state);
  const catalog = useCatalog(node);
  const listed = (catalog?.markets ?? []).filter((each): each is Listed => each.series !== undefined);
  const chosen = listed.find(({ market }) => `${market}` === name) ?? listed[0];
  const stored = useQuery(
    node,
    chosen && `options/queries/chain?perpetual=${chosen.series.perpetual}&expiryMs=${chosen.series.expiryMs}`,
    readChain,
  );
  if (catalog === undefined || chosen === undefined) return <Nothing answer={catalog && null} what="options" />;
  const [chain] = stored ? chainViewOf(catalog, stored) : [];
  const expiries = [...Map.groupBy(listed, expiryKeyOf).values()].map(([first]) => first as Listed);
  expiries.sort((a, b) => a.series.perpetual - b.series.perpetual || a.series.expiryMs - b.series.expiryMs);
  const isGone = name !== "" && name !== `${chosen.market}`;
  const warning = isGone ? "That series is no longer listed." : chain && WARNINGS[chain.status];
  return (
    <>
      <Head chosen={chosen} chain={chain} expiries={expiries} />
      <p role="status" class="stalled">
        {verdict.state === "final" ? warning || undefined : `${verdict.word}. ${verdict.sentence}`}
      </p>
      <Host feed={feed} node={node}>
        {(screen) => (
          <div class="venue series">
            <section class="panel candles" aria-label="Option chain">
              {chain && <Chain chain={chain} chosen={chosen.market} />}
            </section>
            <Trade screen={screen} market={chosen} marks={new Map(stored?.series.map(({ market, mark }) => [market, mark]))} />
          </div>
        )}
      </Host>
    </>
  );
}

function Head({ chosen, chain, expiries }: Readonly<{ chosen: Listed; chain: ChainView | undefined; expiries: readonly Listed[] }>) {
  return (
    <header class="market-head">
      <h1>{chosen.symbol}</h1>
      <Figures
        figures={[
          ["Forward", `${orDash(chain?.forward)} ${chosen.quote.symbol}`],
          ...(chain?.ceiling === undefined ? [] : [["Settles at most at", `${grouped(chain.ceiling)} ${chosen.quote.symbol}`] as const]),
          ["Expires", `${new Date(chosen.series.expiryMs).toISOString().slice(0, 19).replace("T", " ")} UTC`],
        ]}
      />
      <nav class="market-list" aria-label="Expiries">
        {expiries.map((each) => (
          <a key={each.market} href={linkTo(each.market)} aria-current={expiryKeyOf(each) === expiryKeyOf(chosen) ? "page" : undefined}>
            {each.base.symbol} {expiryNameOf(each.series.expiryMs)}
          </a>
        ))}
      </nav>
    </header>
  );
}

function Chain({ chain: { future, strikes }, chosen }: { readonly chain: ChainView; readonly chosen: number }) {
  const markOf = (each: SeriesView | undefined) =>
    each && (
      <a
        href={linkTo(each.market)}
        aria-label={`${each.symbol} at ${orDash(each.mark)}`}
        aria-current={each.market === chosen || undefined}
      >
        {orDash(each.mark)}
      </a>
    );
  const side = (each: SeriesView | undefined) => [
    orDash(each?.bid),
    markOf(each),
    orDash(each?.ask),
    orDash(each?.greeks?.delta.toFixed(2)),
  ];
  const rows = strikes.map(({ strike, call, put }) => [
    <b key="strike">{grouped(strike)}</b>,
    (call ?? put)?.volatility ?? "–",
    ...side(call),
    ...side(put),
  ]);
  return (
    <>
      {future && (
        <Figures
          figures={[
            [`Future ${future.symbol}`, markOf(future)],
            ["Bid", orDash(future.bid)],
            ["Ask", orDash(future.ask)],
          ]}
        />
      )}
      <Table
        title="Option chain"
        heads="Strike|Volatility|Call bid|Call mark|Call ask|Call delta|Put bid|Put mark|Put ask|Put delta"
        rows={rows}
      />
    </>
  );
}
