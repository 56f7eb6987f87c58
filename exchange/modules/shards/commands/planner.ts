/** SH7: the planner as a program. It polls one node's forecast, and announces the moves that `decide` chooses. */

import { pause } from "../../../../client/events.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, inputError, orThrow } from "../../../../client/modules/errors.ts";
import { type ShardsClient, type ShardsView, shards } from "../../../client/shards/index.ts";
import { READ } from "../../../client/shards/moves.ts";
import { marketsRoute } from "../../../types/markets/routes.ts";
import { shards as api, MOVE_ORDERS_MAX } from "../../../types/shards/shards.ts";
import { decide, NO_MEMORY, type Outlook, type PlannedMove, type PlannerMemory, type PlannerSettings } from "../planner/decide.ts";

export interface PlannerOptions {
  readonly settings: PlannerSettings;
  /** Undefined: that of the chain's fees. */
  readonly gasTarget: number | undefined;
  readonly isDryRun: boolean;
  readonly signal: AbortSignal;
  /** `height` is that of the announcement, and undefined in a dry run. */
  readonly onMove: (move: PlannedMove & { readonly symbol: string; readonly height: number | undefined }) => void;
  /** Gets the errors that it outlives. */
  readonly onError: (error: ClientError) => void;
}

const POLL_MS = { min: 100, max: 1_000 } as const;
/** In steps of the forecast. A failed announcement costs a fee. */
const ERROR_PAUSE_STEPS = 10;
/** Only the operator can mend these. */
const FATAL = ["badInput", "notPlanner", "moduleInactive", "otherChain", "otherDeclaration"];

/** The number of shards, the planner's key, and whether the client's account may move markets. Throws ClientError. */
export async function standingOf(client: Client): Promise<{ readonly count: number; readonly planner: string; readonly mayMove: boolean }> {
  const { count = 0, planner = "" } = orThrow(await client.use(api).shards.status({}), READ).value ?? {};
  const { venue } = await client.read((rpc) => rpc.call(marketsRoute, {}));
  return { count, planner, mayMove: client.account === planner || client.account === venue };
}

/** Runs until `signal` aborts. Throws ClientError if the key may not move markets, or the chain has no shards or no gas target. */
export async function runPlanner(client: Client, options: PlannerOptions): Promise<void> {
  const { signal } = options;
  const own = client.use(shards).shards;
  let memory = NO_MEMORY;
  let pollMs: number = POLL_MS.max;
  while (!signal.aborted) {
    try {
      const view = await own.status({ signal });
      pollMs = Math.max(POLL_MS.min, Math.min(POLL_MS.max, view.stepMs));
      memory = await plan(own, { view, memory }, options);
      await pause(pollMs, signal);
    } catch (error) {
      if (!(error instanceof ClientError) || FATAL.includes(error.reason)) throw error;
      if (!signal.aborted) options.onError(error);
      await pause(ERROR_PAUSE_STEPS * pollMs, signal);
    }
  }
}

async function plan(
  own: ShardsClient,
  { view, memory: before }: { readonly view: ShardsView; readonly memory: PlannerMemory },
  { settings, gasTarget, isDryRun, signal, onMove }: PlannerOptions,
): Promise<PlannerMemory> {
  const { move, memory } = decide(outlookOf(view, gasTarget), before, settings);
  if (move === undefined) return memory;
  const symbol = view.markets.find(({ market }) => market === move.market)?.symbol ?? `${move.market}`;
  const announced = isDryRun ? undefined : await own.move({ market: move.market, to: move.to, signal });
  onMove({ ...move, symbol, height: announced?.receipt.height });
  // A dry run changes nothing, so it would report the same move at each look.
  return isDryRun ? NO_MEMORY : memory;
}

function outlookOf({ timeMs, gasTarget: ofChain, shards: loads, markets, move, nextMs }: ShardsView, given: number | undefined): Outlook {
  const gasTarget = given ?? ofChain;
  if (gasTarget === null) throw inputError("This chain's fees have no gas target. Say what one shard should carry, with --gas-target.");
  return {
    timeMs,
    gasTarget,
    shards: loads.map(({ forecast }) => forecast),
    markets: markets
      .filter(({ isMovable, orders }) => isMovable && orders <= MOVE_ORDERS_MAX)
      .map(({ market, shard, forecast }) => ({ market, shard, gas: forecast })),
    canMove: move === null && timeMs >= nextMs,
  };
}
