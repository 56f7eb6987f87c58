/** Sets in which certificates go only to some validators (R3), and in which a block of the DKG takes several steps (KG10). */

import { join } from "node:path";
import t from "tap";
import { readScenarioFile } from "../../chaos/scenario/read_file.ts";
import { planProcesses } from "../../testnet/scenarios/plan.ts";
import { missedFaults, readCorpusScenario, runScenario } from "../support/simulator.ts";

t.test("R3, KG10: sixteen validators pass every check while the odd ones broadcast each certificate, like release 0.5.0", async (t) => {
  const { scenario } = readCorpusScenario("sealed_sixteen");
  const isOld = (node: number): boolean => node % 2 === 1;
  const paused = new Set<number>();
  const sent = { old: 0, new: 0 };
  let silentCount = 0;
  const result = runScenario(scenario, {
    script({ hooks }) {
      hooks.intercept = (node, effect) => {
        if (effect.type === "setTimer" && effect.timer === "keygen") paused.add(node);
        if (effect.type === "broadcastCertificate" && isOld(node)) Object.assign(effect, { except: undefined });
        return effect.type === "sendCertificate" && isOld(node);
      };
      return (event) => {
        if (event.type === "sent" && event.kind === "certificate") sent[isOld(event.from) ? "old" : "new"]++;
        if (event.type === "keyLive" && event.isSharePublic) silentCount++;
      };
    },
  });
  t.same([result.violation, missedFaults(result)], [undefined, []]);
  t.equal(silentCount, 5, "those that were away find their shares in the reveals");
  t.equal(paused.size, 16);
  t.ok(sent.new < 0.75 * sent.old, JSON.stringify(sent));
});

t.test("validators_128.yaml: the file is read, and real processes refuse it", async (t) => {
  const read = readScenarioFile(join(import.meta.dirname, "../../chaos/scenario/large/validators_128.yaml"));
  t.match(read, { ok: true, scenario: { weights: { length: 128 }, members: { seats: 128 } } });
  t.ok(planProcesses(read.scenario, [], {}).obstacles.includes("validators: more than 64 exist only in the simulator"));
});
