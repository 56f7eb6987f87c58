/** The load generator against validators that refuse, are busy, or go away. What they received is compared as sets. */

import { createServer } from "node:http";
import t from "tap";
import { createLoad, type Load, type LoadTarget } from "../../../testnet/load/load.ts";
import { createPayloadSource, type TransactionSource } from "../../../testnet/load/transactions.ts";
import { createRpcClient } from "../../../testnet/monitor/rpc_client.ts";
import { toHex } from "../../../types/bytes.ts";
import { transactionBatchCodec } from "../../../types/message.ts";
import { type FakeValidator, startFakeValidator } from "../fake_validator.ts";

const PAYLOAD_BYTES = 40;

interface Fixture {
  readonly fakes: readonly FakeValidator[];
  readonly targets: LoadTarget[];
  readonly load: Load;
}

async function withLoad(
  plan: { readonly validators: number; readonly rate: number; readonly source?: TransactionSource; readonly rememberMs?: number },
  check: (fixture: Fixture) => Promise<void>,
): Promise<void> {
  const fakes = await Promise.all(Array.from({ length: plan.validators }, startFakeValidator));
  const targets = fakes.map(({ rpc }, validator) => ({ validator, rpc }));
  const client = createRpcClient();
  const load = createLoad({
    source: plan.source ?? createPayloadSource({ runSeed: new Uint8Array(16), payloadBytes: PAYLOAD_BYTES }),
    client,
    rate: plan.rate,
    lanes: plan.validators,
    targets: () => targets,
    finalized: () => 0,
    rememberMs: plan.rememberMs,
  });
  try {
    await check({ fakes, targets, load });
  } finally {
    await load.stop(AbortSignal.timeout(5_000));
    client.close();
    await Promise.all(fakes.map((fake) => fake.close()));
  }
}

function transactionsIn(body: Uint8Array): string[] {
  const decoded = transactionBatchCodec.decode(body);
  if (!decoded.ok) throw new Error(`the batch does not decode: ${decoded.reason}`);
  return decoded.value.map((bytes) => toHex(bytes));
}

const answer = (results: readonly unknown[]) => ({ status: 200, body: JSON.stringify({ results }) });
const ACCEPTED = { status: "accepted" };
const BUSY = { status: "refused", code: "poolFull", canRetry: true };
const REFUSED = { status: "refused", code: "badSignature", canRetry: false };

/** Resolves when `isTrue`; the test's own deadline is the limit. */
async function until(isTrue: () => boolean): Promise<void> {
  while (!isTrue()) await new Promise((resolve) => setTimeout(resolve, 5));
}

t.test("createLoad: validators that accept, each transaction arrives once and at every validator some", async (t) => {
  await withLoad({ validators: 2, rate: 1_000 }, async ({ fakes, load }) => {
    const received: string[][] = [[], []];
    for (const [index, fake] of fakes.entries()) {
      fake.onBatch = (body) => {
        const transactions = transactionsIn(body);
        received[index]?.push(...transactions);
        return answer(transactions.map(() => ACCEPTED));
      };
    }
    load.start();
    await until(() => received.every((list) => list.length > 20));
    await load.stop(AbortSignal.timeout(5_000));
    const all = received.flat();
    t.equal(all.length, load.counters.submitted);
    t.equal(new Set(all).size, all.length);
    t.equal(load.counters.refused + load.counters.retried, 0);
  });
});

t.test("createLoad: refused for now, the same bytes come again; refused for good, they do not", async (t) => {
  await withLoad({ validators: 1, rate: 1_000 }, async ({ fakes, load }) => {
    const seen = new Map<string, number>();
    const refusedForGood = new Set<string>();
    const [fake] = fakes as [FakeValidator];
    fake.onBatch = (body) =>
      answer(
        transactionsIn(body).map((transaction) => {
          const times = (seen.get(transaction) ?? 0) + 1;
          seen.set(transaction, times);
          if (times === 1 && seen.size % 3 === 0) refusedForGood.add(transaction);
          if (refusedForGood.has(transaction)) return REFUSED;
          return times === 1 ? BUSY : ACCEPTED;
        }),
      );
    load.start();
    await until(() => refusedForGood.size > 5);
    await load.stop(AbortSignal.timeout(10_000));
    t.equal(seen.size, load.counters.submitted);
    t.equal(load.counters.refused, refusedForGood.size);
    t.equal(load.counters.retried, seen.size - refusedForGood.size);
    t.ok([...seen].every(([transaction, times]) => times === (refusedForGood.has(transaction) ? 1 : 2)));
    t.equal(load.counters.refusals.get("poolFull"), load.counters.retried);
  });
});

t.test("createLoad: a response that is no verdict, the same bytes come again and a later refusal is not counted", async (t) => {
  await withLoad({ validators: 1, rate: 500 }, async ({ fakes, load }) => {
    const [fake] = fakes as [FakeValidator];
    let requests = 0;
    const bodies: string[] = [];
    fake.onBatch = (body) => {
      bodies.push(toHex(body));
      requests++;
      if (requests === 1) return { status: 503, body: "{}" };
      return answer(transactionsIn(body).map(() => (toHex(body) === bodies[0] ? REFUSED : ACCEPTED)));
    };
    load.start();
    await until(() => bodies.filter((body) => body === bodies[0]).length === 2);
    await load.stop(AbortSignal.timeout(5_000));
    t.equal(load.counters.refused, 0, "the validator may have taken it the first time");
    t.ok((load.counters.refusals.get("http503") ?? 0) > 0);
  });
});

t.test("resubmit: a validator goes away, what it had taken arrives at another one", async (t) => {
  await withLoad({ validators: 2, rate: 500 }, async ({ fakes, targets, load }) => {
    const [lost, other] = fakes as [FakeValidator, FakeValidator];
    const taken: string[] = [];
    const atOther = new Set<string>();
    lost.onBatch = (body) => {
      taken.push(...transactionsIn(body));
      return answer(transactionsIn(body).map(() => ACCEPTED));
    };
    other.onBatch = (body) => {
      for (const transaction of transactionsIn(body)) atOther.add(transaction);
      return answer(transactionsIn(body).map(() => ACCEPTED));
    };
    load.start();
    await until(() => taken.length > 10);
    targets.shift();
    load.resubmit(0);
    await until(() => taken.every((transaction) => atOther.has(transaction)));
    const submittedBefore = load.counters.submitted;
    await until(() => load.counters.submitted > submittedBefore);
    t.pass("all that the lost one had taken is at the other, and the load goes on there");
  });
});

t.test("createLoad: senders at the end of their nonce windows, nothing more is submitted and the rest is held back", async (t) => {
  const source = { ...createPayloadSource({ runSeed: new Uint8Array(16), payloadBytes: PAYLOAD_BYTES }), unfinishedMax: 25 };
  await withLoad({ validators: 1, rate: 2_000, source }, async ({ fakes, load }) => {
    const [fake] = fakes as [FakeValidator];
    fake.onBatch = (body) => answer(transactionsIn(body).map(() => ACCEPTED));
    load.start();
    await until(() => load.counters.heldBack > 10);
    t.equal(load.counters.submitted, 25);
  });
});

t.test("SP18: buffers are used again while batches are refused in whole and in part, each transaction is accepted once", async (t) => {
  const payloads = createPayloadSource({ runSeed: new Uint8Array(16), payloadBytes: 16 * 1_024 });
  let reused = 0;
  const source: TransactionSource = {
    ...payloads,
    batch(lane, count, spare) {
      const bytes = payloads.batch(lane, count, spare);
      if (bytes === spare) reused++;
      return bytes;
    },
  };
  await withLoad({ validators: 1, rate: 1_000, source, rememberMs: 0 }, async ({ fakes, load }) => {
    const [fake] = fakes as [FakeValidator];
    const accepted: string[] = [];
    let requests = 0;
    fake.onBatch = (body) => {
      const refusedCount = [0, 0, 1, 0, Number.POSITIVE_INFINITY][requests++ % 5] as number;
      const transactions = transactionsIn(body);
      accepted.push(...transactions.slice(refusedCount).map((hex) => hex.slice(0, 64)));
      return answer(transactions.map((_, index) => (index < refusedCount ? { ...BUSY, retryAfterMs: 1 } : ACCEPTED)));
    };
    load.start();
    await until(() => reused > 10);
    await load.stop(AbortSignal.timeout(10_000));
    t.equal(accepted.length, load.counters.submitted);
    t.equal(new Set(accepted).size, accepted.length);
  });
});

t.test("SP18: createRpcClient: 32 submissions are open at once, a read is still answered", async (t) => {
  const held: (() => void)[] = [];
  const server = createServer((request, response) => {
    request.resume();
    if (request.method === "POST") held.push(() => response.end());
    else response.end("read");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const client = createRpcClient();
  t.teardown(() => {
    client.close();
    server.close();
  });
  const base = `http://127.0.0.1:${(server.address() as { port: number }).port}`;
  const submissions = Array.from({ length: 32 }, () => client.post(base, "/", Uint8Array.of(1), 60_000));
  await until(() => held.length === submissions.length);
  t.equal((await client.get(base, "/", 60_000)).text, "read");
  for (const release of held) release();
  await Promise.all(submissions);
});
