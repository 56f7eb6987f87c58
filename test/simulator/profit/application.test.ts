/** `simulate --profit --application` as a process, on the manual's faulty bank and on a mended one. */

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import t from "tap";
import { WATCHDOG } from "../../../chaos/modules/watchdog.ts";
import { applicationTarget } from "../../../simulator/profit/application.ts";

const ROOT = path.join(import.meta.dirname, "../../..");
const page = readFileSync(path.join(ROOT, "docs/reference/applications.md"), "utf8");
const engine = pathToFileURL(path.join(ROOT, "scripts/entries/engine.ts")).href;
const bank = (/<!-- file: bank.ts -->\n```ts\n(.*?)```/s.exec(page)?.[1] ?? "").replace("sealstone/engine", engine);
const debit = "savings.put({ owner }, { amount: (savings.get({ owner })?.amount ?? 0n) - amount });";
const cwd = t.testdir({
  "bank.mts": bank,
  "mended.mts": bank.replace("bank.pay(", `${debit} bank.pay(`),
  "large.mts": bank.replace('=> chain.balanceOf("ada")', '=> 10n ** 24n + chain.balanceOf("ada")'),
  "endless.mts": bank.replace("bank.pay(", "for (;;); bank.pay("),
  "wrong.json": JSON.stringify({ goal: "score", revision: 1, steps: [{ as: "ada", operation: "save", input: { amount: "x" } }] }),
});

function simulate(line: string) {
  const args = [...("Deno" in globalThis ? ["run", "-A"] : []), path.join(ROOT, "scripts/simulate.ts"), "--profit", ...line.split(" ")];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: "utf8" });
  return { status, text: stdout + stderr };
}

t.test("X177: the search finds the second withdrawal, and its file replays on the faulty bank only", async (t) => {
  const found = simulate("--application bank.mts --seeds 20");
  t.match(found, { status: 129, text: /1\. (\w+) sends save .*\n.*\1 sends withdraw .*\n.*\1 sends withdraw / });
  const file = /--replay (\S+)/.exec(found.text)?.[1];
  t.match(simulate(`--application bank.mts --replay ${file}`), { status: 129, text: /score is violated: the score rises/ });
  t.match(simulate(`--application mended.mts --replay ${file}`), { status: 0, text: /score holds.*tooMuch/s });
});

t.test("X177: a score of 10^24 that rises by one unit is a violation", async (t) => {
  const target = await applicationTarget(path.join(cwd, "large.mts"));
  const steps = ["save", "withdraw", "withdraw"].map((operation) => ({ as: "ada", operation, input: { amount: "1" } }));
  t.match(target.evaluate("score", steps), { isViolation: true, summary: "the score rises by 1" });
  t.match(target.evaluate("score", steps.slice(0, 2)), { isViolation: false });
});

t.test("X177 DM13: a handler that never returns is a violation that names it", async (t) => {
  WATCHDOG.limits = { processorMs: 150, deadlinesMs: [1_000, 10_000, 100_000] };
  const target = await applicationTarget(path.join(cwd, "endless.mts"));
  const steps = ["save", "withdraw"].map((operation) => ({ as: "ada", operation, input: { amount: "1" } }));
  t.throws(() => target.evaluate("score", steps), { code: "safety", message: /the operation bank\.withdraw did not return/ });
});

t.test("X177: a wrong step is named", async (t) => {
  t.match(simulate("--application bank.mts --replay wrong.json"), { status: 1, text: /wrong.json, step 1: amount: / });
});
