/** A node beside a signer that stores no blocks, as one of release 0.5.0, and beside today's. */

import t from "tap";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { readCorpusScenario, runScenario } from "../../support/simulator.ts";

t.setTimeout(600_000);

const FILE = { version: 1, application: "null", finality: "fast", signers: { validators: [0] }, workload: { clients: 2, perSecond: 15 } };

/** Validator 3 is down. The active node of validator 0 proposes a fast block that reaches nobody, and then dies. */
function loseBlock({ isOlder }) {
  const outcome = { hasFastVote: false, goesOn: false };
  function script(cluster) {
    const { hooks, scheduler, nodes, pairs } = cluster;
    pairs.pairOf(0).signer.isOlder = isOlder;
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

/** The kinds of the votes that were asked for, with "+block" if one carried its block. */
function votesBesideOlderSigners(scenario) {
  const kinds = new Set<string>();
  function script({ hooks, pairs }) {
    for (const validator of scenario.signers.validators) pairs.pairOf(validator).signer.isOlder = true;
    hooks.intercept = (_, { type, ballot, block }) => type === "signVote" && !kinds.add(`${ballot.kind}${block ? "+block" : ""}`);
    return () => undefined;
  }
  const { violation } = runScenario(scenario, { script });
  return { violation, hasFastVotes: kinds.has("fastVote"), hasBlocks: [...kinds].some((kind) => kind.endsWith("+block")) };
}

t.test("RS19, RS21: the chain survives a block that only the dead leader had; beside an older signer, its fast vote waits", async (t) => {
  for (const isOlder of [false, true]) t.same(loseBlock({ isOlder }), { hasFastVote: !isOlder, goesOn: true, violation: undefined });
});

t.test("RS21: an older signer gets no block, and a fast vote only after the node's write, also from a sole validator", async (t) => {
  const sole = parseScenario({ ...FILE, validators: 1, phases: { faultsMs: 2_000 } }).scenario;
  for (const scenario of [readCorpusScenario("signer_killed").scenario, sole])
    t.same(votesBesideOlderSigners(scenario), { violation: undefined, hasFastVotes: true, hasBlocks: false });
});
