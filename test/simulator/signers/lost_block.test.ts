/** The signer holds a block that only a dead leader had. */

import t from "tap";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { runScenario } from "../../support/simulator.ts";

t.setTimeout(600_000);

const FILE = { version: 1, application: "null", finality: "fast", signers: { validators: [0] }, workload: { clients: 2, perSecond: 15 } };

/** Validator 3 is down. The active node of validator 0 proposes a fast block that reaches nobody, and then dies. */
function loseBlock() {
  const outcome = { hasFastVote: false, goesOn: false };
  function script(cluster) {
    const { hooks, scheduler, nodes } = cluster;
    let failed: { readonly node: number; readonly view: number } | undefined;
    hooks.intercept = (node, { type, header, ballot }) => {
      if (type === "signVote" && node === failed?.node && ballot.view === failed.view) outcome.hasFastVote ||= ballot.kind === "fastVote";
      if (type !== "signProposal" || failed !== undefined || header.proposer !== 0) return false;
      const { view, parentView, height, transactionCount } = header;
      const isFast = transactionCount > 0 && parentView === view - 1 && view % 4 === 0 && height % 16 > 5;
      if (!isFast || height < 20) return false;
      failed = { node, view };
      hooks.filter = ({ from }) => from !== node;
      scheduler.after(100_000, () => cluster.stopValidator(node, { why: "crash", unsynced: "lost" }));
      scheduler.after(5_000_000, () => {
        outcome.goesOn = nodes[1].machineStatus.finalHeight > height && nodes[3].state !== "up";
        hooks.filter = undefined;
        cluster.startValidator(node);
      });
      return false;
    };
    return () => undefined;
  }
  const { scenario } = parseScenario({ ...FILE, faults: [{ type: "kill", validator: 3, at: 500 }], phases: { faultsMs: 12_000 } });
  const { violation } = runScenario(scenario, { script });
  return { ...outcome, violation };
}

t.test("RS19: the chain survives a block that only the dead leader had", async (t) => {
  t.same(loseBlock(), { hasFastVote: true, goesOn: true, violation: undefined });
});
