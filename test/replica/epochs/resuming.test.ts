/** R17 over the end of an epoch: an operator vouches for one start, and not for what stops a validator later. */

import t from "tap";
import { createSlicedSyncServer } from "../../../node/network/sync_server.ts";
import type { ReplicaInput } from "../../../replica/interface.ts";
import { assemble, emptyDisk } from "../../../simulator/cluster/assembly.ts";
import { replicaConfigOf } from "../../../simulator/cluster/cluster.ts";
import { signVote } from "../../../simulator/cluster/signing.ts";
import { GENESIS_TIME_MS } from "../../../simulator/cluster/world.ts";
import { playStory } from "../../../simulator/epochs/run_story.ts";
import { EPOCH_STORIES } from "../../../simulator/epochs/stories.ts";
import type { Stage } from "../../../simulator/epochs/story.ts";
import { Epoch, TimestampMs, ValidatorIndex, View } from "../../../types/ids.ts";
import type { SyncRequest, SyncResponse } from "../../../types/sync.ts";
import { timeoutBallot } from "../../../types/vote.ts";
import { momentAt } from "../../support/consensus_fixture.ts";

const SELF = 3;

/** The cluster after its first member has changed. */
function changedCluster(): Stage["cluster"] {
  const story = EPOCH_STORIES.find(({ name }) => name === "replace-one");
  let cluster: Stage["cluster"] | undefined;
  if (story !== undefined)
    playStory({
      ...story,
      play(stage) {
        cluster = stage.cluster;
        story.play(stage);
      },
    });
  if (cluster === undefined) throw new Error("the story was played");
  return cluster;
}

t.test("R17: whoever stopped after a start that an operator vouched for does not sign again with the next epoch", async (t) => {
  const { world, nodes, peerOf } = changedCluster();
  const [, server] = nodes;
  const proof = server?.disk.store.boundary(Epoch.ZERO);
  if (server?.replica === undefined || proof === undefined) throw new Error("the epoch has ended");
  const { replica: serving, disk, status } = server;
  const limits = { answerBytesMax: 1_000_000, commonHeightsApart: 4_096 };
  const answer = createSlicedSyncServer({ store: disk.store, replica: serving, currentStatus: () => status, ...limits });
  const serve = (request: SyncRequest): SyncResponse => {
    const slices = answer(request);
    for (let slice = slices.next(); ; slice = slices.next()) if (slice.done === true) return slice.value;
  };
  const self = ValidatorIndex.of(SELF);
  const parts = { world, disk: emptyDisk(world, SELF), self, config: replicaConfigOf(world.scenario), cheat: undefined };
  const assembly = assemble({ ...parts, resumesSigning: true });
  if (!assembly.ok) throw new Error(assembly.reason);
  const { replica } = assembly;
  const take = (input: ReplicaInput): void => {
    const waiting = [input];
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      for (const effect of replica.step(next, momentAt(TimestampMs.of(GENESIS_TIME_MS + 10_000))).effects) {
        if (effect.type !== "request") continue;
        waiting.push({ type: "response", requestId: effect.requestId, from: peerOf(1), response: serve(effect.request) });
      }
    }
  };
  const sender = (index: number) => ({ type: "validator", validator: ValidatorIndex.of(index), peer: peerOf(index) }) as const;

  take({ type: "start" });
  for (const index of [0, 1]) take({ type: "signatures", from: sender(index), held: undefined });
  t.match(replica.status, { hasStoppedSigning: false, isResuming: false });
  take({ type: "vote", from: sender(0), vote: signVote(world, SELF, timeoutBallot(Epoch.ZERO, View.of(5))) });
  t.match(replica.status, { hasStoppedSigning: true, isResuming: false }, "somebody else has its key");
  take({ type: "boundary", from: sender(1), proof });
  t.match(replica.status, { epoch: 1, hasStoppedSigning: true, isResuming: false });
});
