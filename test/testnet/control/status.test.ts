/** The verdict on a testnet from one look at it: final or not, and why not. */

import t from "tap";
import type { ValidatorState } from "../../../chaos/report/validator_state.ts";
import { createHealth } from "../../../testnet/control/health.ts";
import { describeStatus, type LiveStatus, type StatusView, statusOf } from "../../../testnet/control/status.ts";
import type { ValidatorStatus } from "../../../testnet/monitor/rpc_shapes.ts";

const EQUAL = [1, 1, 1, 1];
const WAITS = "view 9: waiting for v1 to propose";

function look(
  view: Partial<StatusView> & { readonly heights?: readonly number[]; readonly states?: readonly ValidatorState[] } = {},
): LiveStatus {
  const { heights = [8, 8, 8, 8], ...rest } = view;
  const statuses = heights.map((finalHeight) => ({ finalHeight, view: 9, whyNotFinal: WAITS }) as unknown as ValidatorStatus);
  return statusOf({
    name: "demo",
    sample: { atMs: 0, statuses: new Map(statuses.entries()), silent: new Map(), finalHeight: Math.max(0, ...heights) },
    states: ["up", "up", "up", "up"],
    weights: [1, 1, 1, 1],
    rpcs: new Map(),
    isOpen: () => true,
    lastFinalMs: 900,
    nowMs: 1_000,
    faults: [],
    loadPerSecond: 20,
    transactionsFinal: 5,
    finalityMs: undefined,
    conflicts: [],
    ...rest,
  });
}

t.test("statusOf: blocks keep coming, it is final, and who is behind shows", async (t) => {
  const status = look({ heights: [8, 8, 3, 8] });
  t.match(status, { isFinal: true, why: null, finalHeight: 8, quietMs: 100 });
  t.equal(status.validators[2]?.behind, 5);
  t.match(describeStatus(status), /^demo is final: height 8[\s\S]*2 +up +3 \(5 behind\)/);
});

t.test("statusOf: faults leave no quorum, said at once and with the groups", async (t) => {
  const side = (validator: number): number => Math.floor(validator / 2);
  const status = look({ isOpen: (from, to) => side(from) === side(to), faults: [{ label: "partition 0,1/2,3", sinceMs: 0 }] });
  t.match(status, { isFinal: false, canDecide: false });
  t.equal(status.why, "a quorum is 3 of 4 validators, but the faults leave nobody connected to more than 2: {0, 1} {2, 3}");
  t.match(describeStatus(status), /NOTHING BECOMES FINAL[\s\S]*partition 0,1\/2,3, for 1\.0 s/);
});

t.test("statusOf: too many are down, silence of unknown cause, disagreement", async (t) => {
  t.match(
    look({ states: ["up", "killed", "paused", "up"] }).why,
    "a quorum is 3 of 4 validators, and only 0, 3 can vote (v1 is killed, v2 is paused)",
  );
  t.equal(look({ nowMs: 20_000 }).why, WAITS, "what the validators themselves say");
  const own = { finalHeight: 8, view: 9, whyNotFinal: "view 9: leader this node is silent" } as unknown as ValidatorStatus;
  const sample = { atMs: 0, statuses: new Map([[2, own]]), silent: new Map(), finalHeight: 8 };
  t.equal(look({ nowMs: 20_000, sample }).why, "view 9: leader v2 is silent", "whoever said it");
  t.match(look({ conflicts: ["height 3: …"] }), { isFinal: false, why: "validators disagree about what is final: height 3: …" });
});

t.test("statusOf: canDecide, messages may come through others, and who starts may take part", async (t) => {
  const chain = (from: number, to: number): boolean => Math.abs(from - to) <= 1;
  t.equal(look({ isOpen: chain }).canDecide, true);
  t.equal(look({ states: ["up", "starting", "up", "killed"] }).canDecide, true);
  t.equal(look({ states: ["up", "paused", "up", "killed"] }).canDecide, false);
});

t.test("statusOf: a quorum goes by weight", async (t) => {
  const status = look({ states: ["killed", "up", "up", "up"], weights: [4, 3, 3, 2] });
  t.match(status, {
    canDecide: false,
    why: /^a quorum weighs 9 of 12 \(validators weigh 4, 3, 3, 2\), and only 1, 2, 3 can vote \(v0 is killed\)$/,
  });
  t.equal(look({ states: ["up", "up", "up", "killed"], weights: [4, 3, 3, 2] }).canDecide, true);
});

t.test("TN60: a group has a quorum only if enough of its validators run, sign, and reach each other both ways", async (t) => {
  const groupsOf = (view: Parameters<typeof look>[0]) =>
    look(view).groups.map(({ validators, hasQuorum }) => `${validators.join("")}${hasQuorum ? "+" : "-"}`);
  t.same(groupsOf({}), ["0123+"]);
  t.same(groupsOf({ isOpen: (from) => from !== 0 }), ["123+", "0-"], "nobody hears v0");
  t.same(groupsOf({ isOpen: (from, to) => from >= 2 || to < 2 }), ["01-", "23-"], "v0 and v1 hear all, and cannot answer");
  t.same(groupsOf({ isOpen: (from, to) => from !== 0 || to !== 1 }), ["0123+"], "one link is missing");
  const star = (from: number, to: number): boolean => from === 0 || to === 0;
  t.same(groupsOf({ isOpen: star }), ["0123+"]);
  t.same(groupsOf({ isOpen: star, states: ["killed", "up", "up", "up"] }), ["0123-"], "a killed validator passes nothing on");
  t.same(groupsOf({ states: ["up", "up", "up", "killed"], weights: [0, 1, 1, 1] }), ["0123-"], "a node outside the set has no vote");
  for (const stop of [{ hasStoppedSigning: true }, { hasDiverged: true }, { signer: { role: "unreachable" } }]) {
    const statuses = new Map([[1, { finalHeight: 8, view: 9, ...stop } as unknown as ValidatorStatus]]);
    const status = look({ states: ["up", "up", "killed", "up"], sample: { atMs: 0, statuses, silent: new Map(), finalHeight: 8 } });
    t.match(status, { isFinal: false, groups: [{ hasQuorum: false }], why: /only 0, 3 can vote \(v1 does not sign, v2 is killed\)$/ });
    t.match(describeStatus(status), /1 +up, not signing/);
  }
});

t.test("TN60: the status says of a group what the console says", async (t) => {
  const isOpen = (from: number): boolean => from !== 0;
  t.match(describeStatus(look({ isOpen })), /groups +\{1, 2, 3\}: has a quorum; \{0\}: no quorum\n/);
  t.match(
    describeStatus(look({ isOpen, nowMs: 20_000 })),
    /NOTHING BECOMES FINAL.*\{1, 2, 3\}: connected, but stalled; \{0\}: no quorum\n/s,
  );
});

t.test("describeStatus: traders count as load, and a killed validator's cells stay in their columns", async (t) => {
  t.match(describeStatus(look({ loadPerSecond: 0 })), /load +none,/);
  t.match(describeStatus(look({ loadPerSecond: 0, traffic: ["4 makers"] })), /load +4 makers,/);
  t.match(describeStatus(look({ traffic: ["4 makers"] })), /load +20 transactions\/s, 4 makers,/);
  const table = describeStatus(look({ heights: [8, 8, 8], states: ["up", "up", "up", "killed"] })).split("\n");
  t.same(
    [table.at(-5), ...table.slice(-2)],
    ["  validator  state   height  view  waits for", "  2          up      8       9", "  3          killed  –       –"],
  );
});

t.test("TN16: a validator is healthy if it is honest, responds, keeps up, and has links with a quorum", async (t) => {
  const health = createHealth();
  const healthy = (isOpen = (_from: number, _to: number): boolean => true) => [0, 1, 2, 3].filter((each) => health.isHealthy(each, isOpen));
  health.note(look(), EQUAL, 0);
  t.same(healthy(), [0, 1, 2, 3]);
  t.same(
    healthy((from, to) => from !== 0 && to !== 0),
    [1, 2, 3],
    "cut off",
  );
  t.same(
    healthy((from) => from !== 0),
    [1, 2, 3],
    "it hears all, but nothing that it accepts gets out",
  );
  t.same(
    healthy((from, to) => from < 2 === to < 2),
    [],
    "two against two",
  );
  health.note(look({ heights: [8, 20, 20, 20] }), EQUAL, 1_000);
  t.same(healthy(), [0, 1, 2, 3], "a short lag is normal");
  health.note(look({ heights: [8, 30, 30, 30] }), EQUAL, 3_000);
  t.same(healthy(), [1, 2, 3]);
  health.note(look({ heights: [30, 30, 30], states: ["up", "byzantine", "up", "up"] }), EQUAL, 4_000);
  t.same(healthy(), [0, 2]);
});

t.test("TN16, TN60: health counts weights, and no vote of a validator that does not sign", async (t) => {
  const healthy = (status: LiveStatus, weights: readonly number[], cutOff: number) => {
    const health = createHealth();
    health.note(status, weights, 0);
    return [0, 1, 2, 3].filter((each) => health.isHealthy(each, (from, to) => from !== cutOff && to !== cutOff));
  };
  t.same(healthy(look(), [10, 1, 1, 1], 0), [0], "the heavy validator is a quorum, and the three others are none");
  const wiped = { ...look(), validators: look().validators.map((row) => ({ ...row, isSigning: row.validator !== 1 })) };
  t.same(healthy(wiped, EQUAL, 0), []);
  t.same(healthy(wiped, EQUAL, -1), [0, 1, 2, 3], "it still serves clients");
});
