/** The checker of FF13, on short lists of trace events. Validator 3 is Byzantine. */

import t from "tap";
import { createOneVerdictChecker } from "../../../simulator/checks/one_verdict.ts";
import type { TraceEvent } from "../../../simulator/trace/events.ts";
import type { BodyValidationResult } from "../../../types/blocks/validation_result.ts";

const header = { height: 7, view: 9, parentHash: "block 6", executedHeight: 5 };
const eventOf = (fields: object): TraceEvent => ({ atUs: 0, validator: 0, ...fields }) as TraceEvent;
const says = (validator: number, verdict: BodyValidationResult) =>
  eventOf({ type: "validated", validator, blockHash: "block 7", header, verdict });
const finalizes = (height: number, executedHeight = 0): readonly TraceEvent[] => [
  eventOf({ type: "ordered", blocks: [{ height }] }),
  eventOf({ type: "finalized", blocks: [{ blockHash: `block ${height}`, header: { height, executedHeight } }] }),
];

const CASES: readonly (readonly [string, readonly TraceEvent[], RegExp?])[] = [
  ["honest verdicts agree", [says(0, "valid"), says(1, "valid"), says(3, "invalid")]],
  ["valid and invalid", [says(0, "valid"), says(1, "invalid")], /"valid" at validator 0 and "invalid" at validator 1/],
  ["one validator changes its verdict", [says(0, "tooMuchGas"), eventOf({ type: "started" }), says(0, "valid")], /"tooMuchGas"/],
  ["a state is skipped that may still be named", [...finalizes(6, 5), says(1, "skipped")], /lacks the state of height 5/],
  ["a state is skipped that the chain has passed", [...finalizes(8, 6), says(1, "skipped")]],
  ["the verdict follows the parent", [says(0, "later"), ...finalizes(6), says(0, "valid"), ...finalizes(7)]],
  ["the parent is not final", [says(0, "later"), ...finalizes(5)]],
  ["a crash comes before the verdict", [says(0, "later"), ...finalizes(6), eventOf({ type: "stopped", why: "crash" })]],
  ["no verdict until the next block", [says(0, "later"), ...finalizes(6), ...finalizes(7)], /still has no verdict/],
  ["no verdict until the end", [says(0, "later"), ...finalizes(6), eventOf({ type: "stopped", why: "end" })], /still has no verdict/],
];

for (const [name, events, expected] of CASES) {
  t.test(`FF13: oneVerdict: ${name}, ${expected === undefined ? "passes" : "fires"}`, async (t) => {
    const checker = createOneVerdictChecker({ honest: new Set([0, 1, 2]) });
    const violation = events.map((event) => checker.observe(event)).find((found) => found !== undefined) ?? checker.finish?.(2_000_000);
    t.match(violation?.detail ?? "none", expected ?? /^none$/);
  });
}
