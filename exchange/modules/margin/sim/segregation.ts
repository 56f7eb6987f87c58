/** Scenarios with `modules.segregateAtMs`: the venue begins with segregated margin or switches to it, and has an isolated contract. */

import { clientsOf } from "../../../../chaos/modules/clients.ts";
import { choicesOf } from "../../../../chaos/modules/declared.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Scenario } from "../../../../chaos/scenario/manifest.ts";
import type { Actor } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { changesOf, LATEST_REVISION } from "../../../../types/revisions.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { venue } from "../../venue/api.ts";
import { peopleOf } from "../../venue/sim/people.ts";
import { margin } from "../api.ts";

/** From the announcement to the last day, of which the venue's delay takes 1.5 s. */
const NOTICE_MS = 4_000;

/** Undefined unless the scenario asks for it, and its chain begins with a revision and a version that have it. */
export function segregateAtMsOf({ modules, revision = LATEST_REVISION }: Scenario): number | undefined {
  const isEarlier = choicesOf(modules).some(({ name, version = margin.version }) => name === margin.name && version < 3);
  return isEarlier || !changesOf(revision).segregatedMargin ? undefined : modules?.segregateAtMs;
}

/** Of ten seeds under `--module margin`, one switches early in its faults, and one begins with segregated margin. */
export function withSegregation(scenario: Scenario): Scenario {
  const { seed, modules, phases } = scenario;
  if (modules === undefined || (seed % 10 !== 7 && seed % 10 !== 9)) return scenario;
  return { ...scenario, modules: { ...modules, segregateAtMs: seed % 10 === 7 ? Math.ceil(phases.faultsMs / 4) : 0 } };
}

/** Two keys announce the switch. A fault may delay that beyond its last day, so they repeat it after each one. */
export function startSwitch(context: WorkloadContext): ModuleWorkload {
  const atMs = segregateAtMsOf(context.scenario) ?? 0;
  if (atMs === 0) return {};
  const actors = peopleOf(context).slice(0, 2) as [Actor, Actor];
  const clients = clientsOf(context, venue, { actors, neverExpires: true, firstClient: 4_500, streamName: "margin switch" });
  let announcement = 0;
  function announce(atUs: number): void {
    const announced = announcementOf(margin, "segregateMargin", { lastDayMs: clients.timeMsAt(atUs) + NOTICE_MS });
    clients.send(actors[0], slotsOf(venue, "announce", announced), atUs, (done) => {
      if (done.codes[0] === 0) clients.send(actors[1], slotsOf(venue, "approve", { announcement: ++announcement }), done.atUs);
      clients.at(done.atUs + 1_000 * NOTICE_MS, announce);
    });
  }
  clients.at(1_000 * atMs, announce);
  return { observe: (event) => clients.observe(event) };
}
