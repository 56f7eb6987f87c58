/** The port in a validator's network, between a network that does what the test says and handlers that write down what reaches them. */

import { join } from "node:path";
import t from "tap";
import { runCommandLine } from "../../../node/operator/command_line.ts";
import type { Network, NetworkHandlers } from "../../../p2p/interface.ts";
import type { NetworkOptions } from "../../../p2p/options.ts";
import { withFaults } from "../../../testnet/faults/faulty_network.ts";
import type { ActiveFault } from "../../../testnet/faults/port.ts";
import { openRoster, type Roster, writeRoster } from "../../../testnet/trace/roster.ts";
import { ValidatorIndex } from "../../../types/ids.ts";
import type { PeerKey, Sender } from "../../../types/sender.ts";
import { MODULES } from "../../support/modules.ts";

const PEERS = ["self", "one", "two", "three"].map((name) => name as PeerKey);
const senderOf = (validator: number): Sender => ({
  type: "validator",
  validator: ValidatorIndex.of(validator),
  peer: PEERS[validator] as PeerKey,
});

/** Only what the port touches; anything else would fail the test. */
async function openFaulty(options: { readonly isLocalCluster: boolean } & Partial<NetworkOptions>, roster?: Roster) {
  const events: string[] = [];
  const effects = new Map<number, number>();
  let setFaults: (faults: readonly ActiveFault[]) => void = () => undefined;
  let below: NetworkHandlers | undefined;
  let isCutOff: NetworkOptions["isCutOff"];
  const handlers = {
    onMessage: (_: Sender, { type }: { readonly type: string }) => void events.push(type),
    onGossipedTransactions: async () => true,
    onPeerStatus: () => void events.push("status"),
    onValidatorLink: (validator: ValidatorIndex, isUp: boolean) => void events.push(`link ${validator} ${isUp}`),
  } as unknown as NetworkHandlers;
  const network = {
    self: PEERS[0],
    peers: PEERS.map((peer, validator) => ({ peer, validator, isLinked: true })),
    request: async () => ({ type: "transactions", transactions: [] }),
    stop: async () => undefined,
  } as unknown as Network;
  const open = withFaults(
    async (given) => {
      below = given.handlers;
      ({ isCutOff } = given);
      return network;
    },
    {
      countEffect: (id, more = 1) => void effects.set(id, (effects.get(id) ?? 0) + more),
      follow(onFaults) {
        setFaults = onFaults;
        onFaults([]);
      },
    },
    roster,
  );
  const given = { self: 0, ...options, handlers, nowMs: () => performance.now(), validators: { set: { validators: PEERS } } };
  const faulty = await open(given as unknown as NetworkOptions);
  return { faulty, events, effects, setFaults, isCutOff, below: below as unknown as NetworkHandlers };
}

const CUT_OFF: ActiveFault = {
  id: 1,
  action: {
    type: "partition",
    groups: [
      [0, 1],
      [2, 3],
    ],
  },
};

t.test("withFaults: a partition, what comes from the other side is lost, by whichever way", async (t) => {
  const { below, events, setFaults } = await openFaulty({ isLocalCluster: true });
  setFaults([CUT_OFF]);
  for (const validator of [1, 2]) below.onMessage(senderOf(validator), { type: "signaturesRequest" });
  below.onMessage({ type: "relay", peer: PEERS[3] as PeerKey }, { type: "signaturesRequest" });
  below.onPeerStatus(PEERS[2] as PeerKey, {} as never);
  t.same(events, ["signaturesRequest"]);
  t.equal(await below.onGossipedTransactions(senderOf(2), []), false);
  t.equal(await below.onGossipedTransactions(senderOf(1), []), true);
  setFaults([]);
  t.same(events, ["signaturesRequest", "link 2 true", "link 3 true"], "both sides greet each other again");
});

t.test("withFaults: a request over a cut link, ends at its deadline or when the caller gives up", async (t) => {
  const { faulty, setFaults } = await openFaulty({ isLocalCluster: true });
  setFaults([CUT_OFF]);
  const ask = (peer: number, signal = new AbortController().signal) =>
    faulty.request(PEERS[peer] as PeerKey, { type: "transactions", hashes: [] }, { deadlineMs: 20, signal });
  t.match(await ask(1), { type: "transactions" });
  await t.rejects(ask(2), { name: "NetworkError", code: "deadline" });
  const controller = new AbortController();
  const asked = ask(3, controller.signal);
  controller.abort();
  await t.rejects(asked, { name: "NetworkError", code: "aborted" });
});

t.test("TN8: a configuration with addresses beyond this machine does not start with the port", async (t) => {
  await t.rejects(openFaulty({ isLocalCluster: false }), {
    name: "CommandFailure",
    code: "usage",
    message: /only a testnet on one machine/,
  });
});

t.test("TN8: scripts/validator.ts does not know the option that opens the port", async (t) => {
  t.equal(await runCommandLine(["--config", "config.json", "--control", "socket"], { modules: MODULES }), 1);
});

/** This is node 4 of five. Behind the links 1, 2 and 3 stand the nodes 3, 1 and 0. */
function rosterIn(directory: string): Roster | undefined {
  writeRoster(directory, { validators: 5, builders: 0, keys: ["a", "b", "c", "d", "e"] });
  for (const [link, node] of [
    [1, 3],
    [2, 1],
    [3, 0],
  ] as const)
    openRoster(join(directory, `v${node}`))?.announce(PEERS[link] as PeerKey);
  return openRoster(join(directory, "v4"));
}

const WITH_NODE_3: ActiveFault = {
  id: 1,
  action: {
    type: "partition",
    groups: [
      [0, 1, 2],
      [3, 4],
    ],
  },
};

t.test("withFaults: with a roster, a partition holds for a node outside the set, and gossip does not carry across it", async (t) => {
  const directory = t.testdir();
  t.equal(openRoster(join(directory, "v4")), undefined, "a network without members has no roster");
  const { below, events, setFaults, isCutOff } = await openFaulty({ isLocalCluster: true, self: undefined }, rosterIn(directory));
  t.equal(openRoster(join(directory, "v0"))?.nodeOf(PEERS[0] as PeerKey), 4, "the others know its peer id");
  setFaults([WITH_NODE_3]);
  below.onMessage(senderOf(1), { type: "signaturesRequest" });
  for (const link of [2, 3]) below.onPeerStatus(PEERS[link] as PeerKey, {} as never);
  t.strictSame(events, ["signaturesRequest"]);
  t.strictSame(
    [...PEERS.slice(1), "guest" as PeerKey].map((peer) => isCutOff?.(peer)),
    [false, true, true, false],
  );
});

t.test("E2: withFaults: with a roster, a link that is cut does not count as working", async (t) => {
  const links = new Map([
    ["d", 1],
    ["b", 2],
    ["a", 3],
  ]);
  const numbers = { numberOf: (key: string) => links.get(key) as ValidatorIndex | undefined, end: 4 };
  const { faulty, events, setFaults } = await openFaulty({ isLocalCluster: true, numbers }, rosterIn(t.testdir()));
  const working = () => faulty.peers.slice(1).map(({ isLinked }) => isLinked);
  setFaults([WITH_NODE_3]);
  t.strictSame(working(), [true, false, false]);
  setFaults([]);
  t.strictSame(working(), [true, true, true]);
  t.strictSame(events, ["link 3 false", "link 2 false", "link 3 true", "link 2 true"]);
});

/** Four validators and two builders. The peers "one", "two" and "three" are validator 1 and the builders 4 and 5. */
function openAmongBuilders(directory: string, name: "v0" | "b0") {
  writeRoster(directory, { validators: 4, builders: 2 });
  for (const [at, other] of ["v1", "b0", "b1"].entries()) openRoster(join(directory, other))?.announce(PEERS[at + 1] as PeerKey);
  return openFaulty({ isLocalCluster: true, ...(name === "b0" && { self: undefined }) }, openRoster(join(directory, name)));
}

const partition = (...groups: readonly number[][]): ActiveFault => ({ id: 7, action: { type: "partition", groups } });

t.test("CF30: a validator hears the builder of its group, and not one that is in no group", async (t) => {
  const { below, faulty, events, effects, setFaults } = await openAmongBuilders(t.testdir(), "v0");
  setFaults([partition([0, 1, 2, 3, 4])]);
  const hears = (at: number) => below.onGossipedTransactions({ type: "relay", peer: PEERS[at] as PeerKey }, []);
  t.strictSame([await hears(1), await hears(2), await hears(3)], [true, true, false]);
  t.strictSame([...effects], [[7, 1]]);
  t.ok(
    faulty.peers.every(({ isLinked }) => isLinked),
    "the connections stay up",
  );
  setFaults([]);
  t.equal(await hears(3), true);
  t.strictSame(events, [], "a builder has no validator's link that could come up");
});

t.test("CF30: a builder neither hears nor reaches a validator of another group, and counts what it has lost", async (t) => {
  const { below, faulty, events, effects, setFaults } = await openAmongBuilders(t.testdir(), "b0");
  setFaults([partition([0, 4], [1, 2, 3, 5])]);
  below.onMessage(senderOf(1), { type: "signaturesRequest" });
  const bounds = { deadlineMs: 20, signal: new AbortController().signal };
  await t.rejects(faulty.request(PEERS[1] as PeerKey, { type: "transactions", hashes: [] }, bounds), { code: "deadline" });
  t.strictSame([events, [...effects]], [[], [[7, 2]]]);
  setFaults([]);
  below.onMessage(senderOf(1), { type: "signaturesRequest" });
  t.strictSame(events, ["signaturesRequest"]);
});
