/** The guards in a node: metrics by which a venue sees pauses and abuse. The routes come from the declaration. */

import type { NodeModule } from "../../../node/modules/interface.ts";
import { guards } from "./api.ts";

/** They are part of the state, so they count from the module's activation on. */
const COUNTERS = [
  ["pauses", "Pauses of subaccounts, since the module was activated.", "paused"],
  ["resumes", "Pauses that an owner or a second key has ended.", "resumed"],
  ["wash_pairs", "Pairs of subaccounts that were found to wash trade.", "washPairs"],
  ["front_runs", "Front-runs that were counted.", "frontRuns"],
  ["rescues", "Withdrawals of a second key to a safe account.", "rescues"],
] as const;

export const node: NodeModule = {
  addMetrics({ gauge, counter }, { core }) {
    const tables = () => core.declared?.active.find(({ api }) => api.id === guards.id && api.name === guards.name)?.tables;
    for (const [name, help, field] of COUNTERS)
      counter(`guards_${name}`, help, () => tables() && Number(tables()?.counters?.get({})?.[field] ?? 0));
    gauge("guards_paused_subaccounts", "Subaccounts that are paused now.", () => tables()?.pauses?.count);
  },
};
