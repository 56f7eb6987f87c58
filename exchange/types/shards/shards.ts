/** The declaration of the shards module: order books on several threads (exchange/modules/shards/SPEC.md). It stands here because the SDK uses it
 *  too. Amounts are scaled base units (X1). */

import { markets } from "../../../types/markets/declaration.ts";
import { LISTED_MARKETS_MAX } from "../../../types/markets/parameters.ts";
import { HUB, SHARDS_MAX } from "../../../types/markets/root_limits.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";

export { HUB, SHARDS_MAX };

/** SH5: a market with more orders does not move. */
export const MOVE_ORDERS_MAX = 65_536;
const HOLDINGS_MAX = SHARDS_MAX * 1_024;

/** `count` includes the hub. `planner` may move markets, as the venue may. */
const parameters = { count: t.u8, planner: t.account, noticeMs: t.u32, gapMs: t.u32 };
const route = { from: t.u8, to: t.u8 };
/** `market` is 0 while no move is announced. `nextMs` is the earliest time of the next announcement. */
const schedule = { market: t.u32, ...route, atMs: t.u64, nextMs: t.u64, moves: t.u64 };
const market = t.indexed(t.u32);

/** The module of shards in its own units. `shards` of the SDK wraps it in symbols and decimals. */
export const shards = defineModule({
  id: 18,
  name: "shards",
  gas: { transfer: 16, move: 32 },
  version: 1,
  maturity: "beta",
  needs: [markets],
  parameters,
  tables: { schedule: { key: {}, value: schedule, depth: 4 } },
  operations: {
    /** SH4: from the sender's `subaccount` on shard `from` to its `toSubaccount` on shard `to`. It also fails with codes of the markets. */
    transfer: { subaccount: t.u16, toSubaccount: t.u16, ...route, asset: t.u32, grains: t.u64 },
    move: { market: t.u32, to: t.u8 },
  },
  events: {
    moveAnnounced: { market, ...route, atMs: t.u64 },
    /** `orders` rest on the target, and `ended` could not. */
    moved: { market, ...route, orders: t.u32, ended: t.u32 },
    moveDropped: { market, ...route, reason: t.enum("tooManyOrders", "noRoom", "staysOnHub", "guarded") },
  },
  queries: {
    status: { input: {}, output: { timeMs: t.u64, ...parameters, ...schedule } },
    /** The spot markets. `isMovable` is false if another module keeps the market on the hub. */
    placement: {
      input: {},
      output: { markets: t.list(t.object({ market: t.u32, shard: t.u8, isMovable: t.bool, orders: t.u32 }), LISTED_MARKETS_MAX) },
    },
    /** By shard and asset, the hub's included. */
    holdingsOf: {
      input: { owner: t.account, number: t.u16 },
      output: { holdings: t.list(t.object({ shard: t.u8, asset: t.u32, free: t.u64, reserved: t.u64 }), HOLDINGS_MAX) },
    },
  },
  errors: {
    marketNotFound: "No market has this number. See the list of markets.",
    shardNotFound: "The chain has no shard with this number. The hub is shard 0.",
    sameShard: "Name another shard as the target.",
    notPlanner: "Only the planner's key and the venue move markets.",
    staysOnHub: "Contract markets, markets that sell collateral, and assets with an announced dividend stay on the hub.",
    guarded: "The guards see only the hub. While they are active, markets and money can only return there, within one subaccount.",
    moveTooSoon: "A move is announced, or the last one began too recently. See when the next may begin with: sealstone shards show",
  },
});
