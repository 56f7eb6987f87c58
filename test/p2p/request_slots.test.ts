/** Validators' requests while other peers hold all shared slots, and while a validator is throttled. Real networks on loopback. */

import t, { type Test } from "tap";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import type { NetworkOptions } from "../../p2p/options.ts";
import { ValidatorIndex, ZERO_HASH } from "../../types/ids.ts";
import { VALIDATORS_MAX } from "../../types/limits.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import { certificateMessage, hasCertificate } from "./builder_support.ts";
import { addressesOf, areLinked, startCluster, startNode, stopAll, type TestNode, until, validatorsOf, voteMessage } from "./support.ts";

const BLOCK = { type: "block", hash: ZERO_HASH } as SyncRequest;
const QUIET = { ...NETWORK_LIMITS, statusIntervalMs: 600_000 };

const ask = (from: TestNode, to: TestNode, request = BLOCK): Promise<string> =>
  from.network.request(to.network.self, request, { deadlineMs: 30_000, signal: new AbortController().signal }).then(
    ({ type }) => type,
    ({ code }) => code,
  );
const askThrice = (from: TestNode, to: TestNode) => Promise.all([ask(from, to), ask(from, to), ask(from, to)]);

async function linked(t: Test, overrides: Partial<NetworkOptions>) {
  const nodes = await startCluster(3, overrides);
  t.teardown(() => stopAll(nodes));
  await until("linked", () => areLinked(nodes));
  return nodes as [TestNode, TestNode, TestNode];
}

/** Answers the `block` requests of one peer, and holds those of all others. */
function answerOnly(server: TestNode, served: TestNode | undefined): { held: number } {
  const counts = { held: 0 };
  const { respond } = server;
  server.respond = async (from, request) => {
    if (request.type === "transactions") return { type: "transactions", transactions: [] };
    if (request.type !== "block") return respond(from, request);
    if (from.type !== "self" && from.peer === served?.network.self) return { type: "block", block: undefined };
    counts.held++;
    return new Promise(() => undefined);
  };
  return counts;
}

function throttle(at: TestNode, second: TestNode): void {
  const sender = { type: "validator", validator: ValidatorIndex.of(1), peer: second.network.self } as const;
  for (let count = 0; count < 5; count++) at.network.penalize(sender, "malformedMessage");
}

t.test("VC1: a stranger holds the shared slots and a validator its own, another validator is served", async (t) => {
  const [server, honest, greedy] = await linked(t, { limits: { ...QUIET, requestsInMax: 2 } });
  const stranger = await startNode({ validators: validatorsOf(3), self: undefined, peers: [addressesOf(server, 0)], limits: QUIET });
  t.teardown(() => stranger.network.stop());
  const counts = answerOnly(server, honest);
  await until("the shared slots are held", () => {
    void ask(stranger, server);
    return counts.held === 2;
  });
  t.same(await askThrice(honest, server), ["block", "block", "block"]);
  void askThrice(greedy, server);
  await until("its own slot is held", () => counts.held > 2);
  t.same(await askThrice(honest, server), ["block", "block", "block"]);
  t.equal(counts.held, 3, "one response per validator beyond the shared slots");
});

t.test("VC1: a silent peer holds our shared slots, our requests to another validator leave", async (t) => {
  const [client, honest, silent] = await linked(t, { limits: { ...QUIET, requestsOutMax: 2 } });
  answerOnly(honest, client);
  answerOnly(silent, undefined);
  void askThrice(client, silent);
  t.same(await askThrice(client, honest), ["block", "block", "block"]);
});

t.test("VC2: a throttled validator gets blocks and transactions", async (t) => {
  const [server, poor] = await linked(t, { limits: QUIET });
  answerOnly(server, poor);
  throttle(server, poor);
  t.same(await askThrice(poor, server), ["block", "block", "block"]);
  t.equal(await ask(poor, server, { type: "transactions", hashes: [ZERO_HASH] } as never), "transactions");
});

t.test("VC2: a throttled validator asks beyond its rate, the request waits", async (t) => {
  const [server, poor] = await linked(t, { limits: { ...QUIET, strangerRequestsPerSecond: 0.001, serveDeadlineMs: 2_000 } });
  answerOnly(server, poor);
  throttle(server, poor);
  t.same([await ask(poor, server), await ask(poor, server)], ["block", "refused"]);
});

t.test("VC3: a throttled validator's transactions exceed its rate, a vote for every validator's block is still read", async (t) => {
  const [reader, poor] = await linked(t, { nowMs: () => 0 });
  throttle(reader, poor);
  for (let count = 0; count < 200; count++) poor.network.broadcast({ type: "transactions", transactions: [Uint8Array.of(count)] });
  for (let view = 1; view <= VALIDATORS_MAX; view++) poor.network.broadcast(voteMessage(1, view));
  poor.network.broadcast(certificateMessage(1));
  await until("the certificate behind them", () => hasCertificate(reader, 1));
  t.equal(reader.messages.filter(({ message }) => message.type === "vote").length, VALIDATORS_MAX);
});
