/** Seeds and files with remote signers. The gate runs a batch of the seeds. */

import t from "tap";
import { scenarioMistakes } from "../../../chaos/scenario/check.ts";
import { expandEpochSeed, expandSeed } from "../../../chaos/scenario/expand.ts";
import { expandLeaseSeed } from "../../../chaos/scenario/expand_leases.ts";
import { expandLossSeed } from "../../../chaos/scenario/expand_loss.ts";
import { seedWithSigners } from "../../../chaos/scenario/expand_signers.ts";
import { readValue } from "../../../chaos/scenario/read.ts";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { SIGNER_FAULTS } from "../../../chaos/scenario/signer_plan.ts";
import { writeScenario } from "../../../chaos/scenario/write.ts";
import { parseSimulateOptions } from "../../../simulator/options.ts";

const SCENARIOS = Array.from({ length: 40 }, (_, index) => seedWithSigners((index % 2 === 0 ? expandSeed : expandEpochSeed)(index + 1)));
const LEASE_SCENARIOS = Array.from({ length: 200 }, (_, index) => expandLeaseSeed(index + 1));

t.test("SC12: seeds with signers: every seed can pass, and together they draw each fault", async (t) => {
  const all = [...SCENARIOS, expandLossSeed(2), ...LEASE_SCENARIOS];
  t.same(all.flatMap(scenarioMistakes), []);
  const drawn = new Set(all.flatMap(({ signers }) => signers?.faults.map(({ type }) => type) ?? []));
  t.same([...drawn].sort(), [...SIGNER_FAULTS].sort());
});

t.test("writeScenario: a scenario with signers is read back as it was", async (t) => {
  for (const scenario of [...SCENARIOS.slice(0, 8), expandLossSeed(18), ...LEASE_SCENARIOS.slice(0, 8)]) {
    const read = readValue(writeScenario(scenario), "yaml");
    t.same(parseScenario(read.ok ? read.value : undefined), { ok: true, scenario }, scenario.name);
  }
});

t.test("SIM10: parseScenario: signers that cannot be, are named", async (t) => {
  const kill = { type: "kill", validator: 0, at: "1s" };
  const lose = { ...kill, type: "lose" };
  const rows = [
    [{ signers: { validators: [0], faults: [{ ...lose, for: "1s" }] } }, "signers.faults[0].for", /never returns/],
    [{ signers: { validators: [0], faults: [lose, lose] } }, "signers.faults[1].validator", /keep its other one/],
    [{ signers: { validators: [0] }, faults: [{ ...kill, for: "forever" }] }, "faults[0].for", /a validator that has none/],
    [{ signers: { validators: [4] } }, "signers.validators[0]", /from 0 to 3/],
    [{ signers: { validators: [1, 1] } }, "signers.validators", /each validator once/],
    [{ signers: { validators: [1] }, byzantine: [{ validator: 1, strategy: "silentLeader" }] }, "signers.validators", /no Byzantine/],
    [{ signers: { validators: [1], faults: [kill] } }, "signers.faults[0].validator", /one of signers.validators/],
    [{ signers: { validators: [0], faults: [{ ...kill, at: "6s" }] } }, "signers.faults[0].at", /within the fault phase/],
    [{ signers: { validators: [0], expectLease: true }, members: { seats: 4, changes: [] } }, "signers.expectLease", /fixed set/],
    [{ signers: { validators: [0] }, expect: "stall" }, "signers", /expect: pass/],
  ] as const;
  for (const [file, path, message] of rows)
    t.match(parseScenario({ version: 1, ...file }), { ok: false, mistakes: [{ path, message }] }, path);
});

t.test("--signers: it goes with seeds, and not with a file", async (t) => {
  t.match(parseSimulateOptions(["--signers", "--epochs"]), { options: { signers: true, epochs: true } });
  t.throws(() => parseSimulateOptions(["--signers", "--scenario", "calm"]), /does not go with --scenario/);
  t.throws(() => parseSimulateOptions(["--leases", "--signers"]), /--leases chooses its own runs/);
});
