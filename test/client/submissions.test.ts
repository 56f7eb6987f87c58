/** Submissions of one turn, against a node's real routes. The first byte of a transaction chooses the node's verdict, and the second one
 *  its hash. */

import t from "tap";
import type { Fetch } from "../../client/http.ts";
import { createRpc } from "../../client/rpc.ts";
import { toHex } from "../../types/bytes.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { TRANSACTION_BYTES_MAX } from "../../types/limits.ts";
import { appOf, BUSY, EXPIRED } from "../node/rpc/fake_core.ts";

const VERDICTS = [undefined, BUSY, { ...BUSY, retryAfterMs: 250 }, EXPIRED];
const [ONE, BATCH] = ["/v1/transactions", "/v1/transactions/batch"];
const ABORTED = { ok: false, failure: { type: "aborted" } };
const hashOf = (number: number) => toHex(new Uint8Array(32).fill(number)) as TransactionHash;
const accepted = (number: number) => ({ ok: true, value: hashOf(number) });

/** `between` stands between client and node. */
function connect(between: (path: string, signal: AbortSignal) => Promise<Response | undefined> = async () => undefined) {
  const paths: string[] = [];
  const seen: number[][] = [];
  const app = appOf({
    submit: async (transactions) => {
      seen.push(transactions.map((bytes) => bytes[1] as number));
      return transactions.map(([verdict = 0, number = 0]) => ({ hash: hashOf(number), refusal: VERDICTS[verdict] }));
    },
  });
  const fetch: Fetch = async (url, init) => {
    const { pathname } = new URL(url);
    paths.push(pathname);
    return (await between(pathname, init.signal)) ?? app.request(url, init);
  };
  return { paths, seen, rpc: createRpc({ baseUrl: "http://node.test", deadlineMs: 300_000, fetch }) };
}

t.test("SP8: each submission of a turn gets exactly what it gets alone", async (t) => {
  const transactions = [...VERDICTS.keys()].map((verdict) => Uint8Array.of(verdict, verdict));
  const alone = connect();
  const expected = [];
  for (const bytes of transactions) expected.push(await alone.rpc.submit(bytes));
  t.same(alone.paths, [ONE, ONE, ONE, ONE]);
  const { rpc, paths, seen } = connect();
  t.strictSame(await Promise.all(transactions.map((bytes) => rpc.submit(bytes))), expected);
  t.same(paths, [BATCH, ONE], "only the final refusal is confirmed");
  t.same(seen, [[0, 1, 2, 3], [3]]);
});

t.test("SP8: requests keep the order of the calls, and a size that a busy node reads", async (t) => {
  const { rpc, seen } = connect();
  const buffer = new Uint8Array(TRANSACTION_BYTES_MAX + 1);
  const results = await Promise.all(
    [8_187, 8_188, 8_188, 8_188, buffer.length, 2, 2].map((length, number) => {
      buffer[1] = number;
      return rpc.submit(buffer.subarray(0, length));
    }),
  );
  t.same(seen.toSorted(), [[0, 1], [2], [3], [5, 6]]);
  t.match(results, [...[0, 1, 2, 3].map(accepted), { failure: { code: "tooLarge" } }, accepted(5), accepted(6)]);
});

t.test("SP8: a batch that is turned away goes one by one, and no other failure sends anything twice", async (t) => {
  for (const [status, result, expectedPaths] of [
    [404, accepted(7), [BATCH, ONE, ONE]],
    [413, accepted(7), [BATCH, ONE, ONE]],
    [429, { failure: { code: "http429", canRetry: true } }, [BATCH]],
    [502, { failure: { code: "http502", canRetry: true } }, [BATCH]],
  ] as const) {
    const { rpc, paths } = connect(async (path) => (path === BATCH ? new Response("", { status }) : undefined));
    t.match(await Promise.all([rpc.submit(Uint8Array.of(0, 7)), rpc.submit(Uint8Array.of(0, 7))]), [result, result]);
    t.same(paths, expectedPaths);
  }
});

t.test("SP8: a signal ends only its own submission, and the last one ends the request", async (t) => {
  for (const isAllAborted of [false, true]) {
    const [arrived, released] = [Promise.withResolvers<AbortSignal>(), Promise.withResolvers<undefined>()];
    const { rpc, seen } = connect((_, signal) => {
      arrived.resolve(signal);
      return released.promise;
    });
    const callers = [new AbortController(), new AbortController(), new AbortController()] as const;
    const [early, late, last] = callers.map(({ signal }, number) => rpc.submit(Uint8Array.of(0, number), { signal }));
    callers[0].abort();
    const request = await arrived.promise;
    callers[1].abort();
    t.same([await early, await late], [ABORTED, ABORTED]);
    if (isAllAborted) callers[2].abort();
    t.equal(request.aborted, isAllAborted);
    released.resolve(undefined);
    t.same(await last, isAllAborted ? ABORTED : accepted(2));
    if (!isAllAborted) t.same(seen, [[1, 2]], "what was aborted in time is not sent");
  }
});
