/** UP16 on real processes: a venue of release 0.4.0 is stopped, gets this release, and then takes a plan. */

import t from "tap";
import { skipWithout } from "../../../test/released/releases.ts";
import { VALIDATORS } from "./running_venue.ts";
import { fillOldStop, takePlan, upgradeAtOnce } from "./trading_venue.ts";

t.setTimeout(1_200_000);

const RELEASE = "2da39836";

t.test("UP16: a venue of 0.4.0 is stopped and upgraded, and every account stays the same", { skip: skipWithout(RELEASE) }, async (t) => {
  const venue = await upgradeAtOnce(t, RELEASE);
  const { programs, at, accounts, before, plan } = venue;
  t.match(await programs.guardian.margin.module.freezeProfits({ seconds: 0 }), { type: "notSent", advice: /version 1.*--latest/ });
  t.equal((await plan("--venue", at("venue.yaml"))).plan, null, "UP17: the venue's file asks for no plan");
  t.hasStrict((await plan("margin", "--height", "+1000", "--out", at("margin.json"))).modules, [{ name: "margin", version: 1 }]);

  const { raises, trial, cautions } = await takePlan(venue);
  const versions = Object.fromEntries(raises.map(({ name, from, to }) => [name, [from, to]]));
  t.hasStrict(versions, { margin: [1, 2], venue: [1, 2], revision: [1, 2] });
  t.equal(trial.type, "applied");
  t.match(cautions, [/one-way/, /First upgrade every node/, /margin and revision will still be behind/]);
  for (const validator of VALIDATORS) t.equal((await venue.statusOf(validator)).revision, 2);
  t.hasStrict((await plan("revision", "--latest")).raises, [{ name: "revision", from: 2, to: 3 }], "RV4: a second plan goes on");
  t.strictSame(await accounts(), before, "after the plan");
  await fillOldStop(t, venue);
});
