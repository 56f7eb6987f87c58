/** What the dashboard makes of the responses of nodes, without a browser. */

import t from "tap";
import { finalBlocksOf, secondsOf } from "../../../client/dashboard/feed/seconds.ts";
import { bandsAfter, type TestnetStatus, testnetStatusOf } from "../../../client/dashboard/feed/testnet.ts";
import { type ResultInput, troubleOf, verdictOf } from "../../../client/dashboard/feed/verdict.ts";
import { bestNodeOf, createCurrentHeight } from "../../../client/dashboard/feed/viewpoint.ts";
import { createViewWindow, latestViewsOf, outcomesOf, type SeenView } from "../../../client/dashboard/feed/views.ts";
import type { VotingState } from "../../../types/rpc/status.ts";

const NOW = 1_000_000;

/** As `/v1/views/latest` tells it: final after 20 ms, but for the views that are named lost. */
function answerOf(views: readonly number[], { lost = [] as readonly number[] } = {}) {
  const times = (atMs: number) => Object.fromEntries([0, 1, 2, 3].map((each) => [each, atMs]));
  return {
    timeMs: NOW + 5_000,
    finalHeight: 90,
    quietMs: 30,
    whyNotFinal: null,
    weights: [1, 1, 1, 1],
    views: views.map((view) => ({
      view,
      startTimeMs: NOW + 5_000 - 100 * (100 - view),
      why: `view ${view}`,
      ...(lost.includes(view)
        ? { proposal: null, votesMs: {}, commitVotesMs: {}, timeoutsMs: times(60), certifiedMs: null, finalMs: null, executed: null }
        : {
            proposal: { leader: view % 4, height: view - 10, atMs: 5 },
            votesMs: times(9),
            commitVotesMs: times(19),
            timeoutsMs: {},
            certifiedMs: 10,
            finalMs: 20,
            executed: { atMs: 21, transactionCount: 3, sealedCount: 1, isBuilt: false },
          }),
    })),
  };
}

const viewsOf = (...given: Parameters<typeof answerOf>): readonly SeenView[] => latestViewsOf(answerOf(...given), NOW)?.views ?? [];
const VOTING = ["voting", "voting", "voting"] as const;

t.test("latestViewsOf: times are those of this clock, and what is no response is none", async (t) => {
  const latest = latestViewsOf(answerOf([98, 99]), NOW);
  t.match(latest, { finalHeight: 90, lastFinalMs: NOW - 30, views: [{ view: 98, startMs: NOW - 200 }, { startMs: NOW - 100 }] });
  for (const value of [undefined, {}, { ...answerOf([1]), views: [{}] }, "<html>"]) t.equal(latestViewsOf(value, NOW), undefined);
});

t.test("createViewWindow: newer words about a view take the place of older ones; a new chain begins anew", async (t) => {
  const window = createViewWindow(60_000);
  window.take(viewsOf([97, 98], { lost: [98] }), NOW);
  t.ok(window.next <= 86, "late votes are asked for");
  window.take(viewsOf([98, 99]), NOW);
  t.same(outcomesOf(window.views), ["final", "final", "final"]);
  window.take(viewsOf([1, 2]), NOW);
  t.equal(window.views.length, 2);
});

t.test("finalBlocksOf and secondsOf: a lost view counts for the block that follows it", async (t) => {
  const blocks = finalBlocksOf(viewsOf([96, 97, 98, 99], { lost: [97, 98] }));
  t.same(
    blocks.map(({ tookMs }) => tookMs),
    [15, 220],
  );
  const seconds = secondsOf(blocks, { count: 3, nowMs: NOW });
  t.same(seconds.transactions, [null, null, 6], "nothing is known of the time before the first block");
  t.same([seconds.medianMs[2], seconds.worstMs[2]], [220, 220]);
});

t.test("verdictOf: the response, and why", async (t) => {
  const node = (name: string, finalHeight: number, whyNotFinal?: string) => ({ name, said: { finalHeight, whyNotFinal } });
  /** Each of these nodes sees v0 to v2 vote, and v3 in this state. */
  const seeing = (...states: readonly VotingState[]) =>
    states.map((state) => ({ name: "v", said: { ...node("v", 90).said, voting: { validators: [...VOTING, state] } } }));
  const input: ResultInput = {
    witnesses: seeing("voting", "voting", "silent", "unknown"),
    lastFinalMs: NOW - 50,
    nowMs: NOW,
    reportedWhy: undefined,
    weights: [1, 1, 1, 1],
  };
  const stopped = verdictOf({ ...input, witnesses: [{ name: "v0", said: undefined }], reportedWhy: "the testnet does not respond" });
  t.equal(troubleOf(stopped), "No response. The testnet does not respond.");
  t.match(verdictOf(input), { state: "final", sentence: "All 4 validators vote." });
  t.match(verdictOf({ ...input, witnesses: [node("full", 90)] }), { state: "final", sentence: "New blocks become final." });
  t.match(verdictOf({ ...input, witnesses: seeing("voting", "silent") }), {
    state: "final",
    sentence: "v3 does not vote; the others have a quorum, but one more failure would stop the chain.",
  });
  const waiting = [node("v0", 90, "view 9: waiting for this node to propose"), node("v1", 90, "view 9: waiting for v0 to propose")];
  t.match(verdictOf({ ...input, witnesses: waiting, lastFinalMs: NOW - 9_000 }), {
    state: "stopped",
    sentence: "View 9: waiting for v0 to propose.",
  });
  t.match(verdictOf({ ...input, lastFinalMs: NOW - 9_000, reportedWhy: "only 1, 2 are up" }), {
    state: "stopped",
    sentence: "Only 1, 2 are up.",
  });
  t.match(verdictOf({ ...input, reportedWhy: "no quorum" }), { state: "stopped" }, "TN60: the testnet's word counts at once");
  t.match(verdictOf({ ...input, reportedAbsent: [0] }), { state: "final", sentence: /^v0 does not vote/ });
  t.match(verdictOf({ ...input, witnesses: [{ name: "v0", said: undefined }] }), { state: "unknown" });
  t.match(verdictOf({ ...input, witnesses: [node("v0", 0)] }), { state: "starting" });
});

t.test("bandsAfter: faults and validators that are not up, from their beginning to their end", async (t) => {
  const status = (faults: TestnetStatus["faults"], states: readonly string[]) =>
    testnetStatusOf({ name: "local", faults, validators: states.map((state) => ({ state })) }) as TestnetStatus;
  const begun = bandsAfter([], status([{ fault: "cut 0-3", forMs: 500 }], ["up", "killed"]), NOW);
  t.same(begun, [
    { label: "cut 0-3", fromMs: NOW - 500, toMs: undefined },
    { label: "v1 killed", fromMs: NOW, toMs: undefined },
  ]);
  const healed = bandsAfter(begun, status([], ["up", "killed"]), NOW + 1_000);
  t.match(healed, [{ toMs: NOW + 1_000 }, { label: "v1 killed", fromMs: NOW, toMs: undefined }]);
});

t.test("createCurrentHeight: a node that is behind does not become current when the others stop responding", async (t) => {
  const seen = createCurrentHeight();
  t.same([seen(20, 0), seen(9, 1_000), seen(9, 3_000), seen(9, 9_000)], [20, 20, 20, 20]);
  const told = createCurrentHeight();
  t.same([told(9, 0, 20), told(9, 2_000, 20), told(9, 9_000)], [9, 20, 20], "a page that opens later learns it from the testnet");
});

t.test("bestNodeOf: the page leaves a node that is down, behind or cut off, and otherwise stays", async (t) => {
  const heightAfter = createCurrentHeight();
  t.same([heightAfter(10, 0), heightAfter(11, 1_000), heightAfter(12, 2_000), heightAfter(13, 3_000)], [10, 10, 10, 11]);
  const good = { finalHeight: 13, isCurrent: true, isHealthy: true };
  const [down, behind, cutOff] = [
    { ...good, finalHeight: undefined },
    { ...good, finalHeight: 9, isCurrent: false },
    { ...good, isHealthy: false },
  ];
  t.equal(bestNodeOf([good, { ...good, finalHeight: 12 }], 1), 1);
  for (const bad of [down, behind, cutOff]) t.equal(bestNodeOf([bad, good], 0), 1);
  t.equal(bestNodeOf([behind, down, cutOff], 0), 2, "during a halt no node is healthy");
  t.equal(bestNodeOf([down, down], 1), 1);
});
