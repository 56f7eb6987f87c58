/** Traders and a planner on a simulated chain. The planner moves the two markets of the markets' own workload at random, with the orders of
 *  those traders too. */

import { actorsFrom, clientsOf } from "../../../../chaos/modules/clients.ts";
import type { WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { type Actor, FEE_ASSET, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { tradedMarketsOf } from "../../markets/sim/workload.ts";
import { shards } from "../api.ts";
import { sampleTransaction } from "./operations.ts";

const SHARD_COUNT = 3;
const ASSETS = [FEE_ASSET, SECOND_ASSET];
const PAUSE_US_MAX = { trader: 120_000, planner: 500_000 };

/** The planner, and then the traders. */
export const actorsOf = (keys: WorkloadKeys): readonly [Actor, ...Actor[]] => actorsFrom(keys, "shards' keys", 4);

export const parametersOf = (keys: WorkloadKeys) => ({ count: SHARD_COUNT, planner: actorsOf(keys)[0].account, noticeMs: 300, gapMs: 600 });

const OPENINGS = [0, 1]
  .flatMap((subaccount) => [
    { type: "subaccountOpen", subaccount } as const,
    ...ASSETS.map((asset) => ({ type: "deposit", subaccount, asset, grains: 10_000_000 }) as const),
  ])
  .map(encodeMarketOperation);

export function startShardsWorkload(context: WorkloadContext): ModuleWorkload {
  const { scenario } = context;
  const actors = actorsOf(context);
  const clients = clientsOf(context, shards, { actors, neverExpires: true, firstClient: 18_000 });
  const { stream } = clients;
  const [planner, ...traders] = actors;
  const markets = tradedMarketsOf(scenario);
  const last = { height: 0, timeMs: 1 };

  function send(actor: Actor, afterUs: number, draw: () => readonly Operation[], then: (isOk: boolean, atUs: number) => void): void {
    clients.after(afterUs, actor === planner ? PAUSE_US_MAX.planner : PAUSE_US_MAX.trader, (atUs) => {
      const operations = draw();
      if (clients.canSeal && operations !== OPENINGS && stream.chance(0.3)) {
        clients.seal(actor, operations, atUs);
        return then(true, atUs);
      }
      clients.send(actor, operations, atUs, (done) => then(done.codes.at(-1) === 0, done.atUs));
    });
  }

  function repeat(actor: Actor, afterUs: number, draw: () => readonly Operation[]): void {
    send(actor, afterUs, draw, (_, atUs) => repeat(actor, atUs, draw));
  }

  const sampleTrades = () =>
    sampleTransaction({
      stream,
      markets,
      assets: ASSETS,
      shardCount: SHARD_COUNT,
      revision: context.scenario.revision ?? LATEST_REVISION,
      ...last,
    });

  /** Deposits fail until the venue has admitted the assets. */
  function open(trader: Actor, afterUs: number): void {
    send(
      trader,
      afterUs,
      () => OPENINGS,
      (isOk, atUs) => {
        if (!isOk) return open(trader, atUs);
        for (let inFlight = 0; inFlight < 3; inFlight++) repeat(trader, atUs, sampleTrades);
      },
    );
  }

  if (scenario.markets !== undefined) {
    for (const trader of traders) open(trader, 0);
    repeat(planner, 0, () => slotsOf(shards, "move", { market: stream.pick(markets), to: stream.below(SHARD_COUNT) }));
  }
  return {
    observe(event) {
      const header = event.type === "saved" ? event.durable.blocks.at(-1)?.block.header : undefined;
      if (header !== undefined && header.timeMs > last.timeMs) Object.assign(last, { height: header.height, timeMs: header.timeMs });
    },
  };
}
