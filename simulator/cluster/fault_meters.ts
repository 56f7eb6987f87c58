/** EF2 Measures the effects of a fault by the state and the counters of the network, the disks, the clocks and the processes. It does not
 *  know whether the fault was injected, so an injection that does nothing counts 0. */

import type { FaultAction } from "../../chaos/scenario/manifest.ts";
import { type EffectCount, NO_EFFECT } from "../../chaos/verdict/effects.ts";
import { assert, unreachable } from "../../types/assert.ts";
import type { SimulatedCluster } from "./cluster.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";

/** Right after the injection, right before the fault is undone, or the end of the run. */
type Stage = "applied" | "lifted" | "end";

export interface Meter {
  reach(stage: Stage): void;
  read(): EffectCount;
}

/** Counts how much `total` grows from now until that stage. */
export function createMeter(total: () => number, until: Stage, reason: string, before = total()): Meter {
  let last: number | undefined;
  return {
    reach(stage) {
      if (stage === until) last ??= total();
    },
    read: () => ({ count: Math.max(0, (last ?? total()) - before), reason }),
  };
}

/** Call it just before the injection. `id` is the fault's id in the network. */
export function meterOf(cluster: SimulatedCluster, id: number, action: FaultAction): Meter {
  if ("validator" in action) return validatorMeterOf(cluster.nodes[action.validator] as SimulatedValidator, action);
  if (action.type === "reset" || action.type === "halfOpen") return createMeter(() => cluster.counts.resets, "applied", NO_EFFECT.unlinked);
  return createMeter(() => cluster.network.effectsOf(id), "lifted", NO_EFFECT.unmatched);
}

function validatorMeterOf(node: SimulatedValidator, action: Extract<FaultAction, { readonly validator: number }>): Meter {
  const { disk, clock, diskConditions, state } = node;
  const unlessDown = (reason: string): string => (state === "up" || state === "paused" ? reason : NO_EFFECT.down);
  const becomes = (isSo: () => boolean, until: Stage, reason: string): Meter => createMeter(() => Number(isSo()), until, reason);
  assert(action.type !== "deadName", "KN5: the scenario was refused");
  switch (action.type) {
    case "crash":
    case "upgrade":
      return becomes(() => node.state === "down", "applied", unlessDown("its validator kept running"));
    case "pause":
      return becomes(
        () => node.state === "paused",
        "applied",
        state === "paused" ? "its validator was paused already" : unlessDown("its validator kept running"),
      );
    case "lateStart":
      return createMeter(() => Number(node.life === 0), "lifted", "its validator started with the others", 0);
    case "wipe":
      return becomes(() => node.disk !== disk, "applied", "the validator kept its store");
    case "bitFlip":
    case "truncate":
      return becomes(() => node.state === "refused", "end", "no start read the damaged store");
    case "rollback":
      return createMeter(() => disk.rollbacks, "applied", "the store lost no write");
    case "diskFull":
      return createMeter(() => diskConditions.writes.refused, "lifted", unlessDown(NO_EFFECT.unwritten));
    case "slowDisk":
      return createMeter(() => diskConditions.writes.slowed, "lifted", unlessDown("no write took longer than usual meanwhile"));
    case "wrongResult":
      return createMeter(() => node.wrongBlocks, "lifted", unlessDown(`its validator did not execute block ${action.height} meanwhile`));
    case "clockSkew":
    case "clockDrift":
      return createMeter(() => clock.changedReadings[action.type], "lifted", unlessDown("no reading of the clock changed meanwhile"));
    default:
      return unreachable(action);
  }
}
