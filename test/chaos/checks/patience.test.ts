/** The checker of patience: it fires on a builder's node that asks too much for seconds, and knows whom faults excuse. */

import t from "tap";
import { createPatienceChecker } from "../../../chaos/checks/patience.ts";
import type { Fault, FaultAction, MessageKind } from "../../../chaos/scenario/manifest.ts";
import type { TraceEventOf } from "../../../chaos/trace/events.ts";
import { View } from "../../../types/ids.ts";

const SECOND_US = 1_000_000;
const WEIGHTS = [1, 1, 1, 1];
const [VALIDATOR, FOLLOWER] = [0, 4];

const requestAt = (atUs: number, from: number): TraceEventOf<"sent"> => {
  const request = { type: "timeoutCertificates", fromView: View.of(1), toView: View.of(1) } as const;
  const message = { type: "request", requestId: 1, request } as const;
  return { type: "sent", atUs, from, to: 1, kind: "request", view: 0, nth: 0, message, delaysUs: [] };
};

/** What the checker says of a node that makes so many requests in each second. */
function resultOf(counts: readonly number[], { from = FOLLOWER, faults = [] as readonly Fault[] } = {}): string | undefined {
  const checker = createPatienceChecker({ weights: WEIGHTS, faults });
  for (const [second, count] of counts.entries()) {
    for (let index = 0; index < count; index++) {
      const violation = checker.observe(requestAt(second * SECOND_US + index, from));
      if (violation !== undefined) return violation.detail;
    }
  }
  return undefined;
}

t.test(
  "bounds: a node that follows asks more than it may for three seconds, fires; less, with a pause, or a validator, silent",
  async (t) => {
    t.match(resultOf([6, 6, 6]), /Node 4 follows the chain, .* more than 5 requests in each of the last 3 seconds/);
    t.equal(resultOf([5, 5, 5, 5, 5]), undefined);
    t.equal(resultOf([60, 60]), undefined);
    t.equal(resultOf([6, 6, 0, 6, 6, 5, 6]), undefined);
    t.equal(resultOf([6, 6, 6], { from: VALIDATOR }), undefined);
  },
);

t.test("bounds: a node that follows has trouble, it may ask; missing shares and late transactions are none", async (t) => {
  const faultOf = (action: FaultAction): readonly Fault[] => [{ when: { on: "time", atMs: 0 }, action }];
  const link = (kinds: readonly MessageKind[], change: { readonly loss?: number; readonly delayMs?: number }): readonly Fault[] => {
    const { loss = 0, delayMs = 0 } = change;
    const shape = { loss, duplicate: 0, reorder: 0, reorderMs: 0, extraDelayMs: [0, delayMs] } as const;
    return faultOf({ type: "link", from: [VALIDATOR], to: [FOLLOWER], kinds, ...shape });
  };
  const excused = [
    faultOf({ type: "pause", validator: FOLLOWER }),
    faultOf({ type: "partition", groups: [[0, 1, 2, 3], [FOLLOWER]] }),
    link([], { loss: 0.1 }),
    link(["transactions"], { loss: 0.1 }),
    link(["transactions"], { delayMs: 500 }),
  ];
  for (const faults of excused) t.equal(resultOf([6, 6, 6], { faults }), undefined);
  for (const faults of [link(["shares", "seeds"], { loss: 1 }), link(["transactions"], { delayMs: 80 })])
    t.ok(resultOf([6, 6, 6], { faults }));
});
