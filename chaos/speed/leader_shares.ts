/** UA9: each honest leader's share of the final blocks, under attack and without it. */

import type { Scenario } from "../scenario/manifest.ts";
import type { Observer } from "../trace/events.ts";

export interface LeaderShare {
  readonly validator: number;
  /** Its share under attack, divided by its share without the attack. */
  readonly ratio: number;
}

/** With fewer blocks due to a leader, one lost view would decide the result. */
const DUE_BLOCKS_MIN = 8;

/** Counts the blocks of each validator that become final in the measured time (UA2). */
export function createLeaderCounter({ weights, byzantine, expectSpeed, phases }: Scenario): {
  readonly observe: Observer;
  readonly blocks: readonly number[];
} {
  const blocks = weights.map(() => 0);
  const validatorsByEpoch = new Map<number, readonly number[]>();
  let height = 0;
  const observe: Observer = (event) => {
    if (event.type === "epochBegan") validatorsByEpoch.set(event.domain.epoch, event.seats);
    if (event.type !== "finalized" || byzantine.some(({ validator }) => validator === event.validator)) return;
    const isMeasured = event.atUs >= 1_000 * (expectSpeed?.fromMs ?? 0) && event.atUs < 1_000 * phases.faultsMs;
    for (const { header } of event.blocks) {
      const leader = validatorsByEpoch.get(header.epoch)?.[header.proposer] ?? header.proposer;
      if (isMeasured && header.height > height) blocks[leader] = (blocks[leader] ?? 0) + 1;
      height = Math.max(height, header.height);
    }
  };
  return { observe, blocks };
}

/** The honest leader that has lost most. Undefined if the runs are too short to tell. */
export function leastShareOf(
  { byzantine }: Pick<Scenario, "byzantine">,
  { attacked, calm }: Readonly<Record<"attacked" | "calm", readonly number[]>>,
): LeaderShare | undefined {
  const shares = calm.flatMap((blocks, validator) => {
    const due = (blocks * sum(attacked)) / sum(calm);
    const isCompared = due >= DUE_BLOCKS_MIN && byzantine.every((role) => role.validator !== validator);
    return isCompared ? [{ validator, ratio: (attacked[validator] ?? 0) / due }] : [];
  });
  return shares.sort((left, right) => left.ratio - right.ratio)[0];
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
