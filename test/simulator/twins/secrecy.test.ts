/** Twins with `--sealed`: shares leave on commit votes that are not checked yet. */

import t from "tap";
import { createTwinsFixture } from "../../../simulator/twins/fixture.ts";
import { parseTwinsOptions } from "../../../simulator/twins/options.ts";
import { playScenario } from "../../../simulator/twins/play.ts";
import { formatScenario, parseTwinsScenario } from "../../../simulator/twins/scenario.ts";
import { spaceOf, sweep } from "../../../simulator/twins/sweep.ts";

const fixture = createTwinsFixture(4);

function sweepOf(args: string, scenarios: number) {
  const { shape } = parseTwinsOptions(["--sealed", ...args.split(" ")]).options;
  return sweep({ fixture, space: spaceOf(shape), plan: { type: "sample", scenarios, seed: 1 } });
}

t.test("SL3, SP14: with one twin of four, shares leave only for irrevocable blocks", async (t) => {
  for (const args of ["--rounds 4", "--rounds 3 --boundary 2", "--rounds 3 --finality fast"]) {
    const { failures, withFinality } = sweepOf(args, 100);
    t.same(failures, [], args);
    t.ok(withFinality > 0);
  }
});

t.test("SL3: whoever has the links of two validators of four gets the shares of a block that can be lost", async (t) => {
  const rounds = [
    {
      leader: 0,
      groups: [
        [0, 1, 2],
        [3, 4, 5],
      ],
    },
  ];
  const parsed = parseTwinsScenario(JSON.parse(formatScenario({ type: "twins", validators: 4, twins: [0, 1], sealed: true, rounds })));
  const { violations } = playScenario(fixture, parsed.scenario);
  t.match(
    violations.find(({ invariant }) => invariant === "secrecy"),
    { detail: /only 1 honest validators/ },
  );
});
