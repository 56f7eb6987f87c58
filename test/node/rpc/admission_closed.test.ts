/** What clients hear over real connections while admission control is closed: large requests are refused unread, and the connection goes
 *  on. */

import { Agent, request } from "node:http";
import t, { type Test } from "tap";
import type { NodeCore } from "../../../node/rpc/core.ts";
import { startRpcServer } from "../../../node/rpc/http/server.ts";
import type { Refusal } from "../../../types/application.ts";
import { transactionBatchCodec } from "../../../types/message.ts";
import { appOf, HASH } from "./fake_core.ts";

const CLOSED: Refusal = { code: "busy", canRetry: true, advice: "later", retryAfterMs: 1_230 };

interface Heard {
  readonly status: number | undefined;
  readonly retryAfter: string | undefined;
  readonly body: unknown;
  readonly isSameConnection: boolean;
}

/** A node and a client with a single connection that is kept. */
async function serve(t: Test, change: Partial<NodeCore>) {
  const server = await startRpcServer({ app: appOf(change), host: "127.0.0.1", port: 0, origins: [], connectionsMax: 10 });
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  t.teardown(() => agent.destroy());
  t.teardown(() => server.stop());
  function post(path: string, body: Uint8Array, headers: Record<string, string> = {}): Promise<Heard> {
    return new Promise((resolve, reject) => {
      const type = { "content-type": "application/octet-stream" };
      const outgoing = request(`${server.url}${path}`, { method: "POST", agent, headers: { ...type, ...headers } }, (incoming) => {
        let text = "";
        incoming.setEncoding("utf8");
        incoming.on("data", (part: string) => {
          text += part;
        });
        incoming.on("end", () => {
          const { statusCode: status, headers } = incoming;
          resolve({ status, retryAfter: headers["retry-after"], body: JSON.parse(text), isSameConnection: outgoing.reusedSocket });
        });
      });
      outgoing.on("error", reject);
      outgoing.end(body);
    });
  }
  return { post };
}

const batchOf = (count: number, bytes: number): Uint8Array =>
  transactionBatchCodec.encode(Array.from({ length: count }, (_, index) => new Uint8Array(bytes).fill(index)));
const length = (body: Uint8Array): Record<string, string> => ({ "content-length": String(body.length) });

t.test("W2: large requests are refused by their headers, small ones are read, on one connection", async (t) => {
  const submitted: number[] = [];
  const { post } = await serve(t, {
    closedTo: () => CLOSED,
    submit: async (transactions) => {
      submitted.push(transactions.length);
      return transactions.map((_, index) => ({ hash: HASH, refusal: index === 0 ? undefined : CLOSED })) as never;
    },
  });
  const large = batchOf(100, 5_000);
  const whole = { status: 503, retryAfter: "2", body: { error: { code: "busy", canRetry: true, advice: "later", retryAfterMs: 1_230 } } };
  t.match(await post("/v1/transactions/batch", large, length(large)), whole);
  t.same(submitted, []);
  const small = batchOf(2, 200);
  const each = { results: [{ status: "accepted" }, { status: "refused", code: "busy", canRetry: true, retryAfterMs: 1_230 }] };
  t.match(await post("/v1/transactions/batch", small, length(small)), { status: 200, body: each, isSameConnection: true });
  t.same(submitted, [2]);
  const one = new Uint8Array(20_000);
  t.match(await post("/v1/transactions", one, length(one)), whole);
  t.match(await post("/v1/transactions", one.subarray(0, 200), length(one.subarray(0, 200))), { status: 202 });
});

t.test("W2: no backlog, and a request that does not say its length, which is read up to its bound", async (t) => {
  const open = await serve(t, {});
  const large = batchOf(100, 5_000);
  t.match(await open.post("/v1/transactions/batch", large, length(large)), { status: 200 });
  const closed = await serve(t, { closedTo: () => CLOSED });
  t.match(await closed.post("/v1/transactions/batch", large, { "transfer-encoding": "chunked" }), { status: 200 });
});

t.test("W3: requests name their connection, where transactions have no sender", async (t) => {
  const connections: (string | undefined)[] = [];
  const submit: NodeCore["submit"] = async (transactions, connection) => {
    connections.push(connection);
    return transactions.map(() => ({ hash: HASH, refusal: undefined }));
  };
  const { post } = await serve(t, { submit });
  const body = new Uint8Array(100);
  for (let count = 0; count < 2; count++) t.match(await post("/v1/transactions", body, length(body)), { status: 202 });
  t.match(connections[0], /^127\.0\.0\.1 \d+$/);
  t.equal(connections[1], connections[0]);
});
