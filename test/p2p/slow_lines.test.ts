/** Answers over lines of little bandwidth: they arrive as long as they make progress, and end when they make none. */

import t, { type Test } from "tap";
import type { NetworkError } from "../../p2p/errors.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import { startThrottledProxy } from "../support/throttled_proxy.ts";
import { startNode, statusAt, stopAll, until, validatorsOf } from "./support.ts";

const MIB = 1024 * 1024;
const isForever = new AbortController().signal;
const transactions = Array.from({ length: 32 }, (_, index) => new Uint8Array(MIB / 8).fill(index));
const request: SyncRequest = {
  type: "transactions",
  hashes: transactions.map((_, index) => index.toString(16).padStart(64, "0") as never),
};

async function connectThroughProxy(t: Test, bytesPerSecond: number, limits = NETWORK_LIMITS) {
  const validators = validatorsOf(2);
  const server = await startNode({ validators, self: ValidatorIndex.of(0), limits });
  server.respond = async (_from, { type }) => (type === "transactions" ? { type, transactions } : { type: "status", status: statusAt(0) });
  const targetPort = Number(/tcp\/(\d+)/.exec(server.network.addresses[0] ?? "")?.[1]);
  const proxy = await startThrottledProxy({ targetPort, bytesPerSecond });
  const peers = [{ validator: ValidatorIndex.of(0), addresses: [`/ip4/127.0.0.1/tcp/${proxy.port}`] }];
  const asker = await startNode({ validators, self: undefined, listen: [], peers, limits });
  t.teardown(async () => {
    await stopAll([asker, server]);
    await proxy.stop();
  });
  await until("connected", () => asker.network.peers.length === 1);
  return { asker, server, proxy };
}

t.test("request: a response that takes several seconds and several deadlines, arrives whole", async (t) => {
  const { asker, server } = await connectThroughProxy(t, 1.25 * MIB);
  const response = await asker.network.request(server.network.self, request, { deadlineMs: 1_000, signal: isForever });
  t.ok(response.type === "transactions" && response.transactions.every((bytes, index) => bytes.length === MIB / 8 && bytes[0] === index));
  t.notOk(server.events.some(({ detail }) => detail.includes("not answered")));
});

t.test("request: a response that stops half-way, ends with its deadline and tells how much had come", async (t) => {
  const { asker, server, proxy } = await connectThroughProxy(t, 4 * MIB);
  const before = proxy.forwardedBytes;
  const pending = asker.network.request(server.network.self, request, { deadlineMs: 2_000, signal: isForever });
  const failure = pending.catch((error: unknown) => error);
  await until("a part of the answer", () => proxy.forwardedBytes - before > MIB / 4);
  proxy.freeze();
  const error = (await failure) as NetworkError;
  t.match(error, { name: "NetworkError", code: "deadline" });
  t.ok(error.receivedBytes > 0 && error.receivedBytes < 4 * MIB, `${error.receivedBytes} bytes had come`);
});

t.test("full node: the line to a validator goes dead, both notice", async (t) => {
  const limits = { ...NETWORK_LIMITS, statusRepeatMs: 300, takeoverMs: 500, linkSilenceMs: 1_000 };
  const { asker, server, proxy } = await connectThroughProxy(t, MIB, limits);
  await until("connected", () => [asker, server].every(({ network }) => network.peers.length === 1));
  const heardFor = Date.now() + 2 * limits.linkSilenceMs;
  await until("a while without news", () => Date.now() > heardFor);
  const areSilent = () => [asker, server].map(({ events }) => events.some(({ detail }) => detail === "peer is silent"));
  t.same(areSilent(), [false, false], "who has nothing to say is not dead");
  proxy.freeze();
  await until("both notice", () => areSilent().every(Boolean));
  t.same(asker.network.peers, []);
});
