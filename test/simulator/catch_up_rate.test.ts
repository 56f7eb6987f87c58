/** Validator 3 has a ledger thread and a disk that is slower than the chain's blocks, and returns after an outage. */

import t from "tap";
import { parseScenario } from "../../chaos/scenario/schema.ts";
import { runScenario } from "../../simulator/run.ts";

t.setTimeout(600_000);

const BACK_MS = 2_500;
const WATCHED_MS = 600;

function catchUp() {
  const { scenario } = parseScenario({
    version: 1,
    topology: { type: "uniform", delayMs: [0.5, 1] },
    protocol: { deltaMsMin: 50, heartbeatMs: 10, syncMs: [1, 1], ledgerMs: [0.2, 0.4] },
    workload: { clients: 2, perSecond: 30 },
    faults: [
      { type: "kill", validator: 3, at: 500, for: BACK_MS - 500 },
      { type: "slowDisk", validator: 3, by: 20, at: 0, for: BACK_MS + WATCHED_MS },
    ],
    phases: { faultsMs: BACK_MS + WATCHED_MS + 10 },
    sealing: {},
  });
  const heights = [0, 0, 0, 0];
  const counts = { blocks: 0, writes: 0 };
  function observe({ type, atUs, validator, durable }) {
    if (type !== "saved" || atUs > (BACK_MS + WATCHED_MS) * 1_000) return;
    heights[validator] = durable.finality.at(-1)?.height ?? heights[validator];
    if (validator !== 3 || atUs < BACK_MS * 1_000) return;
    counts.blocks += durable.finality.length;
    counts.writes += 1;
  }
  const { violation } = runScenario(scenario, { modules: [], observers: [observe] });
  return { ...counts, violation, lag: heights[0] - heights[3] };
}

t.test("EL6: a validator catches up with far fewer writes than blocks, also sealed ones", async (t) => {
  const { violation, blocks, writes, lag } = catchUp();
  t.equal(violation, undefined);
  t.ok(blocks > 3 * writes, `${blocks} blocks in ${writes} writes`);
  t.ok(lag <= 16, `${lag} blocks behind`);
});
