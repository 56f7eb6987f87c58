/** Whether a node can vote, with a clock that the test moves. */

import t from "tap";
import { VoteWatch } from "../../../../engine/replica/lease/vote_watch.ts";

const TIMER = { type: "timer" };
const signs = (kind: string, view: number) => ({ type: "signVote", ballot: { kind, view } });
const proposal = (validator: number, view: number, type = "validator") => ({
  type: "proposal",
  from: { type, validator },
  proposal: { header: { view } },
});
const leads = (view: number) => [{ type: "signProposal", header: { view } }, signs("vote", view)];

/** A holder votes at time 0. Then `stepAt` gives a step for each view of 250 ms. Returns the first obstacle and its time. */
function firstObstacle({ stepAt = () => undefined, status = {}, hasVoted = true, isInSet = true, setBackMs = 0, ...sample }) {
  const watch = new VoteWatch();
  watch.noteStep({ type: "leaseGranted" }, [{ type: "epochBegan", self: isInSet ? 0 : undefined }], 0);
  if (hasVoted) watch.noteStep(TIMER, [signs("vote", 0)], 0);
  const usual = { leaseMs: 1_500, workerSilentMs: 1_499, hasWaitingInputs: false, hearsValidator: true, weights: [1, 1, 1, 1] };
  for (let view = 1; view <= 200; view++) {
    const nowMs = 250 * view;
    const step = stepAt(view);
    if (step !== undefined) watch.noteStep(...step, nowMs);
    const obstacle = watch.sample({
      ...usual,
      ...sample,
      nowMs,
      wallMs: nowMs < 1_000 ? nowMs : nowMs - setBackMs,
      status: { lease: "active", waitingFor: "votes", deltaMs: 100, ...status },
    });
    if (obstacle !== undefined) return `${obstacle} ${nowMs}`;
  }
  return undefined;
}

t.test("RS13: a node that cannot vote says so", async (t) => {
  const cases = [
    ["a write hangs", { hasWaitingInputs: true }, "noSteps 1500"],
    ["a standby's write hangs", { hasWaitingInputs: true, status: { lease: "none" } }, "noSteps 1500"],
    ["a worker hangs", { workerSilentMs: 1_500 }, "stuckWorkers 250"],
    ["its clock is set back", { setBackMs: 2_001, stepAt: (view) => [proposal(1, view), []] }, "clockSetBack 2500"],
    ["it hears nobody", { hearsValidator: false }, "noPeers 250"],
    ["a new holder never links", { hearsValidator: false, hasVoted: false }, "noPeers 10000"],
    ["one of two hears nobody", { hearsValidator: false, weights: [1, 0, 1] }, "noVotes 10000"],
    ["it only times out", { stepAt: (view) => [proposal(1 + (view % 3), view), [signs("timeout", view)]] }, "missedProposals 2000"],
    [
      "it votes for its own blocks alone",
      { stepAt: (view) => (view % 4 === 0 ? [TIMER, leads(view)] : [proposal(view % 4, view), []]) },
      "missedProposals 2000",
    ],
    ["it stays waiting on an idle chain", { hasVoted: false, status: { lease: "waiting", waitingFor: "idle" } }, "noVotes 10000"],
    ["it only repeats a vote", { stepAt: () => [TIMER, [signs("vote", 0)]] }, "noVotes 10000"],
    ["views are long", { status: { deltaMs: 5_000 } }, "noVotes 20000"],
  ];
  for (const [name, given, expected] of cases) t.equal(firstObstacle(given), expected, name);
});

t.test("RS13: a node that votes, or owes no vote, reports nothing", async (t) => {
  const cases = [
    ["it is busy", { hasWaitingInputs: true, stepAt: (view) => [proposal(1 + (view % 3), view), [signs("fastVote", view)]] }],
    ["its clock is corrected", { setBackMs: 9_000, stepAt: (view) => [proposal(1, view), view % 2 ? [signs("vote", view)] : []] }],
    ["it is the only validator", { weights: [1], hearsValidator: false, stepAt: (view) => [TIMER, leads(view)] }],
    ["a faulty leader's proposals get no vote", { stepAt: (view) => [proposal(1, view), [signs("timeout", view)]] }],
    ["strangers send proposals", { stepAt: (view) => [proposal(view % 4, view, "relay"), [signs("timeout", view)]] }],
    ["old proposals are repeated", { stepAt: (view) => [proposal(view % 4, 0), []], status: { waitingFor: "idle" } }],
    ["the chain has not begun", { status: { waitingFor: "genesisTime" } }],
    ["the signer is stopped", { status: { waitingFor: "stopped" } }],
    ["it is a candidate", { isInSet: false, hearsValidator: false }],
    ["every view is lost", { stepAt: (view) => [TIMER, [signs("timeout", view)]] }],
    ["it is the standby", { hearsValidator: false, status: { lease: "none" } }],
  ];
  for (const [name, given] of cases) t.equal(firstObstacle(given), undefined, name);
});
