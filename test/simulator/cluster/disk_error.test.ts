/** The fault `diskError` in the simulator. */

import t from "tap";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { createDiskErrors, unlessReadFails } from "../../../simulator/cluster/disk_errors.ts";
import { runScenario } from "../../support/simulator.ts";

/** The fault's count, and why validator 1 stopped and started after its first start. */
function run(fields: object) {
  const faults = [{ type: "diskError", validator: 1, at: "300ms", for: "600ms", ...fields }];
  const frame = { version: 1, application: "null", protocol: { heartbeatMs: 50 }, workload: { clients: 4, perSecond: 40 } };
  const lives = [];
  function observe(event) {
    if (event.validator !== 1) return;
    if (event.type === "stopped" && event.why !== "end") lives.push(`${event.why}, ${event.lostWrites} lost`);
    if (event.type === "started" && event.life > 1) lives.push("started");
  }
  const { violation, faults: effects } = runScenario(parseScenario({ ...frame, faults, phases: { faultsMs: 1_200 } }).scenario, {
    observers: [observe],
  });
  return { violation, count: effects[0].count, lives };
}

t.test("EF2: a failed sync stops the validator until the fault ends, and only a reboot loses the write", async (t) => {
  t.same(run({}), { violation: undefined, count: 1, lives: ["diskError, 0 lost", "started"] });
  t.same(run({ reboot: true }), { violation: undefined, count: 1, lives: ["diskError, 1 lost", "started"] });
});

t.test("EF2: a failed read that the validator needs stops it too", async (t) => {
  t.same(run({ operation: "read" }), { violation: undefined, count: 1, lives: ["diskError, 0 lost", "started"] });
});

t.test("V14: a failed read for a peer costs only the response, once or until the fault ends", async (t) => {
  const errors = createDiskErrors({ mayFail: true });
  const store = errors.around({ blockAt: (height) => `block ${height}` });
  const answer = unlessReadFails((height) => store.blockAt(height));
  errors.begin(0, { operation: "read", once: true, reboot: false });
  t.same([answer(1), answer(2), errors.failSync()], [undefined, "block 2", undefined]);
  errors.begin(1, { operation: "read", once: false, reboot: false });
  t.same([answer(1), answer(2)], [undefined, undefined]);
  errors.end(1);
  t.same([answer(3), errors.countOf(0), errors.countOf(1)], ["block 3", 1, 2]);
});
