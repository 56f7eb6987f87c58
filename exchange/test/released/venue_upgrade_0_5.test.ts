/** UP16 on real processes: a venue of release 0.5.0 is stopped, gets this release, and then takes a plan. */

import t from "tap";
import { skipWithout } from "../../../test/released/releases.ts";
import { VALIDATORS } from "./running_venue.ts";
import { fillOldStop, takePlan, upgradeAtOnce } from "./trading_venue.ts";

t.setTimeout(1_200_000);

const RELEASE = "7a88b491";

t.test("UP16: a venue of 0.5.0 is stopped and upgraded, and every account stays the same", { skip: skipWithout(RELEASE) }, async (t) => {
  const venue = await upgradeAtOnce(t, RELEASE);
  const { at, accounts, before, plan } = venue;
  t.equal((await plan("--venue", at("venue.yaml"))).plan, null, "UP17: the venue's file asks for no plan");

  const { raises, trial } = await takePlan(venue);
  const versions = Object.fromEntries(raises.map(({ name, from, to }) => [name, [from, to]]));
  t.strictSame(versions, { guards: [1, 2], margin: [2, 3], revision: [2, 3] });
  t.equal(trial.type, "applied");
  for (const validator of VALIDATORS) t.equal((await venue.statusOf(validator)).revision, 3);
  t.strictSame(await accounts(), before, "after the plan");
  await fillOldStop(t, venue);
});
