/** The venue's part of the simulator: keys that announce and approve, a guardian, a model with invariants, and planted bugs. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import { clientsOf } from "../../../../chaos/modules/clients.ts";
import { choicesOf, isCombined } from "../../../../chaos/modules/declared.ts";
import type { Scenario } from "../../../../chaos/scenario/manifest.ts";
import type { Actor } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { decodeLongOperation } from "../../../../types/modules/long_operation.ts";
import { venue } from "../api.ts";
import { actsAtOnce, peopleOf } from "./people.ts";
import { createStepSampler, firstSignersOf } from "./random_steps.ts";
import { isDueInHalt } from "./scripted_run.ts";
import { scripts } from "./scripts.ts";
import { createTestOracle } from "./test_oracle.ts";

export { peopleOf };

const DELAY_MS = 1_500;
/** X501: the delay also limits the wait for a price, which takes some seconds to return after a halt. */
const DUE_IN_HALT_DELAY_MS = 10_000;
const PAUSE_US_MAX = 50_000;

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parametersOf(keys) {
    const signers = firstSignersOf(peopleOf(keys).map(({ account }) => account));
    if (isDueInHalt(keys)) return { ...signers, delayMs: DUE_IN_HALT_DELAY_MS };
    return actsAtOnce(keys) ? { ...signers, threshold: 1, delayMs: 0 } : { ...signers, delayMs: DELAY_MS };
  },
  genesis: (keys) => (isSubject(keys.scenario) || isCombined(keys.scenario) ? { feePayers: peopleOf(keys) } : undefined),
  startWorkload: (context) => (isSubject(context.scenario) ? startPeople(context) : undefined),
  createTestOracle,
  scripts,
};

/** The guardian's halts would disturb the workload of modules that only need this one. */
function isSubject({ modules }: Scenario): boolean {
  const names = choicesOf(modules).map(({ name }) => name);
  return names.length > 0 && names.every((name) => name === venue.name);
}

/** One transaction at a time, so that the successful announcements give the last number. */
function startPeople(context: WorkloadContext): ModuleWorkload {
  const people = peopleOf(context);
  const clients = clientsOf(context, venue, { actors: people, neverExpires: true, firstClient: 3_500 });
  const draw = createStepSampler(
    clients.stream,
    people.map(({ account }) => account),
  );
  let announced = 0;
  function schedule(afterUs: number): void {
    clients.after(afterUs, PAUSE_US_MAX, (atUs) => {
      const { sender, slots } = draw(announced);
      clients.send(people[sender] as Actor, slots, atUs, (done) => {
        const isAnnounce = decodeLongOperation(slots)?.operation === venue.operations.announce.number;
        if (isAnnounce && done.codes[0] === 0) announced++;
        schedule(done.atUs);
      });
    });
  }
  schedule(0);
  return {};
}
