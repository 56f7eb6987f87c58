/** Two lines that say where a chaos run stands. */

import t from "tap";
import { renderLiveView } from "../../../cli/chaos/live_view.ts";
import type { LiveStatus } from "../../../testnet/control/status.ts";

const status = (rows: readonly object[]): LiveStatus =>
  ({
    finalHeight: 812,
    quietMs: 140,
    finalityMs: 85,
    validators: rows.map((row, validator) => ({ validator, ...row })),
  }) as unknown as LiveStatus;

t.test("renderLiveView: time, height, faults in force, and who is not with the others", async (t) => {
  const rows = [
    { state: "up", behind: 1 },
    { state: "killed", behind: null },
    { state: "up", behind: 5 },
  ];
  const view = { elapsedMs: 61_000, wholeMs: 1_800_000, isHealed: false, status: status(rows), faults: ["crash V1"] };
  t.equal(renderLiveView(view), "1:01 of 30:00  height 812, last block 0.1 s ago, latency 85 ms\n  crash V1  |  V1 killed, V2 5 behind");
  const calm = { ...view, status: status([{ state: "up", behind: 0 }]), faults: [] };
  t.match(renderLiveView(calm), /no fault {2}\| {2}all caught up$/);
  t.match(renderLiveView({ ...view, elapsedMs: 1_800_001 }), /^30:00, ending the faults .*\n {2}crash V1/, "the heal may come late");
  t.match(renderLiveView({ ...calm, elapsedMs: 1_800_001, isHealed: true }), /^30:00, settling .*\n {2}all faults over/);
});
