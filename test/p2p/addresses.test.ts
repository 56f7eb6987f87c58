/** Peers with several addresses, some of which lead nowhere. */

import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import t, { type Test } from "tap";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { createDialer } from "../../p2p/peers/dialer.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { startNode, stopAll, type TestNode, until, unusedAddresses, validatorsOf } from "./support.ts";

const validators = validatorsOf(2);
const limits = { ...NETWORK_LIMITS, dialDeadlineMs: 1_000, dialRetryMsMax: 200, unreachableMs: 100 };

/** Takes connections and never says a word, as behind a firewall that drops packets. */
async function startSilence(t: Test): Promise<{ readonly address: string; readonly count: () => number }> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    socket.on("error", () => undefined);
    sockets.push(socket);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.teardown(async () => {
    for (const socket of sockets) socket.destroy();
    server.close();
    await once(server, "close");
  });
  return { address: `/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}`, count: () => sockets.length };
}

const dials = (addresses: readonly string[]): Promise<TestNode> =>
  startNode({ validators, self: ValidatorIndex.of(0), limits, peers: [{ validator: ValidatorIndex.of(1), addresses }] });

t.test("dialer: the first address is silent, the second has a deadline of its own and connects", async (t) => {
  const silence = await startSilence(t);
  const listener = await startNode({ validators, self: ValidatorIndex.of(1) });
  const node = await dials([silence.address, ...listener.network.addresses]);
  t.teardown(() => stopAll([node, listener]));
  await until("linked", () => node.links.get(1) === true);
  t.ok(silence.count() > 0, "the first was tried");
  t.same(node.network.unreachable, []);
});

t.test("dialer: the address that worked last, is the first one after a loss", async (t) => {
  const validator = ValidatorIndex.of(1);
  const dialed: string[] = [];
  let isLinked = false;
  const dialer = createDialer({
    limits,
    self: ValidatorIndex.of(0),
    peers: [{ validator, addresses: ["a", "b", "c"] }],
    randomBytes: (length) => new Uint8Array(length),
    nowMs: Date.now,
    isLinked: () => isLinked,
    async dial(address) {
      dialed.push(address);
      isLinked = address === "b";
      return isLinked ? { ok: true } : { ok: false, detail: "no", isHopeless: false };
    },
    report: () => undefined,
  });
  t.teardown(() => dialer.stop());
  dialer.start();
  await until("the first link", () => isLinked);
  isLinked = false;
  dialer.onLost(validator);
  await until("the second link", () => isLinked);
  t.same(dialed, ["a", "b", "b"]);
});

t.test("E12: dialer: who does not answer, is reported by the name that people know", async (t) => {
  const said: string[] = [];
  const dialer = createDialer({
    limits: { ...limits, unreachableMs: 0 },
    self: ValidatorIndex.of(0),
    peers: [{ validator: ValidatorIndex.of(7), addresses: ["a"] }],
    nameOf: (link) => `the one behind ${link}`,
    randomBytes: (length) => new Uint8Array(length),
    nowMs: () => 0,
    isLinked: () => false,
    dial: async () => ({ ok: false, detail: "no", isHopeless: true }),
    report: (_, detail) => void said.push(detail),
  });
  t.teardown(() => dialer.stop());
  dialer.start();
  await until("the complaint", () => said.length > 0);
  t.same(said, ["the one behind 7: a: no", "no connection with the one behind 7 for 0 s: a: no"]);
});

t.test("dialer: addresses with and without /p2p/, each is tried for itself", async () => {
  const listener = await startNode({ validators, self: ValidatorIndex.of(1) });
  const [address = ""] = listener.network.addresses;
  const plain = address.replace(/\/p2p\/.*/, "");
  const dead = "/ip4/127.0.0.1/tcp/1";
  for (const addresses of [
    [dead, address],
    [address.replace(/tcp\/\d+/, "tcp/1"), plain],
  ]) {
    const node = await dials(addresses);
    await until(`linked by ${addresses[1]}`, () => node.links.get(1) === true);
    await stopAll([node]);
  }
  await stopAll([listener]);
});

t.test("unreachable: a peer that never connects, is named with what each address met, and no more once it is there", async (t) => {
  const silence = await startSilence(t);
  const listen = await unusedAddresses();
  const node = await dials([silence.address, ...listen]);
  let late: TestNode | undefined;
  t.teardown(() => stopAll([node, late]));
  await until("the complaint", () => node.events.some(({ code }) => code === "peerUnreachable"));
  // A process that stands still for a second sees an attempt's deadline before its refusal; the next attempt tells.
  await until("the refusal", () => node.network.unreachable.some(({ reason }) => reason.includes("ECONNREFUSED")));
  const [unreachable] = node.network.unreachable;
  t.equal(unreachable?.validator, 1);
  t.match(unreachable?.reason, `${silence.address}: NetworkError: dial: no result within 1000 ms; ${listen[0]}: `);
  t.match(node.events.find(({ code }) => code === "peerUnreachable")?.detail, /^no connection with validator 1 for \d+ s: /);
  // Counted before there is a link: one that comes and goes is a new reason to complain.
  const attempts = silence.count();
  await until("one more attempt has failed", () => silence.count() >= attempts + 2);
  t.equal(node.events.filter(({ code }) => code === "peerUnreachable").length, 1, "said once a minute");
  late = await startNode({ validators, self: ValidatorIndex.of(1), listen });
  await until("linked", () => node.links.get(1) === true);
  t.same(node.network.unreachable, []);
});

t.test("E25: contacts: a node that reaches no validator takes whoever answers, and asks where it stands", async (t) => {
  const other = await startNode({ validators });
  other.height = 7;
  const newcomer = await startNode({ validators, contacts: other.network.addresses });
  t.teardown(() => stopAll([other, newcomer]));
  await until("the status is known", () => newcomer.statuses.get(other.network.self)?.finalHeight === 7);
  t.equal(other.statuses.size, 0, "who was dialed does not ask");
});

t.test("NR9: 110 peers never respond, all are dialed at once", async (t) => {
  const silences = await Promise.all(Array.from({ length: 110 }, () => startSilence(t)));
  const peers = silences.map(({ address }, index) => ({ validator: ValidatorIndex.of(index + 1), addresses: [address] }));
  // No dial ends and makes room for another.
  const patient = { ...NETWORK_LIMITS, dialDeadlineMs: 600_000 };
  const node = await startNode({ validators: validatorsOf(111), self: ValidatorIndex.of(0), limits: patient, peers });
  t.teardown(() => stopAll([node]));
  await until("all are dialed", () => silences.every(({ count }) => count() === 1));
  t.same(node.network.unreachable, []);
});
