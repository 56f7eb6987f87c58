/** D11 with a clock that only sleeping moves. */

import t from "tap";
import { type AwaitedBatches, createAwaitedBatches } from "../../../node/network/awaited_batches.ts";
import type { RequestEffect } from "../../../node/network/sync_client.ts";
import type { TransactionHash } from "../../../types/ids.ts";

const NEVER = new Promise<boolean>(() => undefined);
const steadily = (batches: AwaitedBatches): unknown => batches.note(Promise.resolve(true));

/** Asks for "a" and "b", which are pending from the times given. `arrive` is called at the start and whenever time has passed. */
async function outcome(
  pendingFromMs: Readonly<Record<string, number>>,
  arrive: (batches: AwaitedBatches, nowMs: number) => unknown,
): Promise<string> {
  let nowMs = 0;
  const done: string[] = [];
  const batches = createAwaitedBatches({
    waitMsMax: 50,
    isPending: (hash) => nowMs >= (pendingFromMs[hash] ?? Number.POSITIVE_INFINITY),
    submit: ({ type }) => done.push(`${type} at ${nowMs}`),
    nowMs: () => nowMs,
    sleep: async (ms) => {
      nowMs += ms;
      arrive(batches, nowMs);
    },
  });
  arrive(batches, nowMs);
  const request = { type: "transactions", hashes: ["a", "b"] as TransactionHash[] } as const;
  await batches.perform(
    { type: "request", requestId: 1 as RequestEffect["requestId"], request, candidates: [], deadlineMs: 1_000 },
    ({ request }) => done.push(`asks for ${request.type === "transactions" && request.hashes.join("")} at ${nowMs}`),
  );
  return done.join();
}

t.test("D11: no batch arrives, the request leaves at once", async (t) => {
  t.equal(await outcome({}, () => undefined), "asks for ab at 0");
});

t.test("D11: batches bring all, nobody is asked and the request ends", async (t) => {
  t.equal(await outcome({ a: 5, b: 25 }, steadily), "requestFailed at 30");
});

t.test("D11: batches keep coming without one transaction, that one is asked for after the wait", async (t) => {
  t.equal(await outcome({ a: 5 }, steadily), "asks for b at 50");
});

t.test("D11: checks that are under way are waited for, up to a bound", async (t) => {
  const stuck = (batches: AwaitedBatches): unknown => batches.note(NEVER);
  t.equal(await outcome({ a: 90, b: 90 }, stuck), "requestFailed at 90");
  t.equal(await outcome({}, stuck), "asks for ab at 250");
});

t.test("D11: a block is not fetched if the checks under way bring it; catch-up and a leader's parent do not wait", async (t) => {
  const block = { type: "block", hash: "a" };
  const blocks = { type: "blocks", hashes: ["a"], openingsFrom: 0 };
  for (const [request, before, after, expected] of [
    [block, undefined, "incomplete", "requestFailed at 20"],
    [block, undefined, undefined, "asks at 50"],
    [block, "incomplete", "valid", "asks at 0"],
    [blocks, "incomplete", "valid", "requestFailed at 20"],
    [blocks, "incomplete", "incomplete", "asks at 200"],
    [blocks, undefined, "valid", "asks at 0"],
    [blocks, "valid", "valid", "asks at 0"],
  ]) {
    let nowMs = 0;
    const done = [];
    const batches = createAwaitedBatches({
      waitMsMax: 50,
      bodyStateOf: () => (nowMs < 20 ? before : after),
      submit: ({ type }) => done.push(`${type} at ${nowMs}`),
      nowMs: () => nowMs,
      sleep: async (ms) => (nowMs += ms),
    });
    void batches.note(NEVER);
    await batches.perform({ request, candidates: [] }, () => done.push(`asks at ${nowMs}`));
    t.same(done, [expected], `${request.type}, ${before}, ${after}`);
  }
});
