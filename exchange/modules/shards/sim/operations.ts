/** Random transactions of a trader on a chain with shards. They predict no result: ids collide, money is often on the wrong shard, and
 *  some links span shards. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import { encodeMarketOperation, type MarketOperation } from "../../../../types/markets/market_operation.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { OPERATION_FLAG_LINKED, type Operation } from "../../../../types/transactions/transaction.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { shards } from "../api.ts";

export interface Setting {
  readonly stream: Stream;
  readonly markets: readonly number[];
  readonly assets: readonly number[];
  readonly shardCount: number;
  /** Of the last block that the trader knows. */
  readonly height: number;
  readonly timeMs: number;
  /** From 1 on, traders also reduce orders and set their switch by time. Left out: 0. */
  readonly revision?: number;
}

const IDS = 24;
const MODES = ["limit", "limit", "postOnly", "postOnly", "immediateOrCancel", "fillOrKill"] as const;

export function sampleTransaction(setting: Setting): readonly Operation[] {
  const { stream } = setting;
  const usual = stream.pick(setting.markets);
  const count = stream.between(1, 6);
  return Array.from({ length: count }, (_, index) => {
    const market = stream.chance(0.8) ? usual : stream.pick(setting.markets);
    const operation = stream.chance(0.2) ? sampleTransfer(setting) : encodeMarketOperation(sampleOrder(setting, market));
    return index + 1 < count && stream.chance(0.2) ? { ...operation, flags: OPERATION_FLAG_LINKED } : operation;
  });
}

function sampleTransfer({ stream, assets, shardCount }: Setting): Operation {
  const subaccount = stream.below(2);
  const route = { from: stream.chance(0.5) ? 0 : stream.below(shardCount), to: stream.below(shardCount) };
  const money = { asset: stream.pick(assets), grains: stream.between(1, 60_000) };
  return slotsOf(shards, "transfer", {
    subaccount,
    toSubaccount: stream.chance(0.8) ? subaccount : 1 - subaccount,
    ...route,
    ...money,
  })[0] as Operation;
}

/** Around a price of 100, with few prices, so that orders queue. */
export function sampleOrder(
  { stream, height, timeMs, revision = LATEST_REVISION }: Pick<Setting, "stream" | "height" | "timeMs" | "revision">,
  market: number,
): MarketOperation {
  const named = { subaccount: stream.below(2), market };
  const [id, size] = [stream.below(IDS), stream.between(20, 60)];
  const tillMs = stream.chance(0.15) ? timeMs + stream.between(1, 3_000) : 0;
  const chance = stream.real();
  if (chance < 0.65) {
    const side = stream.chance(0.5) ? "buy" : "sell";
    return {
      type: "place",
      ...named,
      side,
      mode: stream.pick(MODES),
      price: stream.between(98, 101) + Number(side === "sell"),
      size,
      tillMs,
      id,
    };
  }
  if (chance < 0.8) return { type: "cancel", ...named, id, openSize: 0, keptSize: chance < 0.77 || revision === 0 ? 0 : size };
  const number = timeMs * 1_000 - stream.below(3);
  if (chance < 0.95)
    return { type: "quote", ...named, layer: 0, bid: stream.between(98, 100), bidSize: size, ask: 101, askSize: size, tillMs, number };
  if (chance < 0.99)
    return {
      type: "cancelAll",
      ...named,
      market: stream.chance(0.3) ? ALL_MARKETS : market,
      sides: stream.pick(["buy", "sell", "both"] as const),
    };
  const blocks = stream.between(2, 12);
  return chance < 0.995 || revision === 0
    ? { type: "cancelAfter", subaccount: named.subaccount, height: height + blocks }
    : { type: "cancelAfterTime", subaccount: named.subaccount, timeMs: timeMs + 100 * blocks };
}
