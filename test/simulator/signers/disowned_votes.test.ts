/** One of four validators is down, and a hostile node of another has fast votes signed for invented blocks. */

import t from "tap";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { VOTE_KINDS } from "../../../types/votes/vote.ts";
import { runScenario } from "../../support/simulator.ts";

t.setTimeout(600_000);

const HALTED_MS = 6_000;
const DISOWNED_MS = 10_000;
const FAULTS_MS = 18_000;
const STANDBY = 4;
/** With this seed the hostile node asks for fast votes first. */
const SEED = VOTE_KINDS.length + VOTE_KINDS.indexOf("fastVote");

/** The manual's step: restarts the new node with the view that it is in. */
function disown(cluster): void {
  const disownedView = cluster.nodes[STANDBY].replica.status.view;
  cluster.hooks.configure = (config) => ({ ...config, consensus: { ...config.consensus, disownedView } });
  cluster.stopValidator(STANDBY, { why: "crash", unsynced: "kept" });
  cluster.startValidator(STANDBY);
}

for (const finality of ["standard", "fast"]) {
  t.test(`FF19: under ${finality} finality the chain halts until the operator disowns the votes`, async (t) => {
    const { scenario } = parseScenario({
      version: 1,
      seed: SEED,
      validators: 4,
      finality,
      protocol: { heartbeatMs: 500, deltaMsMin: 30, deltaMsMax: 250 },
      signers: { validators: [0], faults: [{ type: "hostile", validator: 0, at: 2_000 }] },
      workload: { clients: 2, perSecond: 4, mix: { transfer: 1 } },
      faults: [{ type: "kill", validator: 3, at: 1_000 }],
      phases: { faultsMs: FAULTS_MS },
    });
    const finalMs = new Map<number, number>();
    function script(cluster) {
      cluster.scheduler.after(DISOWNED_MS * 1_000, () => disown(cluster));
      return ({ type, validator, blocks, atUs }) => {
        if (type === "finalized" && validator === 1) for (const { header } of blocks) finalMs.set(header.height, atUs / 1_000);
      };
    }
    t.equal(runScenario(scenario, { script }).violation, undefined);
    const hasBlocks = (fromMs: number, toMs: number) => [...finalMs.values()].some((ms) => ms > fromMs && ms < toMs);
    t.same([hasBlocks(HALTED_MS, DISOWNED_MS), hasBlocks(FAULTS_MS - 3_000, FAULTS_MS)], [false, true]);
  });
}
