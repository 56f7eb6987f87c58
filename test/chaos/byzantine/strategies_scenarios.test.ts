/** The corpus scenarios named after strategies: each lets its Byzantine validator do every act that the chaos scenario is for, and without
 *  a planted bug nothing is violated. What a planted bug makes of them is the mutation run's business (simulator/mutants). */

import t from "tap";
import type { TraceEvent } from "../../../chaos/trace/events.ts";
import { listCorpus, missedFaults, readCorpusScenario, runScenario } from "../../support/simulator.ts";

/** Beginnings of the notes that must be among the acts, or parts of them. */
const ACTS: Readonly<Record<string, readonly RegExp[]>> = {
  early_timeout: [/^times out in the view of leader/, /^proposes nothing/],
  equivocating_leader: [/^proposes [23] blocks/],
  invalid_certificates: [/^makes up/, /many outside of the set/, /its own signature alone/],
  mutated_messages: [/^changes its/, /^passes on/],
  nearly_true_blocks: [/with another block/, /with another body/],
  nearly_true_ranges: [
    /a made-up header in place of the certified one/,
    /headers that are no chain/,
    /a CC that nobody signed/,
    /a QC in place of a CC/,
    /other bodies under their headers/,
    /blocks under made-up signatures/,
  ],
  out_of_turn: [/^proposes in the view of leader/],
  relayed_forgeries: [/^passes on a timeout of leader/, /^passes on votes/],
  skipped_certificate: [/^skips the certified view/],
  skipped_certificate_far: [/^skips the certified view \d+ with 16 TCs/],
  stale_certificates: [
    /^builds on view \d+ without a TC/,
    /^builds on view \d+ with an old TC/,
    /^justifies its block with the QC of view/,
  ],
  uncertified_parent: [/^builds on the uncertified block/],
  wrong_commits: [/a commit vote with a wrong signature/],
  wrong_header: [/with its true root/, /a wrong body root/, /a root of another height/, /a time before its parent's/],
};

t.test("strategy_*: every such scenario of the corpus is in the table", async (t) => {
  const scenarios = listCorpus().filter((name) => name.startsWith("strategy_"));
  t.same(
    scenarios,
    Object.keys(ACTS).map((name) => `strategy_${name}`),
  );
});

for (const [name, acts] of Object.entries(ACTS)) {
  t.test(`strategy_${name}: the Byzantine validator does its acts, and the rules withstand them`, async (t) => {
    const notes: string[] = [];
    const note = (event: TraceEvent): void => {
      if (event.type === "byzantineAct") notes.push(event.what);
    };
    const result = runScenario(readCorpusScenario(`strategy_${name}`).scenario, { observers: [note] });
    t.same([result.violation, missedFaults(result)], [undefined, []]);
    for (const act of acts)
      t.ok(
        notes.some((what) => act.test(what)),
        String(act),
      );
  });
}

t.test("poisoned_blocks: validator 0 gets spoilt blocks and is asked for one of them, nobody honest is blamed", async (t) => {
  const notes = new Set<string>();
  let isAsked = false;
  const note = (event: TraceEvent): void => {
    if (event.type === "byzantineAct") notes.add(event.what);
    if (event.type !== "sent" || event.from !== 1 || event.to !== 0 || event.message.type !== "request") return;
    isAsked ||= event.message.request.type === "block" && notes.size > 0;
  };
  const { violation } = runScenario(readCorpusScenario("poisoned_blocks").scenario, { observers: [note] });
  t.equal(violation, undefined);
  t.ok(notes.has("gives 0 blocks under made-up signatures"));
  t.ok(isAsked);
});

t.test("SP11, SP12: beside lying and silent checkers validators attest, and nothing is violated", async (t) => {
  for (const [name, act, epochs] of [
    ["lying_author", /^attests its own batch/, [0]],
    ["lying_checker", /^attests a batch of 2 unchecked/, [0]],
    ["silent_checker", /^withholds an attestation/, [0, 1]],
  ] as const) {
    let hasActed = false;
    const attestedIn = new Set<number>();
    const note = (event: TraceEvent): void => {
      if (event.type === "byzantineAct") hasActed ||= act.test(event.what);
      if (event.type === "sent" && event.from === 1 && event.message.type === "attestation") attestedIn.add(event.message.epoch);
    };
    const { violation } = runScenario(readCorpusScenario(name).scenario, { observers: [note] });
    t.strictSame([violation, hasActed, [...attestedIn]], [undefined, true, epochs], name);
  }
});
