/** The active faults of a live testnet by slot, and which validators can reach each other under them. */

import { createSimulatedNetwork } from "../../chaos/network/network.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { type FaultInForce, ofLinks } from "../faults/in_force.ts";
import type { FaultCommand } from "./commands.ts";

interface NamedFault {
  readonly label: string;
  readonly sinceMs: number;
  readonly active: readonly FaultInForce[];
}

/** The limit on faults in one testnet, far above what anybody types. */
const FAULTS_MAX = 1_000_000;

export function createLiveFaults(options: {
  readonly count: number;
  readonly seed: number;
  /** Faults that are active from the start. */
  readonly begin: readonly FaultCommand[];
  readonly nowMs: () => number;
}) {
  const { count, seed, nowMs } = options;
  const bySlot = new Map<string, NamedFault>();
  const network = createSimulatedNetwork({ seed: 0, count, topology: { type: "uniform", delayMs: [0, 0] } });
  // A fault's id seeds its random decisions.
  let nextId = seed * FAULTS_MAX;

  function end(slot: string): void {
    for (const { id } of ofLinks(bySlot.get(slot)?.active ?? [])) network.end(id);
    bySlot.delete(slot);
  }

  function set({ slot, label, actions }: FaultCommand): void {
    for (const each of [...bySlot.keys()]) if (each === slot || each.startsWith(`${slot}/`)) end(each);
    const active = actions.map((action) => ({ id: nextId++, action, slot }));
    for (const { id, action } of ofLinks(active)) network.begin(id, action);
    if (active.length > 0) bySlot.set(slot, { label, active, sinceMs: nowMs() });
  }

  for (const fault of options.begin) set(fault);
  return {
    set,
    clear(): void {
      for (const slot of [...bySlot.keys()]) end(slot);
    },
    isByzantine: (validator: number): boolean =>
      [...bySlot.values()].some(({ active }) => active.some(({ action }) => action.type === "byzantine" && action.validator === validator)),
    isOpen: (from: number, to: number): boolean => network.isOpen(from, to),
    get all(): readonly NamedFault[] {
      return [...bySlot.values()];
    },
    get active(): readonly FaultInForce[] {
      return [...bySlot.values()].flatMap(({ active }) => active);
    },
  };
}

/** Describes the command's effect for the user. */
export function outcomeOf({ slot, label, actions }: FaultCommand): string {
  if (actions.length > 0) return `${label}: in force`;
  const seconds = NETWORK_LIMITS.scoreHalfLifeMs / 1_000;
  const distrust = `; validators that it has wronged take little from it for up to ${seconds} s more`;
  return `${label}: that fault is over${slot.startsWith("byzantine ") ? distrust : ""}`;
}
