/** Whom a leader asks for a listed transaction that it lacks, when two lists name it. */

import t from "tap";
import { askForMissing } from "../../../../engine/replica/sealing/list_flow.ts";

const VIEW = 5;
const ID = "ab".repeat(32);
const config = { bodyGraceMs: 5, bodyRetryMs: 250, requestDeadlineMs: 1_000, consensus: {} };

/** The peers that leader 0 has asked after a step at each of these times. The authors are 3 and 2, and neither responds. */
function askedAfter(timesMs: readonly number[], { isBuildWaiting }: { readonly isBuildWaiting: boolean }) {
  const sealing = {
    self: 0,
    proposedView: VIEW - 1,
    inclusion: { missing: () => [3, 2].map((validator) => ({ validator, entries: [{ id: ID }] })) },
    waitingBuild: isBuildWaiting ? { view: VIEW } : undefined,
    asked: new Map(),
    links: new Map([2, 3].map((validator) => [validator, `peer ${validator}`])),
  };
  const consensus = { leaderOf: () => 0, usualDelayMs: 20 };
  const context = { config, consensus, requests: new Map(), nextRequestId: 0, armed: new Map(), outbox: { effects: [] } };
  for (const nowMs of timesMs) askForMissing(Object.assign(context, { nowMs }), sealing, VIEW);
  return [...context.requests.values()].flatMap(({ candidates }) => candidates);
}

t.test("LT5: a build that waits asks the second author after half the usual delay", async (t) => {
  t.same(askedAfter([1_000, 1_009], { isBuildWaiting: true }), ["peer 3"]);
  t.same(askedAfter([1_000, 1_010], { isBuildWaiting: true }), ["peer 3", "peer 2"]);
});

t.test("LT5: before the build, one author is asked at a time", async (t) => {
  t.same(askedAfter([1_000, 1_249], { isBuildWaiting: false }), ["peer 3"]);
});
