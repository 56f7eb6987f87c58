/** The corpus scenarios with remote signers. Their checkers are those of chaos/checks/signers.ts and takeover.ts. */

import t from "tap";
import { listCorpus, missedFaults, readCorpusScenario, runScenario } from "../../support/simulator.ts";

for (const name of listCorpus().filter((each) => each.startsWith("signer_"))) {
  t.test(`SIM10, RS2, RS3, RS8, RS10, RS11, RS13, RS14: ${name}: all invariants hold, and its faults strike`, async (t) => {
    const { scenario } = readCorpusScenario(name);
    const seen: string[] = [];
    const result = runScenario(scenario, { observers: [(event) => event.type === "signer" && seen.push(event.what.type)] });
    const faults = scenario.signers.faults.map(({ type }) => type);
    t.same([result.violation, missedFaults(result)], [undefined, []]);
    t.equal(seen.filter((type) => type === "fault").length, faults.length);
    t.equal(seen.filter((type) => type === "died").length, faults.filter((type) => /signer/i.test(type)).length);
  });
}
