/** R17 over the end of an epoch: an operator vouches for one start, and not for what stops a validator later. */

import t from "tap";
import { signVote } from "../../../../simulator/cluster/signing.ts";
import type { EpochScenario } from "../../../../simulator/epochs/scenario.ts";
import { EPOCH_SCENARIOS } from "../../../../simulator/epochs/scenarios.ts";
import { Epoch, ValidatorIndex, View } from "../../../../types/ids.ts";
import { timeoutPayload } from "../../../../types/votes/vote.ts";
import { clusterAfter, createTestOracle, peerAt } from "./follower.ts";

const SELF = 3;

t.test("R17: whoever stopped after a start that an operator vouched for does not sign again with the next epoch", async (t) => {
  const cluster = clusterAfter(EPOCH_SCENARIOS.find(({ name }) => name === "replace-one") as EpochScenario);
  const { fixture, nodes, peerOf } = cluster;
  const proof = nodes[1]?.disk.store.boundary(Epoch.ZERO);
  if (proof === undefined) throw new Error("the epoch has ended");
  const { replica, take } = createTestOracle(cluster, { node: SELF, peers: { [peerOf(1)]: peerAt(cluster, 1) }, resumesSigning: true });
  const sender = (index: number) => ({ type: "validator", validator: ValidatorIndex.of(index), peer: peerOf(index) }) as const;

  for (const index of [0, 1]) take({ type: "signatures", from: sender(index), held: { votes: [], proposals: [], certificates: [] } });
  t.match(replica.status, { hasStoppedSigning: false, isResuming: false });
  take({ type: "vote", from: sender(0), vote: signVote(fixture, SELF, timeoutPayload(Epoch.ZERO, View.of(5))) });
  t.match(replica.status, { hasStoppedSigning: true, isResuming: false }, "somebody else has its key");
  take({ type: "boundary", from: sender(1), proof });
  t.match(replica.status, { epoch: 1, hasStoppedSigning: true, isResuming: false });
});
