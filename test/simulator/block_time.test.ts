/** What docs/concepts/time.md says of wrong clocks and of a halt, on four simulated validators. Every run also passes `blockTime`. */

import t from "tap";
import { parseScenario } from "../../chaos/scenario/schema.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import { GENESIS_TIME_MS } from "../../chaos/workload/fixture.ts";
import { runScenario } from "../../simulator/run.ts";

interface FinalBlock {
  readonly atMs: number;
  readonly timeMs: number;
  readonly proposer: number;
}

/** The blocks that validator 3 executes from 3 s to 8 s. Times count from genesis. */
function blocksWith(faults: readonly object[]): readonly FinalBlock[] {
  const { scenario } = parseScenario({
    version: 1,
    application: "null",
    protocol: { heartbeatMs: 200, deltaMsMin: 50, deltaMsMax: 200 },
    workload: { clients: 0 },
    faults,
    phases: { faultsMs: 8_000 },
  });
  const blocks: FinalBlock[] = [];
  function observe(event: TraceEvent): void {
    if (event.type !== "finalized" || event.validator !== 3) return;
    for (const { header } of event.blocks)
      blocks.push({ atMs: event.atUs / 1_000, timeMs: header.timeMs - GENESIS_TIME_MS, proposer: header.proposer });
  }
  const { violation } = runScenario(scenario, { modules: [], observers: [observe] });
  if (violation !== undefined) throw new Error(violation.detail);
  const during = blocks.filter(({ atMs }) => atMs > 3_000 && atMs < 8_000);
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
  const blocks = blocksWith(skews([0, 1], "-4s"));
  t.ok(blocks.every(({ proposer }) => proposer < 2));
  t.strictSame(stepsOf(blocks.filter(({ atMs }) => atMs < 4_500)), [1]);
  t.ok(blocks.slice(-3).every(({ atMs, timeMs }) => isRight({ atMs: atMs - 4_000, timeMs, proposer: 0 })));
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
