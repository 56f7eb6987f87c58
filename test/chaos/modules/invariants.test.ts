/** An application's own invariants, in the probe before a run and in the auditor, which chaos runs share. */

import t from "tap";
import { loadChoice, withChosen } from "../../../chaos/modules/choice.ts";
import { scenario } from "../../../chaos/scenario/build.ts";
import { runScenario } from "../../../simulator/run.ts";
import { MODULES } from "../../support/modules.ts";
import { writeApplication } from "./applications.ts";

async function runWith(applicationFile) {
  const choice = await loadChoice(MODULES, { applicationFile });
  return runScenario(withChosen(scenario("calm", { phases: { faultsMs: 1_000 } }).build(), choice), choice);
}

t.test("MK51: a broken invariant and unpaid liabilities are found before the cluster runs", async (t) => {
  const cases = [
    ["invariants: { isSmall: ({ tables }) => tables.entries.count < 3 }", /^At height \d+, the invariant notes\.isSmall does not hold/],
    ["liabilities: ({ tables }) => [{ amount: BigInt(tables.entries.count) }]", /notes holds 0 of asset 1, and its liabilities are \d/],
  ];
  for (const [more, detail] of cases) {
    const { violation, finalHeight } = await runWith(writeApplication(t, { more }));
    t.match(violation, { invariant: "application", kind: "safety", detail });
    t.equal(finalHeight, 0);
  }
});

t.test("MK51: an invariant that only the cluster's blocks break is found by the auditor", async (t) => {
  // The senders of the probe are two hex digits, repeated.
  const top = "const isProbe = ({ value: { owner } }) => owner.slice(0, 8) === owner.slice(8, 16);";
  const more = "invariants: { knowsOwners: ({ tables }) => tables.entries.list({ limit: 5 }).entries.every(isProbe) || 'a stranger' }";
  const { violation, finalHeight } = await runWith(writeApplication(t, { top, more }));
  t.match(violation, {
    invariant: "application",
    detail: /notes\.knowsOwners does not hold: a stranger\n.+ that block:\n +\w{8}… sends notes\.claim /,
  });
  t.ok(finalHeight > 0, "the cluster ran");
});

t.test("MK51: the example auction keeps its liabilities and its invariant", async (t) => {
  const { violation } = await runWith(new URL("../../../examples/auction.ts", import.meta.url).pathname);
  t.equal(violation, undefined);
});
