/** CL47: serves the one read before an order. It builds no proof and asks no other thread, since every order waits for it. */

import type { NodeCore } from "../../../../node/rpc/core.ts";
import { HUB } from "../../../../types/markets/root_limits.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import type { InputOf } from "../../../../types/rpc/route.ts";
import type { pretradeRoute } from "../../../types/markets/pretrade_route.ts";
import { auctionMarkOf, orderWorkOf } from "./contract_terms.ts";
import type { CurrentMarkets } from "./service.ts";

export function createPretrade(view: { readonly core: NodeCore }) {
  /** The orders of one block share the work for all markets. */
  let block: { readonly height: number; readonly markets: readonly number[]; prices?: ReturnType<typeof pricesOf> } | undefined;
  return ({ account, subaccount, market }: InputOf<typeof pretradeRoute>, current: CurrentMarkets, height: number) => {
    const { reader } = current;
    if (block?.height !== height) block = { height, markets: reader.markets().map((each) => each.market) };
    if (market === undefined) block.prices ??= pricesOf(block.markets, current, view.core);
    return {
      lastMarket: block.markets.at(-1) ?? 0,
      hasShards: reader.sharding !== undefined,
      prices: market === undefined ? (block.prices ?? []) : pricesOf([market], current, view.core),
      ...(account === undefined ? undefined : moneyOf(current, { owner: account, number: subaccount }, view.core)),
    };
  };
}

function pricesOf(markets: readonly number[], current: CurrentMarkets, core: NodeCore) {
  const { reader } = current;
  return markets.flatMap((market) => {
    const book = reader.book({ market, depth: 1 });
    if (book === undefined) return [];
    const [bid, ask, shard] = [book.bids[0]?.price, book.asks[0]?.price, reader.sharding?.shardOf(market) ?? HUB];
    if (bid === undefined && ask === undefined && shard === HUB) return [];
    return { market, bid, ask, mark: auctionMarkOf(current, market, core), shard: shard === HUB ? undefined : shard };
  });
}

function moneyOf({ reader, availableOf }: CurrentMarkets, own: SubaccountId, core: NodeCore) {
  const { owner: account } = own;
  const serves = reader.agent(account)?.serves;
  const id = serves ?? own;
  const holdings = reader.subaccount(id)?.holdings;
  return {
    serves,
    subaccount: holdings && { holdings, shardHoldings: reader.sharding?.holdingsOf(id).filter(({ shard }) => shard !== HUB) },
    orderWork: holdings && orderWorkOf(core, id),
    funds: reader
      .assets()
      .map(({ asset }) => ({ asset, available: availableOf({ account, asset }) }))
      .filter(({ available }) => available > 0n),
  };
}
