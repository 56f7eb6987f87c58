/** What the command line comes to: scenarios, process scenarios, and what is refused before anything starts. */

import { join } from "node:path";
import t from "tap";
import { readCases } from "../../../cli/chaos/cases.ts";
import { parseChaosOptions } from "../../../cli/chaos/options.ts";
import { PROJECT_ROOT } from "../../../command/runtimes.ts";
import { MODULES } from "../../../modules/index.ts";
import { loadProcessScenarios } from "../../../testnet/scenarios/process_scenarios/all.ts";
import { hasOwnLoad, loadedBy } from "../../../testnet/scenarios/process_scenarios/loading.ts";
import { planProcessScenario } from "../../../testnet/scenarios/process_scenarios/plan.ts";
import { listLibrary, modules } from "../../support/simulator.ts";

const processScenarios = await loadProcessScenarios(MODULES);

function casesOf(...args: readonly string[]) {
  const parsed = parseChaosOptions(args, "node");
  if (parsed.type !== "run") throw new Error("these run something");
  return readCases({ ...parsed.options, modules, chosen: [] }, processScenarios);
}

t.test("readCases: scenarios and process scenarios, each with the command that runs it again", async (t) => {
  const cases = casesOf("--scenario", "halves", "--scenario", "release_upgrade", "--from", PROJECT_ROOT, "--seed", "3");
  t.match(cases, [
    { type: "scenario", scenario: { seed: 3 } },
    { type: "story", checkout: /./ },
  ]);
  t.match(cases[0]?.replayCommand, /^npm run chaos -- --scenario halves( --runtime node)? --seed 3$/);
  t.match(cases[1]?.replayCommand, /--scenario release_upgrade --from /);
  t.match(casesOf("--scenario", "one_key_twice", "--scenario", "release_upgrade", "--from", PROJECT_ROOT, "--seed", "3")[0], {
    checkout: undefined,
    replayCommand: /one_key_twice( --runtime node)? --seed 3$/,
  });
  const mixing = processScenarios.find(({ mixesRuntimes }) => mixesRuntimes)?.name ?? "";
  t.match(casesOf("--scenario", mixing, "--runtime", "node"), [
    { scripted: { mixesRuntimes: undefined }, replayCommand: /--runtime node/ },
  ]);
  t.match(casesOf("--soak", "--minutes", "1", "--seed", "5"), [
    { name: "soak, seed 5", replayCommand: /--soak --minutes 1m --validators 4.* --seed 5$/ },
  ]);
  const [{ replayCommand, scenario }] = casesOf("--soak", "--minutes", "2", "--seed", "5");
  const words = replayCommand.slice(replayCommand.indexOf("--soak --minutes 2m")).split(" ");
  t.same(casesOf(...words)[0].scenario, scenario, "a soak's replay command gives the same soak");
});

t.test("CF11, CF14: the consistency workload and --history are used or refused", async (t) => {
  const refused = {
    "--scenario halves --history h.edn": /--history goes with one scenario/,
    "--scenario consistency --scenario consistency --history h.edn": /--history goes with one scenario/,
    "--scenario consistency --driver simulated": /workload.consistency: needs chaos on real processes/,
  };
  for (const [line, message] of Object.entries(refused)) t.throws(() => casesOf(...line.split(" ")), message);
  const directory = t.testdir({ "null.yaml": "{ version: 1, application: 'null', workload: { consistency: {} } }" });
  t.throws(() => casesOf("--scenario", join(directory, "null.yaml")), /workload.consistency: needs the ledger/);
  t.match(casesOf("--soak", "--minutes", "1", "--scenario", "consistency", "--history", "h.edn"), [{ plan: { ok: true } }]);
});

t.test("TN10, TV9: every scripted scenario loads --application and --module, or is refused", async (t) => {
  const outcomesOf = (options: { readonly applicationFile?: string; readonly moduleName?: string }) =>
    Object.groupBy(processScenarios, (scripted) => {
      const choice = { ...options, modules, chosen: ["namespaces"] };
      if (!hasOwnLoad(scripted)) return planProcessScenario(scripted, choice).scenario.modules === undefined ? "dropped" : "loaded";
      try {
        return Object.values(loadedBy(scripted, choice)).includes(Object.values(options)[0]) ? "loaded" : "dropped";
      } catch (error) {
        return /does not go with/.test((error as Error).message) ? "refused" : "dropped";
      }
    });
  const refusedOf = (outcomes: ReturnType<typeof outcomesOf>) => [outcomes.dropped, outcomes.refused?.map(({ name }) => name).sort()];
  t.same(refusedOf(outcomesOf({ applicationFile: join(PROJECT_ROOT, "names.ts") })), [undefined, ["custody_witnesses", "release_upgrade"]]);
  const withModule = ["bad_blob", "custody_witnesses", "poisoned_forecast", "release_upgrade", "withhold"];
  t.same(refusedOf(outcomesOf({ moduleName: "namespaces" })), [undefined, withModule]);
  t.throws(() => casesOf("--scenario", "halves", "--scenario", "custody_witnesses", "--module", "namespaces"), { code: "usage" });
});

t.test("readCases: mistakes, each with what to do", async (t) => {
  const refused: readonly (readonly [readonly string[], RegExp])[] = [
    [["--scenario", "release_upgrade"], /needs a checkout of the older release.*--from DIR/],
    [["--scenario", "release_upgrade", "--from", "/nowhere"], /is no checkout of this project/],
    [["--scenario", "halves", "--from", PROJECT_ROOT], /--from goes with release_upgrade/],
    [["--scenario", "one_key_twice", "--driver", "simulated"], /is about real processes/],
    [["--scenario", "nobody_knows"], /there is no scenario of that name/],
    [["--soak", "--from", PROJECT_ROOT], /--from goes with release_upgrade/],
    [["--soak", "--scenario", "one_key_twice"], /is a script, which a soak cannot repeat/],
    [["--soak", "--scenario", "halves", "--scenario", "lossy_wide_area"], /need different clusters/],
  ];
  for (const [args, message] of refused) t.throws(() => casesOf(...args), { code: "usage", message });
});

t.test("STORIES: names of their own, and a sentence each", async (t) => {
  const names = [...listLibrary(), ...processScenarios].map(({ name }) => name);
  t.equal(new Set(names).size, names.length);
  for (const { purpose } of processScenarios) t.match(purpose, /^[A-Z].{20,}\.$/);
});
