/** What docs/concepts/time.md says of wrong clocks and of a halt, on four simulated validators. Every run also passes `blockTime`. */

import t from "tap";
import { parseScenario } from "../../chaos/scenario/schema.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import { GENESIS_TIME_MS } from "../../chaos/workload/fixture.ts";
import { runScenario } from "../../simulator/run.ts";

interface FinalBlock {
  readonly atMs: number;
  readonly signedMs?: number;
  readonly timeMs: number;
  readonly proposer: number;
}

/** The blocks that validator 3 executes from 3 s to `untilMs`. Times count from genesis. */
function blocksWith(
  faults: readonly object[],
  { untilMs = 8_000, finality = "classic", heartbeatMs = 200, more = {} } = {},
): readonly FinalBlock[] {
  const { scenario } = parseScenario({
    version: 1,
    application: "null",
    protocol: { heartbeatMs, deltaMsMin: 50, deltaMsMax: 200 },
    ...(finality === "fast" ? { finality, workload: { perSecond: 5 } } : { workload: { clients: 0 } }),
    faults,
    phases: { faultsMs: untilMs },
    ...more,
  });
  const blocks: FinalBlock[] = [];
  const signedAtMs = new Map<number, number>();
  function observe(event: TraceEvent): void {
    if (event.type === "signedProposal" && !signedAtMs.has(event.proposal.header.view))
      signedAtMs.set(event.proposal.header.view, event.atUs / 1_000);
    if (event.type !== "finalized" || event.validator !== 3) return;
    for (const { header } of event.blocks)
      blocks.push({
        atMs: event.atUs / 1_000,
        signedMs: signedAtMs.get(header.view),
        timeMs: header.timeMs - GENESIS_TIME_MS,
        proposer: header.proposer,
      });
  }
  const { violation } = runScenario(scenario, { modules: [], observers: [observe] });
  if (violation !== undefined) throw new Error(violation.detail);
  const during = blocks.filter(({ atMs }) => atMs > 3_000 && atMs < untilMs);
  if (during.length < 3) throw new Error("the chain did not go on");
  return during;
}

const skews = (validators: readonly number[], by: string, more = {}): readonly object[] =>
  validators.map((validator) => ({ type: "clockSkew", validator, by, at: "1s", ...more }));
const isRight = ({ atMs, timeMs }: FinalBlock): boolean => timeMs <= atMs && timeMs > atMs - 500;
const stepsOf = (blocks: readonly FinalBlock[]): readonly number[] => [
  ...new Set(blocks.slice(1).map(({ timeMs }, index) => timeMs - (blocks[index] as FinalBlock).timeMs)),
];

t.test("R14: half of the clocks are ahead, they lose their turns and block time is right", async (t) => {
  const blocks = blocksWith(skews([0, 1], "10m"));
  t.ok(blocks.every((block) => isRight(block) && block.proposer >= 2));
});

t.test("R14: half of the clocks are behind, block time stands until they reach it, and then follows them", async (t) => {
  const blocks = blocksWith(skews([0, 1], "-12s"), { untilMs: 18_000 });
  t.ok(blocks.every(({ proposer }) => proposer < 2));
  t.strictSame(stepsOf(blocks.filter(({ atMs }) => atMs < 12_500)), [1]);
  t.ok(blocks.slice(-3).every(({ atMs, timeMs }) => isRight({ atMs: atMs - 12_000, timeMs, proposer: 0 })));
});

t.test("R14: a quorum's clocks were ahead, block time stays there and moves by 1 ms a block", async (t) => {
  const blocks = blocksWith(skews([0, 1, 2], "10m", { for: "1s" }));
  t.ok(blocks.every(({ timeMs }) => timeMs > 600_000));
  t.strictSame(stepsOf(blocks), [1]);
});

t.test("R14: one clock is behind, block time pauses in its blocks only", async (t) => {
  const blocks = blocksWith(skews([0], "-1m"));
  t.ok(blocks.every((block) => block.proposer === 0 || isRight(block)));
  const slow = blocks.flatMap((block, index) => (block.proposer === 0 && index > 0 ? stepsOf(blocks.slice(index - 1, index + 1)) : []));
  t.strictSame([...new Set(slow)], [1]);
});

t.test("R14: after a halt, at most the blocks proposed before it have the old time", async (t) => {
  const halves = [0, 2].map((first) => [first, first + 1]);
  const blocks = blocksWith([{ type: "partition", groups: halves, at: "1s", for: "4s" }]);
  t.ok(blocks.every(({ atMs }) => atMs > 5_000));
  t.ok(blocks.slice(2).every(isRight));
});

const everybody = [0, 1, 2, 3];
const HALTS = {
  partition: [{ type: "partition", groups: [everybody.slice(0, 2), everybody.slice(2)], at: "1s", for: "15s" }],
  restart: everybody.map((validator) => ({ type: "kill", validator, at: "1s", for: "15s" })),
};

t.test("R14: whoever leads first after a halt, a slow clock gets no block with the old time", async (t) => {
  for (const [name, halt] of Object.entries(HALTS))
    for (const finality of ["classic", "fast"])
      for (const slow of everybody) {
        const blocks = blocksWith([...skews([slow], "-10m"), ...halt], { untilMs: 23_000, finality });
        const old = blocks.filter(({ signedMs, timeMs }) => signedMs > 16_000 && signedMs - timeMs > 2_600);
        t.strictSame(old, [], `${name}, ${finality}, validator ${slow}`);
      }
});

t.test("R14: wrong clocks that a quorum needs, the chain goes on after a halt", async (t) => {
  const cases = {
    "half are ahead": skews([0, 1], "10m"),
    "half are behind": skews([0, 1], "-10m"),
    "one is behind and one is down": [...skews([0], "-10m"), { type: "kill", validator: 1, at: "17s", for: "11s" }],
    "all were ahead, and half still are": [
      ...skews([0, 1], "10m", { at: "300ms" }),
      ...skews([2, 3], "10m", { at: "300ms", for: "600ms" }),
    ],
  };
  for (const [name, clocks] of Object.entries(cases))
    for (const [kind, halt] of Object.entries(HALTS))
      t.ok(blocksWith([...clocks, ...halt], { untilMs: 28_000 }).filter(({ atMs }) => atMs > 23_000).length >= 3, `${name}, ${kind}`);
});

const lostVotes = (at: number, forMs: number) => ({
  type: "drop",
  from: "all",
  to: "all",
  chance: "100%",
  kinds: ["vote"],
  at,
  for: forMs,
});

t.test("R14: a slow leader is paused for its old blocks, and then a quorum needs its vote, the chain goes on", async (t) => {
  const down = { type: "kill", validator: 1, at: "105s", for: "30s" };
  const restarts = [0, 2, 3].map((validator) => ({ type: "kill", validator, at: "105s", for: "5s" }));
  const cases = [
    { name: "at revision 4", faults: skews([0], "-10m"), more: { revision: 4 } },
    { name: "its clock passes the parent's time", faults: skews([0], "-8s") },
    { name: "all restart", faults: [...skews([0], "-10m"), ...restarts] },
  ];
  for (const { name, faults, more } of cases) {
    const blocks = blocksWith([...faults, down], { untilMs: 135_000, heartbeatMs: 3_000, more });
    const first = blocks.find(({ signedMs }) => signedMs > 105_000);
    t.ok(first?.atMs < 122_000 && first.proposer !== 0, name);
    t.ok(blocks.filter(({ signedMs }) => signedMs > 105_000).length >= 3, name);
  }
});

t.test("R14: a paused validator with a right clock gets no proposals while a quorum needs it, the halt is not hidden", async (t) => {
  for (const forMs of [14_000, 14_500, 15_000, 15_500, 16_000]) {
    const deaf = { type: "drop", from: "all", to: [0], chance: "100%", kinds: ["proposal"], at: "25s", for: forMs };
    const down = [
      { type: "kill", validator: 0, at: "1s", for: "21s" },
      { type: "kill", validator: 1, at: "25s", for: "19s" },
    ];
    const after = blocksWith([...down, deaf], { untilMs: 44_000, heartbeatMs: 500 }).filter(({ signedMs }) => signedMs > 26_000);
    t.ok(after.length > 0 && after.every(({ signedMs, timeMs }) => signedMs - timeMs < 500), `${forMs} ms`);
  }
});

t.test("R14: all prepare votes are lost while one clock is slow, the halt is not hidden", async (t) => {
  for (const slow of everybody) {
    const blocks = blocksWith([...skews([slow], "-10m"), lostVotes(2_000, 30_000)], { untilMs: 38_000, heartbeatMs: 1_000 });
    t.strictSame(
      blocks.filter(({ signedMs, timeMs }) => signedMs > 32_000 && signedMs - timeMs > 2_600),
      [],
      `validator ${slow}`,
    );
  }
});
