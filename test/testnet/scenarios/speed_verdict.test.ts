/** The comparison of two runs on real processes, which stand-ins replace. */

import t from "tap";
import { scenario } from "../../../chaos/scenario/build.ts";
import { verdictOf } from "../../../chaos/verdict/verdict.ts";
import { runBesideBaseline } from "../../../testnet/scenarios/speed.ts";

async function compare({ busyShare, blocksPerSecond }) {
  const rates = [10, blocksPerSecond];
  const speedOf = () => ({ blocksPerSecond: rates.shift(), transactionsPerSecond: 10, admitted: 1 });
  const options = {
    plan: { scenario: scenario("attack", { seed: 1 }).build() },
    modules: [],
    output: { say: () => undefined, event: () => undefined },
  };
  const run = async () => ({ findings: [], checks: [], faults: [], speed: speedOf() });
  const result = await runBesideBaseline(options, run, () => () => busyShare);
  return result.findings[0]?.invariant ?? verdictOf(result).outcome;
}

t.test("UA1: a missed limit is a violation, unless the machine was full without the attack", async (t) => {
  t.equal(await compare({ busyShare: 0.5, blocksPerSecond: 4 }), "speed");
  t.equal(await compare({ busyShare: 0.95, blocksPerSecond: 4 }), "inconclusive");
  t.equal(await compare({ busyShare: 0.95, blocksPerSecond: 6 }), "held");
});
