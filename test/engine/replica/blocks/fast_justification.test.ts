/** With fast finality off, a peer changes the kind of parent certificates, which no hash covers. */

import t from "tap";
import type { ReplicaInput } from "../../../../engine/replica/interface.ts";
import type { Justification } from "../../../../types/blocks/block.ts";
import { Height } from "../../../../types/ids.ts";
import { createCluster } from "../../../support/cluster.ts";

for (const kind of ["keep", "fastVote"] as const) {
  t.test(`FN5: parent certificates arrive as ${kind} in catch-up, proposals and fetched blocks, none is stored`, async (t) => {
    const changedIn = new Set<string>();
    function change<Each extends Justification>(block: Each, source: string): Each {
      const { parentCertificate: parent } = block;
      if (parent === undefined) return block;
      changedIn.add(source);
      return { ...block, parentCertificate: { ...parent, ballot: { ...parent.ballot, kind } } };
    }
    function tamper(input: ReplicaInput): ReplicaInput {
      if (input.type === "proposal" && input.from.type !== "self")
        return { ...input, from: { type: "relay", peer: input.from.peer }, proposal: change(input.proposal, "proposal") };
      if (input.type !== "response") return input;
      const { response } = input;
      if (response.type === "blocks")
        return { ...input, response: { ...response, blocks: response.blocks.map((block) => change(block, "blocks")) } };
      if (response.type !== "block" || response.block === undefined) return input;
      return { ...input, response: { ...response, block: change(response.block, "block") } };
    }
    const cluster = createCluster({ count: 4, seed: 5, receive: (node, input) => (node.index === 3 ? tamper(input) : input) });
    for (const downMs of [60_000, 3_000]) {
      cluster.run({ forMs: 2_500 });
      cluster.crash(3);
      cluster.run({ forMs: downMs });
      cluster.restart(3);
      cluster.run({ forMs: 5_000 });
    }
    t.same([...changedIn].sort(), ["block", "blocks", "proposal"]);
    const store = cluster.nodes[3]?.disk.store;
    const stored = Array.from({ length: store?.finalHeight ?? 0 }, (_, index) => store?.blockAt(Height.of(index + 1)));
    t.ok(stored.length > 20, "it caught up");
    t.equal(stored.filter((block) => block?.parentCertificate?.ballot.kind === kind).length, 0);
  });
}
