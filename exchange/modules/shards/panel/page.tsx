/** The shards, their markets and their load. All of it is one node's word. */

import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import { useResponse } from "../../../../client/dashboard/explorer/use_response.ts";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../../client/dashboard/look/table.tsx";
import { Chart } from "../../../../client/dashboard/overview/chart.tsx";
import { countOf, numberText, spanText } from "../../../../client/dashboard/words.ts";
import { HUB } from "../../../../types/markets/root_limits.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";
import { type ShardsResponse, shardsRoute } from "../../../types/shards/routes.ts";

type Loaded = { readonly load: ShardsResponse; readonly symbolOf: (market: number) => string };

const EVERY_MS = 1_000;
const MARKETS_SHOWN_MAX = 20;

const gasText = (gas: number): string => numberText(Math.round(gas));
const nameOf = (shard: number): string => (shard === HUB ? "Hub" : `Shard ${shard}`);

export function Page({ node }: PageProps) {
  const load = useResponse(`${node}${shardsRoute.path}`, shardsRoute.response.read, EVERY_MS);
  const catalog = useCatalog(node);
  if (!load || catalog === undefined) return <Nothing answer={load === null ? null : undefined} what="shards module" />;
  const symbolOf = (market: number): string => catalog.markets.find((each) => each.market === market)?.symbol ?? `market ${market}`;
  const { shards, workers, moves, move, timeMs, gasTarget } = load;
  return (
    <>
      <section class="panel">
        <h1>Shards</h1>
        <p>
          This node runs {countOf(shards.length, "shard")} on {countOf(1 + Math.min(workers, shards.length - 1), "thread")}.
          {gasTarget !== null && ` Prices rise when one uses more than ${numberText(gasTarget)} gas a second.`}
        </p>
        <p role="status">
          {countOf(moves, "move")} so far.
          {move !== null &&
            ` ${symbolOf(move.market)} moves from shard ${move.from} to ${move.to} in ${spanText(Math.max(0, move.atMs - timeMs))}.`}
        </p>
        <Placement load={load} symbolOf={symbolOf} />
      </section>
      <Charts load={load} />
    </>
  );
}

const Placement = ({ load, symbolOf }: Loaded) => (
  <Table
    heads={["Shard", "Market", "Orders", "Gas per second", "Forecast"]}
    rows={load.shards.flatMap((_, shard) => rowsOf({ load, symbolOf }, shard))}
  />
);

/** The shard's sums, and then its busiest markets. */
function rowsOf({ load, symbolOf }: Loaded, shard: number) {
  const markets = load.markets.filter((each) => each.shard === shard).sort((left, right) => right.recent - left.recent);
  const orders = markets.reduce((sum, each) => sum + each.orders, 0);
  const rows = [
    { recent: 0, forecast: 0, ...load.shards[shard], orders, head: nameOf(shard), name: countOf(markets.length, "spot market") },
    ...markets
      .slice(0, MARKETS_SHOWN_MAX)
      .map((each) => ({ ...each, head: "", name: `${symbolOf(each.market)}${each.isMovable ? "" : " (stays)"}` })),
  ];
  return rows.map((row) => [row.head, row.name, numberText(row.orders), gasText(row.recent), gasText(row.forecast)]);
}

function Charts({ load: { shards, history, gasTarget } }: Pick<Loaded, "load">) {
  const time = history.map(({ timeMs }) => timeMs / 1_000);
  const target = gasTarget === null ? [] : [{ name: "target", colour: "soft", values: history.map(() => gasTarget) }];
  return (
    <div class="charts">
      {shards.map((_, shard) => {
        const used = { name: "gas", colour: "accent", values: history.map(({ gas }) => gas[shard] ?? 0), isArea: true };
        const title = `${nameOf(shard)}: gas per second`;
        return <Chart key={title} title={title} time={time} lines={[used, ...target]} bands={[]} format={gasText} />;
      })}
    </div>
  );
}
