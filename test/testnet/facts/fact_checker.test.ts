/** Facts on their way from a validator's process to the checkers. The simulator makes them here: what it tells of a run is written as real validators write
 *  it, read back, and judged. */

import t from "tap";
import type { Scenario } from "../../../simulator/scenario/manifest.ts";
import type { Fact, FactOf } from "../../../simulator/trace/facts.ts";
import { createFactChecker, type FactChecker } from "../../../testnet/facts/fact_checker.ts";
import { factFromText, factToText } from "../../../testnet/facts/fact_text.ts";
import type { BlockHash, StateRoot } from "../../../types/ids.ts";
import { ALL_SAMPLES } from "../../simulator/report/sample_facts.ts";
import { createWorld, findScenario, runScenario } from "../../support/simulator.ts";

function scenarioOf(name: string): Scenario {
  const found = findScenario(name);
  if (!found.ok) throw new Error(found.mistakes.join());
  return found.scenario;
}

function factsOf(scenario: Scenario): readonly Fact[] {
  const facts: Fact[] = [];
  runScenario(scenario, { observers: [(fact) => void facts.push(fact)] });
  return facts;
}

/** Simulated times count from genesis, those of real validators from 1970. */
function judge(scenario: Scenario, facts: readonly Fact[]): FactChecker {
  const { checked: cluster, genesis } = createWorld(scenario, "fast");
  const made = createFactChecker({ cluster, scenario, genesisTimeMs: genesis.timeMs, auditor: [] });
  for (const fact of facts) made.observe(factFromText(factToText({ ...fact, atUs: fact.atUs + genesis.timeMs * 1_000 })));
  return made;
}

t.test("factToText: what factFromText reads is the same fact, with its bytes and big numbers", async (t) => {
  for (const fact of ALL_SAMPLES) {
    const text = factToText(fact);
    // JSON has no fields without a value.
    t.match(factFromText(text), fact, fact.type);
    t.equal(factToText(factFromText(text)), text);
  }
});

t.test("createFactChecker: nothing is wrong with a quiet run", async (t) => {
  const scenario = scenarioOf("late_joiner");
  const { violations, offences } = judge(scenario, factsOf(scenario));
  t.same({ violations, offences }, { violations: [], offences: [] });
});

t.test(
  "TN11: createFactChecker: where the set changes, every epoch is judged, and the roots of newcomers and former validators too",
  async (t) => {
    const scenario = scenarioOf("members_partition");
    // For speed, only the messages of the startup double-sign check are kept.
    const facts = factsOf(scenario).filter((fact) =>
      fact.type === "sent" || fact.type === "delivered" ? fact.kind === "signatures" : true,
    );
    const found = (given: readonly Fact[]) =>
      judge(scenario, given).violations.map(({ invariant, validators }) => ({ invariant, validators }));
    t.strictSame(found(facts), []);
    for (const node of [0, 5]) {
      const at = facts.findLastIndex((fact) => fact.type === "finalized" && fact.validator === node);
      const last = facts[at] as FactOf<"finalized">;
      t.ok(
        last.blocks.every(({ header }) => header.epoch >= 2),
        `node ${node} follows the last epoch`,
      );
      const blocks = last.blocks.map((block) => ({ ...block, stateRoot: "00".repeat(32) as StateRoot }));
      t.ok(
        found(facts.with(at, { ...last, blocks })).some(
          ({ invariant, validators }) => invariant === "stateRoots" && validators.includes(node),
        ),
        `a wrong root of node ${node}`,
      );
    }
    const at = facts.findLastIndex((fact) => fact.type === "signedVote" && fact.validator === 4 && fact.vote.ballot.kind === "vote");
    const signed = facts[at] as FactOf<"signedVote">;
    const vote = { ...signed.vote, ballot: { ...signed.vote.ballot, blockHash: "11".repeat(32) as BlockHash } };
    t.ok(
      found(facts.toSpliced(at + 1, 0, { ...signed, vote })).some(
        ({ invariant, validators }) => invariant === "signedOnce" && validators.includes(4),
      ),
      "a newcomer votes twice",
    );
  },
);

t.test("TN11: createFactChecker: two chains, and the guilty by the votes that honest validators got of them", async (t) => {
  const scenario = scenarioOf("must_break_split_brain");
  const byzantine = scenario.byzantine.map(({ validator }) => validator);
  // Nothing that a Byzantine validator says of itself is believed.
  const lies = factsOf(scenario).filter((fact) => fact.type !== "signedVote" || !byzantine.includes(fact.validator));
  const { violations, offences } = judge(scenario, lies);
  t.ok(violations.some(({ isConflict }) => isConflict === true));
  t.same(new Set(offences.map(({ validator }) => validator)), new Set(byzantine));
  t.notOk(violations.some(({ invariant }) => invariant === "attribution"));
});
