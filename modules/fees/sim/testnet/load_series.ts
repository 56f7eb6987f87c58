/** FE12: replays a series of load as transfers, and reads from a validator how well its forecast did. */

import { setTimeout as sleep } from "node:timers/promises";
import { createRpc } from "../../../../client/rpc.ts";
import { CommandFailure } from "../../../../command/failure.ts";
import { chainIdOf } from "../../../../crypto/hashes.ts";
import { createLoad, type Load } from "../../../../testnet/load/load.ts";
import { offerOf } from "../../../../testnet/load/offers.ts";
import { createTransferSource } from "../../../../testnet/load/transactions.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../testnet/modules/module_testnet.ts";
import { createRpcClient } from "../../../../testnet/monitor/rpc_client.ts";
import type { ForecastResponse } from "../../../../types/fees/forecast.ts";
import { accuracyOf, describeAccuracy } from "../../forecast/accuracy.ts";
import { GATE_STEPS, NO_SCORE } from "../../forecast/forecaster.ts";
import { readLoadSeries } from "../../node/load_series.ts";

export interface SeriesSettings {
  readonly file: string;
  readonly columns: string | undefined;
  readonly stepMs: number;
}

/** A heavier series is scaled down to this mean, so that the chain follows it and does not flatten it. */
const MEAN_PER_SECOND_MAX = 250;
/** The jump from no load to the first rows is not a part of the series. */
const WARM_UP_STEPS = 100;
const DEADLINE_MS = 5_000;

/** By validator. */
type Readings = ReadonlyMap<number, ForecastResponse>;

export async function startLoadSeries({ file, columns, stepMs }: SeriesSettings, context: ModuleContext): Promise<ModuleRun> {
  const { files, accounts, targets } = context;
  const { counts } = readLoadSeries(file, columns);
  const meanPerSecond = (counts.reduce((sum, count) => sum + count, 0) / counts.length) * (1_000 / stepMs);
  const scale = Math.min(1, MEAN_PER_SECOND_MAX / meanPerSecond);
  const lanes = Math.min(accounts.length, files.genesis.validators.length);
  const offer = offerOf(files.genesis, { slots: 1 });
  const source = createTransferSource({ chainId: chainIdOf(files.genesis), accounts, lanes, operationsPerTransaction: 1, offer });
  const client = createRpcClient();
  // Admission control keeps the backlog far below the senders' nonce windows.
  const load: Load = createLoad({ source, client, rate: 0, lanes, targets, finalized: () => load.counters.submitted });
  let [rows, isStopped] = [0, false];
  let [first, last]: readonly (Promise<Readings> | undefined)[] = [];

  async function replay(): Promise<void> {
    for (const startMs = performance.now(); !isStopped; await sleep(Math.min(100, stepMs - ((performance.now() - startMs) % stepMs)))) {
      rows = Math.floor((performance.now() - startMs) / stepMs);
      load.pace((scale * (counts[rows % counts.length] ?? 0) * 1_000) / stepMs);
      if (rows >= WARM_UP_STEPS) first ??= read(context);
    }
  }

  load.start();
  const replaying = replay();
  return {
    openTransactions: () => load.counters.submitted - load.counters.refused,
    async stop() {
      isStopped = true;
      last ??= read(context);
      await Promise.all([replaying, last, load.stop(AbortSignal.timeout(DEADLINE_MS))]);
      client.close();
    },
    conclude: async () => reportOf({ first: await first, last: await last }, { rows, scale: Number(scale.toPrecision(3)) }),
  };
}

async function read({ targets }: ModuleContext): Promise<Readings> {
  const readings = targets().map(async ({ validator, rpc: baseUrl }) => {
    const answer = await createRpc({ baseUrl, deadlineMs: DEADLINE_MS }).forecast();
    return answer.ok ? [[validator, answer.value] as const] : [];
  });
  return new Map((await Promise.all(readings)).flat());
}

/** Validators see the same blocks. The one that has scored the most has not been restarted. */
function reportOf(
  { first, last }: Readonly<Record<"first" | "last", Readings | undefined>>,
  replayed: { readonly rows: number; readonly scale: number },
): ModuleReport {
  const [best] = [...(last ?? [])].sort(([, a], [, b]) => b.near.score.count - a.near.score.count);
  if (best === undefined) throw new CommandFailure("liveness", "no validator reported its forecast; is the module fees active?");
  const [validator, { near, stepMs }] = best;
  const from = first === undefined ? near.score : (first.get(validator)?.near.score ?? NO_SCORE);
  const accuracy = accuracyOf({ from, to: near.score, isOn: near.isOn });
  const advice =
    near.score.count < GATE_STEPS ? ` (it needs a --duration above ${Math.ceil((GATE_STEPS * stepMs) / 1_000)} s to open)` : "";
  return {
    summary: { ...accuracy, ...replayed, stepMs },
    text: `${replayed.rows} rows of ${stepMs} ms; ${describeAccuracy(accuracy)}${advice}`,
  };
}
