/** Measured runs on one real validator whose verdict must not be OK. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { loadChoice, withChosen } from "../../chaos/modules/choice.ts";
import { operationsOf } from "../../chaos/modules/counterexample.ts";
import { readScenario } from "../../chaos/scenario/read.ts";
import { runScenario } from "../../simulator/run.ts";
import { shrinkOperations } from "../../simulator/shrink_operations.ts";
import { createFolder } from "../applications/folder.ts";
import { runTestnet } from "./run_testnet.ts";

t.setTimeout(400_000);

/** A purse whose `deposit` has this body. */
const sourceOf = (body: string): string => `import { defineApplication, rowsOf, t } from "sealstone/engine";
export const application = defineApplication({
  name: "purse",
  tables: { held: { key: { owner: t.account }, value: { amount: t.u128 } } },
  operations: { deposit: { amount: t.u8 } },
  execute: {
    deposit({ amount }, { sender: owner, bank, timeMs, tables: { held } }) {
      const credit = (units) => held.put({ owner }, { amount: (held.get({ owner })?.amount ?? 0n) + units });
      bank.take({ amount: 1n + BigInt(amount) });
      ${body};
      return "ok";
    },
  },
  liabilities: ({ tables }) => rowsOf(tables.held),
});`;

const BUGS = [
  ["creates money", "credit(2n + BigInt(amount))", "application", 129, /purse holds \d+ of asset \d, and its liabilities are/],
  // Only the drawn calls have such an early time.
  ["creates money only in drawn calls", "credit((timeMs < 1.71e12 ? 2n : 1n) + BigInt(amount))", "application", 129, /purse holds/],
  ["always throws", 'throw new Error("broken")', "application,operationsSucceed", 129, /purse.deposit threw Error: broken/],
  ["reads the environment", "credit(1n + BigInt(amount)); if (process.env.PURSE) credit(1n)", "determinism", 129, /fresh process/],
] as const;

for (const [what, body, name, exitCode, message] of BUGS) {
  t.test(`TV5: an application that ${what} violates ${name}`, async (t) => {
    const file = createFolder(t).write("purse.mts", sourceOf(body));
    const outcome = await runTestnet(["--validators", "1", "--duration", "1", "--application", file]);
    const violated = outcome.summary.verdict.checks.filter((check) => check.outcome === "violated").map((check) => check.name);
    t.same([outcome.exitCode, violated.toSorted()], [exitCode, name.split(",")], outcome.stderr);
    t.match(outcome.summary, { ok: false, failure: { message } });
  });
}

// The senders of the search are two hex digits, repeated, and only its blocks have such an early time.
const FINDERS = [
  ["audit", "owner.slice(0, 8) !== owner.slice(8, 16)", [], ["network", "run.json", "scenario.yaml"]],
  ["search", "timeMs < 1.71e12", ["--keep"], ["run.json", "scenario.yaml"]],
] as const;

for (const [finder, condition, flags, files] of FINDERS) {
  t.test(`TV5, DB2: what the ${finder} finds is kept as a scenario, which repeats it and shrinks to two deposits`, async (t) => {
    const folder = createFolder(t);
    const before = process.env.SEALSTONE_KEPT ?? "";
    process.env.SEALSTONE_KEPT = join(folder.path, "kept");
    t.teardown(() => void Object.assign(process.env, { SEALSTONE_KEPT: before }));
    const applicationFile = folder.write("purse.mts", sourceOf(`credit((${condition} && held.count > 0 ? 2n : 1n) + BigInt(amount))`));
    const data = flags.length === 0 ? [] : ["--data", join(folder.path, "data")];
    const outcome = await runTestnet(["--validators", "1", "--duration", "1", "--application", applicationFile, ...flags, ...data]);
    t.equal(outcome.exitCode, 129, outcome.stderr);
    const { directory } = outcome.events.find(({ type }) => type === "keptRun");
    t.same(readdirSync(directory).sort(), files);
    const file = join(directory, "scenario.yaml");
    t.match(outcome.stderr, `  shrink: npm run simulate -- --application ${applicationFile} --scenario ${file} --shrink\n`);
    const choice = await loadChoice([], { applicationFile });
    const { scenario } = readScenario(readFileSync(file, "utf8"), { format: "yaml", readText: () => undefined });
    const { violation, finalHeight } = runScenario(withChosen(scenario, choice), choice);
    t.match(violation, { invariant: "application", detail: /purse holds/ });
    t.equal(finalHeight, 0, "no cluster ran");
    t.same(operationsOf(violation.counterexample), operationsOf(scenario.modules.counterexample), "the kept operations repeat it");
    t.equal(operationsOf(shrinkOperations(violation, { ...choice, isTimeOver: () => false }).counterexample).length, 2);
  });
}

t.test("TV1: a run that ends before its first block is inconclusive, and claims no equal roots", async (t) => {
  const args = ["--duration", "1h", "--kill-one"];
  const { exitCode, summary, stderr } = await runTestnet(args, ({ type }, pid) => type === "start" && process.kill(pid, "SIGTERM"));
  t.equal(exitCode, 125, stderr);
  t.hasStrict(summary, { ok: false, blocks: 0, stateRootsEqual: null, verdict: { outcome: "inconclusive", faults: [{ count: 0 }] } });
  t.match(stderr, /^INCONCLUSIVE/m);
});
