/** How a leader shares a block's eight requests about members among their senders (M14). */

import t from "tap";
import { hashTransaction } from "../../../../crypto/hashes.ts";
import { playEpochScenario } from "../../../../simulator/epochs/run_scenario.ts";
import { modules } from "../../../support/simulator.ts";

t.test("M14: votes behind 200 requests of one member do not wait for those", async (t) => {
  const heights = new Map();
  const [flood, votes] = [[], []];
  function play({ after, requestOf, accountOf, cluster, onEvent }) {
    function send(sender, operation) {
      const bytes = requestOf(sender, operation);
      for (const node of cluster.nodes) node.submit(bytes, 0);
      return hashTransaction(bytes);
    }
    onEvent(({ type, blocks }) => {
      if (type === "finalized")
        for (const { header, receipts } of blocks) for (const { hash } of receipts) heights.set(hash, header.height);
    });
    after(500, () => {
      for (let count = 0; count < 200; count++) flood.push(send(2, { type: "address", address: "" }));
      for (const voter of [0, 1, 3, 4]) votes.push(send(voter, { type: "approve", member: accountOf(2), isExpulsion: true }));
    });
  }
  const about = "A member floods the pools with requests, and the others expel it.";
  t.equal(playEpochScenario({ name: "flooded-votes", about, seats: 5, nodes: 5, epochs: 1, play }, modules).violation, undefined);
  // The leader may propose before the votes have arrived.
  const heightMax = heights.get(flood[0]) + 1;
  t.same(
    votes.map((vote) => Math.max(heights.get(vote), heightMax)),
    votes.map(() => heightMax),
  );
});
