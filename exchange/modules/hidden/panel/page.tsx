/** The page of hidden pools: what everybody sees of one, and beside it what only its owner sees of an account. */

import { useState } from "preact/hooks";
import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { useStore } from "../../../../client/dashboard/store.ts";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { grouped, momentText, shortHash } from "../../../../client/dashboard/words.ts";
import { t } from "../../../../types/schema/index.ts";
import type { MarketInfo } from "../../../client/catalog.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";
import { Figures, fundsIn, orDash, Table } from "../../margin/panel/shown.tsx";
import { hidden } from "../api.ts";
import * as views from "../client/views.ts";
import { Own } from "./own.tsx";

interface PoolProps {
  readonly node: string;
  readonly market: MarketInfo;
  readonly stored: views.Output<"poolOf">;
}

const readPools = t.object(hidden.queries.poolsFrom.output).read;
const readPool = t.object(hidden.queries.poolOf.output).read;
const readResults = t.object(hidden.queries.resultsOf.output).read;
const readDetails = t.object(hidden.queries.detailsOf.output).read;
const readStatus = t.object(hidden.queries.status.output).read;
const [POOLS_SHOWN, RESULTS_SHOWN] = [32, 8];
const OUTCOMES = { settled: "Settled", tooFewOrders: "Too few orders", notOpened: "Not opened", retired: "Pool retired" } as const;

export function Page({ feed, node }: PageProps) {
  const chainId = useStore(feed.state).nodes.find(({ status }) => status !== undefined)?.status?.chainId;
  const testnetId = feed.site.testnet && chainId && `${chainId}-${feed.site.startedMs}`;
  const catalog = useCatalog(node);
  const status = useQuery(node, "hidden/queries/status", readStatus);
  const from = status ? Math.max(1, status.pools - POOLS_SHOWN + 1) : undefined;
  const listed = useQuery(node, from === undefined ? undefined : `hidden/queries/poolsFrom?from=${from}`, readPools)?.pools;
  // The catalog is read less often than the module, and may lack a new market for a moment.
  const pools = (listed ?? []).flatMap((pool) =>
    catalog?.markets.some(({ market }) => market === pool.market) ? [{ ...pool, info: views.marketOfPool(catalog, pool) }] : [],
  );
  const [number, choose] = useState<number | undefined>(undefined);
  const chosen = pools.find(({ pool }) => pool === number) ?? pools.find(({ isLive }) => isLive) ?? pools[0];
  const stored = useQuery(node, chosen && `hidden/queries/poolOf?pool=${chosen.pool}`, readPool);
  if (chosen === undefined) return <Nothing answer={status === null || status?.pools === 0 ? null : undefined} what="hidden pools" />;
  return (
    <>
      <h1>Hidden pools</h1>
      <p class="spans">
        {pools.map(({ pool, info }) => (
          <button key={pool} type="button" aria-pressed={pool === chosen.pool} onClick={() => choose(pool)}>
            {pool}: {info.symbol}
          </button>
        ))}
      </p>
      {stored?.pool === chosen.pool && (
        <>
          <Pool node={node} market={chosen.info} stored={stored} />
          <Own key={chosen.pool} node={node} market={chosen.info} stored={stored} testnetId={testnetId} />
          <Members market={chosen.info} stored={stored} />
        </>
      )}
    </>
  );
}

function Pool({ node, market, stored }: PoolProps) {
  const view = views.poolViewOf(market, stored);
  const { auction } = view;
  const seconds = Math.max(0, Math.ceil(((auction?.closesAtMs ?? 0) - stored.timeMs) / 1_000));
  const ofAuction = [
    [`${view.base} of all accounts`, grouped(view.size)],
    ["Orders in this auction", auction?.orders ?? "–"],
    ["Closes in", auction === undefined ? "–" : auction.isClosed ? "Opening" : `${seconds} s`],
    [
      view.pricing === "midpoint" ? "Crosses at the index" : "Prices",
      auction === undefined ? "–" : [...new Set([auction.prices[0], auction.prices.at(-1)])].join(" to "),
    ],
  ] as const;
  return (
    <section class="panel" aria-label={`Pool ${view.pool}`}>
      <h2>
        {view.market}: {view.pricing === undefined ? "private margin" : `hidden auction (${view.pricing})`}, {view.status}
      </h2>
      <Figures
        figures={[
          ["Lot", `${view.lot} ${view.base}`],
          [`${view.quote} of all accounts`, fundsIn(market.quote, view.cash)],
          ...(view.kind === "auction" ? ofAuction : ([["Mark", orDash(view.mark)]] as const)),
        ]}
      />
      {view.kind === "auction" ? (
        <Results node={node} market={market} stored={stored} />
      ) : (
        <Claims node={node} market={market} stored={stored} />
      )}
    </section>
  );
}

function Results({ node, market, stored }: PoolProps) {
  const read = useQuery(node, `hidden/queries/resultsOf?pool=${stored.pool}`, readResults)?.results ?? [];
  const results = read.slice(0, RESULTS_SHOWN).map((result) => views.resultViewOf(market, result));
  const opened = results.find(({ levels }) => levels.length > 0);
  const rows = results.map((each) => [
    each.number,
    momentText(each.closedAtMs),
    OUTCOMES[each.outcome],
    each.orders,
    orDash(each.price),
    grouped(each.volume),
  ]);
  return (
    <>
      <Table title="Last auctions" heads="Auction|Closed|Outcome|Orders|Price|Volume" rows={rows} />
      {opened !== undefined && (
        <Table
          title={`The sums that auction ${opened.number} opened`}
          heads="Price|To buy|To sell"
          rows={opened.levels.toReversed().map(({ price, buy, sell }) => [price, grouped(buy), grouped(sell)])}
        />
      )}
    </>
  );
}

/** Only a position that was closed leaves a claim. Version 1 has neither claims nor this query. */
function Claims({ node, market, stored }: PoolProps) {
  const hasClosed = stored.members.some(({ change }) => change === "closed");
  const details = useQuery(node, hasClosed ? `hidden/queries/detailsOf?pool=${stored.pool}` : undefined, readDetails);
  const rows = (details ? views.claimViewsOf(market, details) : []).map(({ debtor, creditor, amount }) => [
    shortHash(debtor),
    shortHash(creditor),
    fundsIn(market.quote, amount),
  ]);
  return rows.length === 0 ? null : <Table title="Losses beyond a band, not yet repaid" heads="Debtor|Creditor|Amount" rows={rows} />;
}

function Members({ market, stored }: Omit<PoolProps, "node">) {
  const isMargin = stored.kind === "margin";
  const rows = stored.members.map((member) => {
    const { owner, status, band, openedSize } = views.memberViewOf(market, member);
    const link = <a href={`#/account/${owner}`}>{shortHash(owner)}</a>;
    const ofMargin = [band === undefined ? "–" : `${grouped(band.low)} to ${grouped(band.high)}`, openedSize ?? "Hidden"];
    return [link, status, shortHash(member.size), shortHash(member.cash), ...(isMargin ? ofMargin : [])];
  });
  return (
    <section class="panel" aria-label="Accounts">
      <Table
        title="Accounts, as everybody sees them"
        heads={`Owner|Status|Size commitment|Cash commitment${isMargin ? "|Band|Position" : ""}`}
        rows={rows}
      />
    </section>
  );
}
