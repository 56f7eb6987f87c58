/** CF17 The checkers of real processes read a simulated run with a window of a few heights, which one validator's outage exceeds. */

import t from "tap";
import { findScenario } from "../../support/simulator.ts";
import { checkTrace, recordTrace } from "./long_trace.ts";

const WINDOW_HEIGHTS = 16;
/** Some small maps reach their own limits only after thousands of blocks. */
const BYTES_MAX = 3_000;
const trace = recordTrace(findScenario("test/testnet/trace/long_run.yaml").scenario);
const { finalHeight } = trace.result;

t.test("CF17: a validator far behind raises no alarm, and the checkers' memory stays flat", async (t) => {
  t.equal(trace.result.violation, undefined);
  // Both lie at the same point between two rounds of forgetting.
  const heights = [129, 129 + 64 * Math.floor((finalHeight - 140) / 64)];
  t.ok(heights[1] - heights[0] >= 256, `heights ${heights}`);
  const { checker, bytesInUse } = checkTrace(trace, { windowHeights: WINDOW_HEIGHTS, heights });
  t.same(checker.violations, []);
  const perBlock = Math.round((bytesInUse[1] - bytesInUse[0]) / (heights[1] - heights[0]));
  t.ok(perBlock < BYTES_MAX, `${perBlock} bytes stay for each block`);
});

t.test("CF17: a violation within the window is found after it has moved", async (t) => {
  const isLost = (event) => event.type === "signedVote" && event.validator === 0 && event.vote.ballot.view > 100;
  const change = (event) => (isLost(event) ? { type: "snapshot", atUs: event.atUs, validator: 0, height: 1 } : event);
  const { checker } = checkTrace(
    { ...trace, lines: trace.lines.slice(0, trace.lines.length / 2) },
    { windowHeights: WINDOW_HEIGHTS, change },
  );
  t.match(checker.violations[0], { invariant: "oneCertificate", detail: /never signed that/ });
});
