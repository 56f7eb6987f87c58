/** Every validator has a signer, and all nodes restart at once. The certificates that the next proposal needs are then only with the signers. */

import t from "tap";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { createSimulatedCluster } from "../../../simulator/cluster/cluster.ts";
import { createFixture } from "../../support/simulator.ts";

t.setTimeout(600_000);

const FIRST_NODES = [0, 1, 2, 3];
const STANDBYS = [4, 5, 6, 7];
const WAIT_US = 120_000_000;

/** A chain that is idle at this final height. Until `goesOn`, all proposals are lost. */
function idleChainAt(height: number) {
  const { scenario } = parseScenario({
    version: 1,
    application: "null",
    protocol: { heartbeatMs: 200 },
    signers: { validators: FIRST_NODES },
  });
  const fixture = createFixture(scenario, "fast");
  const cluster = createSimulatedCluster({ fixture, observers: [], isShuffled: false, onActs: () => undefined });
  const { nodes, scheduler, hooks } = cluster;
  let running: readonly number[] = [];
  function runUntil(isMet: (status) => boolean): boolean {
    const isMetByAll = () => running.every((node) => nodes[node].machineStatus !== undefined && isMet(nodes[node].machineStatus));
    scheduler.run(scheduler.nowUs + WAIT_US, isMetByAll);
    return isMetByAll();
  }
  function restart(next: readonly number[]): void {
    for (const node of running) cluster.stopValidator(node, { why: "crash", unsynced: "lost" });
    for (const node of next) cluster.startValidator(node);
    running = next;
  }
  restart(FIRST_NODES);
  runUntil(({ provenHeight }) => provenHeight >= height);
  scheduler.run(scheduler.nowUs + 50_000, () => false);
  let { view } = nodes[0].machineStatus;
  hooks.receive = (_, input) => (input.type === "signedProposal" ? { type: "proofsVerified" } : input);
  hooks.filter = ({ message }) => message.type !== "proposal";
  return {
    restart,
    loseViews(count: number): void {
      view += count;
      if (!runUntil((status) => status.view >= view && status.waitingFor === "timeouts")) throw new Error(`view ${view} was not given up`);
    },
    /** The first nodes certify a block that no standby gets, and fail. */
    failAfterCommitVotes(): void {
      const committed = new Set<number>();
      hooks.receive = undefined;
      hooks.filter = ({ from, message }) => {
        if (message.vote?.ballot.kind === "commit") committed.add(from);
        return message.vote?.ballot.kind !== "commit";
      };
      runUntil(() => committed.size === FIRST_NODES.length);
      hooks.filter = undefined;
      restart(STANDBYS);
    },
    goesOn(): boolean {
      hooks.receive = undefined;
      hooks.filter = undefined;
      return runUntil(({ finalHeight }) => finalHeight > height + 4);
    },
  };
}

t.test("RS2, RS10: the chain goes on if all nodes restart after lost views", async (t) => {
  for (const count of [0, 1, 5, 24]) {
    const chain = idleChainAt(3);
    chain.loseViews(count);
    chain.restart(FIRST_NODES);
    t.ok(chain.goesOn(), `${count} views`);
  }
});

t.test("RS10: it goes on if the leases go to nodes that have seen none of those views", async (t) => {
  const chain = idleChainAt(3);
  chain.loseViews(6);
  chain.restart([...STANDBYS, ...FIRST_NODES]);
  t.ok(chain.goesOn());
});

t.test("RS2: the QC of the last final block outlives two restarts, also when its CC was shown to the signers", async (t) => {
  for (const height of [3, 16]) {
    const chain = idleChainAt(height);
    chain.restart(FIRST_NODES);
    chain.loseViews(6);
    chain.restart(FIRST_NODES);
    t.ok(chain.goesOn(), `height ${height}`);
  }
});

t.test("RS19: it goes on if only the signers have the last certified block", async (t) => {
  const chain = idleChainAt(3);
  chain.failAfterCommitVotes();
  t.ok(chain.goesOn());
});
