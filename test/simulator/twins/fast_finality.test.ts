/** Twins with fast votes and keeps: samples hold and reach every event, too many twins fork, and each invariant can fire. */

import t from "tap";
import { createTwinsChecker } from "../../../simulator/twins/checker.ts";
import { createTwinsFixture } from "../../../simulator/twins/fixture.ts";
import { parseTwinsOptions } from "../../../simulator/twins/options.ts";
import { textOf } from "../../../simulator/twins/report.ts";
import { formatScenario, parseTwinsScenario } from "../../../simulator/twins/scenario.ts";
import { replay, spaceOf, sweep } from "../../../simulator/twins/sweep.ts";
import { Signers } from "../../../types/votes/validator_set.ts";

function run(text: string) {
  const { shape, plan } = parseTwinsOptions(text.split(" ")).options;
  const space = spaceOf(shape);
  return {
    result: sweep({ fixture: createTwinsFixture(shape.validators), space, plan }),
    space: { shape, total: space.total },
    seconds: 1,
  };
}

for (const text of [
  "--picked --silent --rounds 1 --exhaustive",
  "--picked --scenarios 200",
  "--scenarios 200",
  "--picked --boundary 2 --scenarios 100",
  "--validators 7 --twins 2 --picked --silent --rounds 3 --scenarios 150",
]) {
  t.test(`FF3 to FF8: with ${text}, all agree and recover`, async (t) => {
    const { result, space } = run(`--finality fast ${text}`);
    t.same(result.failures, []);
    const unreached = Object.keys(result.fast).filter((event) => result.fast[event] === 0);
    t.same(unreached, space.shape.validators === 4 ? ["quorumBelowFast"] : [], JSON.stringify(result.fast));
  });
}

t.test("sweep: with too many twins fast blocks fork, and both the file and the printed command replay it", async (t) => {
  for (const cast of ["--validators 4 --twins 2", "--validators 7 --twins 3"]) {
    const report = run(`--finality fast ${cast} --picked --rounds 1 --exhaustive`);
    const fork = report.result.failures.find(({ invariant }) => invariant === "agreement");
    const { scenario } = parseTwinsScenario(JSON.parse(formatScenario(fork.scenario)));
    t.same(replay(createTwinsFixture(scenario.validators), scenario).failures, [{ ...fork, index: undefined }]);
    t.same(run(textOf(report).at(-1).replace("replay: npm run twins -- ", "")).result.failures, [fork]);
  }
});

t.test("parseTwinsOptions, parseTwinsScenario: a wrong mode is named", async (t) => {
  t.throws(() => run("--finality quick"), /--finality must be standard or fast, not "quick"/);
  t.throws(() => run("--silent --twins 2"), /--silent needs a quorum/);
  t.match(parseTwinsScenario({ type: "twins", validators: 4, twins: [], rounds: [], finality: "quick", silent: 1 }), {
    mistakes: [/^finality: must be "standard" or "fast"/, /^silent: must be true or false/],
  });
});

/** In one view of seven validators, of which 0 is twinned. "2 keep A": a vote payload of validator 2. "keep A 5": a certificate of 5
 *  signers. */
function violationsAfter(events: string): string[] {
  const checker = createTwinsChecker({ type: "twins", validators: 7, twins: [0], finality: "fast", rounds: [] });
  for (const event of events.split(", ")) {
    const [, by, kind, blockHash = "", count] = /^(?:(\d) )?(\w+)(?: ([AB]))?(?: (\d))?$/.exec(event);
    const ballot = { kind, epoch: 0, view: 1, height: 1, blockHash };
    const certificate = { ballot, signers: Signers.of(Array.from({ length: Number(count) }, (_, signer) => signer)) };
    if (kind === "proposes") checker.effect(Number(by), { type: "castProposal", header: ballot, blockHash, justification: {} });
    else if (by === undefined) checker.effect(1, { type: "broadcastCertificate", certificate });
    else checker.effect(Number(by), { type: "castVote", ballot });
  }
  return checker.violations.map(({ invariant }) => invariant);
}

t.test("FF3, FF5, FF11: the checker reports what the rules exclude, and nothing else", async (t) => {
  const threeAgainst = "1 fastVote A, 2 timeout, 3 timeout, 4 fastVote B";
  for (const [events, ...expected] of [
    ["fastVote A 6, timeout 5", "commitExcludesTimeout"],
    ["keep B 5, fastVote A 6", "oneCertificate"],
    ["commit A 5, keep B 5", "oneCertificate"],
    ["vote A 5, fastVote B 5", "oneCertificate"],
    ["fastVote A 5, keep A 5, keep B 5, timeout 5"],
    ["1 fastVote A, 1 timeout", "signedOnce"],
    ["1 fastVote A, 1 vote A", "signedOnce"],
    ["1 fastVote A, 1 keep A, 1 commit A", "signedOnce"],
    ["1 keep A", "signedOnce"],
    ["1 timeout, 1 keep A, 1 keep B, 0 fastVote A, 0 timeout"],
    [`${threeAgainst}, 0 proposes A, 0 keep B, 1 keep B`, "signedOnce"],
    [`${threeAgainst}, 0 proposes A, 7 proposes B, 1 keep B`],
  ])
    t.same(violationsAfter(events), expected, events);
});
