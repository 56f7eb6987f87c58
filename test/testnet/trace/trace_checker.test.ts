/** Trace events on their way from a validator's process to the checkers. The simulator makes them here: what it tells of a run is written
 *  as real validators write it, read back, and checked. */

import t from "tap";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import type { TraceEvent, TraceEventOf } from "../../../chaos/trace/events.ts";
import { createTraceChecker, type TraceChecker } from "../../../testnet/trace/trace_checker.ts";
import { eventFromText, eventToText } from "../../../testnet/trace/trace_text.ts";
import type { BlockHash, StateRoot } from "../../../types/ids.ts";
import { ALL_SAMPLES } from "../../chaos/report/sample_events.ts";
import { createFixture, findScenario, runScenario } from "../../support/simulator.ts";

function scenarioOf(name: string): Scenario {
  const found = findScenario(name);
  if (!found.ok) throw new Error(found.mistakes.join());
  return found.scenario;
}

function factsOf(scenario: Scenario): readonly TraceEvent[] {
  const events: TraceEvent[] = [];
  runScenario(scenario, { observers: [(event) => void events.push(event)] });
  return events;
}

/** Simulated times count from genesis, those of real validators from 1970. */
function validate(scenario: Scenario, events: readonly TraceEvent[]): TraceChecker {
  const { checked: cluster, genesis } = createFixture(scenario, "fast");
  const made = createTraceChecker({ cluster, scenario, genesisTimeMs: genesis.timeMs, auditor: () => [] });
  for (const event of events) made.observe(eventFromText(eventToText({ ...event, atUs: event.atUs + genesis.timeMs * 1_000 })));
  return made;
}

t.test("eventToText: what eventFromText reads is the same trace event, with its bytes and big numbers", async (t) => {
  for (const event of ALL_SAMPLES) {
    const text = eventToText(event);
    // JSON has no fields without a value.
    t.match(eventFromText(text), event, event.type);
    t.equal(eventToText(eventFromText(text)), text);
  }
});

t.test("eventFromText: bytes share no memory, so keeping some frees the others", async (t) => {
  t.equal(eventFromText(eventToText({ type: "submitted", bytes: new Uint8Array(96) })).bytes.buffer.byteLength, 96);
});

t.test("createTraceChecker: nothing is wrong with a quiet run", async (t) => {
  const scenario = scenarioOf("late_joiner");
  const { violations, offences } = validate(scenario, factsOf(scenario));
  t.same({ violations, offences }, { violations: [], offences: [] });
});

t.test(
  "TN11: createTraceChecker: where the set changes, every epoch is checked, and the roots of newcomers and former validators too",
  async (t) => {
    const scenario = scenarioOf("members_partition");
    // For speed, only the messages of the startup double-sign check are kept.
    const events = factsOf(scenario).filter((event) =>
      event.type === "sent" || event.type === "delivered" ? event.kind === "signatures" : true,
    );
    const found = (given: readonly TraceEvent[]) =>
      validate(scenario, given).violations.map(({ invariant, validators }) => ({ invariant, validators }));
    t.strictSame(found(events), []);
    for (const node of [0, 5]) {
      const at = events.findLastIndex((event) => event.type === "finalized" && event.validator === node);
      const last = events[at] as TraceEventOf<"finalized">;
      t.ok(
        last.blocks.every(({ header }) => header.epoch >= 2),
        `node ${node} follows the last epoch`,
      );
      const blocks = last.blocks.map((block) => ({ ...block, stateRoot: "00".repeat(32) as StateRoot }));
      t.ok(
        found(events.with(at, { ...last, blocks })).some(
          ({ invariant, validators }) => invariant === "stateRoots" && validators.includes(node),
        ),
        `a wrong root of node ${node}`,
      );
    }
    const at = events.findLastIndex((event) => event.type === "signedVote" && event.validator === 4 && event.vote.ballot.kind === "vote");
    const signed = events[at] as TraceEventOf<"signedVote">;
    const vote = { ...signed.vote, ballot: { ...signed.vote.ballot, blockHash: "11".repeat(32) as BlockHash } };
    t.ok(
      found(events.toSpliced(at + 1, 0, { ...signed, vote })).some(
        ({ invariant, validators }) => invariant === "signedOnce" && validators.includes(4),
      ),
      "a newcomer votes twice",
    );
  },
);

t.test("TN11: createTraceChecker: two chains, and the guilty by the votes that honest validators got of them", async (t) => {
  const scenario = scenarioOf("must_break_split_brain");
  const byzantine = scenario.byzantine.map(({ validator }) => validator);
  // Nothing that a Byzantine validator says of itself is believed.
  const lies = factsOf(scenario).filter((event) => event.type !== "signedVote" || !byzantine.includes(event.validator));
  const { violations, offences } = validate(scenario, lies);
  t.ok(violations.some(({ isConflict }) => isConflict === true));
  t.same(new Set(offences.map(({ validator }) => validator)), new Set(byzantine));
  t.notOk(violations.some(({ invariant }) => invariant === "attribution"));
});
