/** The simulator, its search and its shrinker serve an application with a database like any other. */

import t from "tap";
import { loadChoice, withChosen } from "../../chaos/modules/choice.ts";
import { operationsOf } from "../../chaos/modules/counterexample.ts";
import { runProbe } from "../../chaos/modules/probe.ts";
import { createTally } from "../../chaos/modules/tally.ts";
import { readScenario } from "../../chaos/scenario/read.ts";
import { runScenario } from "../../simulator/run.ts";
import { shrinkOperations } from "../../simulator/shrink_operations.ts";
import { MODULES } from "../support/modules.ts";
import { writeWallet } from "./wallet.ts";

t.setTimeout(600_000);

const CALM = "version: 1\nphases: { faultsMs: 1s }";
/** One validator restarts, and another is away for so long that it returns by state sync. */
const RESTARTS = `version: 1
seed: 3
protocol: { commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
workload: { clients: 1, perSecond: 2 }
faults:
  - { type: kill, validator: 1, at: 300ms, for: 300ms }
  - { type: kill, validator: 2, at: 1.2s, for: 5s }
phases: { faultsMs: 7s }
expectStateSync: [2]`;

async function load(t, yaml, source) {
  const choice = await loadChoice(MODULES, { applicationFile: writeWallet(t, source) });
  const read = readScenario(yaml, { format: "yaml", readText: () => undefined });
  if (!read.ok) throw new Error(JSON.stringify(read.mistakes));
  return { choice, scenario: withChosen(read.scenario, choice) };
}

t.test("an invariant in SQL finds a transfer to oneself that creates money, and the shrinker leaves two operations", async (t) => {
  const { choice, scenario } = await load(t, CALM, { isFaulty: true });
  const { violation } = runScenario(scenario, choice);
  t.match(violation, { invariant: "application", detail: /wallet\.conserved does not hold/ });
  const operations = operationsOf(shrinkOperations(violation, { ...choice, isTimeOver: () => false }).counterexample);
  t.match(operations, { length: 2, 0: { operation: "grant" }, 1: { operation: "send", input: { to: operations[0].sender, amount: 1 } } });
});

t.test("QL1, QL9: the ledger and its model agree through a restart, an upgrade and state sync; inputs come from SQL rows", async (t) => {
  const script = "ALTER TABLE held ADD since TEXT; CREATE INDEX by_owner ON grants (owner)";
  const { choice, scenario } = await load(t, RESTARTS, { script });
  const tally = createTally();
  t.equal(runScenario(scenario, { modules: choice.modules, tally }).violation, undefined);
  const { results } = tally.summary();
  t.ok(results["(version 1) wallet.grant"].ok > 0);
  t.ok(results["wallet.annotate"].ok > 0, "it needs an id that only a row has");
  t.ok(results["wallet.send"].tooLittle > 0);
});

t.test("QL10: a migration that loses rows is a violation", async (t) => {
  const { choice, scenario } = await load(t, CALM, { script: "DELETE FROM grants WHERE amount = 0" });
  t.match(runProbe(scenario, choice.modules).violation, { detail: /script of version 2: it deletes rows of grants/ });
});

t.test("a workload and a property read the database, before and after a block", async (t) => {
  const more = `const noted = ({ db }) => db.get("SELECT count(*) AS n FROM grants WHERE length(note) = 4321").n;
    export const chaos = defineChaos(application, {
      workload: ({ db }) => db.all("SELECT owner AS sender, grant_id AS grantId FROM grants LIMIT 1")
        .map(({ sender, grantId }) => ({ sender, operation: "annotate", input: { grantId, size: 4321 } })),
      properties: { unnoted: ({ before, after }) => noted(after) === 0 || \`from \${noted(before)} to \${noted(after)}\` },
    });`;
  const { choice, scenario } = await load(t, CALM, { more });
  t.match(runProbe(scenario, choice.modules).violation, { detail: /wallet\.unnoted does not hold: from 0 to 1/ });
});
