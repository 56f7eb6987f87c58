/** SH7: decides from a forecast of gas whether a market should move. Pure: it has no clock, and its caller keeps its memory. */

/** Gas is per second, as forecast for the next minute. */
export interface Outlook {
  readonly timeMs: number;
  readonly gasTarget: number;
  /** By shard. */
  readonly shards: readonly number[];
  /** The markets that may move. */
  readonly markets: readonly { readonly market: number; readonly shard: number; readonly gas: number }[];
  /** False while a move is under way, or the last one is too recent (SH5). */
  readonly canMove: boolean;
}

/** Shares are parts of the gas target. */
export interface PlannerSettings {
  readonly busyShare: number;
  readonly busyMs: number;
  readonly calmShare: number;
  readonly calmMs: number;
}

export const PLANNER_DEFAULTS: PlannerSettings = { busyShare: 0.8, busyMs: 180_000, calmShare: 0.4, calmMs: 3_600_000 };

export interface PlannerMemory {
  readonly timeMs: number;
  /** By shard: since when it has been busy, and since when it and the hub together have been calm. */
  readonly busyFromMs: readonly (number | undefined)[];
  readonly calmFromMs: readonly (number | undefined)[];
}

export const NO_MEMORY: PlannerMemory = { timeMs: 0, busyFromMs: [], calmFromMs: [] };

export interface PlannedMove {
  readonly market: number;
  readonly from: number;
  readonly to: number;
  readonly reason: "busy" | "calm";
}

const HUB = 0;
/** SH22: a move must lower the busier of the two shards by this part of the target. */
const GAIN_SHARE_MIN = 0.05;
/** SH22: the forecast covers a minute, so a longer gap between two outlooks may hide anything. */
const GAP_MS_MAX = 60_000;

export function decide(
  outlook: Outlook,
  before: PlannerMemory,
  settings: PlannerSettings,
): { readonly move: PlannedMove | undefined; readonly memory: PlannerMemory } {
  const { timeMs, gasTarget, shards } = outlook;
  const known = timeMs - before.timeMs > GAP_MS_MAX ? NO_MEMORY : before;
  const busyFromMs = shards.map((gas, shard) => (gas > settings.busyShare * gasTarget ? (known.busyFromMs[shard] ?? timeMs) : undefined));
  const calmFromMs = shards.map((gas, shard) =>
    shard !== HUB && gas + (shards[HUB] ?? 0) < settings.calmShare * gasTarget ? (known.calmFromMs[shard] ?? timeMs) : undefined,
  );
  const memory = { timeMs, busyFromMs, calmFromMs };
  if (!outlook.canMove) return { move: undefined, memory };
  const hasLasted = (fromMs: number | undefined, ms: number): boolean => fromMs !== undefined && timeMs - fromMs >= ms;
  const move =
    reliefOf(outlook, (shard) => hasLasted(busyFromMs[shard], settings.busyMs)) ??
    returnOf(outlook, (shard) => hasLasted(calmFromMs[shard], settings.calmMs));
  if (move === undefined) return { move, memory };
  // Both shards have other markets now, so what was observed of them no longer counts.
  const anew = (times: readonly (number | undefined)[]) => times.with(move.from, undefined).with(move.to, undefined);
  return { move, memory: { timeMs, busyFromMs: anew(busyFromMs), calmFromMs: move.reason === "busy" ? anew(calmFromMs) : calmFromMs } };
}

/** From the busiest shard that a move can help. Of two markets that even the load equally well, the busier one moves. */
function reliefOf({ gasTarget, shards, markets }: Outlook, isBusy: (shard: number) => boolean): PlannedMove | undefined {
  const least = Math.min(...shards);
  const to = shards.indexOf(least);
  const [best] = markets
    .filter(({ shard }) => isBusy(shard))
    .map(({ market, shard: from, gas }) => {
      const load = shards[from] ?? 0;
      return { market, from, gas, load, gain: Math.round(Math.min(gas, load - least - gas)) };
    })
    .filter(({ gain }) => gain >= GAIN_SHARE_MIN * gasTarget)
    .sort((left, right) => right.load - left.load || right.gain - left.gain || right.gas - left.gas);
  return best && { market: best.market, from: best.from, to, reason: "busy" };
}

function returnOf({ markets }: Outlook, isCalm: (shard: number) => boolean): PlannedMove | undefined {
  const found = markets.find(({ shard }) => isCalm(shard));
  return found && { market: found.market, from: found.shard, to: HUB, reason: "calm" };
}
