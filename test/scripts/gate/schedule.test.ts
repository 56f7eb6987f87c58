/** The budget and the rotation, on made-up jobs and a simulated clock. */

import t from "tap";
import { rankingOf } from "../../../scripts/gate/affected.ts";
import { secondsOf } from "../../../scripts/gate/jobs.ts";
import { describeRotation } from "../../../scripts/gate/report.ts";
import { orderOf, runsToCover } from "../../../scripts/gate/rotation.ts";
import { createSchedule } from "../../../scripts/gate/schedule.ts";
import { runSchedule } from "../../../scripts/gate/workers.ts";

const jobOf = (path, seconds, rotatesAs = [path]) => ({
  tasks: [{ name: `node ${path}`, seconds }],
  seconds,
  rotatesAs,
  work: { type: "files" },
});
const REQUIRED = [100, 300, 200].map((seconds) => jobOf(`test/released/${seconds}.test.ts`, seconds, []));
/** 20 folders with 15 files each, of 1 to 29 s, and one of 200 s. */
const ROTATED = Array.from({ length: 300 }, (_, index) =>
  jobOf(`test/f${index % 20}/${index}.test.ts`, index ? 1 + ((index * 7) % 29) : 200),
);
const JOBS = [...ROTATED, ...REQUIRED];
const ALL_CHANGED = Array.from({ length: 20 }, (_, index) => `f${index}/source.ts`);

/** Two cores, on which every job takes `slowdown` times its recorded duration. */
function simulate({ turn = 0, slowdown = 1, changed = [], seconds = 1_200 }) {
  const schedule = createSchedule(JOBS, { seconds, rotationSecondsMin: 300, cores: 2, turn, ranking: rankingOf(changed, new Map()) });
  const cores = [{ freeAt: 0 }, { freeAt: 0 }];
  for (;;) {
    const [core] = cores.sort((left, right) => left.freeAt - right.freeAt);
    if (core.job !== undefined) schedule.finish(core.job, core.job.seconds * slowdown);
    core.job = schedule.next(core.freeAt);
    if (core.job === undefined) return { started: schedule.started, endSeconds: cores[1].freeAt };
    core.freeAt += core.job.seconds * slowdown;
  }
}

t.test("createSchedule: without a budget, every job once, the longest first", async (t) => {
  const schedule = createSchedule(JOBS, undefined);
  const order = JOBS.map(() => schedule.next(1e9));
  t.equal(schedule.next(1e9), undefined);
  t.equal(new Set(order).size, JOBS.length);
  t.ok(order.every((job, index) => index === 0 || job.seconds <= order[index - 1].seconds));
});

t.test("createSchedule: a run fills its budget, and a slower machine runs fewer jobs in the same time", async (t) => {
  const runs = [0.5, 1, 2].map((slowdown) => ({ slowdown, ...simulate({ slowdown }) }));
  for (const { slowdown, started, endSeconds } of runs) {
    t.ok(REQUIRED.every((job) => started.has(job)));
    t.ok(Math.abs(endSeconds - 1_200) <= 100 * slowdown, `it ends after ${endSeconds} s`);
  }
  t.ok(runs[0].started.size > runs[1].started.size && runs[1].started.size > runs[2].started.size);
});

t.test("createSchedule: the required jobs exceed the budget, they all run and the rotation still gets its minimum", async (t) => {
  const { started, endSeconds } = simulate({ slowdown: 5 });
  t.ok(REQUIRED.every((job) => started.has(job)));
  t.ok(started.size > REQUIRED.length);
  t.ok(endSeconds < 1_500 + 300 + 500, `it ends after ${endSeconds} s`);
});

t.test("createSchedule: a job that nothing may run beside is held back, and the rotation ends in time for it", async (t) => {
  const alone = { ...jobOf("speed/source.ts", 150), work: { type: "check", check: { isExclusive: true } } };
  const ranking = rankingOf(["speed/source.ts"], new Map());
  for (const budget of [undefined, { seconds: 1_000, rotationSecondsMin: 0, cores: 1, turn: 0, ranking }]) {
    const schedule = createSchedule([...ROTATED.slice(1), alone], budget);
    const handed = [];
    for (let job = schedule.next(0); job !== undefined; job = schedule.next(secondsOf(handed))) handed.push(job);
    t.strictSame([handed.includes(alone), schedule.exclusive, schedule.started.has(alone)], [false, [alone], true]);
    if (budget !== undefined) t.ok(Math.abs(secondsOf(handed) - 850) <= 15, `the others take ${secondsOf(handed)} s`);
  }
});

for (const [title, given, runsMax] of [
  ["nothing has changed", {}, 6],
  ["every folder has changed", { changed: ALL_CHANGED }, 13],
  ["the machine is slow", { slowdown: 2, changed: ALL_CHANGED }, 89],
]) {
  t.test(`runsToCover: ${title}, that many consecutive turns start every job`, async (t) => {
    for (const first of [0, 7, 1_962]) {
      const each = Array.from({ length: runsMax }, (_, index) => simulate({ ...given, turn: first + index }).started);
      const runs = Math.max(...each.map((started, index) => runsToCover(ROTATED, first + index, started)));
      t.ok(runs <= 2 * runsMax, `${runs} runs are announced`);
      t.equal(new Set(each.slice(0, runs).flatMap((started) => [...started])).size, JOBS.length);
    }
  });
}

t.test("orderOf: a changed file goes first, then changed folders by recency", async (t) => {
  const paths = ["modules/fast_finality/test/a.test.ts", "docs/operate/fast-finality.md", "test/p2p/a.test.ts", "test/node/rpc/a.test.ts"];
  const jobs = [...ROTATED, ...paths.map((path) => jobOf(path, 5))];
  const first = (changed, count) =>
    orderOf({ jobs, turn: 3, ranking: rankingOf(changed, new Map()), capacitySeconds: 900 })
      .slice(0, count)
      .map(({ rotatesAs }) => rotatesAs[0]);
  t.strictSame(first(["node/rpc/server.ts", "p2p/network.ts", paths[1]], 3), [paths[1], paths[3], paths[2]]);
  t.strictSame(first(["modules/fast_finality/state/index.ts"], 2).sort(), [paths[1], paths[0]]);
});

t.test("orderOf: everything has changed, the ring still gets its share", async (t) => {
  const order = (changed) => orderOf({ jobs: ROTATED, turn: 3, ranking: rankingOf(changed, new Map()), capacitySeconds: 900 });
  const [ring, changedFirst] = [order([]), order(ALL_CHANGED)];
  t.equal(new Set(changedFirst).size, ROTATED.length);
  const before = changedFirst.slice(0, changedFirst.indexOf(ring[0]));
  t.ok(before.length > 0 && secondsOf(before) <= 900 / 2);
});

t.test("orderOf: the longest job goes first when it has changed, if it takes at most half of the time", async (t) => {
  const path = "test/longest.test.ts";
  const jobs = [...ROTATED, jobOf(path, 900)];
  const isFirst = (capacitySeconds) => (turn) =>
    orderOf({ jobs, turn, ranking: rankingOf([path], new Map()), capacitySeconds })[0] === jobs.at(-1);
  const turns = [0, 1, 2, 3, 4, 5];
  t.ok(turns.every(isFirst(1_800)));
  t.notOk(turns.every(isFirst(1_799)));
});

t.test("describeRotation: names each task that was left out, and the number of runs", async (t) => {
  const { started } = simulate({ turn: 9 });
  const lines = describeRotation(JOBS, 9, started);
  t.strictSame(lines.slice(0, -1), JOBS.flatMap((job) => (started.has(job) ? [] : [`left out  ${job.tasks[0].name}`])).sort());
  t.match(lines.at(-1), /^turn 9 of the rotation ran \d+ of 300 tasks .* \d runs on consecutive commits/);
  t.match(describeRotation(JOBS, 9, new Set(REQUIRED)).at(-1), "the rotation had no time");
  t.strictSame(describeRotation(JOBS, 9, new Set(JOBS)), ["turn 9 of the rotation ran 300 of 300 tasks"]);
});

t.test("runSchedule: a spare worker takes jobs only while a core is idle", async (t) => {
  const turn = () => new Promise((resolve) => setImmediate(resolve));
  for (const [isIdle, expected] of [
    [false, 2],
    [true, 3],
  ]) {
    const counts = { running: 0, runningMax: 0, done: 0 };
    async function run() {
      counts.runningMax = Math.max(counts.runningMax, ++counts.running);
      for (let index = 0; index < 3; index++) await turn();
      counts.running--;
      counts.done++;
    }
    await runSchedule(createSchedule(JOBS, undefined), { count: 2, spare: 1, run, isCoreIdle: () => turn().then(() => isIdle) });
    t.strictSame(counts, { running: 0, runningMax: expected, done: JOBS.length });
  }
});
