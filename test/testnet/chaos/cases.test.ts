/** What the command line comes to: scenarios, process scenarios, and what is refused before anything starts. */

import t from "tap";
import { MODULES } from "../../../modules/index.ts";
import { PROJECT_ROOT } from "../../../node/command/runtimes.ts";
import { readCases } from "../../../testnet/chaos/cases.ts";
import { parseChaosOptions } from "../../../testnet/chaos/options.ts";
import { loadProcessScenarios } from "../../../testnet/chaos/process_scenarios/all.ts";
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
