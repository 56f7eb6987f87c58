/** `createClient(…).use(shards)`: money and markets on a chain's shards, in symbols and decimals. The methods throw ClientError. Receipts
 *  are proven; all that is read is one node's word. */

import "../../../client/codecs.ts";

import { asInput } from "../../../client/modules/assets.ts";
import type { ClientExtension } from "../../../client/modules/client.ts";
import { checkKeys, orThrow } from "../../../client/modules/errors.ts";
import type { ReadOptions, Receipt } from "../../../client/modules/interface.ts";
import { idOf } from "../../../client/modules/session.ts";
import { type ShardsResponse, shardsRoute } from "../../types/shards/routes.ts";
import { shards as api, SHARDS_MAX } from "../../types/shards/shards.ts";
import { findMarket, findTradedAsset, parseGrains } from "../catalog.ts";
import { decimalOf, MarketsContext, type OfSubaccount, SEND_KEYS, wholeNumberOf } from "../markets/context.ts";
import type { Movement } from "../markets/orders.ts";
import { type HoldingView, holdingViewOf } from "../markets/views.ts";
import { type FollowedMove, type FollowMovesOptions, followMoves } from "./follow.ts";
import { shardHoldingsOf, transferOf } from "./holdings.ts";
import { type AnnouncedMove, type MoveRequest, move, READ } from "./moves.ts";

export interface ShardTransfer extends Movement {
  /** Shard 0 is the hub. */
  readonly from: number;
  readonly to: number;
  /** Another open subaccount of the same owner. Default: the one that pays. */
  readonly toSubaccount?: number | undefined;
}

export interface ShardsView extends Omit<ShardsResponse, "markets"> {
  readonly markets: readonly (ShardsResponse["markets"][number] & { readonly symbol: string })[];
}

export interface ShardsClient {
  /** The shards with their load, where each spot market trades, and the announced move. */
  status(options?: ReadOptions): Promise<ShardsView>;
  /** What a subaccount holds on each shard. `account` defaults to your own. */
  balances(
    options?: OfSubaccount & { readonly account?: string | undefined },
  ): Promise<readonly (HoldingView & { readonly shard: number })[]>;
  /** Moves free money to another shard, where it is free from the next block on. */
  transfer(transfer: ShardTransfer): Promise<Receipt>;
  /** For the venue and the planner: announces that a market moves to another shard, with its orders. */
  move(request: MoveRequest): Promise<AnnouncedMove>;
  /** For makers: sends free money after these markets whenever one moves, and yields what it has sent. It runs while the caller reads it,
   *  until the loop is left or `signal` aborts. */
  follow(options: FollowMovesOptions): AsyncGenerator<FollowedMove, void>;
}

/** The extension for a chain whose order books are spread over shards: `createClient(options).use(shards)`. */
export const shards: ClientExtension<"shards", ShardsClient> = {
  name: "shards",
  extend(client) {
    const raw = client.use(api).shards;
    const context = new MarketsContext(client);
    return {
      async status(options) {
        // The module's own read explains a chain without shards better than the route does.
        const { height: minHeight } = orThrow(await raw.status({}, options), READ);
        const load = await client.read((rpc) => rpc.call(shardsRoute, {}, options), { ...options, minHeight });
        const markets = await context.lookUp((catalog) =>
          load.markets.map((each) => ({ ...each, symbol: findMarket(catalog, each.market).symbol })),
        );
        return { ...load, markets };
      },
      async balances({ account, subaccount = 0 } = {}) {
        const number = wholeNumberOf(subaccount, "subaccount", 2 ** 16);
        const id = account === undefined ? await context.tradedFor({ subaccount }) : { owner: idOf(account, "account"), number };
        const holdings = shardHoldingsOf(await context.subaccount(id));
        return context.lookUp((catalog) =>
          holdings.map((each) => ({ shard: each.shard, ...holdingViewOf(findTradedAsset(catalog, each.asset), each) })),
        );
      },
      transfer: (request) => transfer(context, request),
      move: (request) => move(context, raw, request),
      follow: (options) => followMoves(context, raw, options),
    };
  },
};

async function transfer(context: MarketsContext, request: ShardTransfer): Promise<Receipt> {
  const keys = ["amount", "asset", "from", "to", "subaccount", "toSubaccount", ...SEND_KEYS];
  checkKeys(request, keys, 'transfer({ amount: "500", asset: "USD", from: 0, to: 1 })');
  const { amount, asset: name, from, to, subaccount, toSubaccount, ...how } = request;
  const route = { from: wholeNumberOf(from, "from", SHARDS_MAX), to: wholeNumberOf(to, "to", SHARDS_MAX) };
  const [owner, asset] = await Promise.all([
    context.tradedFor({ subaccount }),
    context.lookUp((catalog) => findTradedAsset(catalog, name)),
  ]);
  const grains = asInput(() => parseGrains(asset, decimalOf(amount, "amount")));
  const payee = wholeNumberOf(toSubaccount ?? owner.number, "toSubaccount", 2 ** 16);
  return context.send([transferOf(owner, { ...route, toSubaccount: payee, asset: asset.asset, grains })], how);
}
