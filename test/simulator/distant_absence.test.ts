/** One faulty validator against an honest one that is 300 ms away, with timeouts for a local network. It keeps its blocks from the victim,
 *  and fails as the victim's substitute, which counts as the victim's missed turn. */

import t from "tap";
import { parseScenario } from "../../chaos/scenario/schema.ts";
import { runScenario } from "../support/simulator.ts";
import { withoutRelays } from "./no_relays.ts";

t.setTimeout(600_000);

function run(revision) {
  const schedule = [
    { action: "withhold", kinds: "proposal", peers: [1] },
    { action: "withhold", kinds: "proposal", views: { every: 5, from: 1 } },
  ];
  const matrix = {
    regions: ["near", "far"],
    roundTripMs: [
      [4, 300],
      [300, 4],
    ],
  };
  const { scenario } = parseScenario({
    version: 1,
    validators: 5,
    revision,
    members: { seats: 5, parameters: { absenceHeights: 20 } },
    protocol: { heartbeatMs: 60, deltaMsMin: 30 },
    topology: { type: "regions", regions: ["near", "far", "near", "near", "near"], matrix },
    workload: { clients: 0 },
    byzantine: [{ validator: 0, strategy: "scheduled", schedule }],
    phases: { faultsMs: 16_000 },
  });
  return runScenario(scenario, { script: withoutRelays }).violation;
}

t.test("E23: a validator whose turns another one spoils reports back and stays, where revision 1 removes it", async (t) => {
  t.equal(run(2), undefined);
  t.match(run(1), { detail: /removes validator 1, which is honest/ });
});
