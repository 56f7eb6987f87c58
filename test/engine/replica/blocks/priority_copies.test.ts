/** LT5: the view of an honest leader does not wait Δ/2 for a silent peer. Here Δ is at least a second, so one such wait would show. */

import t from "tap";
import { parseScenario } from "../../../../chaos/scenario/schema.ts";
import { runScenario } from "../../../../simulator/run.ts";

const CASES = [
  ["the next leader lacks the block", "proposal", 0],
  ["the next leader lacks its transactions", "transactions", 0],
  ["a follower that the next quorum needs lacks the block", "proposal", 1],
] as const;

for (const [title, kinds, peers] of CASES) {
  t.test(`LT5: validator 3 leads and ignores requests, ${title}: later views take a few round trips`, async (t) => {
    const schedule = [
      { action: "withhold", kinds, peers },
      { action: "ignore", kinds: "request" },
      { action: "withhold", kinds: ["commit", "certificate"] },
      { action: "withhold", kinds: "vote", as: "follower" },
    ];
    const { scenario } = parseScenario({
      version: 1,
      application: "null",
      protocol: { deltaMsMin: 1_000, deltaMsMax: 10_000 },
      workload: { perSecond: 100, mix: { transfer: 1 } },
      byzantine: [{ validator: 3, strategy: "scheduled", schedule }],
      phases: { faultsMs: 1_000 },
    });
    const enteredMs: number[] = [];
    let ignored = 0;
    const observe = ({ type, validator, atUs, from, to, kind }) => {
      if (type === "sent" && kind === "request" && from === peers && to === 3) ignored++;
      if (type === "enteredView" && validator === 2 && atUs < 1_000_000) enteredMs.push(atUs / 1_000);
    };
    t.equal(runScenario(scenario, { modules: [], observers: [observe] }).violation, undefined);
    t.ok(ignored >= 2, `${ignored} requests went to the silent peer`);
    const tookMs = enteredMs.map((atMs, index) => Math.round((enteredMs[index + 1] ?? 1_000) - atMs));
    t.ok(Math.max(...tookMs) < 200, `views took ${tookMs.join(" ")} ms`);
  });
}
