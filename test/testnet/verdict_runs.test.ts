/** Measured runs on one real validator whose verdict must not be OK. */

import process from "node:process";
import t from "tap";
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

t.test("TV1: a run that ends before its first block is inconclusive, and claims no equal roots", async (t) => {
  const args = ["--duration", "1h", "--kill-one"];
  const { exitCode, summary, stderr } = await runTestnet(args, ({ type }, pid) => type === "start" && process.kill(pid, "SIGTERM"));
  t.equal(exitCode, 125, stderr);
  t.hasStrict(summary, { ok: false, blocks: 0, stateRootsEqual: null, verdict: { outcome: "inconclusive", faults: [{ count: 0 }] } });
  t.match(stderr, /^INCONCLUSIVE/m);
});
