/** What the gate keeps between runs and reads from git, and its list of skips. */

import { execFileSync } from "node:child_process";
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { baseOf, changedPaths, turnOf } from "../../../scripts/gate/checkout.ts";
import { formatDurations, mergeDurations, parseDurations, slowdownOf } from "../../../scripts/gate/durations.ts";
import { openProgress } from "../../../scripts/gate/progress.ts";
import { repeatFailures, summaryOf } from "../../../scripts/gate/report.ts";
import { describeSkips } from "../../../scripts/gate/skips.ts";

const outcomeOf = (name, more = {}) => ({ name, durationMs: 1, passed: 1, failed: 0, skipped: 0, skips: [], ...more });

/** A repository with one commit for each file. */
function repositoryWith(t, files) {
  const root = mkdtempSync(join(tmpdir(), "sealstone-gate-"));
  t.teardown(() => rmSync(root, { recursive: true }));
  const settings = ["user.name=test", "user.email=test@example.com", "commit.gpgsign=false"].flatMap((setting) => ["-c", setting]);
  const git = (...args) => execFileSync("git", [...settings, ...args], { cwd: root, stdio: "pipe" });
  git("init");
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(root, name), text);
    git("add", name);
    git("commit", "-m", name);
  }
  return { root, git };
}

t.test("mergeDurations: the last timing counts, a file keeps its gate, a new slow one is long, and a removed one goes", async (t) => {
  const table = parseDurations("node quick\t1\nnode long\t9\tlong\nnode unrun\t2\nnode gone\t1\n", "table");
  const timings = parseDurations("node quick\t3\nnode quick\t8\nnode long\t1\nnode new\t2.1\nnode small\t2\ncheck tsc\t30\n", "timings");
  const names = ["node quick", "node long", "node unrun", "node new", "node small", "node never", "check tsc"];
  const merged = mergeDurations({ table, timings, names, slowdown: 1 });
  const text = formatDurations(merged);
  const rows = ["check tsc\t30.0", "node long\t1.0\tlong", "node new\t2.1\tlong", "node quick\t8.0", "node small\t2.0", "node unrun\t2.0"];
  t.strictSame(text.trimEnd().split("\n").slice(1), rows);
  t.strictSame(parseDurations(text, "text"), merged);
  t.throws(() => parseDurations("node a\t1\n<<<<<<< HEAD\n", "table"), /table:2 is not a task/);
});

t.test("mergeDurations: a much slower machine replaces only estimates, scaled by the median of the measured rows", async (t) => {
  const table = parseDurations(
    "node a\t1\nnode b\t2\nnode c\t4\nnode d\t8\nnode e\t9\nnode f\t~50\tlong\nnode g\t~7\nnode h\t0.1\n",
    "table",
  );
  const measured = "node a\t3\nnode b\t6\nnode c\t4\nnode d\t80\n";
  const others = "node f\t30\nnode h\t0.1\nnode new\t4.5\n";
  t.equal(slowdownOf({ table, timings: parseDurations(measured + others, "timings") }), undefined, "four rows tell no speed");
  const timings = parseDurations(`${measured}node e\t27\n${others}`, "timings");
  t.equal(slowdownOf({ table, timings }), 3);
  const rowsAt = (slowdown) =>
    formatDurations(mergeDurations({ table, timings, names: ["node d", "node f", "node g", "node new"], slowdown }))
      .trimEnd()
      .split("\n")
      .slice(1);
  t.strictSame(rowsAt(3), ["node d\t8.0", "node f\t10.0\tlong", "node g\t~7.0", "node new\t1.5"]);
  t.strictSame(rowsAt(1.25), ["node d\t64.0", "node f\t24.0\tlong", "node g\t~7.0", "node new\t3.6\tlong"]);
});

t.test("turnOf, changedPaths: the number of commits, and changes by recency; a shallow clone still moves on", async (t) => {
  const { root, git } = repositoryWith(t, { ".gitignore": "clone\n", a: "", "b c": "", d: "" });
  writeFileSync(join(root, "a"), "edited");
  writeFileSync(join(root, "new"), "");
  t.equal(turnOf(root), 4);
  t.strictSame(changedPaths(root), ["a", "new", "d", "b c", ".gitignore"]);
  t.strictSame(changedPaths(root, baseOf(root, "HEAD~1")), ["a", "new", "d"]);
  t.throws(() => baseOf(root, "mian"), /git knows no commit mian/);
  git("clone", "--depth", "1", `file://${root}`, "clone");
  t.equal(turnOf(join(root, "clone")), Number.parseInt(git("rev-parse", "HEAD").toString().slice(0, 6), 16));
});

t.test("openProgress: keeps what has passed, only for the same sources and runtimes", async (t) => {
  const { root } = repositoryWith(t, { ".gitignore": "kept/\n", source: "1" });
  const [file, printed] = [join(root, "kept", "progress"), []];
  const open = (runtimes = "node 26") => openProgress({ root, file, runtimes, print: (line) => printed.push(line) });
  const passedIn = (progress) => progress.passed.map(({ name }) => name);
  const first = open();
  first.note(outcomeOf("node a"));
  first.note(outcomeOf("node failed", { failed: 1 }));
  first.note(outcomeOf("node skipped", { skipped: 1, skips: ["x: pg is not installed"] }));
  appendFileSync(file, '{"name":"node cut');
  const second = open();
  t.strictSame(second.passed, [outcomeOf("node a")]);
  second.note(outcomeOf("node b"));
  writeFileSync(join(root, "source"), "22");
  second.note(outcomeOf("node while edited"));
  t.match(printed, [/has changed/]);
  writeFileSync(join(root, "source"), "1");
  t.strictSame(passedIn(open()), ["node a", "node b"], "an edit during the run was undone");
  const changes = {
    "an edit of the same length": () => writeFileSync(join(root, "source"), "3"),
    "a file that is not committed": () => writeFileSync(join(root, "other"), ""),
    "another runtime": () => open("node 28"),
    "a finished run": () => open().remove(),
  };
  for (const [title, change] of Object.entries(changes)) {
    open().note(outcomeOf("node a"));
    change();
    t.strictSame(passedIn(open()), [], title);
  }
});

t.test("describeSkips: each skip once, and those of a failed installation below its error", async (t) => {
  const skips = ["view: pg is not installed", "page: no Chromium on the PATH", "Chromium draws: runs on Node"];
  const outcomes = [outcomeOf("node a.ts", { skips }), outcomeOf("deno a.ts", { skips })];
  const errors = [
    { installer: { name: "chromium", words: ["browser", "Chromium"] }, text: "exit code 100: no space" },
    { installer: { name: "workerd", words: ["workerd"] }, text: "exit code 1: 404" },
  ];
  t.strictSame(describeSkips(outcomes, errors), [
    "skip   a.ts view: pg is not installed",
    "skip   a.ts Chromium draws: runs on Node",
    "not installed: chromium: exit code 100: no space",
    "skip   a.ts page: no Chromium on the PATH",
    "not installed: workerd: exit code 1: 404",
  ]);
});

t.test("summaryOf: the last line counts the cases of both runtimes and the checks", async (t) => {
  const outcomes = [outcomeOf("check a"), outcomeOf("node a", { passed: 3, failed: 2 }), outcomeOf("deno a", { skipped: 1 })];
  t.strictSame(summaryOf(outcomes, { seconds: 2, idleCores: 0.5 }), [
    "1 checks, 5 test cases on Node, 2 on Deno, 2.0 s with 0.5 cores idle",
    "5 passed, 2 failed, 1 skipped",
  ]);
  t.equal(summaryOf(outcomes.slice(0, 1), { seconds: 2, idleCores: 0 }).at(-1), "1 passed, 0 failed");
});

t.test("repeatFailures: a short failure is repeated whole, and a long one keeps its beginning and its verdict", async (t) => {
  const repeated = (count) => {
    const text = Array.from({ length: count }, (_, index) => `line ${index + 1}`).join("\n");
    const failures = repeatFailures([outcomeOf("check a"), outcomeOf("check b", { failed: 1, failure: { text, command: "b" } })]);
    return failures.flatMap((failure) => failure.split(/\n */));
  };
  t.strictSame(repeated(2), ["failed check b", "line 1", "line 2", "alone: b"]);
  const long = repeated(100);
  t.strictSame(long.slice(10, 13), ["line 10", "… 80 more lines …", "line 91"]);
  t.strictSame([long[1], ...long.slice(-2)], ["line 1", "line 100", "alone: b"]);
});
