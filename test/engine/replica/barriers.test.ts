/** Barriers in a simulated cluster, one case at a time. The corpus scenarios `barriers*` run them under lies, faults and changing sets. */

import t from "tap";
import { payloadOf } from "../../support/chain.ts";
import { createCluster, TEST_CONFIG } from "../../support/cluster.ts";
import { missedFaults, readCorpusScenario, runScenario } from "../../support/simulator.ts";

/** An idle chain without a heartbeat. */
function startCluster(options = {}) {
  const config = { consensus: { ...TEST_CONFIG.consensus, heartbeatMs: 600_000 } };
  const cluster = createCluster({ count: 4, seed: 1, delayMs: [4, 4], config, ...options });
  cluster.run({ forMs: 500 });
  let lastId = 0;
  return {
    cluster,
    /** Returns a function that gives the barrier's height: "waits" before its end, and undefined if it is not offered. */
    begin(node: number) {
      const id = ++lastId;
      cluster.inject(cluster.nodes[node], { type: "barrier", id });
      return (forMs: number) => {
        cluster.run({ forMs });
        const ended = cluster.nodes[node].effects.find((effect) => effect.type === "barrierEnded" && effect.id >= id);
        return ended === undefined ? "waits" : ended.height;
      };
    },
    write(): number {
      cluster.submit(1, payloadOf(`write ${cluster.nowMs}`));
      cluster.run({ forMs: 1_500 });
      return cluster.nodes[1].replica.status.executedHeight;
    },
    sent: (node: number, type: string) => cluster.nodes[node].effects.filter(({ message }) => message?.type === type).length,
  };
}

const isOfBarrier = (kind: string): boolean => kind.startsWith("barrier");

t.test("CL75: a barrier takes one round trip and no block, also with one validator down", async (t) => {
  const { cluster, begin, write } = startCluster();
  const height = write();
  cluster.crash(3);
  t.equal(begin(0)(9), height);
  cluster.run({ forMs: 1_000 });
  t.equal(cluster.nodes[0].replica.status.executedHeight, height);
});

t.test("CL75: barriers that begin during a round share the next one", async (t) => {
  const { begin, sent } = startCluster();
  const [first, ...later] = [begin(0), begin(0), begin(0), begin(0)];
  t.same([first(9), ...later.map((each) => each(0))], [1, "waits", "waits", "waits"]);
  t.same([later.map((each) => each(9)), sent(0, "barrierRequest")], [[1, 1, 1], 2]);
});

t.test("CL75: a validator that lags waits for the blocks, and one that is cut off for the link", async (t) => {
  for (const isPassed of [isOfBarrier, () => false]) {
    const { cluster, begin, write } = startCluster();
    cluster.filter = ({ to, kind }) => to !== 0 || isPassed(kind);
    const height = write();
    const heightAfter = begin(0);
    t.equal(heightAfter(1_000), "waits");
    cluster.filter = undefined;
    t.ok(heightAfter(10_000) >= height);
  }
});

t.test("CL75: a later response does not raise the height that a lagging validator waits for", async (t) => {
  const { cluster, begin } = startCluster();
  cluster.filter = ({ kind }) => kind !== "barrierResponse";
  const heightAfter = begin(0);
  const respond = (node, height) =>
    cluster.inject(cluster.nodes[0], { type: "barrierResponse", from: cluster.senderOf(cluster.nodes[node]), epoch: 0, id: 1, height });
  respond(1, 1);
  respond(1, 50);
  t.equal(heightAfter(20), "waits");
  respond(2, 1);
  t.equal(heightAfter(0), 1);
});

t.test("CL75: a huge height does not count, nor does a response that is relayed, or of another id or epoch", async (t) => {
  const { cluster, begin } = startCluster();
  cluster.filter = ({ from, kind }) => from < 2 || kind !== "barrierResponse";
  const heightAfter = begin(0);
  const response = { type: "barrierResponse", from: cluster.senderOf(cluster.nodes[3]), epoch: 0, id: 1, height: 1 };
  for (const change of [{ height: 2 ** 50 }, { from: { type: "relay", peer: response.from.peer } }, { id: 0 }, { epoch: 1 }]) {
    cluster.inject(cluster.nodes[0], { ...response, ...change });
    t.equal(heightAfter(20), "waits");
  }
  cluster.inject(cluster.nodes[0], response);
  t.equal(heightAfter(0), 1);
});

t.test("CL75: a commit vote counts after a restart, and only once the double-sign check has ended", async (t) => {
  const { cluster, begin, sent } = startCluster();
  const isLost = (kind) => kind === "commit" || kind === "certificate";
  cluster.filter = ({ kind }) => !isLost(kind);
  cluster.submit(1, payloadOf("certified and not final"));
  cluster.run({ forMs: 1_000, until: () => cluster.nodes[1].effects.filter(({ ballot }) => ballot?.kind === "commit").length > 1 });
  cluster.crash(1);
  cluster.filter = ({ kind }) => isOfBarrier(kind);
  cluster.restart(1);
  begin(0)(100);
  t.equal(sent(1, "barrierResponse"), 0);
  cluster.filter = ({ kind }) => isOfBarrier(kind) || kind.startsWith("signatures");
  cluster.run({ forMs: 1_000 });
  const { message } = cluster.nodes[1].effects.findLast(({ message }) => message?.type === "barrierResponse");
  t.same([cluster.nodes[1].replica.status.finalHeight, message.height], [1, 2]);
});

t.test("CL75: a prepare vote for a block that gets no quorum delays no barrier", async (t) => {
  const { cluster, begin } = startCluster();
  cluster.filter = ({ kind }) => kind !== "vote" && kind !== "timeout";
  cluster.submit(1, payloadOf("only prepared"));
  cluster.run({ forMs: 100 });
  t.ok(cluster.nodes.every(({ effects }) => effects.some(({ ballot }) => ballot?.kind === "vote" && ballot.height === 2)));
  t.equal(begin(0)(9), 1);
});

t.test("CL75: before revision 5 a barrier is not offered, and nothing is sent", async (t) => {
  const { begin, sent } = startCluster({ revision: 4 });
  t.same([begin(0)(100), sent(0, "barrierRequest")], [undefined, 0]);
});

for (const name of ["barriers", "barriers_fast", "barriers_members", "barriers_standby"]) {
  t.test(`CL75: ${name}: no barrier misses a final block, and validator 2 ends some in every epoch`, async (t) => {
    const counts = [0];
    function observe(event): void {
      if (event.validator === 2 && event.type === "epochBegan") counts[event.domain.epoch] ??= 0;
      if (event.validator === 2 && event.type === "barrier") counts[counts.length - 1]++;
    }
    const result = runScenario(readCorpusScenario(name).scenario, { observers: [observe] });
    t.same([result.violation, missedFaults(result)], [undefined, []]);
    t.equal(counts.length, name === "barriers_members" ? 3 : 1);
    t.ok(Math.min(...counts) >= 10, `${counts} barriers`);
  });
}
