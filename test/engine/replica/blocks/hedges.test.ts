/** A validator that lacks a certified block does not wait for a peer that never responds. */

import t from "tap";
import { parseScenario } from "../../../../chaos/scenario/schema.ts";
import { runScenario } from "../../../../simulator/run.ts";

t.test("R7: a leader that keeps its block from a validator and ignores its requests costs no honest leader a view", async (t) => {
  const schedule = [
    { action: "withhold", kinds: "proposal", peers: 0 },
    { action: "ignore", kinds: "request" },
    // Without its votes, every other view waits for validator 0.
    { action: "withhold", kinds: ["vote", "commit"], as: "follower" },
  ];
  const { scenario } = parseScenario({
    version: 1,
    application: "null",
    workload: { perSecond: 100, mix: { transfer: 1 } },
    byzantine: [{ validator: 3, strategy: "scheduled", schedule }],
    phases: { faultsMs: 2_000 },
  });
  const leaders = new Map();
  const lostBy: number[] = [];
  let ignored = 0;
  const observe = ({ type, validator, view, leader, by, from, to, message }) => {
    if (type === "sent" && from === 0 && to === 3 && message.request?.type === "block") ignored++;
    if (type !== "enteredView" || validator !== 1) return;
    leaders.set(view, leader);
    if (by === "TC") lostBy.push(leaders.get(view - 1));
  };
  t.equal(runScenario(scenario, { modules: [], observers: [observe] }).violation, undefined);
  t.ok(ignored >= 2, `${ignored} requests for a block went to the silent peer`);
  t.same(
    lostBy.filter((leader) => leader !== 3),
    [],
  );
});
