/** What `simulate --combined` counts, and what an observer of its seeds gets. */

import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../../command/runtimes.ts";
import { GATE_ENVIRONMENT } from "../../../scripts/gate/environment.ts";
import { runProcess } from "../../../scripts/gate/processes.ts";
import { observeCombinedSeed } from "../../../simulator/combined/observe.ts";
import { modules } from "../../support/simulator.ts";

t.setTimeout(300_000);

t.test("CM5: --every-operation prints a count by operation, and fails for those that a seed lacks", async (t) => {
  const args = scriptArgs(OWN_RUNTIME, "scripts/simulate.ts", ["--combined", "--no-consensus", "--every-operation", "--seed", "2"]);
  const plan = { command: process.execPath, args, cwd: PROJECT_ROOT, env: GATE_ENVIRONMENT, deadlineMs: 240_000 };
  const { exitCode, stdout } = await runProcess(plan);
  t.equal(exitCode, 128);
  t.match(stdout, /^1 passed, 0 failed/m);
  t.match(stdout, /^ {2}builders\.builderWithdraw +ok 1$/m);
  t.match(stdout, /^ {2}hidden\.deal +never ran$/m);
  t.match(stdout, /^\d+ of \d+ operations never succeeded: .*hidden\.deal/m);
});

t.test("observeCombinedSeed: each operation comes with the ledger from before its block, at the revision that was asked for", async (t) => {
  const seen = [];
  const { verdict } = observeCombinedSeed({
    modules,
    seed: 2,
    revision: 0,
    onBlock({ ledger, copyLedger, block, result, operations }) {
      const found = operations.find(({ name }) => name === "members.bond");
      if (found === undefined) return;
      const isReplayed = copyLedger().execute(block).stateRoot === result.stateRoot;
      seen.push([
        found.result,
        found.sender === found.transaction.sender,
        block.height - ledger.height,
        ledger.modules.revision,
        isReplayed,
      ]);
    },
  });
  t.equal(verdict, "pass");
  t.same(seen, [["ok", true, 1, 0, true]]);
});
