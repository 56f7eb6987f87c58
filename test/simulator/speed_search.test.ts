/** The search for slow schedules: its climb on a made-up landscape, its seeds, its table and its options. */

import t from "tap";
import { parse } from "yaml";
import { STRATEGIES } from "../../chaos/scenario/manifest.ts";
import { parseScenario } from "../../chaos/scenario/schema.ts";
import { writeScenario } from "../../chaos/scenario/write.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import { DEFAULT_PARAMETERS } from "../../node/config/genesis_file.ts";
import { HEIGHT_DISTANCES, replicaConfig } from "../../node/limits.ts";
import { parseSimulateOptions } from "../../simulator/options.ts";
import { expandAttackSeed, varyAttack } from "../../simulator/speed/attacks.ts";
import { searchAttacks } from "../../simulator/speed/search.ts";
import { NODE_TIMEOUTS, scenarioOfSetup } from "../../simulator/speed/setup.ts";
import { measureStrategies, renderStrategyTable, strategyCases } from "../../simulator/speed/strategy_table.ts";

const START = scenarioOfSetup({ seed: 1, validators: 7, finality: "fast", hasSealing: true, hasBuilders: true });
const rulesOf = ({ byzantine }) => byzantine.flatMap(({ schedule = [] }) => schedule);
const search = (run, seed = 1) => searchAttacks(START, { seed, run, spentShare: (runs) => runs / 400 });

t.test("UA4: the chains have a node's default timeouts", async (t) => {
  const local = { pacing: { delayMs: 0 }, unproven: { delayMs: 0 }, distances: HEIGHT_DISTANCES, distance: { roundTripMs: 0 } };
  t.match(replicaConfig(DEFAULT_PARAMETERS, {}, local).consensus, NODE_TIMEOUTS);
});

t.test("UA4, UA6: drawn and varied attacks stay below a third, and their files read back", async (t) => {
  const stream = createStream(1, "test");
  for (let seed = 1; seed <= 40; seed++) {
    let scenario = expandAttackSeed(seed, seed % 2 === 0 ? "fast" : "standard");
    t.ok(scenario.byzantine.length > 0 && scenario.expectSpeed, `seed ${seed} has an attack`);
    for (let step = 0; step < seed; step++) scenario = varyAttack(scenario, stream);
    t.ok(3 * new Set(scenario.byzantine.map(({ validator }) => validator)).size < scenario.weights.length);
    t.same(parseScenario(parse(writeScenario(scenario))), { ok: true, scenario });
  }
});

t.test("UA7: the search climbs beyond what it can draw, simplifies the result, and repeats by its seed", async (t) => {
  // No rule is drawn with more than 4Δ.
  const longest = (scenario) => Math.max(0, ...rulesOf(scenario).map(({ action, deltas = 0 }) => (action === "delay" ? deltas : 0)));
  const run = (scenario) => ({ speed: { severity: longest(scenario) } });
  const { worst, runs } = search(run);
  t.ok(worst.severity > 4, `severity ${worst.severity}`);
  t.ok(runs <= 400);
  t.equal(worst.scenario.byzantine.length, 1);
  t.same(
    rulesOf(worst.scenario).map(({ kinds, peers, as, views }) => kinds ?? peers ?? as ?? views),
    [undefined],
  );
  t.same(search(run).worst.scenario, worst.scenario);
  t.notSame(search(run, 2).worst.scenario, worst.scenario);
});

t.test("UA7: a violation of another invariant ends the climb, and survives the simplification", async (t) => {
  const isForking = (scenario) => rulesOf(scenario).some(({ action }) => action === "flood");
  const { worst, runs } = search((scenario) =>
    isForking(scenario) ? { violation: { invariant: "agreement" } } : { speed: { severity: 9 } },
  );
  t.match([worst.result.violation, rulesOf(worst.scenario)], [{ invariant: "agreement" }, [{ action: "flood" }]]);
  t.ok(runs < 80, `${runs} runs`);
});

t.test("UA8: every strategy has a case, and a row shows the worst of each ratio", async (t) => {
  const cases = strategyCases({ seed: 1, validators: 4 });
  t.same(
    STRATEGIES.filter((name) => !cases.some(({ strategy }) => strategy === name)),
    ["scheduled"],
  );
  const some = cases.filter(({ strategy }) => strategy === "amnesia" || strategy === "syncLies");
  const rows = measureStrategies(some, ({ strategy, scenario }, observe) => {
    if (strategy === "amnesia") observe({ type: "byzantineAct" });
    const [blocks, median] = scenario.finality === "fast" ? [0.4, 1] : [0.9, 2];
    const isSlow = strategy === "amnesia" && blocks < 0.5;
    return { speed: { ratios: { blocks, transactions: 1, median, admitted: 1 } }, violation: isSlow ? { invariant: "speed" } : undefined };
  });
  const lines = renderStrategyTable(rows).split("\n").slice(2);
  t.same(lines.slice(0, 2), ["| validator | `amnesia` (violates speed) | 0.40 | 1.00 | 2.00 | 1.00 |", ""]);
  t.match(lines[2], /^Not measured.*`syncLies`/);
});

t.test("parseSimulateOptions: the budgets of a search, and options that do not go together", async (t) => {
  const speedOf = (line) => parseSimulateOptions(line.split(" ")).options.speed;
  t.match(speedOf("--search --validators 7 --builders --revision 0"), { runs: 100, validators: 7, hasBuilders: true, revision: 0 });
  t.equal(speedOf("--search --scenario my.yaml --seed 3 --minutes 2").runs, undefined);
  for (const [line, message] of [
    ["--runs 5", /--runs goes with --search/],
    ["--search --seeds 5", /--seeds does not go with --search/],
    ["--search --strategies", /--strategies does not go with --search/],
    ["--search --scenario my.yaml --sealing", /--sealing does not go with --scenario/],
    ["--search --validators 3", /from 4 to 16/],
    ["--strategies --finality fast", /chooses its own runs/],
    ["--attacks --epochs", /--attacks chooses a family/],
  ])
    t.throws(() => speedOf(line), message, line);
});
