/** `.ci/run` and the shards of `test:all`, with the gate's own scheduler on the recorded durations and a simulated clock. */

import { readFileSync } from "node:fs";
import t from "tap";
import { rankingOf, urgencyOf } from "../../../scripts/gate/affected.ts";
import { listChecks } from "../../../scripts/gate/checks.ts";
import { readDurations } from "../../../scripts/gate/durations.ts";
import { secondsOf } from "../../../scripts/gate/jobs.ts";
import { readTestOptions } from "../../../scripts/gate/options.ts";
import { createSchedule, isRotated, OVERRUN_SECONDS_MAX, ROTATION_SECONDS_MIN } from "../../../scripts/gate/schedule.ts";
import { namesOf, selectJobs } from "../../../scripts/gate/select.ts";
import { findTestFiles } from "../../../scripts/gate/test_files.ts";

const CORES = 2;
/** What has no row. The installers run beside the quick gate, and start from an empty home folder. They took 74 and 96 s on cores that were
 *  up to 1.55 times as fast as the recorded ones. */
const NPM_CI_SECONDS = 30;
const INSTALLERS_SECONDS = 150;
/** Bundling the commands, and filling the compilers' caches in a fresh clone: once for each gate. */
const WARM_UP_SECONDS = 30;
const BUDGET_SECONDS = Number(/^budget_seconds=(\d+)$/m.exec(readFileSync(new URL("../../../.ci/run", import.meta.url), "utf8"))[1]);

const [files, durations] = [findTestFiles(), readDurations()];
const runtimes = [{ name: "node" }, { name: "deno", executable: "deno" }];
const catalogue = { checks: listChecks(runtimes[1]), files, runtimes, durations };
const jobsFor = (args, given = catalogue, done = undefined) => selectJobs(given, readTestOptions(args), done);
const QUICK = jobsFor([]);
const LONG = jobsFor(["--long"]);
const SLICES = jobsFor(["--only", "mutants"]);
const RANKINGS = { nothing: rankingOf([], new Map()), everything: rankingOf(files, new Map()) };

/** As scripts/test.ts runs a gate. Every job takes `slowdown` times its recorded duration. */
function simulateGate(jobs, budget, slowdown) {
  const schedule = createSchedule(jobs, budget);
  const cores = Array.from({ length: CORES }, () => ({ freeAt: WARM_UP_SECONDS * slowdown }));
  for (;;) {
    const [core] = cores.sort((left, right) => left.freeAt - right.freeAt);
    if (core.job !== undefined) schedule.finish(core.job, core.job.seconds * slowdown);
    core.job = schedule.next(core.freeAt);
    if (core.job === undefined)
      return { started: schedule.started, seconds: cores.at(-1).freeAt + secondsOf(schedule.exclusive) * slowdown };
    core.freeAt += core.job.seconds * slowdown;
  }
}

function simulateCi({ turn, slowdown, ranking }) {
  const quick = simulateGate(QUICK, undefined, slowdown);
  const usedSeconds = NPM_CI_SECONDS * slowdown + Math.max(quick.seconds, INSTALLERS_SECONDS * slowdown);
  const budget = { seconds: BUDGET_SECONDS - usedSeconds, rotationSecondsMin: ROTATION_SECONDS_MIN, cores: CORES, turn, ranking };
  const long = simulateGate([...LONG, SLICES[turn % SLICES.length]], budget, slowdown);
  return { names: new Set(namesOf([...quick.started, ...long.started])), minutes: (usedSeconds + long.seconds) / 60 };
}

const isOfExchangeFile = (name) => /^(node|deno) exchange\//.test(name);
const turnsFrom = (first, count) => Array.from({ length: count }, (_, index) => first + index);
/** The short files, those of consensus and the engine, and the checks of format, house rules and types. */
const IN_EVERY_RUN = [
  ...files
    .filter((file) => /^test\/(consensus|engine)\//.test(file) || !durations.get(`node ${file}`)?.isLong)
    .map((file) => `node ${file}`),
  ...namesOf([...QUICK, ...jobsFor(["--only", "check"])]),
  "check simulate clients, seeds 1..3",
];

for (const [slowdown, minutesMax] of [
  [1, 55],
  [2, 55],
  [2.7, 75],
]) {
  t.test(
    `.ci/run: at 1/${slowdown} of the speed it runs all that it must within ${minutesMax} minutes, with each slice of bugs`,
    async (t) => {
      const runs = turnsFrom(0, 40).map((turn) => simulateCi({ turn, slowdown, ranking: Object.values(RANKINGS)[turn % 2] }));
      const minutes = Math.max(...runs.map((run) => run.minutes));
      t.ok(minutes <= minutesMax, `${minutes.toFixed(1)} minutes; above the limit, make tests faster that never rotate`);
      t.strictSame(
        runs.flatMap(({ names }) => IN_EVERY_RUN.filter((name) => !names.has(name))),
        [],
      );
    },
  );
}

t.test(".ci/run: it gives up, and reports, before CI stops it after 90 minutes", async (t) => {
  t.ok(BUDGET_SECONDS + OVERRUN_SECONDS_MAX <= 85 * 60);
});

for (const [changed, ranking] of Object.entries(RANKINGS)) {
  t.test(
    `.ci/run: ${changed} has changed, any 6 turns in a row at the recorded speed run every page and check, and the cluster's files`,
    async (t) => {
      const runs = turnsFrom(3_249, 34).map((turn) => simulateCi({ turn, slowdown: 1, ranking }));
      const all = [...files.map((file) => `node ${file}`), ...namesOf(LONG)].filter((name) => !isOfExchangeFile(name));
      const leftOut = turnsFrom(0, runs.length - 5).flatMap((first) => {
        const six = runs.slice(first, first + 6);
        return all.filter((name) => !six.some(({ names }) => names.has(name)));
      });
      t.strictSame(leftOut, [], "if this fails, make tests faster");
    },
  );
}

t.test(".ci/run: a rotating file of the exchange runs only after all of the cluster's, or if the exchange has changed", async (t) => {
  const rotating = namesOf(LONG.filter((job) => isRotated(job) && job.work.type === "files"));
  const ranOf = (slowdown, changed) => {
    const { names } = simulateCi({ turn: 7, slowdown, ranking: urgencyOf(changed, new Map()) });
    const left = rotating.filter((name) => !names.has(name) && !isOfExchangeFile(name));
    return { isClusterDone: left.length === 0, ofExchange: rotating.filter((name) => names.has(name) && isOfExchangeFile(name)) };
  };
  t.strictSame(ranOf(1, ["modules/fees/state/index.ts"]), { isClusterDone: false, ofExchange: [] });
  t.match(ranOf(0.35, []), { isClusterDone: true, ofExchange: [/exchange/] });
  t.match(ranOf(1, ["exchange/modules/lending/state/index.ts"]).ofExchange, [/lending/]);
});

t.test(".ci/run: changed files that rotate still run, on slow cores too", async (t) => {
  const rotated = jobsFor(["--long", "--only", "node"]).filter((job) => isRotated(job) && job.seconds <= 10);
  for (const [slowdown, count] of [
    [1, 50],
    [2, 14],
    [2.7, 10],
  ]) {
    const changed = rotated.slice(0, count).flatMap(({ work }) => work.files);
    t.equal(changed.length, count);
    const leftOut = turnsFrom(0, 12).flatMap((turn) => {
      const { names } = simulateCi({ turn, slowdown, ranking: rankingOf(changed, new Map()) });
      return changed.filter((file) => !names.has(`node ${file}`));
    });
    t.strictSame(leftOut, []);
  }
});

t.test(".ci/run: a change selects the rotating check or released test that is about it", async (t) => {
  for (const [path, name] of [
    ["scripts/package/build.ts", "check the package, installed and run"],
    ["docs/.vitepress/config.js", "check the manual's site, built and searched"],
    ["chaos/speed/any.ts", "check chaos, speed under attack on real processes"],
    ["test/released/releases.ts", "node test/released/upgrades.test.ts"],
  ].filter(([, name]) => namesOf(LONG).includes(name))) {
    const runs = turnsFrom(0, 6).map((turn) => simulateCi({ turn, slowdown: 1, ranking: rankingOf([path], new Map()) }));
    t.ok(
      runs.every(({ names }) => names.has(name)),
      name,
    );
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
