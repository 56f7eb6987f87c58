/** Active nodes die for good, with blocks that only they and their signers have. */

import t from "tap";
import { expandLossSeed } from "../../../chaos/scenario/expand_loss.ts";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { createSimulatedCluster } from "../../../simulator/cluster/cluster.ts";
import { createFixture, missedFaults, runScenario } from "../../support/simulator.ts";

t.setTimeout(600_000);

const UNSEEN_BLOCKS = 10;

/** The first nodes finalize a transaction and further blocks while the standbys are down, and die. The result says whether the standbys go on within `forMs`. */
function loseFirstNodes(file, { hooks = {}, forMs = 20_000, paidAt = 12 } = {}): boolean {
  const validators = [...Array(file.validators).keys()];
  const standbys = validators.map((node) => node + file.validators);
  const { scenario } = parseScenario({ version: 1, application: "null", protocol: { heartbeatMs: 20 }, signers: { validators }, ...file });
  const fixture = createFixture(scenario, "fast");
  const cluster = createSimulatedCluster({ fixture, observers: [], isShuffled: false, onActs: () => undefined });
  const { nodes, scheduler } = cluster;
  const reaches = (some, height: number) => some.every((node) => nodes[node].machineStatus?.provenHeight >= height);
  for (const node of validators) cluster.startValidator(node);
  scheduler.run(10_000_000, () => reaches(validators, paidAt));
  nodes[0].submit(new Uint8Array(64).fill(9), 0);
  const goal = paidAt + UNSEEN_BLOCKS;
  scheduler.run(10_000_000, () => reaches(validators, goal));
  for (const node of validators) cluster.stopValidator(node, { why: "crash", unsynced: "lost" });
  Object.assign(cluster.hooks, hooks);
  for (const node of standbys) cluster.startValidator(node);
  return scheduler.run(scheduler.nowUs + forMs * 1_000, () => reaches(standbys, goal + 4));
}

t.test("RS19, SC12: in seeds of the fault `lose` the chain goes on, and some standbys need their signers' blocks", async (t) => {
  let fetches = 0;
  function script({ hooks }) {
    hooks.intercept = (_, { type }) => type === "fetchSignerBlock" && ++fetches < 0;
    return () => undefined;
  }
  for (const seed of [42, 54, 62, 202]) {
    const result = runScenario(expandLossSeed(seed), { script });
    t.same([result.violation, missedFaults(result)], [undefined, []], `seed ${seed}`);
  }
  t.ok(fetches > 0);
});

t.test("RS19: standbys that have seen no block make the lost CCs again, without waiting for a resend", async (t) => {
  for (const finality of ["standard", "fast"]) t.ok(loseFirstNodes({ validators: 4, finality }), finality);
  t.ok(loseFirstNodes({ validators: 1, protocol: { heartbeatMs: 20, resendMs: 10_000 } }, { forMs: 5_000 }));
});

t.test("RS19: they also do if each commit vote is lost when it is first sent again", async (t) => {
  const sent = new Set<string>();
  function filter({ from, to, message }): boolean {
    const key = `${from} ${to} ${message.vote?.ballot.view}`;
    return message.vote?.ballot.kind !== "commit" || sent.has(key) || !sent.add(key);
  }
  t.ok(loseFirstNodes({ validators: 4 }, { hooks: { filter }, forMs: 60_000 }));
});

t.test("RS19: a signer's block counts only if it matches its hash, and once the workers have checked its transactions", async (t) => {
  const receive = (_, input) => {
    const at = input.type === "signerBlock" ? Buffer.from(input.bytes).indexOf(Buffer.alloc(32, 9)) : -1;
    return at < 0 ? input : { ...input, bytes: input.bytes.with(at + 20, 8) };
  };
  const intercept = (_, { type }) => type === "verifyTransactions";
  // The signer is shown its first CC in view 16, and nobody checks the signatures of a final block.
  const goesOn = [{}, { receive }, { intercept }].map((hooks) => loseFirstNodes({ validators: 1 }, { hooks, forMs: 5_000, paidAt: 2 }));
  t.same(goesOn, [true, false, false]);
});
