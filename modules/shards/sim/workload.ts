/** Traders and a planner on a simulated chain. The planner moves the two markets of the markets' own traffic at random, with the orders of
 *  those traders too. */

import type { WorkloadKeys } from "../../../simulator/modules/declared.ts";
import { slotsOf } from "../../../simulator/modules/slots.ts";
import { createStream } from "../../../simulator/trace/streams.ts";
import { type Actor, actorOf, FEE_ASSET, feeOf, SECOND_ASSET } from "../../../simulator/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../simulator/workload/module_workload.ts";
import { sealOperations } from "../../../simulator/workload/sealed_workload.ts";
import { compose } from "../../../simulator/workload/sending.ts";
import { Height } from "../../../types/ids.ts";
import { encodeMarketOperation } from "../../../types/markets/market_operation.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { tradedMarketsOf } from "../../markets/sim/workload.ts";
import { shards } from "../api.ts";
import { sampleTransaction } from "./operations.ts";

const SHARD_COUNT = 3;
const ASSETS = [FEE_ASSET, SECOND_ASSET];
/** Above the numbers of all other clients. */
const FIRST_CLIENT = 18_000;
const PAUSE_US_MAX = { trader: 120_000, planner: 500_000 };
const LATE = Height.of(10_000_000);

/** The planner, and then the traders. */
export function actorsOf({ scenario, ed25519 }: WorkloadKeys): readonly [Actor, ...Actor[]] {
  const stream = createStream(scenario.seed, "shards' keys");
  const actor = (): Actor => actorOf(ed25519, stream.bytes(32));
  return [actor(), actor(), actor(), actor()];
}

export const parametersOf = (keys: WorkloadKeys) => ({ count: SHARD_COUNT, planner: actorsOf(keys)[0].account, noticeMs: 300, gapMs: 600 });

const DECRYPTIONS = [0, 1]
  .flatMap((subaccount) => [
    { type: "subaccountOpen", subaccount } as const,
    ...ASSETS.map((asset) => ({ type: "deposit", subaccount, asset, grains: 10_000_000 }) as const),
  ])
  .map(encodeMarketOperation);

export function startShardsWorkload(context: WorkloadContext): ModuleWorkload {
  const { scenario, workload, sealed, endsAtUs } = context;
  const { simulatedClient } = workload;
  const stream = createStream(scenario.seed, "shards");
  const actors = actorsOf(context);
  const [planner, ...traders] = actors;
  const markets = tradedMarketsOf(scenario);
  const last = { height: 0, timeMs: 1 };

  function send(actor: Actor, afterUs: number, draw: () => readonly Operation[], then: (isOk: boolean, atUs: number) => void): void {
    const atUs = afterUs + stream.between(1, actor === planner ? PAUSE_US_MAX.planner : PAUSE_US_MAX.trader);
    if (atUs >= endsAtUs()) return;
    simulatedClient.later(atUs, () => {
      const [client, operations] = [FIRST_CLIENT + actors.indexOf(actor), draw()];
      if (sealed?.key !== undefined && operations !== DECRYPTIONS && stream.chance(0.3)) {
        sealOperations(sealed, operations, {
          client,
          actor,
          fee: feeOf(workload.gasOf(operations)),
          atUs,
          validator: simulatedClient.pickValidator(atUs),
        });
        return then(true, atUs);
      }
      const sending = { client, ...compose(workload, actor, operations, { expiryHeight: LATE }) };
      simulatedClient.send(
        { ...sending, onDone: (done) => then(done.type === "final" && done.operationCodes.at(-1) === 0, done.atUs) },
        atUs,
      );
    });
  }

  function repeat(actor: Actor, afterUs: number, draw: () => readonly Operation[]): void {
    send(actor, afterUs, draw, (_, atUs) => repeat(actor, atUs, draw));
  }

  const sampleTrades = () => sampleTransaction({ stream, markets, assets: ASSETS, shardCount: SHARD_COUNT, ...last });

  /** Deposits fail until the venue has admitted the assets. */
  function open(trader: Actor, afterUs: number): void {
    send(
      trader,
      afterUs,
      () => DECRYPTIONS,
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
