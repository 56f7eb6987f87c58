/** Hidden pools in a simulated cluster, with the real key generation and the replicas' own shares. */

import t from "tap";
import { runScenario } from "../../../simulator/run.ts";
import { findScenario, modules } from "../../../test/support/simulator.ts";
import { HiddenFollower } from "../sim/follower.ts";

t.setTimeout(180_000);

t.test("HO13, MK40, MK42: activated by a plan, pools go through a state sync, a resharing and a fresh key", async (t) => {
  const followers = [];
  const createFollower = ({ ledger }) => followers[followers.push(new HiddenFollower(ledger)) - 1];
  const observed = modules.map((each) => (each.name === "hidden" ? { ...each, createFollower } : each));
  t.equal(runScenario(findScenario("hidden_state_sync").scenario, { modules: observed }).violation, undefined);
  for (const step of ["auctionEnded settled", "sizeOpened", "poolRetired keyReplaced"]) t.ok(followers[0].reached.has(step), step);
});
