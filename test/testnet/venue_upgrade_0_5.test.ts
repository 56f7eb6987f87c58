/** UP16 on real processes: a venue of release 0.5.0 gets this release, one validator and one program at a time, and then takes a plan. */

import t from "tap";
import { skipWithout } from "../released/releases.ts";
import { VALIDATORS } from "../released/running_venue.ts";
import { fillOldStop, takePlan, upgradeProcesses } from "../released/trading_venue.ts";

t.setTimeout(1_200_000);

const RELEASE = "7a88b491";

t.test("UP16: a venue of 0.5.0 is upgraded while it runs, and every account stays the same", { skip: skipWithout(RELEASE) }, async (t) => {
  const venue = await upgradeProcesses(t, RELEASE);
  const { programs, clientOf, at, accounts, before, plan } = venue;
  t.equal((await plan("--venue", at("venue.yaml"))).plan, null, "UP17: the venue's file asks for no plan");

  const { raises, trial } = await takePlan(venue);
  const versions = Object.fromEntries(raises.map(({ name, from, to }) => [name, [from, to]]));
  t.strictSame(versions, { guards: [1, 2], margin: [2, 3], revision: [2, 3] });
  t.equal(trial.type, "applied");
  for (const validator of VALIDATORS) t.equal((await venue.statusOf(validator)).revision, 3);
  t.strictSame(await accounts(), before, "after the plan");

  for (const name of ["long", "short"]) programs[name] = clientOf(venue.releasedSdk, name);
  t.strictSame(await accounts(), before, "the SDK of 0.5.0 keeps working");
  await fillOldStop(t, venue);
});
