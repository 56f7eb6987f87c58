/** Faults at their time and on their trigger, with a testnet that only writes down what it is told. */

import t from "tap";
import { createFaultSchedule } from "../../../testnet/chaos/fault_schedule.ts";
import type { PlannedFault } from "../../../testnet/chaos/plan.ts";
import type { LiveCommand, ProcessAct } from "../../../testnet/control/commands.ts";

const act = (name: ProcessAct, validator: number): readonly LiveCommand[] => [{ type: "process", act: name, validator }];

function crashOf(validator: number, change: Partial<PlannedFault>): PlannedFault {
  const when = { on: "time", atMs: 0 } as const;
  const fault = { when, action: { type: "crash", validator, unsynced: "kept" } } as const;
  const acts = { begin: act("kill", validator), end: act("restart", validator) };
  return { index: validator, fault, label: `crash ${validator}`, when, lastsMs: 10, process: validator, ...acts, ...change };
}

function scheduleOf(faults: readonly PlannedFault[], healMs: number) {
  const told: string[] = [];
  const schedule = createFaultSchedule({
    faults,
    healMs,
    signal: new AbortController().signal,
    perform: async (command) => void told.push(command.type === "process" ? `${command.act} ${command.validator}` : command.type),
    onEdge: ({ label }, edge) => void (edge === "missed" && told.push(`${label} missed`)),
    onFailure: (error) => t.fail(String(error)),
  });
  return { schedule, told };
}

t.test("createFaultSchedule: a fault begins at its time, and ends at the heal at the latest", async (t) => {
  const { schedule, told } = scheduleOf([crashOf(1, { lastsMs: Number.POSITIVE_INFINITY }), crashOf(0, {})], 100);
  await schedule.run();
  t.same(told, ["kill 1", "kill 0", "restart 0", "restart 1"]);
});

t.test(
  "createFaultSchedule: a triggered fault is under way when the validator gets its response; before the chaos run it waits",
  async (t) => {
    const when = { on: "save", validator: 2, content: "vote", edge: "after", nth: 1 } as const;
    const { schedule, told } = scheduleOf([crashOf(2, { when }), crashOf(3, { when: { ...when, validator: 3 } })], 100);
    t.equal(schedule.reached(2), false);
    const running = schedule.run();
    t.equal(schedule.reached(2), true);
    t.same(told, ["kill 2"]);
    await running;
    t.same(told, ["kill 2", "restart 2", "crash 3 missed"]);
  },
);

t.test("createFaultSchedule: one fault at a time has a validator's process", async (t) => {
  const paused = { begin: act("pause", 1), end: act("resume", 1), label: "pause" };
  const { schedule, told } = scheduleOf([crashOf(1, { lastsMs: 50 }), crashOf(1, { ...paused, when: { on: "time", atMs: 10 } })], 100);
  await schedule.run();
  t.same(told, ["kill 1", "pause missed", "restart 1"]);
});
