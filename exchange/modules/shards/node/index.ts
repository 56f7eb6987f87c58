/** The shards in a node: their worker threads, `GET /v1/shards` and the metrics. */

import type { NodeModule } from "../../../../node/modules/interface.ts";
import { absent, failureResponse } from "../../../../node/rpc/http/errors.ts";
import { serve } from "../../../../node/rpc/http/serve.ts";
import { type ShardsResponse, shardsRoute } from "../../../types/shards/routes.ts";
import { type ShardsService, startShards } from "./service.ts";
import { startShardWorkers } from "./threads/workers.ts";

const INACTIVE = absent("shards", "this chain has no shards", 'an upgrade plan with the module "shards" starts them');

export const node: NodeModule<ShardsService> = {
  start: startShards,
  startShardWorkers,
  routes: (view) => [serve(shardsRoute, () => view.service?.read() ?? failureResponse(INACTIVE))],
  addMetrics({ gauge, counter }, view) {
    const labelled = (values: readonly number[] | undefined) => values?.map((value, shard) => [{ shard: `${shard}` }, value] as const);
    const byShard = (read: (load: ShardsResponse, shard: number) => number) => () => {
      const load = view.service?.read();
      return labelled(load?.shards.map((_, shard) => read(load, shard)));
    };
    const forecasts = byShard(({ shards }, shard) => shards[shard]?.forecast ?? 0);
    const orders = byShard(({ markets }, shard) => markets.reduce((sum, each) => sum + (each.shard === shard ? each.orders : 0), 0));
    counter("shard_gas", "Paid gas by shard. Shard 0 is the hub.", () => labelled(view.service?.totalGas), ["shard"]);
    gauge("shard_gas_forecast", "The gas per second that this node expects on a shard in the next minute.", forecasts, ["shard"]);
    gauge("shard_orders", "Resting orders in the spot markets of a shard.", orders, ["shard"]);
    gauge("shard_moves", "Markets that have moved to another shard since the module began.", () => view.service?.read()?.moves);
  },
};
