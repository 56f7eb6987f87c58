/** Whole runs with builders: what they build, that they cost nobody a view, and that blocks keep coming at the pace of a chain that has none. */

import { join } from "node:path";
import t from "tap";
import { createBuiltShareChecker, hasTimeForBids } from "../../chaos/checks/built_share.ts";
import { type ScenarioBuilder, scenario } from "../../chaos/scenario/build.ts";
import { withBuilderFile } from "../../chaos/scenario/builder_files.ts";
import { BUILDER_STRATEGIES, type BuilderStrategyName, type Scenario } from "../../chaos/scenario/manifest.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import { gapsOf } from "../../chaos/verdict/verdict.ts";
import { readCorpus, runScenario } from "../support/simulator.ts";

const VALIDATORS = 4;
/** Validators are 0 to 3; the first builder is node 4. */
const FIRST_BUILDER = VALIDATORS;

/** Δ leaves no excuse for a lost view, so the checker of calm is at work in all of these. */
function calm(name: string, strategies: readonly BuilderStrategyName[], seed = 5): ScenarioBuilder {
  return scenario(name, {
    seed,
    validators: VALIDATORS,
    topology: { type: "uniform", delayMs: [2, 6] },
    protocol: { deltaMsMin: 100 },
    sealing: { perSecond: 4 },
    ...(strategies.length === 0 ? {} : { builders: strategies.map((strategy) => ({ strategy, bundlesPerSecond: 6 })) }),
    workload: { clients: 2, perSecond: 20, mix: { transfer: 6, linked: 1 } },
    phases: { faultsMs: 3_000 },
  });
}

interface Seen {
  readonly verdict: string | undefined;
  readonly lostViews: number;
  readonly heightAtEnd: number;
  readonly coverage: ReadonlyMap<string, number>;
}

function run(made: Scenario): Seen {
  let lostViews = 0;
  let heightAtEnd = 0;
  const watch = (event: TraceEvent): void => {
    if (event.type === "enteredView" && event.validator < VALIDATORS && event.by === "TC") lostViews++;
    if (event.type === "finalized" && event.atUs <= 3_000_000) heightAtEnd = Math.max(heightAtEnd, event.blocks.at(-1)?.header.height ?? 0);
  };
  const { violation, coverage } = runScenario(made, { observers: [watch] });
  return { verdict: violation?.detail, lostViews, heightAtEnd, coverage };
}

t.test("SIM6: builders: two honest ones build most blocks once they are registered, and bundles run", async (t) => {
  const { verdict, coverage, lostViews } = run(calm("two builders", ["plain", "aggressive"]).build());
  t.equal(verdict, undefined);
  t.equal(lostViews, 0);
  for (const point of ["blockBuilt", "bundleFinal", "groupIncluded", "tailFromBuilder"]) t.ok((coverage.get(point) ?? 0) > 0, point);
});

t.test("EF3: a builder's file that never bids leaves a gap in the verdict, and one that bids leaves none", async (t) => {
  const fileOf = (body: string): string => `export const builder = { name: "own", build(block) { ${body} } };`;
  const directory = t.testdir({ "throws.ts": fileOf('throw "on purpose";'), "packs.ts": fileOf("return block.pack();") });
  const gapsWith = (file: string): readonly string[] => {
    const made = scenario("own file", { validators: VALIDATORS, workload: { clients: 2, perSecond: 10 }, phases: { faultsMs: 1_500 } });
    return gapsOf({ checks: [], faults: runScenario(withBuilderFile(made.build(), join(directory, file))).faults });
  };
  t.same(gapsWith("throws.ts"), ["builders[0] (builder 4 runs a file) had no effect: its file failed, and it never bid"]);
  t.same(gapsWith("packs.ts"), []);
});

t.test("createBuiltShareChecker: counts proposals from the first bid on, in the scenarios that are written for it", async (t) => {
  const verdictOf = (built: number, own: number): string | undefined => {
    const proposals = (count: number, bid?: object) => Array.from({ length: count }, () => ({ type: "signedProposal", proposal: { bid } }));
    const events = [...proposals(9), { type: "bidMade" }, ...proposals(built, {}), ...proposals(own), { type: "phase", phase: "core" }];
    const checker = createBuiltShareChecker();
    return events.map((event) => checker.observe(event as TraceEvent)).at(-1)?.detail;
  };
  t.same([verdictOf(18, 2), verdictOf(0, 19)], [undefined, undefined]);
  t.match(verdictOf(17, 3), /built 17 of 20/);
  t.same(
    readCorpus().flatMap(({ name, scenario }) => (hasTimeForBids(scenario) ? name : [])),
    ["builders_lagging_leaders", "builders_slow_disk"],
  );
});

t.test("builders: none, dead, paused or cut off, no view is lost and blocks come at the same pace", async (t) => {
  const without = run(calm("without", []).build());
  const two = () => calm("two builders", ["plain", "aggressive"]);
  const everybody = [0, 1, 2, 3];
  const cases: readonly (readonly [string, Scenario])[] = [
    [
      "dead",
      two()
        .crash(FIRST_BUILDER, { atMs: 1_000 })
        .crash(FIRST_BUILDER + 1, { atMs: 1_200 })
        .build(),
    ],
    [
      "paused",
      two()
        .pause(FIRST_BUILDER, { atMs: 800 })
        .pause(FIRST_BUILDER + 1, { atMs: 900 })
        .build(),
    ],
    [
      "cut off",
      two()
        .cut({ from: [FIRST_BUILDER, FIRST_BUILDER + 1], to: everybody }, { atMs: 700 })
        .build(),
    ],
  ];
  for (const [name, made] of cases) {
    const seen = run(made);
    t.equal(seen.verdict, undefined, name);
    t.equal(seen.lostViews, without.lostViews, `${name}: no view is lost`);
    t.ok(seen.heightAtEnd >= 0.85 * without.heightAtEnd, `${name}: height ${seen.heightAtEnd}, without builders ${without.heightAtEnd}`);
  }
});

t.test(
  "SC4: builders: each strategy of Byzantine validators, beside an honest one, costs no view and leaves every invariant whole",
  async (t) => {
    for (const strategy of BUILDER_STRATEGIES.slice(2)) {
      const seen = run(calm(strategy, [strategy, "plain"], 11).build());
      t.equal(seen.verdict, undefined, strategy);
      t.equal(seen.lostViews, 0, `${strategy}: no view is lost`);
    }
  },
);
