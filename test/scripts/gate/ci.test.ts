/** `.ci/run` itself, with an empty home folder. Stand-ins take the place of npm, of the two gates and of every package manager. */

import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { findRuntime, PROJECT_ROOT } from "../../../command/runtimes.ts";
import { installAll } from "../../../scripts/gate/install.ts";
import { failuresOfMissing } from "../../../scripts/gate/report.ts";

const skip = findRuntime("node") === undefined && "Node is not installed";
const outcomeOf = (name, more = {}) => ({ name, durationMs: 1, passed: 1, failed: 0, skipped: 0, skips: [], ...more });
const ALL = ["check a", "check b", "node a", "node b", "node c", "node d", "deno a"].map((name) => ({ name, seconds: 10 }));
const QUICK = [outcomeOf("check a"), outcomeOf("node a", { passed: 3 })];
const LONG = [outcomeOf("node b"), outcomeOf("node c", { passed: 0, skipped: 1, skips: ["view: pg is not installed"] })];

/** Notes its call. The first calls fail that contain a word of $FAILING, as often as the word stands there. */
const STAND_IN = `#!/bin/bash
call="\${0##*/} $*"
echo "$call" >>"$HOME/calls"
for word in $FAILING; do
  if [[ $call == *$word* ]] && (($(grep -cF -- "$word" "$HOME/calls") <= $(printf '%s\\n' $FAILING | grep -cxF -- "$word"))); then
    echo "no route" >&2; exit 7
  fi
done
case $call in
"npm test "*) cp "$HOME/quick" "$4" && ! grep -q '"failed":1' "$4" ;;
"npm run test:long "*) cp "$HOME/long" "$5" ;;
"npm install "*)
  pinned=\${!#}; folder="$3/node_modules/\${pinned%@*}"
  mkdir -p "$folder" && echo "\\"version\\": \\"\${pinned##*@}\\"" >"$folder/package.json"
  [[ $pinned != */anvil@* || -n $WITHOUT_BINARY ]] || { mkdir -p "$folder-any/bin" && touch "$folder-any/bin/anvil"; } ;;
"python3 "*uvtool*) mkdir -p "$7/bin" && cp "$0" "$7/bin/uv" ;;
"uv venv "*) mkdir -p "\${!#}" ;;
esac
`;

function temporaryFolder(t) {
  const folder = mkdtempSync(join(tmpdir(), "sealstone ci-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Returns a function that runs the script. A gate whose outcomes are null ends without results. */
function machineWith(t, { quick = QUICK, long = LONG } = {}) {
  const home = temporaryFolder(t);
  cpSync(join(PROJECT_ROOT, ".ci"), join(home, ".ci"), { recursive: true });
  symlinkSync(join(PROJECT_ROOT, "scripts"), join(home, "scripts"));
  for (const folder of ["bin", "node_modules/.bin"]) mkdirSync(join(home, folder), { recursive: true });
  symlinkSync(findRuntime("node").executable, join(home, "node_modules/.bin/node"));
  for (const name of ["npm", "micromamba", "python3", "rustup", "apt-get"])
    writeFileSync(join(home, "bin", name), STAND_IN, { mode: 0o755 });
  for (const [name, outcomes] of Object.entries({ quick, long }))
    if (outcomes !== null) writeFileSync(join(home, name), JSON.stringify({ outcomes, all: ALL }));
  return (variables = {}, ...args) => {
    writeFileSync(join(home, "calls"), "");
    const env = { HOME: home, PATH: `${join(home, "bin")}:/usr/bin:/bin`, ...variables };
    const { status, stdout } = spawnSync("bash", [join(home, ".ci/run"), ...args], { env, encoding: "utf8", timeout: 200_000 });
    const calls = readFileSync(join(home, "calls"), "utf8").trimEnd().split("\n");
    const count = (text) => calls.filter((call) => call.includes(text)).length;
    return { status, lines: stdout.trimEnd().split("\n"), calls, count };
  };
}

t.test(".ci/run: installs once, runs both gates, and ends with the share and the sum", { skip }, async (t) => {
  const run = machineWith(t);
  const { status, lines, calls, count } = run({}, "--turn", "17");
  t.equal(status, 0);
  t.strictSame(lines.slice(1), [
    "skip   c view: pg is not installed",
    "ran 2 of 4 test files on Node (50 %), 0 of 1 on Deno (0 %), and 1 of 2 checks and pages (50 %)",
    "that is 42 % of the recorded time of `npm run test:all`",
    "5 passed, 0 failed, 1 skipped",
  ]);
  t.equal(calls[0], "npm ci --no-audit --no-fund");
  t.match(calls.at(-1), /^npm run test:long -- --results .* --budget (2\d\d\d|3000) --turn 17$/);
  t.strictSame(["npm test", "z3-solver@", "freqtrade==", "nautilus_trader=="].map(count), [1, 1, 1, 1]);
  t.strictSame(["z3-solver@", "anvil@", "freqtrade==", "@nktkas/"].map(run().count), [0, 0, 0, 0], "the second run finds them");
});

t.test(".ci/run: the solver installs at the second try, and an optional peer not at all: it passes", { skip }, async (t) => {
  const { status, lines, count } = machineWith(t)({ FAILING: "z3-solver@ pg@" });
  t.strictSame([status, count("z3-solver@"), count("pg@"), lines.at(-1)], [0, 2, 1, "5 passed, 0 failed, 1 skipped"]);
  t.match(lines.slice(1, 3), [/^not installed: pg@.*: exit code 7: no route$/, "skip   c view: pg is not installed"]);
});

t.test(".ci/run: the solver and custody's tools do not install, it fails after the second try", { skip }, async (t) => {
  const names = ["z3-solver", "viem", "solc", "@openzeppelin/contracts", "@foundry-rs/anvil"];
  const failing = names.slice(0, -1).map((name) => `${name}@ ${name}@`);
  const { status, lines, count } = machineWith(t)({ FAILING: failing.join(" "), WITHOUT_BINARY: "1" });
  t.strictSame([status, count("test:long"), lines.at(-1)], [1, 1, "5 passed, 5 failed, 1 skipped"]);
  t.strictSame(
    names.map((name) => count(`${name}@`)),
    [2, 2, 2, 2, 2],
  );
  t.strictSame(
    lines.flatMap((line) => /^failed check (.+)@.+ is installed$/.exec(line)?.[1] ?? []),
    names,
  );
});

t.test(".ci/run: a test fails and a gate breaks off, both count as failures", { skip }, async (t) => {
  const quick = [outcomeOf("node a", { failed: 1, failure: { text: "wrong", command: "a" } })];
  const { status, lines, count } = machineWith(t, { quick, long: null })();
  t.strictSame([status, count("test:long"), lines.at(-1)], [1, 1, "1 passed, 2 failed"]);
  t.strictSame(
    lines.filter((line) => line.startsWith("failed ")),
    ["failed check npm run test:long reaches its end", "failed node a"],
  );
});

t.test(".ci/run: it fetches the public vectors before the tests, and says so if it could not", { skip }, async (t) => {
  const { status, lines, calls } = machineWith(t)({ FAILING: "vectors" });
  t.strictSame([status, calls[1], lines.at(-1)], [0, "npm run vectors", "5 passed, 0 failed, 1 skipped"]);
  t.match(lines[1], /^could not fetch all public vectors, so their tests are skipped: no route$/);
});

t.test(".ci/run: `npm ci` fails, nothing else runs", { skip }, async (t) => {
  const { status, calls } = machineWith(t)({ FAILING: "--no-audit" });
  t.strictSame([status, calls.length], [7, 1]);
});

t.test("installAll: an installer hangs, it may undo its work, and the next one runs", async (t) => {
  const folder = temporaryFolder(t);
  const hanging = `bash -c 'trap "sleep 0.1; touch \\"$0/undone\\"; exit" TERM; echo waiting; sleep 100 & wait' "${folder}"`;
  const installers = [
    { name: "slow", install: hanging, secondsMax: 2 },
    { name: "next", install: "echo one; echo two >&2; exit 3" },
  ];
  const texts = (await installAll(installers, folder)).map(({ text }) => text);
  t.strictSame(texts, ["not done in time: waiting", "exit code 3: one two"]);
  t.ok(existsSync(join(folder, "undone")));
});

t.test("failuresOfMissing: a task that must run has no outcome, it fails", async (t) => {
  const failures = failuresOfMissing(["node a", "node b"], QUICK).map(({ name, failed }) => [name, failed]);
  t.strictSame(failures, [["check node b has run", 1]]);
});
