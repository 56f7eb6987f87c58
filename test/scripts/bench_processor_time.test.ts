/** The closed loop against a scripted server, thread times from a made-up /proc, and the arithmetic of the figures. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t, { type Test } from "tap";
import { startClosedLoop } from "../../scripts/bench/closed_loop.ts";
import { type MeasuredWindow, processorFiguresOf } from "../../scripts/bench/processor_figures.ts";
import { createStock } from "../../scripts/bench/processor_time.ts";
import { readThreadTimes, type ThreadTimes, usageBetween } from "../../scripts/bench/thread_times.ts";
import { createPayloadSource } from "../../testnet/load/transactions.ts";

const HASH = "ab".repeat(32);
const ACCEPTED = { hash: HASH, status: "accepted" };
const refusalOf = (code: string, canRetry: boolean) => ({ hash: HASH, status: "refused", code, canRetry });

async function until(isTrue: () => boolean): Promise<void> {
  while (!isTrue()) await new Promise((resolve) => setTimeout(resolve, 2));
}

/** A loop on a server that answers batches with `results` in turn and then accepts, and holds each request for a status. */
async function loopOf(t: Test, clients: number, results: object[][] = []) {
  const waiting: ((status: object) => void)[] = [];
  const made: (Uint8Array | undefined)[] = [];
  const server = createServer((request, response) => {
    const answer = (body: object): void => void response.end(JSON.stringify(body));
    request.resume();
    if (request.method === "POST") answer({ results: results.shift() ?? [ACCEPTED, ACCEPTED] });
    else waiting.push(answer);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const rpc = `http://127.0.0.1:${(server.address() as { port: number }).port}`;
  const ending = new AbortController();
  t.teardown(() => {
    ending.abort();
    server.closeAllConnections();
    server.close();
  });
  const batch = (_: number, spare: Uint8Array | undefined): Uint8Array => Uint8Array.of(made.push(spare));
  const loop = startClosedLoop({ targets: [{ validator: 0, rpc }], clients, intervalMs: 0, batch, signal: ending.signal });
  return { loop, waiting, made, rpc, ending };
}

t.test("SP16: startClosedLoop: twelve clients, each submits again only when its batch is final", async (t) => {
  const { loop, waiting, made, rpc } = await loopOf(t, 12);
  await until(() => waiting.length === 12);
  t.equal(made.length, 12);
  const block = loop.nextBlock();
  waiting.shift()?.({ status: "final", height: 7 });
  t.strictSame(await block, { height: 7, rpc });
  await until(() => waiting.length === 12);
  t.equal(made.length, 13);
  t.ok(made[12] instanceof Uint8Array, "the client offers its last buffer");
  const stopped = loop.stop();
  for (const answer of waiting) answer({ status: "final", height: 6 });
  await stopped;
  t.strictSame([made.length, loop.latenciesMs.length, loop.height], [13, 13, 7]);
});

t.test("SP16: startClosedLoop: a part is refused for now, the batch is sent again and counted", async (t) => {
  const results = [
    [ACCEPTED, refusalOf("poolFull", true)],
    [refusalOf("duplicate", false), ACCEPTED],
  ];
  const { loop, waiting, made, ending } = await loopOf(t, 1, results);
  await until(() => waiting.length === 1);
  t.strictSame([made.length, loop.retried], [1, 1]);
  ending.abort(new Error("a validator has exited"));
  await t.rejects(loop.pause(60_000), /a validator has exited/);
});

t.test("SP16: startClosedLoop: a transaction is refused for good or lost, the measurement fails", async (t) => {
  const refusing = await loopOf(t, 1, [[refusalOf("badSignature", false), ACCEPTED]]);
  await t.rejects(refusing.loop.nextBlock(), /refused a transaction: badSignature/);
  const { loop, waiting } = await loopOf(t, 1);
  await until(() => waiting.length === 1);
  waiting[0]?.({ status: "unknown" });
  await t.rejects(loop.stop(), /did not become final/);
});

t.test("SP17: createStock: batches made ahead leave first and in order, later ones are counted", async (t) => {
  const create = () => createPayloadSource({ runSeed: new Uint8Array(16), payloadBytes: 32 });
  const stock = createStock(create(), { lanes: 2, requestBytes: 100 });
  const reference = create();
  const expected = Array.from({ length: 5 }, () => reference.batch(0, 3));
  await stock.fill(4, new AbortController().signal);
  t.strictSame(
    [0, 1, 0, 1].map((lane) => stock.take(lane, undefined)),
    expected.slice(0, 4),
  );
  t.equal(stock.madeOnDemand, 0);
  t.strictSame(stock.take(0, undefined), expected[4]);
  t.equal(stock.madeOnDemand, 1);
});

t.test("SP17: usageBetween: threads by kind, only the time between two readings counts", async (t) => {
  const proc = mkdtempSync(join(tmpdir(), "sealstone-proc-"));
  t.teardown(() => rmSync(proc, { recursive: true, force: true }));
  function readAs(threads: Record<number, readonly [name: string, us: number]>): ThreadTimes | undefined {
    for (const [id, [name, us]] of Object.entries(threads)) {
      mkdirSync(join(proc, "50/task", id), { recursive: true });
      writeFileSync(join(proc, "50/task", id, "comm"), `${name}\n`);
      writeFileSync(join(proc, "50/task", id, "schedstat"), `${1_000 * us} 999 9\n`);
    }
    return readThreadTimes(50, proc);
  }
  t.equal(readAs({}), undefined, "no /proc");
  t.equal(readAs({ 50: ["node", 0] }), undefined, "no scheduler statistics");
  mkdirSync(join(proc, "50/task/59"));
  const from = readAs({ 50: ["node", 100], 51: ["V8Worker", 10], 52: ["WorkerThread", 1_000] }) as ThreadTimes;
  const to = readAs({ 50: ["node", 130], 51: ["V8Worker", 15], 52: ["WorkerThread", 1_040], 53: ["libuv-worker", 2] }) as ThreadTimes;
  t.strictSame(usageBetween({ from, to }), { main: 30, workers: 42, v8: 5, busiest: 40 });
});

const WINDOW: MeasuredWindow = {
  ms: 2_000,
  transactions: 10_000,
  views: 20,
  latenciesMs: [1, 5, 9],
  retried: 0,
  signedLate: 0,
  isPaced: false,
  collections: 4,
  validatorCount: 2,
  threads: {
    validators: [
      { main: 300_000, workers: 100_000, v8: 20_000, busiest: 300_000 },
      { main: 500_000, workers: 100_000, v8: 60_000, busiest: 500_000 },
    ],
    generator: { main: 10_000, workers: 0, v8: 10_000, busiest: 10_000 },
  },
};
const valuesOf = (window: MeasuredWindow) => Object.fromEntries(processorFiguresOf(window).map(({ name, value }) => [name, value]));

t.test("SP16: processorFiguresOf: means over validators, and a computed rate from the busiest thread", async (t) => {
  t.has(valuesOf(WINDOW), {
    "final, on shared cores": 5_000,
    "a transaction, one validator": 54,
    "a transaction, main thread": 40,
    "a transaction, V8's threads": 4,
    "a transaction, generator": 2,
    "a view, workers": 5,
    "computed, not measured: a core per thread": 20_000,
    "full collections, one validator": 60,
  });
});

t.test("SP16: processorFiguresOf: no /proc and no collections, the report says so and keeps the rates", async (t) => {
  t.strictSame(valuesOf({ ...WINDOW, threads: undefined, collections: undefined, signedLate: 3 }), {
    "final, on shared cores": 5_000,
    views: 10,
    "from submission to final, p50": 5,
    "no processor time: this system has no /proc/PID/task/*/schedstat": null,
    "full collections: not shown by this runtime": null,
    "signed while the clock ran": 3,
  });
});
