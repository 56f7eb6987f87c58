/** A holder whose clock is wrong from its start, at round trips of 300 ms. */

import t from "tap";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { runScenario } from "../../../simulator/run.ts";

t.setTimeout(600_000);

const HOLDER = 0;
const STANDBY = 4;

/** The prepare votes of validator 0 for the blocks of others. Times count from when the holder is connected. */
function votesWith(by: string, ofSigner = []) {
  const { scenario } = parseScenario({
    version: 1,
    topology: { type: "uniform", delayMs: [148, 150] },
    protocol: { roundTripMs: 300, deltaMsMax: 10_000, heartbeatMs: 1_000, resendMs: 1_500 },
    workload: { perSecond: 4, mix: { transfer: 1 } },
    signers: { validators: [0], faults: ofSigner, expectLease: true },
    faults: [
      { type: "clockSkew", validator: HOLDER, by, at: 0 },
      { type: "kill", validator: 3, at: 0 },
    ],
    phases: { faultsMs: 16_000, settleMsMax: 90_000 },
  });
  const votes = [];
  let linkedUs: number | undefined;
  function observe({ type, from, to, message, atUs }) {
    if (type === "delivered" && to === HOLDER) linkedUs ??= atUs;
    if (type !== "sent" || message.type !== "vote" || atUs > 16_000_000) return;
    const { validator, ballot } = message.vote;
    if (validator === 0 && ballot.kind === "vote" && ballot.view % 4 !== 0) votes.push({ from, atMs: (atUs - linkedUs) / 1_000 });
  }
  const { violation } = runScenario(scenario, { modules: [], observers: [observe] });
  if (violation !== undefined) throw new Error(violation.detail);
  return votes;
}

t.test("RS13, RS14: a holder whose clock is behind keeps the lease, and its standby votes after a handover", async (t) => {
  t.same(votesWith("-1m"), []);
  t.match(votesWith("-1m", [{ type: "handover", validator: 0, at: 6_000 }])[0], { from: STANDBY });
});

t.test("RS13: a holder whose clock is ahead, or a little behind, goes on voting", async (t) => {
  for (const by of ["1m", "-2300ms"]) {
    const late = votesWith(by).filter(({ atMs }) => atMs > 5_000);
    t.same([...new Set(late.map(({ from }) => from))], [HOLDER], by);
  }
});
