/** The squatting client alone, and a validator that keeps work from the leader in a whole run. */

import t from "tap";
import { scenario } from "../../../chaos/scenario/build.ts";
import { SQUATTER_CLIENT, startSquatter } from "../../../chaos/workload/squatter.ts";
import { createFastEd25519 } from "../../../simulator/cluster/fast_signatures.ts";
import { runScenario } from "../../../simulator/run.ts";
import { ZERO_HASH } from "../../../types/ids.ts";

t.test("CW6: the squatter fills its nonce windows at its rate, and starts nothing after the end", async (t) => {
  const sentUntil = (endsAtUs) => {
    const plan = scenario("squat", { workload: { squatter: { accounts: 2, perSecond: 1_000 } } }).build();
    const squatter = startSquatter({ scenario: plan, chainId: ZERO_HASH, ed25519: createFastEd25519(), endsAtUs: () => endsAtUs });
    return squatter.due(1_000_000).filter(({ client }) => client === SQUATTER_CLIENT).length;
  };
  t.same([sentUntil(100_001), sentUntil(1_000_000)], [100, 2 * 240]);
});

t.test("M9: a validator that gives work to all but the leader makes nobody time out", async (t) => {
  const plan = scenario("followers", { seed: 3, workload: { perSecond: 8, mix: { transfer: 1 } }, phases: { faultsMs: 2_000 } }).build();
  const seen = { acts: 0, timeouts: 0 };
  const { violation } = runScenario(
    { ...plan, byzantine: [{ validator: 3, strategy: "workForFollowers", chance: 1 }] },
    {
      modules: [],
      script: () => (event) => {
        if (event.type === "byzantineAct") seen.acts++;
        if (event.type === "signedVote" && event.vote.ballot.kind === "timeout") seen.timeouts++;
      },
    },
  );
  t.ok(seen.acts > 0);
  t.same([violation, seen.timeouts], [undefined, 0]);
});
