/** Faults at their time and on their trigger, with a testnet that only writes down what it is told. */

import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { createFaultSchedule, type ScheduleParts } from "../../../testnet/scenarios/fault_schedule.ts";
import type { PlannedFault } from "../../../testnet/scenarios/plan.ts";
import { createScenarioClock } from "../../../testnet/scenarios/scenario_clock.ts";

const at = (atMs: number) => ({ on: "time", atMs }) as const;
const HEIGHT = { on: "height", height: 5 } as const;

function crashOf(validator: number, change: Partial<PlannedFault>): PlannedFault {
  const fault = { when: at(0), action: { type: "crash", validator, unsynced: "kept" } } as const;
  const acts = { begin: [], end: [], count: () => ({ count: 1 }) };
  return { index: validator, fault, label: "", when: at(0), lastsMs: 10, process: validator, ...acts, ...change };
}

function scheduleOf(faults: readonly PlannedFault[], more: Partial<ScheduleParts> & { readonly restartMs?: number } = {}) {
  const told: string[] = [];
  const schedule = createFaultSchedule({
    faults,
    healMs: 100,
    overtimeMs: 0,
    awaitsStrategy: () => false,
    awaitsEffect: () => false,
    signal: new AbortController().signal,
    aim: (fault) => ({ ...fault, process: 3 }),
    inject: async ({ process }) => void told.push(`kill ${process}`),
    async lift({ process }) {
      told.push(`restart ${process}`);
      if (more.restartMs !== undefined) told.push(await pause(more.restartMs, `up ${process}`));
    },
    onEdge: ({ index }, edge) => void (edge === "missed" && told.push(`${index} missed`)),
    ...more,
  });
  return { schedule, told };
}

t.test("createFaultSchedule: a fault begins at its time, and ends at the heal at the latest", async (t) => {
  const { schedule, told } = scheduleOf([crashOf(1, { lastsMs: Number.POSITIVE_INFINITY }), crashOf(0, {})]);
  await schedule.run();
  t.same(told, ["kill 1", "kill 0", "restart 0", "restart 1"]);
});

t.test("CF3: with a shared clock, a slow restart in one cluster delays the faults of another, which outlast its heal", async (t) => {
  const clock = createScenarioClock({ signal: new AbortController().signal });
  const { schedule, told } = scheduleOf([crashOf(0, {})], { clock, restartMs: 100, healMs: 20 });
  const other = scheduleOf([crashOf(1, { when: at(30) })], { clock, inject: async () => void told.push("the other cluster") });
  await Promise.all([schedule.run(), other.schedule.run()]);
  t.same(told, ["kill 0", "restart 0", "up 0", "the other cluster"]);
});

t.test("createFaultSchedule: a triggered fault is under way when the validator gets its response; before the run it waits", async (t) => {
  const when = { on: "save", validator: 2, content: "vote", edge: "after", nth: 1 } as const;
  const faults = [crashOf(2, { when }), crashOf(2, { when, index: 3 })];
  const { schedule, told } = scheduleOf(faults);
  t.equal(schedule.reached(2), false);
  const running = schedule.run();
  t.equal(schedule.reached(2), true);
  t.same(told, ["kill 2"]);
  t.equal(schedule.reached(3), false, "a write of a process that another fault holds is no trigger");
  await running;
  t.same(told, ["kill 2", "restart 2", "3 missed"]);
  t.same([...schedule.missed], [[3, "unreached"]]);
});

t.test("CF3: restarts that outlast their slots shift what follows, and five kills are five kills", async (t) => {
  const kills = [0, 1, 2, 3, 4].map((index) => crashOf(index % 2, { index, when: at(10 * index), lastsMs: 5 }));
  const { schedule, told } = scheduleOf(kills, { restartMs: 30, healMs: 50 });
  await schedule.run();
  t.same(
    told,
    kills.flatMap(({ process }) => [`kill ${process}`, `restart ${process}`, `up ${process}`]),
  );
  t.ok(schedule.lateMs > 100, "the heal is late by at least the restarts");
});

t.test("CF3: steps of the same time do not wait for each other", async (t) => {
  const { schedule, told } = scheduleOf([crashOf(0, {}), crashOf(1, {})], { restartMs: 1, healMs: 20 });
  await schedule.run();
  t.same(told, ["kill 0", "kill 1", "restart 0", "restart 1", "up 0", "up 1"]);
});

t.test("CF4: a fault waits for a process that another holds, and is missed only if that lasts until the heal", async (t) => {
  for (const [lastsMs, expected] of [
    [50, ["kill 1", "restart 1", "kill 1", "restart 1"]],
    [Number.POSITIVE_INFINITY, ["kill 1", "restart 1", "2 missed"]],
  ] as const) {
    const { schedule, told } = scheduleOf([crashOf(1, { lastsMs }), crashOf(1, { index: 2, when: at(10) })]);
    await schedule.run();
    t.same(told, expected);
  }
});

t.test("CF4: the heal waits for a trigger, unless its fault is optional", async (t) => {
  const triggered = crashOf(1, { when: HEIGHT });
  const late = scheduleOf([triggered], { healMs: 1, overtimeMs: 600_000 });
  const running = late.schedule.run();
  await pause(20);
  late.schedule.reached(1);
  await running;
  t.same(late.told, ["kill 1", "restart 1"]);
  const optional = scheduleOf([{ ...triggered, fault: { ...triggered.fault, isOptional: true } }], { healMs: 1, overtimeMs: 600_000 });
  await optional.schedule.run();
  t.same(optional.told, ["1 missed"]);
});

t.test("CF4: the heal waits for the first effect of a strategy, up to its limit", async (t) => {
  for (const [overtimeMs, expected] of [
    [600_000, 3],
    [100, 2],
  ]) {
    let looks = 0;
    await scheduleOf([], { healMs: 1, overtimeMs, awaitsStrategy: () => ++looks < 3 }).schedule.run();
    t.equal(looks, expected);
  }
});

t.test("CF4: a fault lasts until its first effect, or for the overtime, and later steps wait", async (t) => {
  for (const [overtimeMs, looksMax] of [
    [600_000, 3],
    [1, Number.POSITIVE_INFINITY],
  ]) {
    let looks = 0;
    const steps = [];
    const awaitsEffect = ({ index }) => index === 0 && ++looks < looksMax;
    const onEdge = ({ index }, edge) => steps.push(`${index} ${edge}${looks > 1 ? ", waited" : ""}`);
    const faults = [crashOf(0, { when: at(0), lastsMs: 1 }), crashOf(1, { when: at(5), lastsMs: 1 })];
    await scheduleOf(faults, { healMs: 10, overtimeMs, awaitsEffect, onEdge }).schedule.run();
    t.same(steps.slice(0, 4), ["0 begin", "0 ending, waited", "0 over, waited", "1 begin, waited"]);
  }
});

t.test("CF2: an early heal ends the faults in force and cancels the others; an abort rejects", async (t) => {
  const faults = [crashOf(0, { lastsMs: 500_000 }), crashOf(1, { when: at(500_000) }), crashOf(2, { when: HEIGHT })];
  const ending = new AbortController();
  const { schedule, told } = scheduleOf(faults, { healMs: 600_000, healNow: ending.signal });
  const aborted = scheduleOf(faults, { healMs: 600_000, signal: ending.signal });
  const [running, rejected] = [schedule.run(), t.rejects(aborted.schedule.run(), /ended/)];
  await pause(1);
  ending.abort(new Error("ended"));
  await Promise.all([running, rejected]);
  t.same(told, ["kill 0", "restart 0"]);
  t.same([...schedule.missed.values()], ["cancelled", "cancelled"]);
});

t.test("CF8: a fault of the leader takes the process that it is aimed at, and one that lasts forever is never lifted", async (t) => {
  const { fault } = crashOf(0, {});
  const ofLeader = crashOf(0, { fault: { ...fault, targets: { validator: "leader" } } });
  const forever = crashOf(1, { fault: { ...fault, isPermanent: true }, lastsMs: Number.POSITIVE_INFINITY });
  const { schedule, told } = scheduleOf([ofLeader, forever, crashOf(1, { index: 2, when: at(5) })], { healMs: 20 });
  await schedule.run();
  t.same(told, ["kill 3", "kill 1", "restart 3", "2 missed"]);
});
