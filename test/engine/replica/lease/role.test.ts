/** The replica with a remote signer, in a simulated cluster whose validator 0 has one. The tests alter the grants that its nodes get.
 *  Takeovers under faults are the corpus scenarios `signer_*`. */

import t from "tap";
import { parseScenario } from "../../../../chaos/scenario/schema.ts";
import type { TraceEvent } from "../../../../chaos/trace/events.ts";
import type { ReplicaEffect } from "../../../../engine/replica/interface.ts";
import { createSimulatedCluster } from "../../../../simulator/cluster/cluster.ts";
import type { Grant } from "../../../../types/signer/messages.ts";
import { emptySafetyRecord } from "../../../../types/votes/safety_record.ts";
import { Signers } from "../../../../types/votes/validator_set.ts";
import { timeoutPayload } from "../../../../types/votes/vote.ts";
import { createFixture } from "../../../support/simulator.ts";

const FILE = { version: 1, application: "null", protocol: { heartbeatMs: 20 }, signers: { validators: [0] } };

/** Runs without the second node. `alter` gives the grant that node 0 sees, or undefined for none. */
function run(forMs: number, alter: (grant: Grant) => Grant | undefined, nodes = [0, 1, 2, 3]) {
  const parsed = parseScenario(FILE);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.mistakes));
  const events: TraceEvent[] = [];
  const effects: ReplicaEffect[] = [];
  const fixture = createFixture(parsed.scenario, "fast");
  const cluster = createSimulatedCluster({
    fixture,
    observers: [(event) => events.push(event)],
    isShuffled: false,
    onActs: () => undefined,
  });
  cluster.hooks.receive = (_, input) => {
    if (input.type !== "leaseGranted") return input;
    const grant = alter(input.grant);
    return grant === undefined ? { type: "leaseLost" } : { ...input, grant };
  };
  cluster.hooks.intercept = (node, effect) => node === 0 && effects.push(effect) < 0;
  for (const node of nodes) cluster.startValidator(node);
  cluster.scheduler.run(forMs * 1_000, () => false);
  const saved = events.flatMap((event) => (event.type === "saved" && event.validator === 0 ? [event.durable] : []));
  const votes = effects.flatMap((effect) => (effect.type === "signVote" ? [effect.ballot] : []));
  return { status: cluster.nodes[0].machineStatus, effects, saved, votes };
}

t.test("RS9: without the lease the replica follows the chain, and asks for no signature", async (t) => {
  const { status, effects } = run(1_000, () => undefined);
  t.equal(status.lease, "none");
  t.ok(status.finalHeight > 3);
  t.same(
    effects.filter(({ type }) => /^sign|^roleChanged/.test(type)),
    [],
  );
});

t.test("RS8: the holder votes, and its store gets no safety record", async (t) => {
  const { status, saved, votes } = run(800, (grant) => grant);
  t.equal(status.lease, "active");
  t.ok(votes.length > 3);
  t.same(
    saved.flatMap(({ records }) => records),
    [],
  );
});

t.test("RS10: the replica waits until it is final up to the floor, and up to the view of a resumption", async (t) => {
  for (const change of [{ floor: 8 }, { resumedAbove: { epoch: 0, view: 8 } }]) {
    const { votes } = run(1_500, (grant) => ({ ...grant, ...change }));
    t.ok(votes.length > 0 && votes.every(({ view }) => view > 8), JSON.stringify(change));
  }
  t.match(
    run(500, (grant) => ({ ...grant, epoch: 1 })),
    { status: { lease: "waiting" }, votes: { length: 0 } },
    "a grant of a later epoch",
  );
});

t.test("RS6, RS10: the stop of a grant holds, and is not stored", async (t) => {
  const { status, votes, saved } = run(800, (grant) => ({ ...grant, stop: { kind: "store", view: 0 } }));
  t.match(status, { lease: "active", hasStoppedSigning: true });
  t.same(votes, []);
  t.ok(saved.every(({ stop }) => stop === undefined));
});

t.test("RS10: a forged entry certificate in a grant is not believed, and not passed on", async (t) => {
  const admittedBy = { ballot: timeoutPayload(0, 1), signers: Signers.of([1, 2, 3]), signature: new Uint8Array(96) };
  const { effects, status } = run(800, (grant) => ({ ...grant, records: [{ ...emptySafetyRecord(0, 2), admittedBy }] }));
  t.equal(status.lease, "active");
  t.notOk(effects.some((effect) => Object.values(effect).includes(admittedBy)));
});

t.test("RS10: a recorded vote for a block that this node lacks is not sent again, and peers are asked for the block", async (t) => {
  const votedHash = "ab".repeat(32);
  const records = [{ ...emptySafetyRecord(0, 1), votedHash, votedHeight: 1 }];
  // Without validator 3, the view cannot end before the grant comes.
  const { effects, votes, status } = run(1_500, (grant) => ({ ...grant, records }), [0, 1, 2]);
  t.notOk(votes.some(({ blockHash }) => blockHash === votedHash));
  t.ok(effects.some(({ type, request }) => type === "request" && request.hash === votedHash));
  t.ok(status.finalHeight > 0, "the view is given up, and the chain goes on");
});
