/** A leader cannot choose the order of the sealed lane. */

import t from "tap";
import { bodyRootOf, hashHeader } from "../../../../crypto/hashes.ts";
import type { BlockHash } from "../../../../types/ids.ts";
import { createSealedCluster } from "../../../support/sealed_cluster.ts";

/** How many other validators vote for the first block with two sealed transactions or more, after its leader has applied `arrange`. */
function votersOf(arrange): number | undefined {
  const cluster = createSealedCluster({ count: 4, seed: 1 });
  cluster.generateKey();
  let blockHash: BlockHash | undefined;
  cluster.intercept = (leader, effect) => {
    if (blockHash !== undefined || effect.type !== "signProposal" || effect.header.sealedCount < 2) return false;
    const { sealedCount } = effect.header;
    const transactionHashes = [...arrange(effect.transactionHashes.slice(0, sealedCount)), ...effect.transactionHashes.slice(sealedCount)];
    const header = { ...effect.header, bodyRoot: bodyRootOf(transactionHashes) };
    const proposal = cluster.signProposal(leader, { header, ...effect.justification, transactionHashes, lists: effect.lists });
    blockHash = hashHeader(header);
    for (const node of cluster.nodes.filter((each) => each !== leader))
      cluster.after(1, () => cluster.inject(node, { type: "proposal", from: cluster.senderOf(leader), proposal }));
    return true;
  };
  for (let user = 0; user < 4; user++) cluster.submitSealed(0, user);
  if (!cluster.run({ forMs: 5_000, until: () => blockHash !== undefined })) return undefined;
  cluster.run({ forMs: 100 });
  const isVote = ({ type, ballot }) => type === "signVote" && ballot.kind !== "commit" && ballot.blockHash === blockHash;
  return cluster.nodes.filter(({ effects }) => effects.some(isVote)).length;
}

t.test("SL2: a lane with the listed transactions in another order gets no vote", async (t) => {
  t.same({ kept: votersOf((lane) => lane), reversed: votersOf((lane) => lane.toReversed()) }, { kept: 3, reversed: 0 });
});
