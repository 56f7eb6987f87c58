/** The venue's keys and its guardian on a simulated chain. */

import { actorsFrom } from "../../../../chaos/modules/clients.ts";
import type { WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import type { Actor } from "../../../../chaos/workload/genesis.ts";
import { GUARDIAN, PEOPLE } from "./random_steps.ts";

export const peopleOf = (keys: WorkloadKeys): readonly Actor[] => actorsFrom(keys, "venue's keys", PEOPLE);

export const guardianOf = (keys: WorkloadKeys): Actor => peopleOf(keys)[GUARDIAN] as Actor;

/** The first key opens a scenario's bridge alone and at once. Elsewhere two keys approve, and a delay follows. */
export const actsAtOnce = ({ scenario }: WorkloadKeys): boolean => scenario.bridge !== undefined;
