/** The page of lending: each pool with its rates, and the assets that serve as collateral for it. */

import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { useStore } from "../../../../client/dashboard/store.ts";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { grouped } from "../../../../client/dashboard/words.ts";
import { t } from "../../../../types/schema/index.ts";
import type { Catalog } from "../../../client/catalog.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";
import { Figures, fundsIn, Table } from "../../margin/panel/shown.tsx";
import { lending } from "../api.ts";
import { collateralViewOf, poolViewOf, type StoredCollateral, type StoredPool } from "../client/views.ts";
import { Own } from "./own.tsx";

const readPools = t.object(lending.queries.pools.output).read;
const readCollateral = t.object(lending.queries.collateral.output).read;

export function Page({ feed, node }: PageProps) {
  const chainId = useStore(feed.state).nodes.find(({ status }) => status !== undefined)?.status?.chainId;
  const testnetId = feed.site.testnet && chainId && `${chainId}-${feed.site.startedMs}`;
  const catalog = useCatalog(node);
  const pools = useQuery(node, "lending/queries/pools", readPools);
  const collateral = useQuery(node, "lending/queries/collateral", readCollateral);
  if (pools === null || pools?.pools.length === 0) return <Nothing answer={null} what="pools" />;
  // The catalog is read less often than the module, and may lack a new market for a moment.
  const isKnown = collateral?.assets.every(({ market }) => catalog?.markets.some((each) => each.market === market));
  if (catalog === undefined || pools === undefined || !collateral || !isKnown) return <Nothing answer={undefined} what="pools" />;
  return (
    <>
      <h1>Lending</h1>
      {pools.pools.map((pool) => (
        <Pool key={pool.asset} node={node} catalog={catalog} pool={pool} assets={collateral.assets} testnetId={testnetId} />
      ))}
    </>
  );
}

interface PoolProps {
  readonly node: string;
  readonly catalog: Catalog;
  readonly pool: StoredPool;
  readonly assets: readonly StoredCollateral[];
  readonly testnetId: string | undefined;
}

function Pool({ node, catalog, pool, assets, testnetId }: PoolProps) {
  const listed = assets.flatMap((stored) => {
    const spot = catalog.markets.find(({ market, quote }) => market === stored.market && quote.asset === pool.asset);
    return spot === undefined ? [] : [{ spot, view: collateralViewOf(spot, stored) }];
  });
  const quote = listed[0]?.spot.quote;
  if (quote === undefined) return null;
  const view = poolViewOf(catalog, pool);
  const money = (amount: string): string => fundsIn(quote, amount);
  const rows = listed.map(({ view: each }) => [
    each.asset,
    each.isLive ? each.feed : `${each.feed}, stale`,
    each.haircut,
    `${money(each.lotValue)} for ${each.lot}`,
    grouped(each.posted),
    `${money(each.value)} of ${money(each.cap)}`,
    grouped(view.seized.find(({ asset }) => asset === each.asset)?.amount ?? "0"),
  ]);
  return (
    <>
      <section class="panel" aria-label={`${view.asset} pool`}>
        <h2>{view.asset} pool</h2>
        <Figures
          figures={[
            ["Lenders own", money(view.value)],
            ["Debts", money(view.debts)],
            ["Available to borrow", money(view.available)],
            ["Utilisation", view.utilisation],
            ["Debtors pay a year", view.borrowRate],
            ["Lenders earn a year", view.supplyRate],
            ["Interest so far", money(view.interest)],
            ["Collateral sold", money(view.sold)],
          ]}
        />
        <Table title="Collateral" heads="Asset|Index|Haircut|Counts|Posted|Cap used|Seized" rows={rows} />
      </section>
      <Own node={node} catalog={catalog} quote={quote} spots={listed.map(({ spot }) => spot)} testnetId={testnetId} />
    </>
  );
}
