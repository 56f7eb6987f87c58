/** The operations of a violation are shrunk, and the scenario file that holds them repeats it. */

import { readFileSync, writeFileSync } from "node:fs";
import t, { type Test } from "tap";
import { loadChoice, withChosen } from "../../../chaos/modules/choice.ts";
import { operationsOf } from "../../../chaos/modules/counterexample.ts";
import { findChoiceError } from "../../../chaos/modules/declared.ts";
import { scenario } from "../../../chaos/scenario/build.ts";
import { readScenario } from "../../../chaos/scenario/read.ts";
import { writeScenario } from "../../../chaos/scenario/write.ts";
import { blocksOf } from "../../../scripts/docs/blocks.ts";
import { runScenario } from "../../../simulator/run.ts";
import { shrinkOperations } from "../../../simulator/shrink_operations.ts";
import { writeApplication } from "./applications.ts";

t.setTimeout(600_000);

const WALLET = blocksOf("docs/build/workloads.md").find(({ text }) => text.includes('name: "wallet"'))?.text ?? "";

/** The manual's wallet, which creates money on a transfer to oneself. */
function writeWallet(t: Test, change = (text: string): string => text): string {
  const file = writeApplication(t, {});
  const engine = /from (".*")/.exec(readFileSync(file, "utf8"))?.[1] ?? "";
  writeFileSync(file, change(WALLET.replace('"sealstone/engine"', engine)));
  return file;
}

async function shrunkOf(applicationFile: string, seed = 1) {
  const choice = await loadChoice([], { applicationFile });
  const failing = withChosen(scenario("calm", { seed, phases: { faultsMs: 8_000 } }).build(), choice);
  const { violation, finalHeight } = runScenario(failing, choice);
  const shrunk = violation && shrinkOperations(violation, { ...choice, isTimeOver: () => false });
  const operations = shrunk === undefined ? [] : operationsOf(shrunk.counterexample);
  return { choice, violation, finalHeight, shrunk, operations };
}

function readBack(written: string) {
  const read = readScenario(written, { format: "yaml", readText: () => undefined });
  if (!read.ok) throw new Error(JSON.stringify(read.mistakes));
  return read.scenario;
}

t.test("DB1, DB2: a transfer to oneself that creates money comes out as two operations, whatever the seed", async (t) => {
  const file = writeWallet(t);
  for (let seed = 1; seed <= 3; seed++) {
    const { violation, operations } = await shrunkOf(file, seed);
    t.match(violation?.detail, /succeeded in that block:[\s\S]* (\w{8}…) sends wallet\.send \{ amount: \d+n, to: '\1' \}/);
    const sender = operations[0]?.sender;
    t.same(operations, [
      { sender, operation: "deposit", input: { amount: "1" } },
      { sender, operation: "send", input: { to: sender, amount: "1" } },
    ]);
  }
});

t.test("DB2: what only the cluster's blocks reach is shrunk too, and the written scenario repeats it", async (t) => {
  // These are the cluster's senders in seed 1. The search before it cannot learn them from a pattern.
  const guard = 'if (!/^(0385cfe3|282c1611|4520c6c2|f1ac0a95)/.test(sender)) return "ok";';
  const { choice, finalHeight, shrunk, operations } = await shrunkOf(writeWallet(t, (text) => text.replace("const mine", `${guard} $&`)));
  t.ok(finalHeight > 0, "the cluster ran");
  t.match(operations, { length: 2, 0: { operation: "deposit" }, 1: { operation: "send" } });
  const again = runScenario(readBack(writeScenario(shrunk?.scenario)), choice);
  t.match(again, { finalHeight: 0, violation: { invariant: "application", detail: /holds 1 of asset 1, and its liabilities are 2/ } });
});

t.test("DB2: a declared invariant that needs only time comes out as empty blocks", async (t) => {
  const more = "invariants: { isYoung: ({ height }) => height < 3 }";
  const { shrunk } = await shrunkOf(writeApplication(t, { more }));
  t.match(shrunk?.lines, { length: 2, 0: "empty blocks up to height 3", 1: /isYoung/ });
});

t.test("DB2: a variable that is set once needs two operations, since each candidate runs in a fresh process", async (t) => {
  const { operations } = await shrunkOf(writeApplication(t, { top: "let first;", claim: "first ??= sender; note = first;" }));
  t.match(operations, { length: 2, 0: { operation: "claim" }, 1: { operation: "claim" } });
  t.not(operations[0]?.sender, operations[1]?.sender);
});

t.test("DB1: a counterexample that the application cannot run is refused, with the place", async (t) => {
  const { modules } = await loadChoice([], { applicationFile: writeWallet(t) });
  const sent = { sender: "a".repeat(64), operation: "deposit", input: { amount: "1" } };
  const cases = [
    ["purse", sent, /no such version of an application "purse"/],
    ["wallet", { ...sent, operation: "toString" }, /blocks\[0\]\.operations\[0\]\.operation: must be one of deposit, send/],
    ["wallet", { ...sent, input: {} }, /operations\[0\]\.input: .*amount/],
    ["wallet", { ...sent, sender: "e".repeat(64) }, /is reserved/],
  ] as const;
  for (const [name, operation, error] of cases) {
    const counterexample = { name, blocks: [{ timeMs: 1, operations: [operation] }] };
    t.match(findChoiceError(readBack(JSON.stringify({ version: 1, modules: { counterexample } })), modules), error);
  }
});
