/** The checker of FF13, on short lists of trace events. Validator 3 is Byzantine. */

import t from "tap";
import { createOneVerdictChecker } from "../../../chaos/checks/one_verdict.ts";
import type { TraceEvent } from "../../../chaos/trace/events.ts";
import type { BodyValidationResult } from "../../../types/blocks/validation_result.ts";

const header = { height: 7, view: 9, parentHash: "block 6", executedHeight: 5 };
const eventOf = (fields: object): TraceEvent => ({ atUs: 0, validator: 0, ...fields }) as TraceEvent;
const says = (validator: number, verdict: BodyValidationResult) =>
  eventOf({ type: "validated", validator, blockHash: "block 7", header, verdict });
const orders = (height: number, validator = 0) => eventOf({ type: "ordered", validator, blocks: [{ height }] });
const executes = (height: number, executedHeight = 0) =>
  eventOf({ type: "finalized", blocks: [{ blockHash: `block ${height}`, header: { height, executedHeight } }] });
const finalizes = (height: number, executedHeight = 0): readonly TraceEvent[] => [orders(height), executes(height, executedHeight)];
/** EL4: a slow ledger finishes the parent, and begins the block itself. */
const PUT_OFF = [says(0, "later"), executes(6), says(0, "later"), executes(7), orders(8)];

const CASES: readonly (readonly [string, readonly TraceEvent[], RegExp?])[] = [
  ["honest verdicts agree", [says(0, "valid"), says(1, "valid"), says(3, "invalid")]],
  ["valid and invalid", [says(0, "valid"), says(1, "invalid")], /"valid" at validator 0 and "invalid" at validator 1/],
  ["one validator changes its verdict", [says(0, "tooMuchGas"), eventOf({ type: "started" }), says(0, "valid")], /"tooMuchGas"/],
  ["a state is skipped that may still be named", [...finalizes(6, 5), says(1, "skipped")], /lacks the state of height 5/],
  ["a state is skipped that the chain has passed", [...finalizes(8, 6), says(1, "skipped")]],
  ["the verdict follows the parent", [says(0, "later"), ...finalizes(6), says(0, "valid"), ...finalizes(7)]],
  ["the parent is not final", [says(0, "later"), ...finalizes(5)]],
  ["a crash comes before the verdict", [says(0, "later"), ...finalizes(6), eventOf({ type: "stopped", why: "crash" })]],
  [
    "a kill for good comes before the verdict",
    [eventOf({ type: "fault", fault: { isPermanent: true, action: { type: "crash", validator: 0 } } }), says(0, "later"), ...finalizes(6)],
  ],
  ["no verdict until the next block", [says(0, "later"), ...finalizes(6), ...finalizes(7)], /still has no verdict/],
  ["no verdict on a block that it has ordered", [orders(7), ...PUT_OFF]],
  ["no verdict, and it has ordered only the parent", [orders(6), ...PUT_OFF], /still has no verdict/],
  ["no verdict on a block that only another has ordered", [orders(7, 1), ...PUT_OFF], /still has no verdict/],
  ["no verdict on a block that it ordered before a restart", [orders(7), eventOf({ type: "started" }), ...PUT_OFF], /still has no verdict/],
  ["verdicts on an ordered block differ", [orders(7), says(1, "valid"), says(0, "invalid")], /"valid" at validator 1/],
  ["no verdict until the end", [says(0, "later"), ...finalizes(6), eventOf({ type: "stopped", why: "end" })], /still has no verdict/],
];

for (const [name, events, expected] of CASES) {
  t.test(`FF13: oneVerdict: ${name}, ${expected === undefined ? "passes" : "fires"}`, async (t) => {
    const checker = createOneVerdictChecker({ honest: new Set([0, 1, 2]) });
    const violation = events.map((event) => checker.observe(event)).find((found) => found !== undefined) ?? checker.finish?.(2_000_000);
    t.match(violation?.detail ?? "none", expected ?? /^none$/);
  });
}
