/** The shards in a running node: the forecast of their gas (SH21), and how long moves take. */

import type { ModuleService, ServiceContext } from "../../../../node/modules/service.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import type { ShardsResponse } from "../../../types/shards/routes.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { shards as api } from "../api.ts";
import { GasForecast } from "../planner/gas_forecast.ts";

const FORECAST_STEP_MS = 1_000;

export interface ShardsService extends ModuleService {
  /** Undefined until the module is active. */
  read(): ShardsResponse | undefined;
  /** SH14: paid gas since this process started, by shard. */
  readonly totalGas: readonly number[];
}

type Context = Pick<ServiceContext, "ledger" | "forecastStepMs" | "shardWorkers">;

export function startShards(context: Context): ShardsService {
  const { ledger, forecastStepMs = FORECAST_STEP_MS } = context;
  const forecast = new GasForecast(forecastStepMs);
  const totalGas: number[] = [];
  let before: { readonly moves: number | undefined; readonly atMs: number } | undefined;
  let moveMsMax: number | null = null;
  return {
    totalGas,
    beforeBlock() {
      before = { moves: query(context, "status")?.moves, atMs: performance.now() };
    },
    onExecuted({ timeMs }) {
      const sharding = marketsOf(ledger)?.sharding;
      if (sharding === undefined) return;
      if (before?.moves !== undefined && before.moves !== query(context, "status")?.moves)
        moveMsMax = Math.max(moveMsMax ?? 0, performance.now() - before.atMs);
      const { shards, markets } = sharding.lastLoad();
      forecast.record(timeMs, { shards, markets: markets.map((each) => ({ ...each, shard: sharding.shardOf(each.market) })) });
      for (const [shard, gas] of shards.entries()) totalGas[shard] = (totalGas[shard] ?? 0) + gas;
    },
    read() {
      const load = loadOf(context, forecast);
      return load && { ...load, moveMsMax };
    },
  };
}

function loadOf(context: Context, forecast: GasForecast): Omit<ShardsResponse, "moveMsMax"> | undefined {
  const { ledger, shardWorkers = 0 } = context;
  const [status, placed] = [query(context, "status"), query(context, "placement")?.markets];
  const reader = marketsOf(ledger);
  if (status === undefined || placed === undefined || reader === undefined) return undefined;
  const { timeMs, count, market, from, to, atMs, nextMs, moves } = status;
  // Contract markets are not placed, and count for the hub.
  const byShard = Map.groupBy(
    reader.markets().map((each) => each.market),
    (each) => reader.sharding?.shardOf(each),
  );
  return {
    height: ledger.height,
    timeMs,
    stepMs: forecast.stepMs,
    gasTarget: ledger.query("tariff")?.targets.gas || null,
    workers: shardWorkers,
    shards: Array.from({ length: count }, (_, shard) => forecast.ofShard(shard, byShard.get(shard) ?? [])),
    markets: placed.map((each) => ({ ...each, ...forecast.ofMarket(each.market) })),
    move: market === 0 ? null : { market, from, to, atMs },
    nextMs,
    moves,
    history: forecast.history,
  };
}

function query<Name extends "status" | "placement">({ ledger }: Context, name: Name) {
  const result = ledger.modules.active.find((each) => each.api.id === api.id && each.api.name === api.name)?.query(name, {});
  return (result?.ok === true ? result.output : undefined) as InferShape<(typeof api.queries)[Name]["output"]> | undefined;
}
