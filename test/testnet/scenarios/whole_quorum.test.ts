/** Who must go on while others cannot. */

import t from "tap";
import type { LinkFault } from "../../../testnet/faults/port.ts";
import { createGoOnCheck, findWhole, impairedBy } from "../../../testnet/scenarios/whole_quorum.ts";

const weights = [1, 1, 1, 1];
const UP = ["up", "up", "up", "up"] as const;
const link = (change: Partial<Extract<LinkFault, { type: "link" }>>): LinkFault => {
  const nothing = { loss: 0, duplicate: 0, reorder: 0, reorderMs: 0, extraDelayMs: [0, 0] } as const;
  return { type: "link", from: [0], to: [1, 2, 3], kinds: [], ...nothing, ...change };
};
const partition = (...groups: readonly (readonly number[])[]): LinkFault => ({ type: "partition", groups });

const CASES: readonly (readonly [string, readonly LinkFault[], readonly number[]])[] = [
  ["no fault", [], [0, 1, 2, 3]],
  ["halves", [partition([0, 1], [2, 3])], []],
  ["a ring: each hears a quorum", [partition([0, 1], [1, 2], [2, 3], [3, 0])], [0, 1, 2, 3]],
  ["a star: only one hears a quorum", [partition([0, 1], [0, 2], [0, 3])], []],
  ["one way is not enough", [{ type: "cut", from: [0], to: [1, 2, 3] }], [1, 2, 3]],
  ["a slow one", [link({ extraDelayMs: [400, 600] })], [1, 2, 3]],
  ["what every network loses", [link({ loss: 0.05 })], [0, 1, 2, 3]],
  ["two faults that leave nobody enough", [link({ loss: 1 }), { type: "stall", from: [1], to: [2] }], []],
];

t.test("findWhole: the largest set in which each hears a quorum", async (t) => {
  for (const [name, faults, expected] of CASES) t.same(findWhole({ weights, states: UP, faults }), expected, name);
  t.same(findWhole({ weights, states: ["up", "paused", "up", "up"], faults: [] }), [0, 2, 3]);
  t.same(findWhole({ weights, states: ["up", "killed", "up", "starting"], faults: [] }), []);
});

t.test("createGoOnCheck: no block from validators that can make one, found after the time; after a cut only once they go on", async (t) => {
  const check = createGoOnCheck({ stillMsMax: 1_000, settleMsMax: 5_000 });
  const observe = (finalHeight: number, nowMs: number, faults: readonly LinkFault[] = []): void =>
    check.observe({ weights, states: UP, faults, finalHeight }, nowMs);
  observe(1, 0);
  observe(2, 100);
  observe(2, 1_000, [partition([0, 1], [2, 3])]);
  observe(2, 9_000, [partition([0, 1], [2, 3])]);
  observe(2, 9_100);
  observe(2, 12_000);
  observe(3, 12_100);
  observe(3, 13_000, [partition([0, 1, 2])]);
  observe(3, 14_000, [partition([0, 1, 2])]);
  t.same(check.findings, []);
  observe(3, 14_100, [partition([0, 1, 2])]);
  t.match(check.findings, [
    { invariant: "progress", kind: "liveness", validators: [0, 1, 2], detail: /above height 3 for 1100 ms, although 0, 1, 2 run/ },
  ]);
});

t.test("CF15: a quorum that is back owes a block within settleMsMax", async (t) => {
  const check = createGoOnCheck({ stillMsMax: 1_000, settleMsMax: 5_000 });
  const observe = (nowMs: number, impaired: readonly number[] = []): number => {
    check.observe({ weights, states: UP, faults: [], impaired, finalHeight: 2 }, nowMs);
    return check.findings.length;
  };
  t.same([observe(0, [0, 1]), observe(9_000, [0, 1]), observe(10_000), observe(15_000), observe(15_001)], [0, 0, 0, 0, 1]);
});

t.test("CF15: impairedBy: only a fault that can keep a validator from voting excuses it", async (t) => {
  const faults = [
    { type: "diskFull", validator: 0 },
    { type: "diskFull", validator: 1, only: "index" },
    { type: "slowDisk", validator: 2, syncMs: [0, 251] },
    { type: "slowDisk", validator: 3, syncMs: [0, 250] },
    { type: "clockSkew", validator: 4, offsetMs: -60_000 },
    { type: "clockSkew", validator: 5, offsetMs: 100 },
  ] as const;
  t.same(faults.flatMap(impairedBy), [0, 2, 4]);
});
