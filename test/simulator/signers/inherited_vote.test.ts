/** Validator 3 is down. The active node of validator 0 has a fast vote recorded that reaches nobody, and dies. The signer lists
 *  no blocks, so the standby has to ask its peers. */

import t from "tap";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { runScenario } from "../../support/simulator.ts";

t.setTimeout(600_000);

const STANDBY = 4;

t.test("RS10: a standby that never got the proposal fetches the block, and repeats the recorded vote", async (t) => {
  const { scenario } = parseScenario({
    version: 1,
    application: "null",
    finality: "fast",
    signers: { validators: [0] },
    workload: { clients: 2, perSecond: 15 },
    faults: [
      { type: "stop", validator: STANDBY, at: 0, for: 200 },
      { type: "kill", validator: 3, at: 500 },
    ],
    phases: { faultsMs: 8_000 },
  });
  const fastVoters = new Set<number>();
  let goesOn = false;
  function script(cluster) {
    const { hooks, scheduler, nodes } = cluster;
    cluster.pairs.pairOf(0).signer.hidesBlocks = true;
    let lostView: number | undefined;
    hooks.intercept = (node, { type, header, ballot }) => {
      if (type === "signVote" && ballot.view === lostView && ballot.kind === "fastVote") fastVoters.add(node);
      if (type !== "signProposal" || lostView !== undefined || header.proposer !== 1) return false;
      const { view, parentView, height, transactionCount } = header;
      const isFast = transactionCount > 0 && parentView === view - 1 && view % 4 === 1 && height % 16 > 5;
      if (!isFast || height < 20) return false;
      lostView = view;
      hooks.filter = ({ from, to, message }) =>
        message.vote?.ballot.view === view ? from !== 0 && to !== 0 : to !== STANDBY || message.proposal?.header.view !== view;
      scheduler.after(100_000, () => cluster.stopValidator(0, { why: "crash", unsynced: "lost" }));
      scheduler.after(3_000_000, () => {
        goesOn = nodes[1].machineStatus.finalHeight > height && nodes[3].state !== "up";
        hooks.filter = undefined;
        cluster.startValidator(0);
      });
      return false;
    };
    return () => undefined;
  }
  t.equal(runScenario(scenario, { script }).violation, undefined);
  t.same({ fastVoters: [...fastVoters].sort(), goesOn }, { fastVoters: [0, 1, 2, STANDBY], goesOn: true });
});
