/** Turns faults as users write them into the actions that drivers perform. SC8: all spellings of a fault give the same action. */

import { unreachable } from "../../types/assert.ts";
import type { ReadByzantine, ReadFault } from "./fault_schema.ts";
import type { ByzantineRole, FaultAction } from "./manifest.ts";

type LinksFault = Extract<ReadFault, { readonly bothWays: boolean }>;

export interface Direction {
  readonly from: readonly number[];
  readonly to: readonly number[];
}

/** One action, or one for each direction. `validators` is the number that "all" stands for. */
export function actionsOf(fault: ReadFault, validators: number): readonly FaultAction[] {
  if ("bothWays" in fault) return directionsOf(fault, validators).map((direction) => linkActionOf(fault, direction));
  switch (fault.type) {
    case "kill":
      return [{ ...fault, type: "crash" }];
    case "powerCut":
      return [{ ...fault, type: "crash", unsynced: "lost", isPowerCut: true }];
    case "stop":
    case "restart":
      return [{ ...fault, type: "upgrade" }];
    case "slowDisk":
      return [{ type: fault.type, validator: fault.validator, syncMs: fault.by }];
    case "clockSkew":
      return [{ type: fault.type, validator: fault.validator, offsetMs: fault.by }];
    case "rollback": {
      const { type, validator, saves = 1, ...rest } = fault;
      return [{ type, validator, saves, ...rest }];
    }
    default:
      return [fault];
  }
}

export function directionsOf(fault: LinksFault, validators: number): readonly Direction[] {
  const listOf = (end: LinksFault["from"]): readonly number[] => (end === "all" ? [...Array(validators).keys()] : end);
  const forward = { from: listOf(fault.from), to: listOf(fault.to) };
  const isSymmetric = forward.from.join() === forward.to.join();
  return fault.bothWays && !isSymmetric ? [forward, { from: forward.to, to: forward.from }] : [forward];
}

export const rolesOf = ({ validator, strategy: strategies, chance, views, schedule }: ReadByzantine): readonly ByzantineRole[] =>
  [...new Set(strategies)].map((strategy) => ({
    validator,
    strategy,
    chance,
    ...(views === undefined ? {} : { views }),
    ...(strategy === "scheduled" && schedule && { schedule }),
  }));

function linkActionOf(fault: LinksFault, direction: Direction): FaultAction {
  if (fault.type === "bandwidth") return { type: fault.type, ...direction, bytesPerSecond: fault.bytesPerSecond };
  if (!("kinds" in fault)) return { type: fault.type, ...direction };
  const { kinds } = fault;
  const sound = { type: "link", ...direction, kinds, loss: 0, duplicate: 0, reorder: 0, reorderMs: 0, extraDelayMs: [0, 0] } as const;
  switch (fault.type) {
    case "delay":
      return { ...sound, extraDelayMs: fault.by };
    case "drop":
      return { ...sound, loss: fault.chance };
    case "duplicate":
      return { ...sound, duplicate: fault.chance };
    case "reorder":
      return { ...sound, reorder: fault.chance, reorderMs: fault.by };
    case "link": {
      const { loss, duplicate, reorder, reorderMs, extraDelayMs } = fault;
      return { ...sound, loss, duplicate, reorder, reorderMs, extraDelayMs };
    }
    default:
      return unreachable(fault);
  }
}
