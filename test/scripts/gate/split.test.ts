/** The quick gate and the long one, over the test files and checks that there are. */

import { existsSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import t from "tap";
import { findNpm } from "../../../command/npm.ts";
import { manualPages } from "../../../scripts/docs/blocks.ts";
import { listChecks, pureFolders } from "../../../scripts/gate/checks.ts";
import { readDurations } from "../../../scripts/gate/durations.ts";
import { secondsOf } from "../../../scripts/gate/jobs.ts";
import { readTestOptions } from "../../../scripts/gate/options.ts";
import { isRotated } from "../../../scripts/gate/schedule.ts";
import { namesOf, selectJobs } from "../../../scripts/gate/select.ts";
import {
  ALONE,
  BATCH_STARTS,
  filesOf,
  isLongFile,
  ON_DENO,
  QUICK_FOLDERS,
  QUICK_ON_DENO,
  WITH_PEERS,
} from "../../../scripts/gate/split.ts";
import { findTestFiles } from "../../../scripts/gate/test_files.ts";

const all = findTestFiles();
const durations = readDurations();
const catalogue = { checks: listChecks(undefined), files: all, runtimes: [{ name: "node" }, { name: "deno" }], durations };

const filesOn = (runtime) => ["quick", "long"].map((gate) => filesOf(gate, runtime, all, durations));
const jobsFor = (args, given = catalogue, done = undefined) => selectJobs(given, readTestOptions(args), done);
const foldersOf = (files) => new Set(files.map((file) => dirname(file)));

t.test("filesOf: on Node the two gates run every file once", async (t) => {
  t.strictSame(filesOn("node").flat().sort(), all);
});

t.test("filesOf: on Deno they run every listed file once", async (t) => {
  const isListed = (file) => ON_DENO.some((prefix) => file.startsWith(prefix));
  t.strictSame(filesOn("deno").flat().filter(isListed).sort(), all.filter(isListed));
});

t.test("filesOf: on Node the quick gate runs a file of every folder of consensus, engine, network, storage and ledger", async (t) => {
  const core = (files) => foldersOf(files.filter((file) => /^test\/(consensus|engine|p2p|storage|ledger)\//.test(file)));
  t.strictSame(core(filesOn("node")[0]), core(all));
});

t.test("filesOf: on Deno the two gates run a file of every folder", async (t) => {
  t.strictSame(foldersOf(filesOn("deno").flat()), foldersOf(all));
});

t.test("durations.tsv: each long file exists", async (t) => {
  const long = [...durations].filter(([, { isLong }]) => isLong).map(([name]) => name);
  t.strictSame(
    long.filter((name) => !all.includes(name.replace("node ", ""))),
    [],
  );
});

t.test("durations.tsv: `npm test` takes at most 130 s; mark the slowest of its files `long` to make room", async (t) => {
  const tasks = jobsFor([]).flatMap(({ tasks }) => tasks);
  const seconds = secondsOf(tasks.filter(({ name }) => durations.has(name.replace(/^deno/, "node"))));
  t.ok(seconds <= 130, `${seconds.toFixed(0)} s`);
});

t.test("split.ts: each prefix selects a file, and the batches start in order", async (t) => {
  const unused = (prefixes, files) => prefixes.filter((prefix) => !files.some((file) => file.startsWith(prefix)));
  const short = all.filter((file) => !isLongFile(file, durations));
  t.strictSame(unused(ON_DENO, all), []);
  t.strictSame(unused([...QUICK_FOLDERS, ...QUICK_ON_DENO, ...WITH_PEERS, ...ALONE], short), []);
  t.strictSame(BATCH_STARTS, BATCH_STARTS.toSorted());
});

t.test("listChecks: the quick gate has seeds and one cluster of real processes", async (t) => {
  const quick = catalogue.checks.filter(({ gate }) => gate === "quick");
  const count = (script) => quick.filter(({ args }) => args.includes(script)).length;
  t.strictSame([count("scripts/simulate.ts"), count("scripts/chaos.ts")], [2, 1]);
});

t.test("listChecks: each file or folder that selects a rotating check exists", async (t) => {
  const paths = catalogue.checks.flatMap(({ rotatesAs = [] }) => rotatesAs);
  t.strictSame(
    paths.filter((path) => !existsSync(new URL(`../../../${path}`, import.meta.url))),
    [],
  );
});

t.test("pureFolders: their own projects are all the same, so one program can check them", async (t) => {
  const projectOf = (folder) => JSON.parse(readFileSync(new URL(`../../../${folder}/tsconfig.json`, import.meta.url), "utf8"));
  for (const folder of pureFolders()) t.strictSame(projectOf(folder), projectOf("types"), folder);
  t.strictSame(projectOf("types").compilerOptions.types, []);
});

t.test("selectJobs: --all has every check, and every file on both runtimes, once", async (t) => {
  const files = all.flatMap((file) => [`node ${file}`, `deno ${file}`]);
  t.strictSame(namesOf(jobsFor(["--all"])).sort(), [...catalogue.checks.map(({ name }) => `check ${name}`), ...files].sort());
});

t.test("selectJobs: --all --runtime node has every check, and every file on Node alone", async (t) => {
  const expected = [...catalogue.checks.map(({ name }) => `check ${name}`), ...all.map((file) => `node ${file}`)];
  t.strictSame(namesOf(jobsFor(["--all", "--runtime", "node"])).sort(), expected.sort());
  t.throws(() => readTestOptions(["--runtime", "bun"]), /--runtime/);
});

t.test("selectJobs: tasks that are done are left out, also from a batch", async (t) => {
  const names = namesOf(jobsFor(["--all"]));
  const done = new Set(names.filter((_, index) => index % 2 === 0));
  t.strictSame(namesOf(jobsFor(["--all"], catalogue, done)).sort(), names.filter((name) => !done.has(name)).sort());
});

t.test("selectJobs: a file without a recorded duration runs in the quick gate, in a process of its own", async (t) => {
  const file = "test/cli/new.test.ts";
  const jobs = jobsFor([], { ...catalogue, files: [...all, file].sort() });
  t.strictSame(namesOf(jobs.filter((job) => job.work.files?.includes(file))), [`node ${file}`]);
});

t.test("selectJobs: batches have no peers, and no long files but the engine's, which stay among themselves", async (t) => {
  const batches = jobsFor(["--all"]).filter(({ tasks }) => tasks.length > 1);
  t.ok(batches.length > 0);
  t.notOk(batches.some(({ hasPeers }) => hasPeers));
  const withLong = batches.flatMap(({ work }) => (work.files.some((file) => isLongFile(file, durations)) ? work.files : []));
  t.strictSame(new Set(withLong), new Set(all.filter((file) => file.startsWith("test/engine/") && isLongFile(file, durations))));
  t.notOk(
    jobsFor([]).some(({ hasPeers }) => hasPeers),
    "nothing in the quick gate has peers",
  );
});

t.test("selectJobs: other durations, the same batches", async (t) => {
  const slower = new Map([...durations].map(([name, duration]) => [name, { ...duration, seconds: 5 * duration.seconds }]));
  const groupsOf = (jobs) => jobs.map((job) => namesOf([job]));
  t.strictSame(groupsOf(jobsFor([], { ...catalogue, durations: slower })), groupsOf(jobsFor([])));
});

t.test("selectJobs: each turn has the next slice of planted bugs, and only test:all has them all", async (t) => {
  const slicesOf = (...args) => jobsFor(args).flatMap(({ work }) => (work.check?.group === "mutants" ? [work.check.args.at(-1)] : []));
  const slices = slicesOf("--all");
  t.strictSame(
    slices,
    Array.from({ length: 40 }, (_, index) => `${index + 1}/40`),
  );
  t.strictSame(
    [0, 1, 39, 41].map((turn) => slicesOf("--long", "--budget", "60", "--turn", String(turn))),
    [["1/40"], ["2/40"], ["40/40"], ["2/40"]],
  );
  t.strictSame([slicesOf(), slicesOf("--long"), slicesOf("--only", "simulate"), slicesOf("--only", "mutants")], [[], [], [], slices]);
});

t.test("selectJobs: a filter takes files of both gates and no check; with Deno alone, it runs Node's files", async (t) => {
  const files = all.filter((file) => file.includes("test/storage/"));
  t.strictSame(namesOf(jobsFor(["--only", "node", "test/storage/"])).sort(), files.map((file) => `node ${file}`).sort());
  const alone = namesOf(jobsFor([], { ...catalogue, checks: [], runtimes: [{ name: "deno" }] }));
  t.strictSame(
    alone.sort(),
    filesOn("node")[0].map((file) => `deno ${file}`),
  );
});

t.test(
  "selectJobs: lint, types and the short released tests never rotate, and pages do",
  { skip: findNpm() === undefined && "no npm" },
  async (t) => {
    const jobs = jobsFor(["--long"]);
    const [always, rotated] = [namesOf(jobs.filter((job) => !isRotated(job))), namesOf(jobs.filter(isRotated))];
    for (const name of [
      "check biome check",
      "check oxlint",
      "check knip",
      "check tidy",
      "check tsc",
      "node exchange/test/released/ledgers.test.ts",
    ])
      t.ok(always.includes(name), name);
    t.ok(rotated.includes("check the package, installed and run"));
    t.ok(manualPages().filter((page) => rotated.includes(`check the code blocks of ${page}`)).length > 30);
  },
);

t.test("readTestOptions: flags that contradict each other are refused", async (t) => {
  t.throws(() => readTestOptions(["--budget", "5"]), /needs --long/);
  t.throws(() => readTestOptions(["--long", "--turn", "5"]), /needs --budget/);
  t.throws(() => readTestOptions(["--long", "--all"]), /give one of them/);
  t.throws(() => readTestOptions(["--since", "main"]), /needs --changed/);
  t.throws(() => readTestOptions(["--changed", "--all"]), /chooses its own/);
  t.throws(() => readTestOptions(["--record", "ledger"]), /takes nothing else/);
  t.strictSame(readTestOptions(["--jobs", "4"]).workers, { count: 4, spare: 0 }, "--jobs is a limit");
});
