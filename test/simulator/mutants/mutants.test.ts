/** The mutation run for planted bugs: its command line, its report, and the canary in a process of its own on the runtime of this test. */

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { CommandFailure } from "../../../command/failure.ts";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";
import { applyMutant, readPlanted } from "../../../simulator/mutants/apply.ts";
import { CANARY } from "../../../simulator/mutants/canary.ts";
import type { Mutant } from "../../../simulator/mutants/mutant.ts";
import { type MutationResult, replayCommand, runMutant } from "../../../simulator/mutants/mutation_run.ts";
import { type MutantOptions, mutantsUsage, parseMutantOptions } from "../../../simulator/mutants/options.ts";
import { parseMutationEvent } from "../../../simulator/mutants/protocol.ts";
import { describeResult, describeSummary, eventOf, summaryOf } from "../../../simulator/mutants/report.ts";
import { readMutants } from "../../../simulator/mutants/table.ts";
import { modules } from "../../support/simulator.ts";

const MUTANTS = readMutants();
const CANARY_SECONDS = 60;

function mutantOf(name: string): Mutant {
  const mutant = MUTANTS.find((each) => each.name === name);
  if (mutant === undefined) throw new Error(`${name} is in the table`);
  return mutant;
}

function optionsOf(...args: readonly string[]): MutantOptions {
  const parsed = parseMutantOptions(args, MUTANTS);
  if (parsed.type !== "run") throw new Error("these arguments run something");
  return parsed.options;
}

t.test("PB5: runMutant: the canary, found by a case that passes without it", async (t) => {
  const result = await runMutant(mutantOf(CANARY), CANARY_SECONDS, modules);
  t.match(result, { outcome: "killed", found: { finding: { kind: /./, invariant: /./, detail: /./ } } });
  t.ok(result.cases >= 1 && result.seconds > 0);
});

t.test("runMutant: a bug that does not fit the sources, an environment failure that names it", async (t) => {
  const stranger: Mutant = {
    name: "not-in-the-table",
    rule: "R1",
    class: "views",
    file: "a.ts",
    find: "a",
    replace: "b",
    what: "Nothing.",
  };
  await t.rejects(runMutant(stranger, 1, modules), { code: "environment", message: /not-in-the-table/ });
});

/** What a process with this bug planted, or none, answers. */
function probe(...names: readonly string[]): unknown {
  const { NODE_OPTIONS: _, ...env } = process.env;
  const args = [...(OWN_RUNTIME === "deno" ? ["run", "-A"] : []), join(PROJECT_ROOT, "test/simulator/mutants/mutants_probe.ts"), ...names];
  return JSON.parse(execFileSync(process.execPath, args, { cwd: PROJECT_ROOT, env, encoding: "utf8" }));
}

t.test(
  "PB3: applyMutant: the bug is in force where it is planted, what is not loaded yet is named, without it nothing differs",
  async (t) => {
    t.same(probe(), { before: [], after: [], quorum: [false, false, true] });
    t.same(probe("quorum-at-half"), { before: ["types/votes/validator_set.ts"], after: [], quorum: [false, true, true] });
    t.match(probe("votes-again"), { after: ["consensus/safety_rules.ts"], quorum: [false, false, true] });
  },
);

t.test("parseMutantOptions: without arguments all bugs, one at a time; each option is taken", async (t) => {
  t.same(optionsOf(), { mutants: MUTANTS, seconds: 120, jobs: 1, json: false });
  const some = optionsOf("--only", "votes-again", "--only", CANARY, "--seconds", "5", "--jobs=2", "--json");
  t.same(some, { mutants: [mutantOf("votes-again"), mutantOf(CANARY)], seconds: 5, jobs: 2, json: true });
  t.same(parseMutantOptions(["--help", "--seconds", "none"], MUTANTS), { type: "help" });
  t.same(parseMutantOptions(["--list"], MUTANTS), { type: "list" });
  t.match(mutantsUsage(MUTANTS).replace(/\s+/g, " "), /Exit codes: 0 all were found, 1 usage, 2 environment .*, 129 one survived/);
});

t.test("parseMutantOptions: the slices of --quick hold each bug that names its own case once", async (t) => {
  const names = (mutants) => mutants.map(({ name }) => name).sort();
  const slices = [1, 2, 3].map((nth) => optionsOf("--quick", "--slice", `${nth}/3`));
  t.same(names(slices.flatMap(({ mutants }) => mutants)), names(MUTANTS.filter(({ scenario, test }) => scenario ?? test)));
  for (const slice of ["0/3", "4/3", "3", "1/99999"]) t.throws(() => optionsOf("--slice", slice), /--slice takes K\/N/);
  const { name } = MUTANTS.find(({ scenario, test }) => !(scenario ?? test));
  t.throws(() => optionsOf("--quick", "--only", name), /names no scenario or test/);
});

t.test("parseMutantOptions: slices have equally many bugs, share control runs, and spread the bugs of one test", async (t) => {
  const slices = Array.from({ length: 40 }, (_, index) => optionsOf("--quick", "--slice", `${index + 1}/40`).mutants);
  const sizes = slices.map(({ length }) => length);
  t.ok(Math.max(...sizes) - Math.min(...sizes) <= 1, sizes.join(" "));
  const groupSizesOf = (mutants) =>
    [...Map.groupBy(mutants, ({ scenario, test }) => test ?? scenario).values()].map(({ length }) => length);
  const groups = slices.flatMap(groupSizesOf);
  const needed = groupSizesOf(slices.flat()).reduce((sum, size) => sum + Math.ceil(size / 6), 0);
  t.ok(groups.length < needed + slices.length, `${groups.length} control runs: one for 6 bugs, and one where a slice ends in a group`);
  t.ok(Math.max(...groups) <= 12, `a slice has ${Math.max(...groups)} bugs of one test or scenario`);
});

t.test("parseMutantOptions: every mistake is named with what is allowed", async (t) => {
  const cases: readonly (readonly [string, RegExp])[] = [
    ["--only quorum", /--only "quorum" names no planted bug; near it: .*quorum-at-half/],
    ["--only nothing-like-it", /--only "nothing-like-it" names no planted bug; --list shows all/],
    ["--seconds 0", /--seconds must be a whole number from 1 to 86400, not "0"/],
    ["--jobs many", /--jobs must be a whole number from 1 to 64, not "many"/],
    ["--jobs 65", /--jobs/],
    ["--fast", /--fast.*--help lists the options/],
    ["votes-again", /votes-again/],
  ];
  for (const [text, expected] of cases) {
    t.throws(() => parseMutantOptions(text.split(" "), MUTANTS), expected, text);
    t.throws(() => parseMutantOptions(text.split(" "), MUTANTS), CommandFailure, text);
  }
});

t.test("parseMutationEvent: events are read, other lines are not", async (t) => {
  const event = { type: "case", case: { index: 3, name: "seed 2", replay: ["scripts/simulate.ts", "--seed", "2"] } } as const;
  t.same(parseMutationEvent(JSON.stringify(event)), event);
  for (const line of ["", "hello", "{", '{"type":"other"}', "null", "[1]"]) t.equal(parseMutationEvent(line), undefined, line);
});

const found = (name: string, seconds: number): MutationResult => ({
  mutant: mutantOf(name),
  outcome: "killed",
  seconds,
  cases: 4,
  found: {
    case: { index: 3, name: "seed 2", replay: ["scripts/simulate.ts", "--seed", "2"] },
    finding: { invariant: "signedOnce", kind: "safety", detail: "Twice." },
  },
  unsound: [],
  stuckIn: undefined,
});

const lost = (name: string): MutationResult => ({ ...found(name, 9), outcome: "survived", found: undefined });

t.test("summaryOf: killed and survived are counted, the median is of those that were killed", async (t) => {
  const [one, two, three] = ["votes-again", "votes-after-timeout", "votes-without-body"] as const;
  t.same(summaryOf([found(one, 3), lost(two), found(three, 1)]), {
    type: "summary",
    mutants: 3,
    killed: 2,
    survived: [two],
    medianSecondsToKill: 2,
  });
  t.equal(summaryOf([found(one, 3), found(two, 1), found(three, 9)]).medianSecondsToKill, 3);
  t.match(summaryOf([lost(one)]), { killed: 0, medianSecondsToKill: null });
  t.equal(describeSummary(summaryOf([found(one, 1.234)])), "1 of 1 planted bugs found, after 1.23 s in the median");
  t.match(describeSummary(summaryOf([lost(one)])), /^0 of 1 planted bugs found; survived: votes-again$/);
});

t.test("eventOf and describeResult: a kill with its case and replay command, a survivor with what it would take", async (t) => {
  const killed = found("votes-again", 1.5);
  t.match(eventOf(killed), {
    type: "mutant",
    name: "votes-again",
    rule: "R2",
    outcome: "killed",
    seconds: 1.5,
    cases: 4,
    case: "seed 2",
    invariant: "signedOnce",
  });
  const seed = { index: 3, name: "seed 2", replay: ["scripts/simulate.ts", "--seed", "2"] };
  const replay = replayCommand(killed.mutant, seed);
  t.match(replay, /^SEALSTONE_MUTANT=votes-again .* scripts\/simulate\.ts --seed 2$/);
  const scripts = replay.match(/\S+\.ts/g) ?? [];
  t.equal(scripts.length, 2);
  for (const script of scripts) t.ok(existsSync(join(PROJECT_ROOT, script)), `${script} exists`);
  t.match(describeResult(killed), /^killed +R2 +votes-again +1\.5 s {2}seed 2: signedOnce$/);
  const survivor = lost("votes-after-timeout");
  t.match(eventOf(survivor), { outcome: "survived", invariant: undefined });
  t.match(describeResult(survivor), /survived.*4 cases\n.*given up\.\n +It takes: A proposal that arrives/);
  const strange = { ...survivor, stuckIn: "seed 9", unsound: ["seed 1"] };
  t.match(describeResult(strange), /seed 9 did not end/);
  t.match(describeResult(strange), /fail without the bug too: seed 1/);
  t.match(eventOf(strange), { stuckIn: "seed 9", unsound: ["seed 1"] });
});

t.test("PB3: readPlanted: a bug in a file that is not TypeScript shows in its text, and not on disk", async (t) => {
  const file = "LICENSE";
  const text = readPlanted(file);
  const find = text.slice(0, 200);
  const applied = applyMutant({ name: "sample", rule: "R1", class: "views", what: "A sample.", file, find, replace: "" });
  t.same(applied.notLoaded, [file]);
  t.equal(readPlanted(file), text.slice(200));
  t.same(applied.notLoaded, []);
  t.equal(readFileSync(join(PROJECT_ROOT, file), "utf8"), text);
});
