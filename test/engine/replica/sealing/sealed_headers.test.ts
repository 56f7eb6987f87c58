/** CL32 with whole replicas: the empty blocks that follow a sealed one on an idle chain. */

import t from "tap";
import { REVISIONS } from "../../../../types/revisions.ts";
import { createSealedCluster } from "../../../support/sealed_cluster.ts";

/** By revision: the height that each following header names, relative to the sealed block. */
const NAMED = [[], [0, 0, 1], [0, 0, 1], [0]];

t.test("CL32: a lone sealed transaction is followed by the headers of its revision, and no view is lost", async (t) => {
  for (const revision of REVISIONS) {
    const cluster = createSealedCluster({ count: 4, seed: 1, revision, delayMs: [4, 4] });
    cluster.generateKey();
    const [{ finalized }] = cluster.nodes;
    const { length } = finalized;
    // Right after a heartbeat, the next one is far enough away.
    cluster.run({ forMs: 2_000, until: () => finalized.length > length });
    cluster.run({ forMs: 20 });
    cluster.submitSealed(0, 0);
    cluster.run({ forMs: 200 });
    const [sealed, ...after] = finalized.slice(finalized.findIndex(({ header }) => header.sealedCount > 0)).map(({ header }) => header);
    t.same(
      after.map(({ executedHeight, view }) => [executedHeight - sealed.height, view - sealed.view]),
      (NAMED[revision] ?? NAMED.at(-1)).map((named, at) => [named, at + 1]),
      `revision ${revision}`,
    );
  }
});
