/** The measure of voting in the status, the probes, the metrics and the command's text. The node is validator 0 of four. */

import t from "tap";
import { describeStatus } from "../../../cli/status_text.ts";
import type { PeerInfo } from "../../../p2p/interface.ts";
import { appOf, fakeCore } from "./fake_core.ts";

const { genesis, views, ...core } = fakeCore();
const replica = { ...core.replica, executedHeight: 1_000 };
const statusAt = (finalHeight: number) => ({ epoch: 0, view: 0, finalHeight, finalHash: replica.executedHash, oldestHeight: 0 });
const status = statusAt(replica.executedHeight);
const LINK = { peer: "p", isLinked: true, addresses: [], score: 0, queuedBytes: 0, roundTripMs: 300, clockAheadMs: 0, status };
const peersWith = (change: (validator: number) => Partial<PeerInfo>) =>
  [1, 2, 3].map((validator) => ({ ...LINK, validator, links: [0, 1, 2, 3].filter((each) => each !== validator), ...change(validator) }));
/** The peers, of which some report only these links. */
const reporting = (links: Record<number, readonly number[] | undefined>) => ({
  peers: peersWith((validator) => (validator in links ? { links: links[validator] } : {})),
});
const SIGNER = { you: "b", holder: "a", stop: undefined };
const standby = (status: object) => ({ replica: { ...replica, lease: "none" }, remoteSigner: { connection: { type: "standby", status } } });

function nodeWith(change: object) {
  return appOf({
    replica,
    peers: peersWith(() => ({})),
    linkedKeys: genesis.validators.map(({ ed25519PublicKey }) => ed25519PublicKey),
    voteArrivals: ["voting", "voting", "voting", "voting"],
    views: { ...views, executedAtMs: performance.now() + 3_600_000 },
    ...change,
  });
}

const UNSEEN = { voteArrivals: ["unknown", "unknown", "unknown", "unknown"] };
const IDLE = { ...UNSEEN, genesis: { ...genesis, parameters: { ...genesis.parameters, heartbeatMs: 3_600_000 } } };
const weighing = (weights: readonly number[]) => ({
  ...genesis,
  validators: genesis.validators.map((validator, index) => ({ ...validator, weight: weights[index] })),
});

/** The first letters of the states, own before the colon; the statuses of /ready, /voting and /restartable; the reason. */
const CASES: readonly (readonly [name: string, change: object, states: string, probes: string, why?: RegExp])[] = [
  ["all vote", {}, "v:vvvv", "200 200 200"],
  ["a peer's votes are missing", { voteArrivals: ["voting", "voting", "voting", "silent"] }, "v:vvvs", "200 200 503"],
  ["a peer has no link", { peers: peersWith((validator) => ({ isLinked: validator !== 2 })) }, "v:vvsv", "200 200 503"],
  ["a peer reaches the others only through this node", reporting({ 1: [0], 2: [0, 3], 3: [0, 2] }), "v:vvvv", "200 200 503"],
  ["one link between the others is missing", reporting({ 1: [0, 2], 3: [0, 2] }), "v:vvvv", "200 200 503"],
  ["only one end reports a link", reporting({ 1: [0, 2] }), "v:vvvv", "200 200 503"],
  ["a peer has not reported its links", reporting({ 2: undefined }), "v:vvvv", "200 200 503"],
  ["a light peer is cut off", { ...reporting({ 1: [0] }), genesis: weighing([1, 1, 3, 3]) }, "v:vvvv", "200 200 200"],
  ["a peer misses most views", { intermittentVoters: [2] }, "v:vvvv", "200 200 503"],
  ["a peer's clock is behind", { peers: peersWith((each) => ({ clockAheadMs: each === 1 ? -2_001 : 0 })) }, "v:vsvv", "200 200 503"],
  ["a peer's clock is ahead", { peers: peersWith((each) => ({ clockAheadMs: each === 1 ? 60_000 : 0 })) }, "v:vvvv", "200 200 200"],
  ["its own votes are missing", { voteArrivals: ["silent", "voting", "voting", "voting"] }, "s:svvv", "200 503 200", /late or never/],
  ["its own clock is behind", { peers: peersWith(() => ({ clockAheadMs: 5_000 })) }, "s:svvv", "200 503 200", /5\.0 s behind .*NTP/],
  ["its links are congested", { peers: peersWith(() => ({ roundTripMs: 2_000 })) }, "s:svvv", "200 503 200", /reach no quorum/],
  ["it has stopped signing", { replica: { ...replica, hasStoppedSigning: true } }, "s:svvv", "200 503 200", /sign/],
  ["it has just started", UNSEEN, "u:uuuu", "200 503 503", /too few recent blocks/],
  ["it has just started on an idle chain with a long heartbeat", IDLE, "v:vvvv", "200 200 200"],
  [
    "a peer is catching up on such a chain",
    { ...IDLE, peers: peersWith((each) => (each === 3 ? { status: statusAt(0) } : {})) },
    "v:vvvu",
    "200 200 503",
  ],
  [
    "most validators, with little weight, claim that its clock is behind",
    { genesis: weighing([10, 1, 1, 1]), peers: peersWith(() => ({ clockAheadMs: 60_000 })) },
    "v:vvvv",
    "200 200 503",
  ],
  [
    "it is the only validator",
    { ...UNSEEN, peers: [], genesis: { ...genesis, validators: genesis.validators.slice(0, 1) } },
    "v:v",
    "200 200 503",
  ],
  ["it is a standby", standby(SIGNER), "", "200 200 200"],
  ["no node holds the lease", standby({ ...SIGNER, holder: undefined }), "s:", "200 503 200", /no node holds its signer's lease/],
];

for (const [name, change, states, probes, why] of CASES) {
  t.test(`Z20: ${name}`, async (t) => {
    const node = nodeWith(change);
    const { voting } = await (await node.request("/v1/status")).json();
    t.equal(voting === undefined ? "" : `${voting.state[0]}:${voting.validators.map(([letter]: string) => letter).join("")}`, states);
    const statuses = await Promise.all(["/ready", "/voting", "/restartable"].map(async (path) => (await node.request(path)).status));
    t.equal(statuses.join(" "), probes);
    const { status } = await (await node.request("/voting")).json();
    t.equal(status === "voting", states.startsWith("v"), "only a node that votes says so");
    if (why !== undefined) t.match(voting.why, why);
  });
}

t.test("Z20: the metrics and the command show the measure and the clocks, and no sample for what is unknown", async (t) => {
  const peers = peersWith((validator) => ({ clockAheadMs: validator === 3 ? -5_000 : 4 }));
  const node = nodeWith({ peers, voteArrivals: ["voting", "voting", "unknown", "voting"] });
  t.strictSame((await (await node.request("/metrics")).text()).match(/(?<=^sealstone_)(peer_clock|voting|validator_voting).*/gm), [
    ...[0.004, 0.004, -5].map((seconds, index) => `peer_clock_offset_seconds{validator="${index + 1}"} ${seconds}`),
    "voting 1",
    'validator_voting{validator="0"} 1',
    'validator_voting{validator="1"} 1',
    'validator_voting{validator="3"} 0',
  ]);
  const text = describeStatus(await (await node.request("/v1/status")).json());
  t.match(
    text,
    /^Voting +its votes reach quorums\nVoting +no timely prepare votes arrive from v3\nClocks +v1 \+4 ms, v2 \+4 ms, v3 -5000 ms$/m,
  );
  t.match(await (await node.request("/restartable")).json(), { status: "needed", reason: /v2 is unknown, v3 is silent$/ });
});

t.test("Z20: the offset that ClockOffset reads is from the median by weight, this node's clock included", async (t) => {
  const ahead = peersWith(() => ({ clockAheadMs: 5_000 }));
  const cases = [
    ["all others differ", { peers: ahead }, "5"],
    ["they have little weight", { peers: ahead, genesis: weighing([7, 1, 1, 1]) }, "0"],
    ["one of two peers differs", { peers: peersWith((each) => ({ clockAheadMs: each === 1 ? -5_000 : 0 })).slice(0, 2) }, "0"],
    ["no clock is known", { peers: [] }, undefined],
  ];
  for (const [name, change, seconds] of cases) {
    const metrics = await (await nodeWith(change).request("/metrics")).text();
    t.equal(/^sealstone_median_clock_offset_seconds (.*)/m.exec(metrics)?.[1], seconds, name);
  }
});

t.test("Z20: /restartable names the missing links, and a validator that misses views", async (t) => {
  const reasonOf = async (change: object) => (await (await nodeWith(change).request("/restartable")).json()).reason;
  t.match(await reasonOf(reporting({ 1: [0] })), /no link is reported between v1 and v2, v1 and v3$/);
  t.match(await reasonOf({ intermittentVoters: [3] }), /no quorum: v3 misses too many views$/);
  t.notOk("links" in (await (await nodeWith({}).request("/v1/status")).json()).peers[0]);
});
