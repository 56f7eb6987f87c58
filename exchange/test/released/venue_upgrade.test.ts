/** UP16 on real processes: a venue of release 0.7.0 gets this release, one validator and one program at a time, and then takes a plan.
 *  All the while a bot sends encrypted orders with that release's SDK. */

import t from "tap";
import { PREVIOUS_RELEASE } from "../../../scripts/previous_release.ts";
import { skipWithout } from "../../../test/released/releases.ts";
import { VALIDATORS } from "./running_venue.ts";
import { fillOldStop, takePlan, upgradeInTurn } from "./trading_venue.ts";

t.setTimeout(1_200_000);

async function rootsOf(url: string, heights: readonly number[]) {
  const roots = [];
  for (const height of heights) roots.push((await (await fetch(`${url}/v1/blocks/${height}`)).json()).stateRoot);
  return roots;
}

t.test(
  "UP16: a venue of 0.7.0 is upgraded under load, and every account stays the same",
  { skip: skipWithout(PREVIOUS_RELEASE) },
  async (t) => {
    const venue = await upgradeInTurn(t, PREVIOUS_RELEASE);
    const { programs, clientOf, at, accounts, before, plan, bot, urls } = venue;
    t.equal((await plan("--venue", at("venue.yaml"))).plan, null, "UP17: the venue's file asks for no plan");

    const { raises, trial, height } = await takePlan(venue);
    const versions = Object.fromEntries(raises.map(({ name, from, to }) => [name, [from, to]]));
    t.hasStrict(versions, { margin: [4, 5], revision: [4, 5] });
    t.equal(trial.type, "applied");
    for (const validator of VALIDATORS) t.equal((await venue.statusOf(validator)).revision, 5);
    t.strictSame(await accounts(), before, "after the plan");

    await bot.nextRound();
    const { lanes, failures } = await bot.stop();
    t.strictSame({ lanes, failures }, { lanes: ["sealed"], failures: [] }, "each of the bot's orders was placed and cancelled");
    const heights = Array.from({ length: height + 8 }, (_, index) => index + 1);
    const [first, ...others] = await Promise.all(urls.map((url) => rootsOf(url, heights)));
    t.equal(first.filter((root) => /^[0-9a-f]{64}$/.test(root)).length, heights.length);
    t.strictSame(others, [first, first, first], "all validators have the same root at every height");

    for (const name of ["long", "short"]) programs[name] = clientOf(venue.releasedSdk, name);
    t.strictSame(await accounts(), before, "the SDK of 0.7.0 keeps working");
    await fillOldStop(t, venue);
  },
);
