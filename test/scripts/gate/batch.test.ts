/** Batches of small test files, in real processes of this runtime: each file gets its own result, whatever the others do. */

import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { findRuntime, OWN_RUNTIME } from "../../../command/runtimes.ts";
import { splitBatch } from "../../../scripts/gate/batch_output.ts";
import { describeOutcome } from "../../../scripts/gate/report.ts";
import { runJob } from "../../../scripts/gate/run_job.ts";

t.setTimeout(180_000);

const BYTES = JSON.stringify(new URL("../../../types/bytes.ts", import.meta.url).href);
const GOOD = 't.test("good", async (t) => t.pass("so it is"));';

/** Runs one file for each source as a batch, and returns their outcomes by name. */
async function runBatch(t, sources, endMs = Number.POSITIVE_INFINITY) {
  const texts = Object.entries(sources).map(([name, text]) => [
    `${name}.mjs`,
    `import process from "node:process"; import t from "tap"; ${text}`,
  ]);
  const folder = t.testdir(Object.fromEntries(texts));
  const work = { type: "files", runtime: findRuntime(OWN_RUNTIME), files: texts.map(([name]) => join(folder, name)) };
  const outcomes = [];
  await runJob(
    { work, hasPeers: false, seconds: 1 },
    { endMs, report: (outcome) => outcomes.push(outcome), signal: new AbortController().signal },
  );
  t.strictSame(
    outcomes.map(({ name }) => name),
    work.files.map((file) => `${OWN_RUNTIME} ${file}`),
    "one outcome for each file",
  );
  return Object.fromEntries(Object.keys(sources).map((name, index) => [name, outcomes[index]]));
}

t.test("runJob: files share a process, but no hooks, routines or environment", async (t) => {
  const outcomes = await runBatch(t, {
    first: `globalThis.log = []; t.beforeEach(() => log.push("hook")); t.teardown(() => log.push("teardown")); ${GOOD}
      t.test("later", { skip: "no reason" }, () => {}); setTimeout(() => log.push("timer"), 200);
      (await import(${BYTES})).useByteRoutines({ toHex: () => "native" });`,
    second: `t.test("order", async (t) => t.same(log.toSorted(), ["hook", "teardown", "timer"]));
      t.equal((await import(${BYTES})).toHex(Uint8Array.of(1)), "01"); process.env.LEFT_BEHIND = "1";`,
    third: "t.equal(process.env.LEFT_BEHIND, undefined);",
  });
  t.match(outcomes, {
    first: { passed: 1, failed: 0, skipped: 1, skips: ["later: no reason"] },
    second: { passed: 2, failed: 0 },
    third: { passed: 1, failed: 0 },
  });
});

t.test("runJob: a file fails, throws, exits, stalls or leaks; it alone is blamed, and the others run", async (t) => {
  process.env.SEALSTONE_LEAK_MS = "1000";
  t.teardown(() => delete process.env.SEALSTONE_LEAK_MS);
  const bad = {
    fails: [`${GOOD} t.test("sum", async (t) => t.equal(1, 2));`, /^sum > should be equal/],
    throws: ['throw new Error("at the top");', /at the top/],
    throwsLater: [`${GOOD} setTimeout(() => { throw new Error("too late"); }, 200);`, /too late/],
    exits: [`await ${GOOD} process.exit(0);`, /./],
    stalls: ['t.test("never", () => new Promise(() => {}));', /never/],
    leaks: [`${GOOD} setInterval(() => {}, 100);`, /^left a timer, socket or process open/],
    empty: ["", /^ran no test/],
  };
  const sources = Object.fromEntries(
    Object.entries(bad).flatMap(([name, [text]]) => [
      [`before_${name}`, GOOD],
      [name, text],
    ]),
  );
  const outcomes = await runBatch(t, { ...sources, last: GOOD });
  for (const [name, outcome] of Object.entries(outcomes)) {
    if (!(name in bad)) t.match(outcome, { passed: 1, failed: 0 }, name);
    else t.match(outcome.failure, { text: bad[name][1], command: new RegExp(`^npx ${OWN_RUNTIME} .*/${name}.mjs$`) }, name);
  }
  t.match(describeOutcome(outcomes.fails), /^not ok .*fails.mjs \(1 passed, 1 failed\)\n.*\n +alone: npx /s);
});

t.test("runJob: the run's time is over, each file is reported as not done", async (t) => {
  const outcomes = await runBatch(t, { first: "for (;;);", second: "for (;;);" }, 0);
  for (const outcome of Object.values(outcomes)) t.match(outcome, { failed: 1, failure: { text: /^not done after/ } });
});

t.test("splitBatch: the process is ended at its deadline, only the running file is overdue", async (t) => {
  const stdout = "\n# batch begins a\n    ok 1 - x\n    1..1\nok 2 - a\n\n# batch ends 40\n\n# batch begins b\n    ok 1 - y\n";
  const stderr = "\n# batch begins a\nfrom a\n# batch begins b\nfrom b";
  t.strictSame(splitBatch({ exitCode: undefined, isOverdue: true, stdout, stderr, durationMs: 1_000 }), [
    { file: "a", stdout: "ok 1 - x\n1..1\n", stderr: "from a", exitCode: 0, isOverdue: false, durationMs: 40 },
    { file: "b", stdout: "ok 1 - y\n", stderr: "from b", exitCode: undefined, isOverdue: true, durationMs: 960 },
  ]);
});
