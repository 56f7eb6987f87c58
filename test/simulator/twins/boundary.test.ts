/** Twins from one validator set to the next: closing blocks, conflicting blocks and tail blocks, with the twins in both sets. */

import t from "tap";
import { createTwinsFixture } from "../../../simulator/twins/fixture.ts";
import { parseTwinsOptions } from "../../../simulator/twins/options.ts";
import { createPickedSpace } from "../../../simulator/twins/picked_rounds.ts";
import { formatScenario, parseTwinsScenario } from "../../../simulator/twins/scenario.ts";
import { createScenarioSpace } from "../../../simulator/twins/space.ts";
import { replay, sweep } from "../../../simulator/twins/sweep.ts";

const fixture = createTwinsFixture(4);

t.test("E5, E6, E8: all pairs of picked rounds and samples of more, all agree on one end and go on in the next epoch", async (t) => {
  const sweeps = [
    { rounds: 2, boundary: 1, plan: { type: "exhaustive" } },
    { rounds: 5, boundary: 1, plan: { type: "sample", scenarios: 150, seed: 1 } },
    { rounds: 5, boundary: 2, plan: { type: "sample", scenarios: 150, seed: 1 } },
  ] as const;
  for (const { plan, ...shape } of sweeps) {
    const { failures, boundaries } = sweep({ fixture, space: createPickedSpace(shape), plan });
    t.same(failures, [], JSON.stringify(shape));
    t.ok(
      boundaries !== undefined && Object.values(boundaries).every((count) => count > 0),
      `the scenarios do something: ${JSON.stringify(boundaries)}`,
    );
  }
});

t.test("createScenarioSpace: with a boundary, a number and its scenario name each other, and a sample holds", async (t) => {
  // The two copies may change places, and so may the two validators that stay: Burnside's lemma over 4 leaders and 203 partitions.
  const small = createScenarioSpace({ validators: 4, twins: 1, rounds: 1, phases: 1, boundary: 1 });
  t.equal(small.total, (4n * 203n + 4n * 67n + 2n * 67n + 2n * 31n) / 4n);
  const numbers = Array.from({ length: Number(small.total) }, (_, index) => BigInt(index));
  t.same(
    numbers.map((index) => small.indexOf(small.scenarioAt(index))),
    numbers,
  );
  const space = createScenarioSpace({ validators: 4, twins: 1, rounds: 3, phases: 2, boundary: 1 });
  t.same(sweep({ fixture, space, plan: { type: "sample", scenarios: 60, seed: 11 } }).failures, []);
});

t.test("replay: two twins of four are split in the next epoch, and agreement breaks above the closing block", async (t) => {
  const halves = [
    [0, 1, 2],
    [3, 4, 5, 6],
  ];
  const rounds = [
    { leader: 2, groups: [halves.flat()] },
    { leader: 0, groups: halves },
  ];
  const { failures } = replay(fixture, { type: "twins", validators: 4, twins: [0, 1], boundary: 1, rounds });
  t.match(failures, [{ invariant: "agreement", detail: /^at height 2 instance 2 has final block / }]);
});

t.test("parseTwinsScenario, parseTwinsOptions: a boundary is written and read back, and mistakes are named", async (t) => {
  const scenario = createPickedSpace({ rounds: 2, boundary: 2 }).scenarioAt(5n);
  t.same(parseTwinsScenario(JSON.parse(formatScenario(scenario))), { ok: true, scenario });
  const wrong = { ...scenario, rounds: [{ leader: 0, groups: [[0, 1, 2, 3, 4]], deaf: [6] }] };
  t.match(parseTwinsScenario(wrong), {
    mistakes: [/groups: instances 5 are in no group/, /deaf\[0\]: must be a whole number from 0 to 5/],
  });
  t.throws(() => parseTwinsOptions(["--picked"]), /--picked needs --boundary/);
  t.throws(() => parseTwinsOptions(["--boundary", "1", "--twins", "4"]), /needs a validator that runs once/);
  t.throws(() => parseTwinsOptions(["--boundary", "1", "--validators", "7", "--twins", "2"]), /at most 9 can be enumerated/);
});
