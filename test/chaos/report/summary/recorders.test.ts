/** Both drivers leave a record of the same kind. */

import t from "tap";
import { faultText } from "../../../../chaos/scenario/describe.ts";
import { createSimulatedRecorder } from "../../../../simulator/simulated_recorder.ts";
import type { LiveStatus } from "../../../../testnet/control/status.ts";
import { createProcessRecorder } from "../../../../testnet/scenarios/process_recorder.ts";
import { findScenario, runScenario } from "../../../support/simulator.ts";

const read = findScenario("halves");
if (!read.ok) throw new Error("halves is a scenario");
const { scenario } = read;

t.test("createSimulatedRecorder: heights grow, stand still while the halves are apart, and grow again", async (t) => {
  const recorder = createSimulatedRecorder(4);
  runScenario(scenario, { observers: [recorder.observe] });
  const { looks, faults, healedMs, recoveryMs } = recorder.finish();
  const heightAt = (atMs: number): number => looks.find((look) => look.atMs >= atMs)?.finalHeight ?? 0;
  t.match(faults, [{ label: "partition 0 1 | 2 3", validators: [0, 1, 2, 3], fromMs: 1_000, toMs: 6_000 }]);
  t.ok(recoveryMs !== undefined && recoveryMs > 0);
  t.equal(faults[0]?.recovery, recoveryMs);
  t.ok((healedMs ?? 0) >= 8_000);
  t.ok(heightAt(900) > 0 && heightAt(5_900) === heightAt(1_500) && heightAt(7_000) > heightAt(5_900));
  t.ok((looks[5]?.finalityMs ?? 0) > 0);
  t.ok(looks[5]?.validators.every(({ state }) => state === "up"));
});

t.test("createProcessRecorder: times from the first final block on, faults in the words of the scenario", async (t) => {
  let nowMs = 5_000;
  const recorder = createProcessRecorder({ faults: scenario.faults, validators: 4, nowMs: () => nowMs, timeMs: () => 1_000_000 });
  const row = { state: "up", finalHeight: 7, memoryBytes: 9 } as const;
  const look = (finalHeight: number): void => recorder.onLook({ finalHeight, finalityMs: 60, validators: [row] } as unknown as LiveStatus);
  const [planned] = scenario.faults;
  if (planned === undefined) throw new Error("halves has a fault");
  look(1);
  recorder.onEvent({ type: "started" });
  nowMs = 6_000;
  recorder.onEvent({ type: "fault", edge: "begin", fault: faultText(planned) });
  recorder.onEvent({ type: "fault", edge: "begin", fault: "something else" });
  look(7);
  look(6);
  nowMs = 7_000;
  recorder.onEvent({ type: "fault", edge: "end", fault: faultText(planned) });
  recorder.onEvent({ type: "fault", edge: "missed", fault: "a kill" });
  recorder.onEvent({ type: "healed" });
  t.equal(recorder.momentOf(1_000_700), 700);
  t.match(recorder.finish(), {
    looks: [
      { atMs: 1_000, finalHeight: 7, finalityMs: 60, validators: [row] },
      { atMs: 1_000, finalHeight: 7 },
    ],
    faults: [
      { label: "partition 0 1 | 2 3", fromMs: 1_000, toMs: 2_000 },
      { label: "something else", fromMs: 1_000, toMs: 2_000 },
    ],
    healedMs: 2_000,
    endMs: 2_000,
  });
});
