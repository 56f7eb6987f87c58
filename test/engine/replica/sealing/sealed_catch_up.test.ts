/** Lanes rest on what the blocks below them ordered and listed: whoever knows that these are final, and has not got them yet, can say nothing of a
 *  lane. Decryption results are held up meanwhile, so that headers name a state that has been reached here. */

import t from "tap";
import { disagreements } from "../../../support/cluster.ts";
import { createSealedCluster } from "../../../support/sealed_cluster.ts";

const DECRYPTION = new Set(["shares", "seeds", "openingRequest", "proofRequest", "proofs"]);
const PROPOSED = new Set(["proposal", "response"]);

for (const seed of [1, 2, 3]) {
  t.test(`SL2: final blocks are still on their way, lanes above them are validated once they have come (seed ${seed})`, async (t) => {
    const cluster = createSealedCluster({ count: 4, observers: 1, seed, config: { syncDelayMs: 20, requestDeadlineMs: 2_000 } });
    const [server, , , , behind] = cluster.nodes;
    cluster.generateKey();
    let withheld = 0;
    cluster.intercept = (node, effect) => {
      if (node !== behind || effect.type !== "request" || effect.request.type !== "blocks" || server === undefined) return false;
      withheld++;
      const { request, requestId } = effect;
      cluster.after(500, () =>
        cluster.inject(node, { type: "response", requestId, from: server.peer, response: cluster.answerOf(server, request) }),
      );
      return true;
    };
    const work = (rounds: number): void => {
      for (let round = 0; round < rounds; round++) {
        cluster.submitSealed(2, round % 8);
        cluster.run({ forMs: 10 });
      }
    };
    // Validator 3 does not learn what is ordered, so it goes on listing it.
    cluster.filter = ({ to, kind }) => !DECRYPTION.has(kind) && to !== 4 && (to !== 3 || !PROPOSED.has(kind));
    work(5);
    cluster.filter = ({ to, kind }) => !DECRYPTION.has(kind) && (to !== 3 || !PROPOSED.has(kind));
    work(20);
    cluster.filter = undefined;
    cluster.run({ forMs: 5_000 });
    t.ok(withheld > 0, "it had to catch up");
    const blamed = cluster.nodes.flatMap(({ effects }) => effects.filter((effect) => effect.type === "penalize"));
    t.same(
      blamed.map(({ reason }) => reason),
      [],
      "nobody is blamed",
    );
    t.same(
      cluster.nodes.map(({ replica }) => replica.status.sealing?.waiting),
      [0, 0, 0, 0, 0],
      "everything is ordered",
    );
    t.same(disagreements(cluster.nodes), []);
  });
}
