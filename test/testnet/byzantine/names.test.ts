/** Strategies as people type them. */

import t from "tap";
import { STRATEGIES } from "../../../chaos/scenario/manifest.ts";
import { strategiesOf, typedName } from "../../../testnet/byzantine/names.ts";

t.test("strategiesOf: each name in any spelling, a beginning that says enough, lists, and honest", async (t) => {
  for (const name of STRATEGIES) t.same(strategiesOf(typedName(name)), [name]);
  t.same(strategiesOf("equivocatingLeader"), ["equivocatingLeader"]);
  t.same(strategiesOf("Equivocating-Leader"), ["equivocatingLeader"]);
  t.same(strategiesOf("equi,double,equi"), ["equivocatingLeader", "doubleVote"]);
  t.same(strategiesOf("silent,silent_c"), ["silentLeader", "silentChecker"], "a prefix keeps its meaning");
  t.same(strategiesOf("ke,kee"), ["keygenCheating", "keepEverything"]);
  t.same(strategiesOf("honest"), []);
});

t.test("strategiesOf: a mistake, what is near is named", async (t) => {
  const cases: readonly (readonly [string, RegExp])[] = [
    ["censoring", /"censoring" may be censoringLeader, censoringLists: type more of it/],
    ["equivocate", /unknown strategy "equivocate" \(did you mean "equivocatingLeader"\?\)/],
    ["withhold_votes", /did you mean "voteWithholding"\?/],
    ["", /unknown strategy ""\. There are equivocatingLeader, .* and honest to end them/],
  ];
  for (const [text, message] of cases) t.throws(() => strategiesOf(text), { name: "CommandFailure", code: "usage", message }, text);
});
