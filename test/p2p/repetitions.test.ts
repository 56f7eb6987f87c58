/** Repetitions in gossip, in a model of a network with the shipped limits. `fast_kinds.test.ts` has them on real connections. */

import * as fc from "fast-check";
import t from "tap";
import { resendMsFor } from "../../consensus/distance.ts";
import { createRepetitions } from "../../p2p/gossip/repetitions.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";

const RESEND_MS = resendMsFor({ deltaMsMin: 1, deltaMsMax: 1, roundTripMs: 0 });
const { gossipSeenMs, gossipSeenMax } = NETWORK_LIMITS;

/** Node 0 sends one message `count` times. Each node forwards to all others but the sender. Returns by node what was handed over and sent. */
function flood(delaysMs: readonly (readonly number[])[], { count, isVote }) {
  const nodes = delaysMs.map(() => ({ repetitions: createRepetitions(NETWORK_LIMITS), handedOver: 0, sent: 0 }));
  const events = Array.from({ length: count }, (_, index) => ({ nowMs: index * RESEND_MS, from: 0, to: 0 }));
  for (let steps = 0; events.length > 0; steps++) {
    if (steps > 20_000) throw new Error("the message circles");
    const { nowMs, from, to } = events.sort((left, right) => left.nowMs - right.nowMs).shift();
    const node = nodes[to];
    if (from !== to) {
      if (node.repetitions.isCopy("id", `${from}`, nowMs)) continue;
      const { isHandedOver, isForwarded } = node.repetitions.take("id", { from: `${from}`, isVote, nowMs });
      node.handedOver += Number(isHandedOver);
      if (!isForwarded) continue;
    } else if (isVote) node.repetitions.noteOwn("id", nowMs);
    node.sent++;
    for (const [next, delayMs] of delaysMs[to].entries())
      if (next !== to && next !== from) events.push({ nowMs: nowMs + delayMs, from: to, to: next });
  }
  return nodes;
}

const five = (item) => fc.array(item, { minLength: 5, maxLength: 5 });
const networks = five(five(fc.integer({ min: 1, max: 5_000 })));

t.test(
  "GR1, GR2: a vote is resent for longer than it is remembered, each node forwards each repetition once, whatever the delays",
  async () => {
    const count = (2.5 * gossipSeenMs) / RESEND_MS;
    const holds = (delaysMs): boolean => {
      const [author, ...others] = flood(delaysMs, { count, isVote: true });
      return author.handedOver === 0 && others.every(({ sent, handedOver }) => sent === count && handedOver >= count);
    };
    await fc.assert(fc.property(networks, holds), { numRuns: 20 });
  },
);

t.test("GR1, GR2: other messages are handed over each time, and forwarded once, although their sender forgets them", async () => {
  const holds = (delaysMs): boolean =>
    flood(delaysMs, { count: 10, isVote: false })
      .slice(1)
      .every(({ sent, handedOver }) => sent === 1 && handedOver >= 10);
  await fc.assert(fc.property(networks, holds), { numRuns: 20 });
});

t.test("GR2: a peer that repeats a vote every millisecond gets it forwarded four times a second", async (t) => {
  const repetitions = createRepetitions(NETWORK_LIMITS);
  const times = Array.from({ length: 1_000 }, (_, nowMs) => nowMs);
  t.same(
    times.filter((nowMs) => repetitions.take("id", { from: "a", isVote: true, nowMs }).isForwarded),
    [0, 250, 500, 750],
  );
});

t.test("GR1: copies that arrive together by several ways are handed over once", async (t) => {
  const nodes = flood(Array(5).fill(Array(5).fill(20)), { count: 3, isVote: true });
  t.same(
    nodes.map(({ handedOver }) => handedOver),
    [0, 3, 3, 3, 3],
  );
});

t.test("GR2: a message counts as new after 30 s, or after twice the limit of others", async (t) => {
  const repetitions = createRepetitions(NETWORK_LIMITS);
  const isNew = (id: string, nowMs: number): boolean => repetitions.take(id, { from: "a", isVote: false, nowMs }).isForwarded;
  t.same([isNew("old", 0), isNew("old", gossipSeenMs - 1), isNew("old", gossipSeenMs)], [true, false, true]);
  for (let index = 0; index < 2 * gossipSeenMax; index++) isNew(`${index}`, gossipSeenMs);
  t.same([isNew(`${gossipSeenMax}`, gossipSeenMs), isNew("old", gossipSeenMs)], [false, true]);
});
