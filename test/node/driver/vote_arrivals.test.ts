/** Whose prepare votes arrive in time: on inputs made by hand, and on what validator 0 of a simulated cluster receives. */

import t from "tap";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import type { TraceEvent } from "../../../chaos/trace/events.ts";
import type { ReplicaInput } from "../../../engine/replica/interface.ts";
import { createVoteArrivals } from "../../../node/driver/vote_arrivals.ts";
import { ValidatorIndex } from "../../../types/ids.ts";
import { Signers } from "../../../types/votes/validator_set.ts";
import { runScenario } from "../../support/simulator.ts";

t.setTimeout(300_000);

const ALL_VOTE = ["voting", "voting", "voting", "voting"];

function fixture(heartbeatMs = 1_000) {
  const set = { epoch: 0, validators: [1, 1, 1, 1].map((weight) => ({ weight })) };
  const arrivals = createVoteArrivals({ heartbeatMs, currentSet: () => set, indexOfLink: (link) => link });
  /** View v has its votes at v seconds, unless `lateMs` says otherwise. */
  function vote(validator: number, view: number, { kind = "vote", lateMs = 0, from = { type: "validator", validator } } = {}): void {
    const input = { type: "vote", from, vote: { validator, ballot: { kind, epoch: 0, view } } };
    arrivals.noteReceived(input as unknown as ReplicaInput, 1_000 * view + lateMs);
  }
  /** Validators 0 to 2 vote in the views up to `last`, and `act` does the rest. Returns the state of validator 3 two seconds later. */
  function stateAfter(last: number, act: (view: number) => void): string | undefined {
    for (let view = 1; view <= last; view++) {
      for (const validator of [0, 1, 2]) vote(validator, view);
      act(view);
    }
    return arrivals.statesAt(1_000 * last + 2_000)[3];
  }
  return { set, arrivals, vote, stateAfter };
}

const CASES: readonly (readonly [name: string, options: object, expected: string])[] = [
  ["prepare votes a second after the quorum", { lateMs: 1_000 }, "voting"],
  ["fast votes", { kind: "fastVote" }, "voting"],
  ["prepare votes over a second late", { lateMs: 1_001 }, "silent"],
  ["only commit votes", { kind: "commit" }, "silent"],
  ["votes that a stranger relays", { from: { type: "relay" } }, "silent"],
  ["votes over the link of another validator", { from: { type: "validator", validator: 2 } }, "silent"],
];

for (const [name, options, expected] of CASES) {
  t.test(`Z20: ${name}, ${expected}`, async (t) => {
    const { vote, stateAfter } = fixture();
    t.equal(
      stateAfter(20, (view) => vote(3, view, options)),
      expected,
    );
  });
}

t.test("Z20: a validator is judged by the last 10 s, and by at least three views", async (t) => {
  const stateWith = (last: number, votesUntil: number) => {
    const { vote, stateAfter } = fixture();
    return stateAfter(last, (view) => view <= votesUntil && vote(3, view));
  };
  t.strictSame([stateWith(2, 0), stateWith(3, 0), stateWith(30, 21), stateWith(30, 19)], ["unknown", "silent", "voting", "silent"]);
});

t.test("Z20: a new link, a new epoch or a halt, earlier votes prove nothing", async (t) => {
  const { set, arrivals, vote, stateAfter } = fixture();
  t.equal(
    stateAfter(20, (view) => vote(3, view)),
    "voting",
  );
  arrivals.noteLinkUp(ValidatorIndex.of(3), 22_000);
  t.strictSame(arrivals.statesAt(22_000), ["voting", "voting", "voting", "unknown"]);
  t.strictSame(new Set(arrivals.statesAt(31_001)), new Set(["unknown"]));
  for (const validator of [0, 1, 2, 3]) vote(validator, 32);
  t.strictSame(arrivals.statesAt(33_000), ALL_VOTE);
  set.epoch = 1;
  for (const validator of [0, 1, 2, 3]) vote(validator, 33);
  t.strictSame(new Set(arrivals.statesAt(33_000)), new Set(["unknown"]));
});

t.test("Z20: a validator returns to an idle chain, the views that it missed while it was away count for 10 s", async (t) => {
  const { arrivals, stateAfter } = fixture(3_600_000);
  stateAfter(20, () => undefined);
  const stateAt = (nowMs: number) => arrivals.statesAt(nowMs)[3];
  t.equal(stateAt(23_000), "silent");
  arrivals.noteLinkUp(ValidatorIndex.of(3), 24_000);
  t.strictSame([stateAt(24_000), stateAt(31_000)], ["silent", "unknown"]);
  const stayed = fixture(3_600_000);
  stayed.stateAfter(20, () => undefined);
  t.equal(stayed.arrivals.statesAt(600_000)[3], "silent", "on its old link it stays silent");
});

t.test("Z20: one validator that votes in views of its own invention, makes nobody silent", async (t) => {
  const { arrivals, vote, stateAfter } = fixture();
  stateAfter(5, (view) => vote(3, view));
  for (let view = 100; view < 10_000; view++) vote(3, view, { lateMs: 6_000 - 1_000 * view });
  t.strictSame(arrivals.statesAt(9_000).slice(0, 3), ALL_VOTE.slice(0, 3));
});

/** The states after 5 s, and how many of the QCs that validator 0 held by then validator 3 had signed. */
function simulate(change: object): { readonly states: readonly string[]; readonly signedCount: number } {
  const { arrivals } = fixture();
  const base = { version: 1, protocol: { heartbeatMs: 200 }, workload: { clients: 0 }, phases: { faultsMs: 5_000 } };
  const { scenario } = parseScenario({ ...base, ...change });
  let states: readonly string[] | undefined;
  let signedCount = 0;
  function observe(event: TraceEvent): void {
    const nowMs = event.atUs / 1_000;
    if (nowMs >= 5_000) states ??= arrivals.statesAt(nowMs);
    if (states !== undefined) return;
    if (event.type === "delivered" && event.to === 0)
      arrivals.noteReceived({ ...event.message, from: { type: "validator", validator: event.from } } as ReplicaInput, nowMs);
    if (!("validator" in event) || event.validator !== 0) return;
    if (event.type === "signedVote" || event.type === "signedProposal") arrivals.noteSigned(event, nowMs);
    if (event.type !== "certificate" || !["vote", "fastVote"].includes(event.certificate.ballot.kind)) return;
    if (Signers.indices(event.certificate.signers).includes(3) && event.certificate.ballot.view % 4 !== 3) signedCount++;
  }
  const { violation } = runScenario(scenario, { observers: [observe] });
  if (violation !== undefined) throw new Error(violation.detail);
  return { states: states ?? [], signedCount };
}

const delayed = (by: string) => ({ type: "delay", from: 3, to: [0, 1, 2], bothWays: true, by, at: 0 });

t.test("Z20: a distant validator that is in no QC, voting, on an idle chain and under load with fast finality", async (t) => {
  for (const change of [{}, { finality: "fast", workload: { perSecond: 20, mix: { transfer: 1 } } }])
    t.strictSame(simulate({ ...change, faults: [delayed("150ms")] }), { states: ALL_VOTE, signedCount: 0 });
});

t.test("Z20: a clock 5 s behind, or a link with a delay of a second, silent", async (t) => {
  for (const fault of [{ type: "clockSkew", validator: 3, by: "-5s", at: "1ms" }, delayed("1s")])
    t.strictSame(simulate({ faults: [fault] }).states, ["voting", "voting", "voting", "silent"], fault.type);
});

t.test("Z20: a validator that misses most views or the last three, is intermittent although it is voting", async (t) => {
  const cases = [
    ["every view", () => true, []],
    ["three of four", (view) => view % 4 !== 1, []],
    ["one of five", (view) => view % 5 === 0, [3]],
    ["all but the last three", (view) => view <= 17, [3]],
  ];
  for (const [name, votesIn, expected] of cases) {
    const { arrivals, vote, stateAfter } = fixture();
    t.equal(
      stateAfter(20, (view) => votesIn(view) && vote(3, view)),
      "voting",
    );
    t.strictSame(arrivals.intermittentAt(22_000), expected, name);
  }
  const { arrivals, vote, stateAfter } = fixture();
  arrivals.noteLinkUp(ValidatorIndex.of(3), 17_500);
  stateAfter(20, (view) => view > 17 && vote(3, view));
  t.strictSame(arrivals.intermittentAt(22_000), [], "every view since its restart");
});
