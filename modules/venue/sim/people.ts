/** The venue's keys and its guardian on a simulated chain. */

import type { WorkloadKeys } from "../../../simulator/modules/declared.ts";
import { createStream } from "../../../simulator/trace/streams.ts";
import { type Actor, actorOf } from "../../../simulator/workload/genesis.ts";
import { GUARDIAN, PEOPLE } from "./random_steps.ts";

export function peopleOf({ scenario, ed25519 }: WorkloadKeys): readonly Actor[] {
  const stream = createStream(scenario.seed, "venue's keys");
  return Array.from({ length: PEOPLE }, () => actorOf(ed25519, stream.bytes(32)));
}

export const guardianOf = (keys: WorkloadKeys): Actor => peopleOf(keys)[GUARDIAN] as Actor;

/** The first key opens a scenario's bridge alone and at once. Elsewhere two keys approve, and a delay follows. */
export const actsAtOnce = ({ scenario }: WorkloadKeys): boolean => scenario.bridge !== undefined;
