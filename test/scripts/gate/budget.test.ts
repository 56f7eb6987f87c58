/** `.ci/run` and the shards of `test:all`, with the gate's own scheduler on the recorded durations and a simulated clock. */

import { readFileSync } from "node:fs";
import t from "tap";
import { rankingOf } from "../../../scripts/gate/affected.ts";
import { listChecks } from "../../../scripts/gate/checks.ts";
import { readDurations } from "../../../scripts/gate/durations.ts";
import { isExclusive, secondsOf } from "../../../scripts/gate/jobs.ts";
import { readTestOptions } from "../../../scripts/gate/options.ts";
import { createSchedule, isRotated, ROTATION_SECONDS_MIN } from "../../../scripts/gate/schedule.ts";
import { namesOf, selectJobs } from "../../../scripts/gate/select.ts";
import { findTestFiles } from "../../../scripts/gate/test_files.ts";

const CORES = 2;
/** What has no row: `npm ci`, bundling the commands, and filling the compilers' caches in a fresh clone. */
const START_SECONDS = 120;
const BUDGET_SECONDS = Number(/^budget_seconds=(\d+)$/m.exec(readFileSync(new URL("../../../.ci/run", import.meta.url), "utf8"))[1]);

const [files, durations] = [findTestFiles(), readDurations()];
const runtimes = [{ name: "node" }, { name: "deno", executable: "deno" }];
const catalogue = { checks: listChecks(runtimes[1]), files, runtimes, durations };
const jobsFor = (args, given = catalogue, done = undefined) => selectJobs(given, readTestOptions(args), done);
const QUICK = jobsFor([]);

/** As scripts/test.ts runs a gate. Every job takes `slowdown` times its recorded duration. */
function simulateGate(jobs, budget, slowdown) {
  const exclusive = jobs.filter(isExclusive);
  const schedule = createSchedule(
    jobs.filter((job) => !isExclusive(job)),
    budget,
  );
  const cores = Array.from({ length: CORES }, () => ({ freeAt: secondsOf(exclusive) * slowdown }));
  for (;;) {
    const [core] = cores.sort((left, right) => left.freeAt - right.freeAt);
    if (core.job !== undefined) schedule.finish(core.job, core.job.seconds * slowdown);
    core.job = schedule.next(core.freeAt);
    if (core.job === undefined) return { started: [...exclusive, ...schedule.started], seconds: cores.at(-1).freeAt };
    core.freeAt += core.job.seconds * slowdown;
  }
}

function simulateCi({ turn, slowdown, changed = [] }) {
  const quick = simulateGate(QUICK, undefined, slowdown);
  const usedSeconds = START_SECONDS * slowdown + quick.seconds;
  const ranking = rankingOf(changed, new Map());
  const budget = { seconds: BUDGET_SECONDS - usedSeconds, rotationSecondsMin: ROTATION_SECONDS_MIN, cores: CORES, turn, ranking };
  const long = simulateGate(jobsFor(["--long", "--budget", "1", "--turn", String(turn)]), budget, slowdown);
  return { started: [...quick.started, ...long.started], minutes: (usedSeconds + long.seconds) / 60 };
}

const mustRun = (file) => /^test\/(consensus|engine|released)\//.test(file) || !(durations.get(`node ${file}`)?.seconds > 5);

for (const [slowdown, minutesMax] of [
  [1, 40],
  [2, 75],
]) {
  t.test(
    `.ci/run: at 1/${slowdown} of the speed it runs all that it must within ${minutesMax} minutes, with each slice of bugs`,
    async (t) => {
      const runs = Array.from({ length: 40 }, (_, turn) => simulateCi({ turn, slowdown, changed: turn % 2 === 0 ? [] : files }));
      const minutes = Math.max(...runs.map((run) => run.minutes));
      t.ok(minutes <= minutesMax, `${minutes.toFixed(1)} minutes; above the limit, make tests faster that never rotate`);
      const leftOut = runs.flatMap(({ started }) => {
        const names = new Set(namesOf(started));
        return files.filter((file) => mustRun(file) && !names.has(`node ${file}`));
      });
      t.strictSame(leftOut, []);
    },
  );
}

t.test(".ci/run: changed files that rotate still run, at half the speed too", async (t) => {
  const rotated = jobsFor(["--long", "--only", "node"]).filter((job) => isRotated(job) && job.seconds <= 10);
  for (const [slowdown, count] of [
    [1, 25],
    [2, 7],
  ]) {
    const changed = rotated.slice(0, count).flatMap(({ work }) => work.files);
    t.equal(changed.length, count);
    const leftOut = [0, 1, 2, 3, 4].flatMap((turn) => {
      const names = new Set(namesOf(simulateCi({ turn, slowdown, changed }).started));
      return changed.filter((file) => !names.has(`node ${file}`));
    });
    t.strictSame(leftOut, []);
  }
});

const shardsOf = (count, ...rest) => Array.from({ length: count }, (_, at) => jobsFor(["--all", "--shard", `${at + 1}/${count}`], ...rest));

t.test("--shard: every task is in exactly one shard, and none takes a tenth more than the mean", async (t) => {
  const all = jobsFor(["--all"]);
  for (const count of [1, 2, 7]) {
    const shards = shardsOf(count);
    t.equal(namesOf(shards.flat()).sort().join("\n"), namesOf(all).sort().join("\n"));
    t.ok(Math.max(...shards.map(secondsOf)) <= (1.1 * secondsOf(all)) / count, shards.map(secondsOf).map(Math.round).join(" "));
  }
});

t.test("--shard: a machine without Deno or some checks, or with tasks done, has the rest of the same shard", async (t) => {
  const done = new Set(namesOf(jobsFor(["--all"])).filter((_, index) => index % 3 === 0));
  const lesser = { ...catalogue, checks: catalogue.checks.slice(20), runtimes: [runtimes[0]] };
  const open = new Set(namesOf(jobsFor(["--all"], lesser, done)));
  const textOf = (jobs) =>
    namesOf(jobs)
      .filter((name) => open.has(name))
      .sort()
      .join("\n");
  t.strictSame(shardsOf(3, lesser, done).map(textOf), shardsOf(3).map(textOf));
});

t.test("--shard: bad input is refused", async (t) => {
  for (const text of ["0/4", "5/4", "1/0", "1/65", "2", "1/2/3", "a/b", "1.5/3", " 1/2", ""])
    t.throws(() => readTestOptions(["--all", `--shard=${text}`]), /--shard must be I\/N with 1 ≤ I ≤ N ≤ 64/, text);
  t.throws(() => readTestOptions(["--long", "--shard", "1/2"]), /needs --all/);
  t.throws(() => readTestOptions(["--all", "--shard", "1/2", "ledger"]), /splits a complete run/);
  t.throws(() => readTestOptions(["--all", "--shard", "1/2", "--only", "node"]), /splits a complete run/);
});
