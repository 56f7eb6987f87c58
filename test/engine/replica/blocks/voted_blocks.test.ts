/** When a validator asks the voters of a fast block for the transactions that its proposer withholds. */

import t from "tap";
import { parseScenario } from "../../../../chaos/scenario/schema.ts";
import { readCorpusScenario, runScenario } from "../../../support/simulator.ts";

const { scenario: WITHHELD } = readCorpusScenario("withheld_fast_body");
const { expectSpeed: _, ...UNMEASURED } = { ...WITHHELD, phases: { ...WITHHELD.phases, faultsMs: 2_000 } };

/** Real processes are slow in their first views, so Δ and the budgets stay large for seconds. */
const { faults: SLOW_START } = parseScenario({
  version: 1,
  faults: [{ type: "delay", from: "all", to: "all", by: "80ms..80ms", at: "0ms", for: "700ms" }],
}).scenario;

/** For each view of validator 0 in which validator 1 asked for transactions: whom it asked, how many Δ after its first request, and how
 *  the view ended. */
function fetchesIn(t, scenario) {
  const views = [];
  const observe = ({ type, validator, leader, by, deltaMs, from, to, atUs, message }) => {
    const view = views.at(-1);
    if (type === "enteredView" && validator === 1) {
      if (view !== undefined) view.endedBy = by;
      views.push({ leader, deltaMs, requests: [] });
    }
    if (type === "sent" && from === 1 && message.request?.type === "transactions") view.requests.push({ to, atUs });
  };
  t.equal(runScenario(scenario, { observers: [observe] }).violation, undefined);
  return views
    .filter(({ leader, requests }) => leader === 0 && requests[0]?.to === 0)
    .map(({ requests, deltaMs, endedBy }) => ({
      asked: requests.map(({ to }) => to),
      deltas: (requests.at(-1).atUs - requests[0].atUs) / 1_000 / deltaMs,
      endedBy,
    }));
}

t.test("FF7: after a slow start, a leader that withholds its transactions costs less than a third of the blocks", async (t) => {
  const { violation, speed } = runScenario({ ...WITHHELD, faults: SLOW_START });
  t.equal(violation, undefined);
  t.ok(speed.ratios.blocks > 2 / 3, `${speed.ratios.blocks} of the baseline`);
});

t.test("FF7: the voter is asked Δ after a silent proposer, and in that proposer's later views at once", async (t) => {
  const [first, ...later] = fetchesIn(t, UNMEASURED);
  t.match(first, { asked: [0, 3], endedBy: "QC" });
  t.ok(first.deltas > 0.9 && first.deltas < 1.1, `${first.deltas}Δ`);
  t.ok(later.length >= 5, `${later.length} later views`);
  t.same(
    later.filter(({ asked, deltas, endedBy }) => !asked.includes(3) || deltas > 0.5 || endedBy !== "QC"),
    [],
  );
});

t.test("FF7: no voter is asked while the proposer responds", async (t) => {
  const [role] = WITHHELD.byzantine;
  const fetches = fetchesIn(t, { ...UNMEASURED, byzantine: [{ ...role, schedule: role.schedule.slice(0, 1) }] });
  t.ok(fetches.length >= 5, `${fetches.length} views`);
  t.same([...new Set(fetches.flatMap(({ asked }) => asked))], [0]);
});
