/** SL3 in Twins: an honest validator releases its decryption shares of a block when the core reports it as final, also before the check of
 *  its commit votes (SP14). The block must be irrevocable then, whatever the twins sign next, and no other may become final in its place. */

import type { ConsensusEffect } from "../../consensus/interface.ts";
import type { BlockHash } from "../../types/ids.ts";
import { instanceName, type TwinsScenario } from "./scenario.ts";

type FinalBlock = Extract<ConsensusEffect, { type: "finalize" }>["blocks"][number];

/** It is given only what honest instances do. */
export interface TwinsSecrecyChecker {
  effect(instance: number, effect: ConsensusEffect): void;
  final(instance: number, block: FinalBlock): void;
}

export function createTwinsSecrecyChecker(scenario: TwinsScenario, report: (detail: string) => void): TwinsSecrecyChecker {
  // A TC needs a quorum, and these validators never time out (R5).
  const committersMin = scenario.validators - Math.floor((2 * scenario.validators) / 3);
  const committers = new Map<BlockHash, Set<number>>();
  /** By height: the first block whose shares have left. */
  const released = new Map<number, BlockHash>();

  function final(instance: number, { blockHash, header: { height } }: FinalBlock): void {
    const first = released.get(height) ?? blockHash;
    released.set(height, first);
    if (first === blockHash) return;
    report(
      `shares of block ${first.slice(0, 8)} have left, and instance ${instanceName(scenario, instance)} has another final block there`,
    );
  }

  return {
    final,
    effect(instance, effect) {
      if (effect.type === "castVote" && effect.ballot.kind === "commit") {
        const { blockHash } = effect.ballot;
        committers.set(blockHash, (committers.get(blockHash) ?? new Set<number>()).add(instance));
      }
      if (effect.type !== "committed") return;
      const count = committers.get(effect.blockHash)?.size ?? 0;
      const what = `instance ${instanceName(scenario, instance)} releases its shares of block ${effect.blockHash.slice(0, 8)}`;
      if (count < committersMin) report(`${what}, for which only ${count} honest validators have voted to commit`);
      final(instance, effect);
    },
  };
}
