/** CL47: what is read before an order. No request here depends on the market, side, size or price of an encrypted one. */

import { type Answer, isUnavailable, orUndefined } from "../../client/http.ts";
import type { AccountId } from "../../types/ids.ts";
import { HUB } from "../../types/markets/root_limits.ts";
import type { SubaccountId } from "../../types/markets/terms.ts";
import type { ResponseOf } from "../../types/rpc/route.ts";
import { select } from "../../types/schema/index.ts";
import { pretradeRoute } from "../types/markets/pretrade_route.ts";
import { marketsRoute } from "../types/markets/routes.ts";
import { shardsRoute } from "../types/shards/routes.ts";
import type { BookAnswer, SubaccountAnswer } from "./market_answers.ts";
import type { ExchangeRpc } from "./market_rpc.ts";

export interface PretradeQuery {
  /** The sender, and the number of its subaccount. Left out: only prices are read. */
  readonly own?: SubaccountId | undefined;
  /** Only for an order that is not encrypted: the other markets' prices may then be missing. */
  readonly market?: number | undefined;
  /** The order may need a deposit or a transfer. Without this, a node whose proxy does not pass the route is not asked for money or shards. */
  readonly needsMoney?: boolean | undefined;
}

type Response = ResponseOf<typeof pretradeRoute>;

export interface Pretrade extends Pick<Response, "height" | "lastMarket" | "hasShards" | "prices"> {
  readonly serves?: SubaccountId | undefined;
  readonly subaccount?: Pick<SubaccountAnswer, "holdings" | "shardHoldings"> | undefined;
  /** Undefined: the balances were not read. */
  readonly funds?: Response["funds"];
}

/** The first level of each side, with a size of 0: only its price is known. */
export type BestPrices = Pick<BookAnswer, "bids" | "asks" | "mark" | "shard">;

type Node = Pick<ExchangeRpc, "call" | "agent" | "subaccount" | "account">;

/** For this long a node that lacked the route is not asked for it again. */
const GENERAL_MS = 60_000;
/** The general routes take one request for each balance. With more assets, none is read. */
const BALANCES_MAX = 16;

export function bestPricesIn({ prices, hasShards }: Pretrade, market: number): BestPrices {
  const { bid, ask, mark, shard = hasShards ? HUB : undefined } = prices.find((each) => each.market === market) ?? {};
  const levelsOf = (price: number | undefined) => (price === undefined ? [] : [{ price, size: 0, orders: 0 }]);
  return { bids: levelsOf(bid), asks: levelsOf(ask), mark, shard };
}

export function createPretradeReader(): (rpc: Node, query: PretradeQuery) => Promise<Answer<Pretrade>> {
  let generalUntilMs = 0;
  return async (rpc, query) => {
    if (performance.now() < generalUntilMs) return readFromGeneral(rpc, query);
    const { own, market } = query;
    const answer = await rpc.call(pretradeRoute, { account: own?.owner, subaccount: own?.number, market });
    // A proxy may pass only the routes that it knows.
    if (!isUnavailable(answer)) return answer;
    const general = await readFromGeneral(rpc, query);
    if (general.ok) generalUntilMs = performance.now() + GENERAL_MS;
    return general;
  };
}

const NOTHING = { ok: true, value: undefined } as const;
const readShards = /* @__PURE__ */ select(shardsRoute.response, [{ markets: ["market", "shard"] }]).read;

/** The same from the general routes, for a proxy that passes only those. */
async function readFromGeneral(rpc: Node, { own, market, needsMoney }: PretradeQuery): Promise<Answer<Pretrade>> {
  const [list, agent, shards] = await Promise.all([
    rpc.call(marketsRoute, {}),
    own === undefined ? NOTHING : rpc.agent(own.owner).then(orUndefined),
    needsMoney === true ? rpc.call(shardsRoute, {}, { read: readShards }).then(orUndefined) : NOTHING,
  ]);
  if (!list.ok) return list;
  if (!agent.ok) return agent;
  if (!shards.ok) return shards;
  const { height, markets, assets } = list.value;
  const serves = agent.value?.serves;
  const asked = needsMoney === true ? own : undefined;
  const [held, funds] = await Promise.all([
    asked === undefined ? NOTHING : rpc.subaccount(serves ?? asked).then(orUndefined),
    asked === undefined || market !== undefined || assets.length > BALANCES_MAX ? NOTHING : readFunds(rpc, asked.owner, assets),
  ]);
  if (!held.ok) return held;
  if (!funds.ok) return funds;
  const shardOf = new Map(shards.value?.markets.map((each) => [each.market, each.shard]));
  const prices = markets.map(({ market, bid, ask, clearing, series, conditions }) => {
    const isAuctioned = clearing !== undefined && series === undefined && conditions?.auction !== undefined;
    const mark = isAuctioned ? conditions.reference : undefined;
    return { market, bid: bid ?? undefined, ask: ask ?? undefined, mark, shard: shardOf.get(market) };
  });
  const chain = { lastMarket: markets.at(-1)?.market ?? 0, hasShards: shards.value !== undefined, prices };
  return { ok: true, value: { ...chain, height: held.value?.height ?? height, serves, subaccount: held.value, funds: funds.value } };
}

async function readFunds(rpc: Node, account: AccountId, assets: readonly { readonly asset: number }[]): Promise<Answer<Pretrade["funds"]>> {
  const answers = await Promise.all(assets.map(({ asset }) => rpc.account({ account, asset }, { nonces: 0 })));
  const funds = answers.flatMap((each) => (each.ok ? { asset: each.value.asset, available: each.value.available ?? 0n } : []));
  return answers.find((each) => !each.ok) ?? { ok: true, value: funds };
}
