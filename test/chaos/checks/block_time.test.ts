/** The bounds of block time: the checker fires on the least that breaks one, and is silent on the closest legal history. */

import t from "tap";
import { createBlockTimeChecker } from "../../../chaos/checks/block_time.ts";
import { createFinalChain } from "../../../chaos/checks/final_chain.ts";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { GENESIS_TIME_MS } from "../../../chaos/workload/fixture.ts";
import { TimestampMs } from "../../../types/ids.ts";
import { payloadOf } from "../../support/consensus_fixture.ts";
import { fault, finalizes, firstViolation, fixtureOf, makeChain, proposes, SCENARIO, signs, type Untimed } from "./history.ts";

interface Run {
  /** Of two blocks: the time in the header. Validator 1 signs the first at 10 s, and the second is final at `finalMs`. */
  readonly timesMs: readonly [number, number];
  readonly finalMs?: number;
  readonly faults?: readonly Untimed[];
  readonly byzantine?: readonly number[];
  readonly isSimulated?: boolean;
  readonly finality?: Scenario["finality"];
}

const at = (ms: number, event: Untimed): Untimed => ({ ...event, atUs: ms * 1_000 });

function check({ timesMs, finalMs = 10_100, faults = [], byzantine = [], isSimulated = true, finality }: Run): string | undefined {
  const fixture = fixtureOf({ byzantineValidators: byzantine });
  const plans = timesMs.map((ms, index) => ({ view: index + 1, change: { timeMs: TimestampMs.of(GENESIS_TIME_MS + ms) } }));
  const events = makeChain(fixture, plans).flatMap((made, index) => [
    at(index === 0 ? 10_000 : finalMs, proposes(made.header.proposer, made.proposal)),
    ...finalizes(0, made).map((event) => at(index === 0 ? 10_000 : finalMs, event)),
  ]);
  const scenario = finality === undefined ? SCENARIO : { ...SCENARIO, finality };
  const options = { chain: createFinalChain(fixture.cluster), scenario, genesisTimeMs: GENESIS_TIME_MS, isSimulated };
  return firstViolation(createBlockTimeChecker(fixture.cluster, options), [...faults, ...events])?.detail;
}

function skew(validator: number, offsetMs: number, endMs?: number): readonly Untimed[] {
  const action = { type: "clockSkew", validator, offsetMs } as const;
  return [at(0, fault(validator, action)), ...(endMs === undefined ? [] : [at(endMs, fault(validator, action, "end"))])];
}

t.test("R14 blockTime: over 2 s ahead of the true time, fires, unless a whole quorum is ahead or Byzantine", async (t) => {
  t.equal(check({ timesMs: [10_000, 12_100] }), undefined);
  t.match(check({ timesMs: [10_000, 12_101] }), /height 2 is dated 2001 ms ahead of the true time/);
  const timesMs = [10_000, 72_100] as const;
  const two = [...skew(0, 60_000), ...skew(1, 90_000)];
  t.match(check({ timesMs, faults: two }), /no quorum's clocks were over 0 ms ahead/, "more than f, and no quorum");
  t.equal(check({ timesMs, faults: [...two, ...skew(2, 60_000)] }), undefined);
  t.match(check({ timesMs, faults: [...two, ...skew(2, 59_999)] }), /over 59999 ms ahead/, "the slowest of the quorum decides");
  t.equal(check({ timesMs, faults: two, byzantine: [3] }), undefined);
});

t.test("R14, FF6 blockTime: after the clocks are right again, it moves by 1 ms, or by the real time with a keep", async (t) => {
  const faults = [0, 1, 2].flatMap((validator) => skew(validator, 60_000, 5_000));
  t.equal(check({ timesMs: [70_000, 70_001], faults }), undefined);
  t.match(check({ timesMs: [70_000, 70_002], faults }), /height 2 is dated 59902 ms ahead/);
  t.equal(check({ timesMs: [70_000, 70_100], faults, finality: "fast" }), undefined);
  t.match(check({ timesMs: [70_000, 70_200], faults, finality: "fast" }), /ahead of the true time/);
});

t.test("R14 blockTime: an honest leader's block from before its parent was signed, fires, unless its clock is behind", async (t) => {
  t.equal(check({ timesMs: [5_000, 9_000] }), undefined);
  t.match(check({ timesMs: [5_000, 8_999] }), /height 2 is dated 1001 ms before an ancestor was signed/);
  const timesMs = [5_000, 5_001] as const;
  t.equal(check({ timesMs, byzantine: [2] }), undefined);
  t.equal(check({ timesMs, faults: skew(2, -5_000) }), undefined);
  t.match(check({ timesMs, faults: skew(3, -5_000) }), /validator 2, was at most 0 ms behind/, "another's clock");
  t.match(check({ timesMs, faults: skew(2, -5_000, 9_000) }), /at most 0 ms behind/, "the skew was over");
  const drift = { type: "clockDrift", validator: 2, partsPerMillion: -500_000 } as const;
  t.equal(check({ timesMs, faults: [at(0, fault(0, drift)), at(9_000, fault(0, drift, "end"))] }), undefined, "lost time stays lost");
});

t.test("CF19 blockTime: a slow process, which finalizes late or misses the end of a skew, silent", async (t) => {
  t.equal(check({ timesMs: [10_000, 10_001], finalMs: 3_600_000, isSimulated: false }), undefined);
  t.equal(check({ timesMs: [5_000, 5_001], faults: skew(2, -5_000, 1_000), isSimulated: false }), undefined);
  t.match(check({ timesMs: [5_000, 5_001], isSimulated: false }), /before an ancestor was signed/);
});

t.test(
  "R14 blockTime: a vote for a block over 12 s old, fires, unless the voter's clock was behind or a rotation has failed",
  async (t) => {
    function checkVote({ signedMs, view = 2, kind = "vote", faults = [], byzantine = [2] }) {
      const fixture = fixtureOf({ byzantineValidators: byzantine });
      const dated = (ms: number) => ({ timeMs: TimestampMs.of(GENESIS_TIME_MS + ms) });
      const [parent, block] = makeChain(fixture, [
        { view: 1, change: dated(1_000) },
        { view, change: dated(1_001) },
      ]);
      const events = [
        ...[proposes(1, parent.proposal), ...finalizes(0, parent)].map((event) => at(1_000, event)),
        ...[proposes(2, block.proposal), signs(fixture, 0, payloadOf(kind, block.header))].map((event) => at(signedMs, event)),
      ];
      const options = { chain: createFinalChain(fixture.cluster), scenario: SCENARIO, genesisTimeMs: GENESIS_TIME_MS, isSimulated: true };
      return firstViolation(createBlockTimeChecker(fixture.cluster, options), [...faults, ...events])?.detail;
    }
    t.equal(checkVote({ signedMs: 13_001 }), undefined);
    for (const change of [{}, { kind: "fastVote" }, { view: 5 }, { faults: skew(2, -60_000) }])
      t.match(checkVote({ signedMs: 13_002, ...change }), /Validator 0 voted for the block of view \d, which was 12001 ms old/);
    for (const change of [{ kind: "commit" }, { view: 6 }, { faults: skew(0, -1) }, { byzantine: [0] }, { byzantine: [2, 3] }])
      t.equal(checkVote({ signedMs: 13_002, ...change }), undefined, JSON.stringify(change));
  },
);
