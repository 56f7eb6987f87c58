/** Δ, its back-off and the leaders' budgets (LT1 to LT4). A model plays views against one validator's `LeaderTimes`, without pauses, which
 *  only favours an attacker. Clusters then show what needs the schedule and real messages. */

import t from "tap";
import { BUDGET_ROUNDS, LeaderTimes } from "../../consensus/leader_times.ts";
import { createCluster, keepBusy, TEST_CONFIG } from "../support/cluster.ts";
import { fc } from "../support/seeded.ts";

const BOUNDS = { deltaMsMin: 50, deltaMsMax: 10_000 };
const [USUAL_MS, HOP_MS, PROPOSE_DELAY_MS] = [6, 3, 15];
const equal = (count) => Array.from({ length: count }, () => 1);

/** `endOf(turn)` returns how a view ends. A leader that needs longer than its wait loses the view, and its proposal comes late. */
function modelOf(weights, bounds = BOUNDS) {
  const times = new LeaderTimes(weights, bounds);
  let view = 0;
  function play(rounds, endOf) {
    return Array.from({ length: rounds * weights.length }, () => {
      const turn = times.begin(view, view++ % weights.length);
      const { ms, by = "QC", hasProposal = true } = endOf(turn);
      const waitMs = turn.isSkipped ? 0 : hasProposal ? turn.quorumWaitMs : turn.proposalWaitMs;
      const end = ms > waitMs ? { by: "TC", nowMs: waitMs + HOP_MS } : { by, nowMs: ms };
      times.end(turn, { ...end, sinceMs: 0, hasProposal: hasProposal && !turn.isSkipped });
      return { ...turn, ...end };
    });
  }
  return { times, play };
}

function warmModelOf(weights, ms = USUAL_MS) {
  const model = modelOf(weights);
  model.play(2 * BUDGET_ROUNDS, () => ({ ms }));
  return model;
}

const SETS = [
  { weights: equal(4), faulty: [3] },
  { weights: equal(7), faulty: [3, 4] },
  { weights: equal(10), faulty: [0, 1, 2] },
  { weights: [10, 10, 10, 1, 1, 1, 1], faulty: [3, 4, 5, 6] },
];
const tactic = fc.record({ share: fc.constantFrom(0, 0.2, 0.5, 1, 2), by: fc.constantFrom("QC", "TC", "KC"), hasProposal: fc.boolean() });

t.test(
  "LT1 to LT3: whatever less than a third does in its views, the others' terms stay, and a period takes at most twice as long",
  async () => {
    const property = (set, tactics, usualMs) => {
      const { weights, faulty } = set;
      const { play } = warmModelOf(weights, usualMs);
      let step = 0;
      const endOf = ({ leader, quorumWaitMs }) => {
        const { share, ...end } = tactics[step % tactics.length];
        if (!faulty.includes(leader)) return { ms: usualMs };
        step++;
        return { ms: share * quorumWaitMs, ...end };
      };
      const views = play(4 * BUDGET_ROUNDS, endOf);
      const deltaMs = Math.max(BOUNDS.deltaMsMin, usualMs);
      const isMoved = (turn) => turn.isSkipped || Math.abs(turn.deltaMs - deltaMs) > 1 || turn.quorumWaitMs !== 3 * turn.deltaMs;
      const tookMs = views.reduce((sum, { nowMs }) => sum + nowMs + PROPOSE_DELAY_MS, 0);
      return (
        !views.some((turn) => !faulty.includes(turn.leader) && isMoved(turn)) && tookMs <= 2 * views.length * (usualMs + PROPOSE_DELAY_MS)
      );
    };
    await fc.assert(
      fc.property(fc.constantFrom(...SETS), fc.array(tactic, { minLength: 1, maxLength: 17 }), fc.constantFrom(USUAL_MS, 120), property),
    );
  },
);

t.test("LT1: a cold first view does not lengthen the second, even if its leader has half of the weight", async (t) => {
  for (const weights of [equal(4), [3, 1, 1, 1]]) {
    const [first, second] = modelOf(weights).play(1, () => ({ ms: 400 }));
    t.same([first.by, second.proposalWaitMs], ["QC", first.proposalWaitMs]);
  }
});

t.test("LT1, LT2: a network that becomes slow is followed, although a faulty leader keeps ending the back-off", async (t) => {
  for (const { weights, faulty } of SETS) {
    const { play } = warmModelOf(weights);
    const endOf = ({ leader }) => ({ ms: faulty.includes(leader) ? 0 : 3_000 });
    play(4, endOf);
    t.same(
      play(2 * BUDGET_ROUNDS, endOf).filter(({ by }) => by !== "QC"),
      [],
      `${weights}`,
    );
    t.equal(play(4 * BUDGET_ROUNDS, () => ({ ms: USUAL_MS })).at(-1).deltaMs, BOUNDS.deltaMsMin);
  }
});

t.test("LT1, LT2: views that fail with a proposal raise Δ at most ninefold each", async (t) => {
  for (const count of [2, 4, 7]) {
    const { play } = modelOf(equal(count), { ...BOUNDS, deltaMsMax: 1e9 });
    play(2 * BUDGET_ROUNDS, () => ({ ms: USUAL_MS }));
    const deltas = play(2, () => ({ ms: Number.POSITIVE_INFINITY })).map(({ deltaMs }) => deltaMs);
    const growth = Math.max(...deltas.slice(1).map((deltaMs, index) => deltaMs / deltas[index]));
    t.ok(growth >= 2 && growth <= 9, `${deltas}`);
  }
});

t.test("LT1, LT2: a view that succeeds in a back-off counts in full", async (t) => {
  const { times, play } = warmModelOf(equal(4));
  const last = play(1, ({ leader }) => (leader < 3 ? { ms: 1e6, hasProposal: false } : { ms: 566 })).at(-1);
  t.same([last.deltaMs, last.by, times.meanMsOf(3)], [200, "QC", (7 * USUAL_MS + 566) / 8]);
});

t.test("LT1, LT4: a view counts as at most 3Δ, also if a late forwarded TC has lengthened its wait", async (t) => {
  const { times, play } = warmModelOf(equal(4));
  const missed = play(1, ({ leader }) => (leader === 3 ? { ms: 1e6, hasProposal: false } : { ms: USUAL_MS })).at(-1);
  times.noteForwarded({ view: missed.view, sender: 3 }, missed.nowMs + 9_000);
  const long = play(1, ({ leader, quorumWaitMs }) => ({ ms: leader === 3 ? quorumWaitMs : USUAL_MS })).at(-1);
  t.ok(long.nowMs > 400, `${long.nowMs} ms`);
  t.equal(times.meanMsOf(3), (7 * USUAL_MS + 3 * long.deltaMs) / 8);
});

t.test("LT2: of seven, the third leader in a row that loses its view is the first to double Δ", async (t) => {
  const views = warmModelOf(equal(7)).play(1, ({ leader }) => ({ ms: leader < 4 ? 1e6 : USUAL_MS, hasProposal: leader >= 4 }));
  t.same(
    views.map(({ deltaMs }) => deltaMs),
    [50, 50, 50, 100, 200, 50, 50],
  );
});

t.test(
  "LT3: four short views that end in a KC use up a budget; the next period renews it, and the one after clears the mark",
  async (t) => {
    const { times, play } = warmModelOf(equal(4));
    const views = play(BUDGET_ROUNDS, ({ leader }) => ({ ms: USUAL_MS, by: leader === 3 ? "KC" : "QC" }));
    t.equal(views.find(({ isSkipped }) => isSkipped).view - views[0].view, 4 * 4 + 3);
    for (const isSlow of [true, false]) {
      t.notOk(play(BUDGET_ROUNDS, () => ({ ms: USUAL_MS })).some(({ isSkipped }) => isSkipped));
      t.equal(times.status[3].isSlow, isSlow);
    }
  },
);

t.test("LT3: the view that uses up a budget ends with it, so a leader adds no more than its budget to a period", async (t) => {
  for (const firstMs of [0, 60, 120]) {
    const { play } = warmModelOf(equal(4));
    const first = play(1, ({ leader }) => ({ ms: USUAL_MS + (leader === 3 ? firstMs : 0) }));
    const rest = play(BUDGET_ROUNDS - 1, ({ leader, quorumWaitMs }) => ({ ms: leader === 3 ? quorumWaitMs - 10 : USUAL_MS }));
    const own = [...first, ...rest].filter(({ leader }) => leader === 3);
    const addedMs = own.reduce((sum, { nowMs }) => sum + Math.max(0, nowMs - USUAL_MS), 0);
    t.ok(addedMs > 500 && addedMs <= own[0].budgetMs + HOP_MS, `${addedMs} ms`);
  }
});

t.test("LT3: a lost view that the budget has shortened uses it up, and the leader is named until it makes a block", async (t) => {
  const { times, play } = warmModelOf(equal(4));
  play(4, ({ leader }) => ({ ms: leader === 3 ? 130 : USUAL_MS }));
  t.notOk(times.status[3].isSlow);
  play(3 * BUDGET_ROUNDS, ({ leader }) => ({ ms: USUAL_MS, by: leader === 3 ? "TC" : "QC", hasProposal: leader !== 3 }));
  t.ok(times.status[3].isSlow);
  play(BUDGET_ROUNDS, () => ({ ms: USUAL_MS }));
  t.notOk(times.status[3].isSlow);
});

t.test("LT3, LT4: a leader is charged for the longer wait that only other validators give it", async (t) => {
  const { times, play } = warmModelOf(equal(4));
  play(1, ({ leader }) => ({ ms: leader === 3 ? 140 : USUAL_MS }));
  const { view } = play(1, ({ leader }) => ({ ms: USUAL_MS, ...(leader === 3 && { by: "TC", hasProposal: false }) })).at(-1);
  const turn = times.begin(view + 4, 3);
  times.end(turn, { by: "TC", sinceMs: 0, nowMs: 500, hasProposal: false });
  t.same([turn.quorumWaitMs, times.status[3].isSlow], [150, true]);
});

t.test("LT3: one delayed view of an honest leader raises Δ beside a slow leader, but not that leader's budget", async (t) => {
  const { play } = warmModelOf(equal(4));
  const before = play(2, ({ leader }) => ({ ms: leader === 3 ? 140 : USUAL_MS })).at(-1);
  const after = play(1, ({ leader }) => ({ ms: leader === 1 ? 140 : USUAL_MS })).at(-1);
  t.ok(after.deltaMs > 2 * before.deltaMs, `Δ is ${after.deltaMs} ms`);
  t.equal(after.budgetMs, before.budgetMs);
});

t.test("LT3: stalls of a noisy machine, which hit any leader, use up no budget", async (t) => {
  const draws = await fc.sample(fc.noBias(fc.integer({ min: 0, max: 999 })), { numRuns: 4_000, seed: 1 });
  // One view in ten stalls for up to 140 ms.
  const views = warmModelOf(equal(4), 20).play(1_000, () => ({ ms: draws.at(-1) < 100 ? 40 + draws.pop() : 10 + (draws.pop() % 20) }));
  t.same(
    views.filter(({ by }) => by !== "QC"),
    [],
  );
});

t.test("LT4: a distant leader gets longer waits, and loses them when it is down", async (t) => {
  const { play } = warmModelOf(equal(4));
  const far = play(BUDGET_ROUNDS + 1, ({ leader }) => ({ ms: leader === 3 ? 200 : USUAL_MS })).at(-1);
  t.same([far.by, far.deltaMs], ["QC", 50]);
  const down = play(2, ({ leader }) => (leader === 3 ? { ms: 1e6, hasProposal: false } : { ms: USUAL_MS })).at(-1);
  t.equal(down.proposalWaitMs, 100);
});

t.test("LT4: a leader that forwards the TC of its missed view gets four round trips, within its budget, until it is down", async (t) => {
  for (const [roundTripMs, waitMs] of [
    [10, 100],
    [80, 320],
    [9_000, 442],
  ]) {
    const { times, play } = warmModelOf(equal(4));
    const miss = () => play(1, ({ leader }) => (leader === 3 ? { ms: 1e6, hasProposal: false } : { ms: USUAL_MS })).at(-1);
    const { view, nowMs } = miss();
    times.noteForwarded({ view: view - 1, sender: 3 }, nowMs);
    times.noteForwarded({ view, sender: 3 }, nowMs + roundTripMs);
    t.same([miss().proposalWaitMs, miss().proposalWaitMs], [waitMs, 100]);
  }
});

t.test("LT6: a leader that adds a round trip to its successor's views does not raise the usual delay", async (t) => {
  const { play } = modelOf(equal(4), { ...BOUNDS, roundTripMs: 300 });
  t.match(play(BUDGET_ROUNDS, ({ leader }) => ({ ms: leader < 2 ? 600 : 300 })).at(-1), { usualMs: 300, budgetMs: 6_400 });
});

t.test("LT6: a leader that uses all of each wait gets no more than 3Δ from the budget for a distance", async (t) => {
  const { play } = modelOf(equal(4), { ...BOUNDS, roundTripMs: 300 });
  play(2 * BUDGET_ROUNDS, () => ({ ms: USUAL_MS }));
  const turns = play(BUDGET_ROUNDS, ({ leader, proposalWaitMs }) => ({ ms: leader === 3 ? proposalWaitMs - 1 : USUAL_MS }));
  t.equal(Math.max(...turns.map(({ proposalWaitMs }) => proposalWaitMs)), 1_125);
});

t.test("LT6: a large deltaMsMin states no distance", async (t) => {
  const { play } = modelOf(equal(4), { ...BOUNDS, deltaMsMin: 600 });
  t.equal(play(BUDGET_ROUNDS, ({ leader }) => ({ ms: leader < 2 ? 600 : 300 })).at(-1).usualMs, 600);
});

t.test("LT3, LT4: a validator that moves far away is named, keeps making blocks, and gets all turns back", async (t) => {
  const consensus = { ...TEST_CONFIG.consensus, proposeDelayMs: 15 };
  const cluster = createCluster({ count: 4, seed: 1, config: { consensus } });
  const [honest] = cluster.nodes;
  const slowOnes = () => honest.replica.status.leaders.filter(({ isSlow }) => isSlow).map(({ validator }) => validator);
  function blocksOfLast(periods) {
    const [from, untilView] = [honest.finalized.length, honest.replica.status.view + periods * BUDGET_ROUNDS * 4];
    cluster.run({ forMs: 60_000, until: () => honest.replica.status.view >= untilView });
    return honest.finalized.slice(from).filter(({ header }) => header.proposer === 3).length;
  }
  keepBusy(cluster);
  blocksOfLast(0.5);
  const late = new Set();
  cluster.filter = ({ from, to, message }) => {
    if (from !== 3 || message.type !== "proposal" || late.has(message)) return true;
    const copy = { ...message };
    late.add(copy);
    cluster.after(160, () => cluster.simulated.transmit(from, to, copy));
    return false;
  };
  const whileFar = blocksOfLast(3);
  t.ok(whileFar >= 2 && whileFar <= 12, `${whileFar} blocks in 48 rotations`);
  t.same([slowOnes(), honest.replica.deltaMs], [[3], 50]);
  cluster.filter = undefined;
  blocksOfLast(2);
  t.same([blocksOfLast(0.5), slowOnes()], [8, []]);
});
