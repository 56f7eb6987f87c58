/** V1 against a driver that is told what its views cost. */

import t from "tap";
import type { ReplicaInput } from "../../../engine/replica/interface.ts";
import { createViewPacing } from "../../../node/driver/view_pacing.ts";
import { blockLimitsOf, HEIGHT_DISTANCES, replicaConfig } from "../../../node/limits.ts";
import { type BlockHash, Epoch, Height, ValidatorIndex, View } from "../../../types/ids.ts";

const START: ReplicaInput = { type: "start" };

/** Pacing counts them and reads none. */
const arrivalOf = (count: number): ReplicaInput => ({ type: "transactions", source: { type: "client" }, transactions: new Array(count) });
const proposalOf = (transactionCount: number) => ({ type: "proposal", proposal: { header: { transactionCount } } }) as ReplicaInput;
const PROPOSAL = proposalOf(0);

function voteIn(view: number): ReplicaInput {
  const ballot = {
    kind: "vote",
    epoch: Epoch.ZERO,
    view: View.of(view),
    height: Height.of(view),
    blockHash: "ab".repeat(32) as BlockHash,
  } as const;
  return { type: "signedVote", vote: { ballot, validator: ValidatorIndex.of(0), signature: new Uint8Array(96) } };
}

/** Views that cost `costMs` each and begin as early as they may, after `quietMs` at least: returns their distances. */
function distances({
  costMs,
  quietMs,
  delayMsMax = 100,
}: {
  readonly costMs: number;
  readonly quietMs: number;
  readonly delayMsMax?: number;
}) {
  const pacing = createViewPacing({ fixedMs: undefined, delayMsMax });
  pacing.note(arrivalOf(2), 0);
  const found: number[] = [];
  let nowMs = 1_000;
  for (let view = 1; view <= 50; view++) {
    pacing.noteBusy(costMs);
    pacing.note(voteIn(view), nowMs);
    const waitMs = Math.max(quietMs, pacing.delayMs);
    found.push(waitMs);
    nowMs += waitMs;
    pacing.note(START, nowMs);
  }
  return found.slice(10);
}

t.test("V1: views that follow each other at once, a third of the time is theirs", async (t) => {
  for (const costMs of [2, 10, 25]) {
    const found = distances({ costMs, quietMs: 0 });
    t.ok(
      found.every((ms) => Math.abs(ms - 3 * costMs) < 1),
      `${costMs} ms: ${found[0]} ms apart`,
    );
  }
});

t.test("V1: views that come seldom, none waits", async (t) => {
  t.ok(distances({ costMs: 10, quietMs: 31 }).every((ms) => ms === 31));
});

t.test("V1: views that cost more than the timers of followers leave room for, no longer delay and no debt that stays", async (t) => {
  t.ok(distances({ costMs: 500, quietMs: 0 }).every((ms) => ms === 100));
  const pacing = createViewPacing({ fixedMs: undefined, delayMsMax: 100 });
  pacing.note(arrivalOf(2), 0);
  for (let view = 1; view <= 20; view++) {
    pacing.noteBusy(50);
    pacing.note(voteIn(view), 10 * view);
  }
  t.equal(pacing.delayMs, 100);
  pacing.note(START, 200 + 3 * 50);
  t.equal(pacing.delayMs, 0, "one view's time is enough to be free again");
});

t.test("V1: one vote sent again is one view; what an operator fixed stays", async (t) => {
  const pacing = createViewPacing({ fixedMs: undefined, delayMsMax: 100 });
  pacing.note(arrivalOf(2), 0);
  pacing.noteBusy(10);
  pacing.note(voteIn(1), 1_000);
  const { delayMs } = pacing;
  pacing.note(voteIn(1), 1_000);
  t.equal(pacing.delayMs, delayMs);
  const fixed = createViewPacing({ fixedMs: 15, delayMsMax: 100 });
  fixed.noteBusy(90);
  fixed.note(voteIn(1), 1_000);
  t.equal(fixed.delayMs, 15);
});

t.test("V1: views that keep up with transactions, none waits however much it costs", async (t) => {
  const pacing = createViewPacing({ fixedMs: undefined, delayMsMax: 100 });
  pacing.noteBusy(30);
  const delays = [arrivalOf(9), PROPOSAL, arrivalOf(1), voteIn(1), PROPOSAL].map((input) => {
    pacing.note(input, 1_000);
    return pacing.delayMs;
  });
  t.strictSame(delays, [0, 0, 0, 0, 0], "the first one has credit");
  pacing.noteBusy(30);
  pacing.note(voteIn(2), 1_000);
  pacing.note(arrivalOf(1), 1_000);
  t.equal(pacing.delayMs, 0, "one transaction since the proposal");
  pacing.note(arrivalOf(1), 1_000);
  t.equal(pacing.delayMs, 90, "two");
  pacing.note(PROPOSAL, 1_000);
  t.equal(pacing.delayMs, 90, "a proposal without our vote changes nothing");
});

t.test("V1, E3: while the sealed lane pauses, no view waits but by the operator's word", async (t) => {
  let isPaused = false;
  const pacings = [undefined, 15].map((fixedMs) => createViewPacing({ fixedMs, delayMsMax: 100, isLanePaused: () => isPaused }));
  for (const pacing of pacings) {
    pacing.note(arrivalOf(2), 1_000);
    for (const view of [1, 2]) {
      pacing.noteBusy(30);
      pacing.note(voteIn(view), 1_000);
    }
  }
  const delays = [false, true, false].map((paused) => {
    isPaused = paused;
    return pacings.map(({ delayMs }) => delayMs).join();
  });
  t.strictSame(delays, ["90,15", "0,15", "90,15"]);
});

t.test("SP13: while more waits than the last block carried, views get a tenth of the time", async (t) => {
  const delayOf = ({ carried, arrivals, costMs = 5 }) => {
    const pacing = createViewPacing({ fixedMs: undefined, delayMsMax: 100 });
    for (const view of [1, 2]) {
      pacing.noteBusy(costMs);
      for (const input of [proposalOf(carried), voteIn(view), arrivalOf(arrivals)]) pacing.note(input, 1_000);
    }
    return pacing.delayMs;
  };
  t.equal(delayOf({ carried: 500, arrivals: 501 }), 50);
  t.equal(delayOf({ carried: 500, arrivals: 500 }), 15, "a third while blocks keep up");
  t.equal(delayOf({ carried: 10, arrivals: 128 }), 15, "a few transactions are no backlog");
  t.equal(delayOf({ carried: 500, arrivals: 501, costMs: 20 }), 100, "the followers' timers still bound the wait");
});

t.test("V1: after a block that gathered two batches the next view waits, but not after one client's request", async (t) => {
  const delayAfter = (counts: readonly number[]): number => {
    const pacing = createViewPacing({ fixedMs: undefined, delayMsMax: 100 });
    for (const view of [1, 2]) {
      pacing.noteBusy(10);
      for (const input of [...counts.map(arrivalOf), PROPOSAL, voteIn(view)]) pacing.note(input, 1_000);
    }
    return pacing.delayMs;
  };
  t.equal(delayAfter([1, 1]), 30);
  t.equal(delayAfter([20]), 0);
});

t.test("V13: for 16 views after a bid or a built block, a costly view waits up to half of Δ and three times the usual bound", async (t) => {
  const built = { type: "proposal", proposal: { header: { transactionCount: 0 }, bid: {} } } as ReplicaInput;
  const delayOf = ({ sign = built, views = 2, deltaMs = 1_000, costMs = 500, count = 33 }) => {
    const pacing = createViewPacing({ fixedMs: undefined, delayMsMax: 50, deltaMs: () => deltaMs });
    for (const input of [sign, arrivalOf(count)]) pacing.note(input, 1_000);
    for (let view = 1; view <= views; view++) {
      pacing.noteBusy(costMs);
      pacing.note(voteIn(view), 1_000);
    }
    return pacing.delayMs;
  };
  t.strictSame([delayOf({}), delayOf({ sign: { type: "bid" } as ReplicaInput }), delayOf({ sign: PROPOSAL })], [150, 150, 50]);
  t.strictSame([delayOf({ deltaMs: 160 }), delayOf({ deltaMs: 100 })], [80, 50]);
  t.strictSame([delayOf({ views: 15 }), delayOf({ views: 16 })], [150, 50]);
  t.equal(delayOf({ count: 32 }), 50, "a small block waits no longer than without builders");
  t.equal(delayOf({ costMs: 5 }), 15, "a cheap view waits no longer than without builders");
});

t.test("SP26: a leader fills the protocol's block with raw bytes, and half of it on a ledger", async (t) => {
  const local = { pacing: {}, unproven: {}, distances: HEIGHT_DISTANCES, distance: {} };
  const configOf = (application) => replicaConfig({}, {}, { ...local, application });
  t.match(configOf("null"), { blockTransactionsMax: 16_384, blockBytesMax: 8 * 2 ** 20 });
  t.match(configOf("ledger"), { blockTransactionsMax: 8_192, blockBytesMax: 4 * 2 ** 20 });
});

t.test("SP27: no view waits after a full block that we voted for", async (t) => {
  const cases = [
    ["null", 16_384, 1_000_000, true],
    ["null", 64, 8 * 2 ** 20 - 100_000, true],
    ["null", 8_192, 4 * 2 ** 20, false],
    ["ledger", 8_192, 1_000_000, true],
    ["ledger", 8_191, 1_000_000, false],
  ];
  for (const [application, transactionCount, bodyBytes, isFull] of cases) {
    const pacing = createViewPacing({ fixedMs: undefined, delayMsMax: 100, block: blockLimitsOf(application) });
    const proposal = { type: "proposal", proposal: { header: { transactionCount, bodyBytes } } };
    const waitsAfter = (...inputs) => {
      pacing.noteBusy(20);
      for (const input of inputs) pacing.note(input, 0);
      return pacing.delayMs > 0;
    };
    const waits = [
      waitsAfter(PROPOSAL, arrivalOf(9), voteIn(1), proposal),
      waitsAfter(arrivalOf(9), voteIn(2)),
      waitsAfter(PROPOSAL, arrivalOf(9), voteIn(3)),
    ];
    t.same(waits, [true, !isFull, true], `${application}: ${transactionCount} transactions, ${bodyBytes} bytes`);
  }
});
