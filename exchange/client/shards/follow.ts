/** SH6: moves a trader's free money along with the markets in which it has orders. */

import { pause } from "../../../client/events.ts";
import { ClientError, checkKeys, inputError, orThrow } from "../../../client/modules/errors.ts";
import type { OperationOptions } from "../../../client/modules/interface.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import { findMarket, formatGrains, type MarketInfo, type TradedAsset } from "../catalog.ts";
import type { SubaccountAnswer } from "../market_answers.ts";
import type { MarketName, MarketsContext, OfSubaccount } from "../markets/context.ts";
import { shardHoldingsOf, transferOf } from "./holdings.ts";
import { type RawShards, READ } from "./moves.ts";

export interface FollowMovesOptions extends OfSubaccount, Pick<OperationOptions, "signal" | "feeCap" | "prove"> {
  /** The markets that you trade, whether or not an order rests there just now. */
  readonly markets: readonly MarketName[];
  /** Gets the errors after which it tries again, such as a node that is down. */
  readonly onError?: ((error: ClientError) => void) | undefined;
}

/** Money that was sent after a market. */
export interface FollowedMove {
  readonly symbol: string;
  readonly from: number;
  readonly to: number;
  readonly stage: "announced" | "moved";
  /** Such as "250 USD". */
  readonly amounts: readonly string[];
}

interface Step {
  readonly market: MarketInfo;
  readonly from: number;
  readonly to: number;
  readonly stage: FollowedMove["stage"];
  /** Whether half of the market's money has gone ahead. */
  readonly isHalfSent: boolean;
}

const POLL_MS = 250;

export async function* followMoves(
  context: MarketsContext,
  raw: RawShards,
  options: FollowMovesOptions,
): AsyncGenerator<FollowedMove, void> {
  checkKeys(options, ["markets", "subaccount", "signal", "feeCap", "prove", "onError"], 'follow({ markets: ["ETH/USD"] })');
  const { signal, onError } = options;
  if (!Array.isArray(options.markets) || options.markets.length === 0) throw inputError("`markets` lists the markets that you trade.");
  const [owner, markets] = await Promise.all([
    context.tradedFor(options),
    Promise.all(options.markets.map((name) => context.market(name))),
  ]);
  const schedule = async () => orThrow(await raw.status({}, { signal }), READ);
  /** Where the money of each market is. */
  const funded = new Map(await placementOf(raw, { signal }));
  /** The last move whose announcement was followed. */
  let prepared: Step | undefined;
  let seen: string | undefined;
  for (; signal?.aborted !== true; await pause(POLL_MS, signal)) {
    try {
      const { value: status, height: minHeight } = await schedule();
      const mark = `${status?.moves} ${status?.market} ${status?.atMs}`;
      if (status === undefined || mark === seen) continue;
      const placed = await placementOf(raw, { minHeight, signal });
      for (const market of markets) {
        const [from = 0, shard = 0] = [funded.get(market.market), placed.get(market.market)];
        const isHalfSent = prepared?.market === market && prepared.from === from && prepared.to === shard;
        // A move that was missed is completed before the next one is prepared.
        if (from !== shard)
          yield await sendAfter(context, owner, { market, from, to: shard, stage: "moved", isHalfSent }, { markets, funded, options });
        if (isHalfSent) prepared = undefined;
        funded.set(market.market, shard);
      }
      for (const [market, shard] of placed) funded.set(market, shard);
      const market = markets.find((each) => each.market === status.market && funded.get(each.market) === status.from);
      const { from, to } = status;
      if (market !== undefined) {
        const step: Step = { market, from, to, stage: "announced", isHalfSent: false };
        yield await sendAfter(context, owner, step, { markets, funded, options });
        prepared = step;
      }
      seen = mark;
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      if (options.signal?.aborted !== true) onError?.(error);
    }
  }
}

async function placementOf(raw: RawShards, options: Parameters<RawShards["placement"]>[1]): Promise<ReadonlyMap<number, number>> {
  return new Map(orThrow(await raw.placement({}, options), READ).value?.markets.map(({ market, shard }) => [market, shard]));
}

/** The market's part of the free money is shared evenly with the trader's other markets on the source that use the asset. Half of it goes
 *  ahead, and the rest follows the move, so the trader can place orders on either side at any time. */
async function sendAfter(
  context: MarketsContext,
  owner: SubaccountId,
  { market, from, to, stage, isHalfSent }: Step,
  given: { readonly markets: readonly MarketInfo[]; readonly funded: ReadonlyMap<number, number>; readonly options: FollowMovesOptions },
): Promise<FollowedMove> {
  const { signal, feeCap, prove } = given.options;
  const held = await context.subaccount(owner);
  const ordered = await context.lookUp((catalog) => (held?.orders ?? []).map((order) => findMarket(catalog, order.market)));
  const staying = [...given.markets, ...ordered].filter((each) => each.market !== market.market && given.funded.get(each.market) === from);
  const parts = [market.base, market.quote].flatMap((asset) => {
    const others = new Set(staying.flatMap((each) => ([each.base.asset, each.quote.asset].includes(asset.asset) ? [each.market] : [])))
      .size;
    // With n other markets, 1/(2n + 2) of the money and then 1/(2n + 1) of the rest make 1/(n + 1). After a missed
    // announcement, that goes at once.
    const divisor = stage === "announced" ? 2 * others + 2 : isHalfSent ? 2 * others + 1 : others + 1;
    const grains = Math.floor(freeOf(held, from, asset) / divisor);
    return grains > 0 ? [{ asset, grains }] : [];
  });
  const transfers = parts.map(({ asset, grains }) => transferOf(owner, { from, to, asset: asset.asset, grains }));
  if (transfers.length > 0) await context.send(transfers, { signal, feeCap, prove, atomic: false });
  const amounts = parts.map(({ asset, grains }) => `${formatGrains(asset, grains)} ${asset.symbol}`);
  return { symbol: market.symbol, from, to, stage, amounts };
}

const freeOf = (held: SubaccountAnswer | undefined, shard: number, { asset }: TradedAsset): number =>
  shardHoldingsOf(held).find((each) => each.shard === shard && each.asset === asset)?.free ?? 0;
