/** The operations of shards, and the schedule of moves (SH1, SH4, SH5, SH13). The markets run the shards themselves, in
 *  exchange/modules/markets/state/shards/: their subaccounts (SH8), queries (SH11), proofs and snapshots (SH12). */

import { decoded, implement, type ModuleContext, type ValuesOf } from "../../../../ledger/modules/interface.ts";
import { HUB, MOVE_ORDERS_MAX, SHARDS_MAX } from "../../../types/shards/shards.ts";
import type { MarketsService, Mover } from "../../markets/state/service.ts";
import { shards } from "../api.ts";

type Context = ModuleContext<typeof shards> & { readonly markets: MarketsService };
type Input<Name extends keyof typeof shards.operations> = ValuesOf<(typeof shards.operations)[Name]>;

const NO_MOVE = { market: 0, from: 0, to: 0, atMs: 0 } as const;
/** The work of moving one order to another shard (X145). */
const MOVED_ORDER_WORK = 8;

export const state = shardsWithLimits({ moveOrdersMax: MOVE_ORDERS_MAX });

/** Another limit gives other results, and so another chain. For tests that reach it. */
export function shardsWithLimits({ moveOrdersMax }: { readonly moveOrdersMax: number }) {
  return implement(shards, (context: Context) => {
    const { markets, parameters, block } = context;
    let hasMoveWork = false;
    return {
      beginBlock() {
        hasMoveWork = isMoveDue(context) && context.work.block.take(MOVED_ORDER_WORK * moveOrdersMax);
      },
      activate() {
        if (parameters.count < markets.shards.count || parameters.count > SHARDS_MAX)
          throw new TypeError(`the parameter "count" must be from ${markets.shards.count}, the present number of shards, to ${SHARDS_MAX}`);
        markets.shards.setCount(parameters.count);
      },
      callbacks: { mover: createMover(context, moveOrdersMax, () => hasMoveWork) },
      operations: {
        transfer: decoded(context, "transfer", (input) => transfer(context, input)),
        move: decoded(context, "move", (input) => announce(context, input)),
      },
      work: { query: 2 ** 16 },
      queries: {
        status: () => ({ timeMs: block.timeMs, ...parameters, ...scheduleOf(context) }),
        placement: () => ({ markets: placementOf(context) }),
        holdingsOf: (id) => ({
          holdings: markets.shards.reader.holdingsOf(id).map(({ shard, asset, free, reserved }) => ({ shard, asset, free, reserved })),
        }),
      },
    };
  });
}

const scheduleOf = ({ tables }: Context) => tables.schedule.get({}) ?? { ...NO_MOVE, nextMs: 0, moves: 0 };

function transfer({ markets, sender }: Context, input: Input<"transfer">) {
  const { from, to, asset } = input;
  if (Math.max(from, to) >= markets.shards.count) return "shardNotFound";
  if (from === to) return "sameShard";
  if (to !== HUB && markets.shards.isAssetPinned(asset)) return "staysOnHub";
  if (markets.shards.isGuarded() && (to !== HUB || input.toSubaccount !== input.subaccount)) return "guarded";
  markets.shards.transfer(sender.words, input);
  return "ok";
}

function announce(context: Context, { market, to }: Input<"move">) {
  const { markets, parameters, sender, block, tables, emit } = context;
  if (sender.id !== parameters.planner && !markets.shards.isVenue(sender.words)) return "notPlanner";
  if (markets.market(market) === undefined) return "marketNotFound";
  if (to >= markets.shards.count) return "shardNotFound";
  const from = markets.shards.shardOf(market);
  if (from === to) return "sameShard";
  const obstacle = obstacleTo(context, { market, to });
  if (obstacle !== undefined) return obstacle;
  const schedule = scheduleOf(context);
  if (schedule.market !== 0 || block.timeMs < schedule.nextMs) return "moveTooSoon";
  const move = { market, from, to, atMs: block.timeMs + parameters.noticeMs };
  tables.schedule.put({}, { ...schedule, ...move, nextMs: block.timeMs + parameters.gapMs });
  emit.moveAnnounced(move);
  return "ok";
}

/** SH13: no module keeps a market from returning to the hub. */
function obstacleTo({ markets }: Context, { market, to }: Input<"move">): "staysOnHub" | "guarded" | undefined {
  if (to === HUB) return undefined;
  if (markets.shards.isMarketPinned(market)) return "staysOnHub";
  return markets.shards.isGuarded() ? "guarded" : undefined;
}

function isMoveDue(context: Context): boolean {
  const { market, atMs } = scheduleOf(context);
  return market !== 0 && atMs <= context.block.timeMs;
}

function createMover(context: Context, ordersMax: number, hasWork: () => boolean): Mover {
  const { tables, emit } = context;
  const mover: Mover = {
    dueMove() {
      if (!isMoveDue(context) || (context.changes.pricedWork && !hasWork())) return undefined;
      const { market, to } = scheduleOf(context);
      // The obstacle may have come up since the announcement.
      const reason = obstacleTo(context, { market, to });
      if (reason === undefined) return { market, to, ordersMax };
      mover.afterMove({ isMoved: false, reason });
      return undefined;
    },
    afterMove(outcome) {
      const { market, from, to, nextMs, moves } = scheduleOf(context);
      tables.schedule.put({}, { ...NO_MOVE, nextMs, moves: moves + Number(outcome.isMoved) });
      if (outcome.isMoved) emit.moved({ market, from, to, orders: outcome.orders, ended: outcome.ended });
      else emit.moveDropped({ market, from, to, reason: outcome.reason });
    },
  };
  return mover;
}

function placementOf(context: Context) {
  const { markets } = context;
  return markets.shards.reader.orderCounts().flatMap((orders, index) => {
    const market = index + 1;
    if (markets.market(market)?.clearing !== undefined) return [];
    return [{ market, shard: markets.shards.shardOf(market), isMovable: obstacleTo(context, { market, to: 1 }) === undefined, orders }];
  });
}
