/** Shards on real worker threads: the channel, equal roots, and workers that die. */

import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { requireSuccess, ShardsFixture } from "../../../scripts/bench/shards_fixture.ts";
import { startShardWorkers, WORKER_OPTIONS } from "../node/threads/workers.ts";

t.setTimeout(120_000);

const BROKEN = new URL("./broken_worker.ts", import.meta.url);

async function start(t, count, options = {}) {
  const workers = await startShardWorkers(count, { ...WORKER_OPTIONS, ...options });
  t.teardown(workers.stop);
  return workers;
}

t.test("SH20: messages of any length pass a small ring in order, also while both ends write", async (t) => {
  const workers = await start(t, 1, { file: BROKEN, ringBytes: 256 });
  const ports = [workers.open(1), workers.open(2)];
  const stream = createStream(1, "messages");
  const messages = Array.from({ length: 60 }, (_, at) =>
    Uint8Array.from({ length: 1 + stream.below(at % 7 ? 300 : 5_000) }, () => stream.below(256)),
  );
  for (const [at, message] of messages.entries()) ports[at % 2].post(message);
  for (const lane of [1, 0]) t.ok(messages.every((message, at) => at % 2 !== lane || Buffer.from(ports[lane].take()).equals(message)));
});

t.test("SH3: roots are equal with 0, 1 and 2 workers, through moves and a restored snapshot, and a failed worker ends it", async (t) => {
  const fixture = new ShardsFixture({ makers: 8, count: 3 });
  const pools = await Promise.all([start(t, 1, { ringBytes: 4_096 }), start(t, 2)]);
  const ledgers = [undefined, ...pools].map((shardThreads) => fixture.openLedger({ shardThreads }));
  function agree(blocks) {
    const roots = ledgers.map((ledger) =>
      blocks.map((block) => {
        requireSuccess(ledger, ledger.execute(block));
        return ledger.root;
      }),
    );
    t.same(roots.slice(1), [roots[0], roots[0]]);
  }
  agree([...fixture.opening(), ...fixture.round(), ...fixture.move(2, 1), ...fixture.round(), fixture.fill(1, 40), ...fixture.move(1, 2)]);
  const snapshots = ledgers.map((ledger) => ledger.snapshot());
  for (const [at, ledger] of ledgers.entries()) t.ok(ledger.restore(snapshots[(at + 1) % 3]));
  agree([...fixture.move(1, 1), ...fixture.round(), ...fixture.move(2, 0), ...fixture.round()]);

  pools[1].open(1).post(new Uint8Array(0));
  t.throws(() => ledgers[2].execute(fixture.round()[0]), /shard worker 1 has died/, "SH23");
  t.match(await pools[1].died, { code: "shardWorkerDied" });
});

t.test("SH23: a worker that vanishes is noticed by a blocked main thread, and one that cannot load fails the start", async (t) => {
  const lost = (await start(t, 1, { file: BROKEN, silentMsMax: 300 })).open(1);
  lost.post(new Uint8Array(0));
  t.throws(() => lost.take(), /has not responded for 300 ms/);
  t.throws(() => lost.post(Uint8Array.of(1)), /has died/);
  await t.rejects(start(t, 1, { file: new URL("./no_such_worker.ts", import.meta.url) }), { code: "shardWorkerDied" });
});
