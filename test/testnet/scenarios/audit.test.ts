/** The verdict on what validators record in their files. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import t from "tap";
import { createSealedTruths } from "../../../chaos/workload/sealed_truths.ts";
import { createAudit } from "../../../testnet/scenarios/audit.ts";
import { listTraceFiles } from "../../../testnet/trace/trace_files.ts";
import { eventToText } from "../../../testnet/trace/trace_text.ts";
import { createFixture, findScenario, modules } from "../../support/simulator.ts";

t.test("createAudit: much has piled up, it is checked during the run, a slice at a time", async (t) => {
  const found = findScenario("halves");
  if (!found.ok) throw new Error("halves is a scenario");
  const { scenario } = found;
  const { genesis } = createFixture(scenario, "fast");
  const directory = t.testdir();
  const line = `${eventToText({ type: "snapshot", atUs: genesis.timeMs * 1_000, validator: 0, height: 1 })}\n`;
  for (let number = 1; number <= 6; number++) writeFileSync(`${directory}/1.${number}`, line.repeat(20_000));
  const audit = await createAudit({ modules, genesis, scenario, directories: [directory], truths: createSealedTruths() });
  let slices = 0;
  for (; listTraceFiles(directory).length > 1; slices++) audit.catchUp();
  t.ok(slices > 1, "faults are due in between");
  t.match(audit.conclude(Number.POSITIVE_INFINITY), { facts: 120_000, findings: { length: 0 } });
});

t.test("createAudit: a run of which validators recorded more than anybody read has not passed", async (t) => {
  const found = findScenario("halves");
  if (!found.ok) throw new Error("halves is a scenario");
  const { scenario } = found;
  const { genesis } = createFixture(scenario, "fast");
  const directory = t.testdir();
  const directories = scenario.weights.map((_, validator) => `${directory}/${validator}`);
  for (const each of directories) mkdirSync(each);
  const conclude = async () => {
    const audit = await createAudit({ modules, genesis, scenario, directories, truths: createSealedTruths() });
    return audit.conclude(Number.POSITIVE_INFINITY);
  };
  t.same((await conclude()).findings, []);
  writeFileSync(`${directories[2]}/full`, "");
  const { checks } = await conclude();
  t.match(checks.at(-1), { name: "allJudged", outcome: "unchecked", isRequired: true, detail: /more than could be read/ });
  t.match(
    checks.find(({ name }) => name === "outcomes"),
    { outcome: "unchecked", detail: /only a part/ },
  );
});

t.test("CF18: a violation is reported while the run goes on, and its trace has the clients' events and the faults", async (t) => {
  const { scenario } = findScenario("halves");
  const { genesis } = createFixture(scenario, "fast");
  const directory = t.testdir();
  const [own, toldDirectory] = [`${directory}/v0`, `${directory}/clients`];
  mkdirSync(own);
  const atUs = (genesis.timeMs + 5_000) * 1_000;
  writeFileSync(`${own}/1.1`, `${eventToText({ type: "diverged", atUs, validator: 0, height: 1, ours: "aa", certified: "bb" })}\n`);
  const found = [];
  const onFinding = (finding) => found.push(finding);
  const audit = await createAudit({
    modules,
    genesis,
    scenario,
    directories: [own],
    toldDirectory,
    truths: createSealedTruths(),
    onFinding,
  });
  t.teardown(audit.close);
  audit.tell({ type: "submitted", atUs: atUs - 1, validator: 0, client: 7, bytes: Uint8Array.of(1), hash: undefined });
  for (let slice = 0; slice < 3; slice++) audit.catchUp();
  t.match(found, [{ invariant: "stateRoots", timeMs: genesis.timeMs + 5_000 }]);
  for (const each of [own, toldDirectory]) t.equal(readFileSync(`${each}/violations`, "utf8"), "1.1\n");

  const partition = { index: 0, fault: scenario.faults[0] };
  audit.reportFault(partition, "begin");
  // The kernel's tools may take seconds to cut a link.
  await setTimeout(1_100);
  audit.conclude(Number.POSITIVE_INFINITY);
  t.match(readFileSync(`${toldDirectory}/1.1`, "utf8"), /^{"type":"submitted".*"client":7.*\n$/, "the partition does not count yet");
  audit.reportFault(partition, "injected");
  await setTimeout(1_100);
  audit.conclude(Number.POSITIVE_INFINITY);
  t.match(readFileSync(`${toldDirectory}/1.1`, "utf8"), /{"type":"fault".*"edge":"begin"/);
});
