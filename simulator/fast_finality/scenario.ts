/** A scripted scenario of fast finality: an ordinary run with all its checkers, in which a script takes over at one fast block. */

import type { Violation } from "../../chaos/checks/checker.ts";
import type { Direction } from "../../chaos/faults/fields.ts";
import type { SimulatedModule } from "../../chaos/module_sim.ts";
import { type ScenarioOptions, scenario } from "../../chaos/scenario/build.ts";
import type { Fault, MessageKind, Scenario } from "../../chaos/scenario/manifest.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import type { BlockHeader, Proposal } from "../../types/blocks/block.ts";
import { ORDINARY_HEIGHTS_APART } from "../../types/votes/fast_finality.ts";
import type { EpochScenarioResult } from "../epochs/run_scenario.ts";
import { runScenario } from "../run.ts";
import { Stage } from "./stage.ts";

/** Statements that must be true when the faults end, so before anything is healed. */
export type Expectations = Readonly<Record<string, boolean>>;

export interface FastScenario {
  readonly name: string;
  readonly about: string;
  readonly options?: ScenarioOptions;
  /** They run the honest code; the script misbehaves for them. */
  readonly byzantine?: readonly number[];
  readonly faults?: readonly Fault[];
  /** The script begins with the first fast block that passes this test. */
  readonly beginsAt: (header: BlockHeader, parent: BlockHeader) => boolean;
  /** Called when that block is signed, before it is sent. */
  readonly play: (stage: Stage, proposal: Proposal, parent: BlockHeader) => () => Expectations;
}

export function playFastScenario(fast: FastScenario, modules: readonly SimulatedModule[]): EpochScenarioResult {
  let expect: (() => Expectations) | undefined;
  let unmet: Violation | undefined;
  const { violation, simulatedMs, finalHeight, checks, faults } = runScenario(planOf(fast), {
    modules,
    script(cluster) {
      const stage = new Stage(cluster);
      const headers = new Map<string, BlockHeader>();
      stage.onEvent((event) => {
        if (event.type !== "signedProposal" || expect !== undefined) return;
        const { header } = event.proposal;
        const parent = headers.set(hashHeader(header), header).get(header.parentHash);
        if (parent !== undefined && looksFast(header, parent) && fast.beginsAt(header, parent))
          expect = fast.play(stage, event.proposal, parent);
      });
      let isOver = false;
      return (event) => {
        if (isOver) return;
        if (event.type !== "phase" || event.phase === "faults") return stage.observe(event);
        isOver = true;
        cluster.hooks.filter = undefined;
        unmet = violationOf(expect?.() ?? { "a block is proposed at which the script can begin": false }, event.atUs);
      };
    },
  });
  // The strategies only mark the validators for which the script misbehaves.
  const written = faults.filter(({ path }) => path.startsWith("faults"));
  return { checks, faults: written, violation: violation ?? unmet, simulatedMs, height: finalHeight };
}

/** FF8: the usual end. */
export const keptThenFinal = (stage: Stage, validators: readonly number[], header: BlockHeader): Expectations => ({
  "they leave the view by a KC": stage.haveLeft(validators, "KC", header),
  "the block becomes final through a descendant": validators.every(
    (each) => (stage.finalityOf(each, header)?.ballot.view ?? 0) > header.view,
  ),
});

/** Without `kinds`, all messages are delayed. */
export function delayOf({
  byMs,
  kinds = [],
  ...direction
}: Direction & { readonly byMs: number; readonly kinds?: readonly MessageKind[] }): Fault["action"] {
  return { type: "link", ...direction, kinds, loss: 0, duplicate: 0, reorder: 0, reorderMs: 0, extraDelayMs: [byMs, byMs] };
}

function planOf({ name, options, byzantine = [], faults = [] }: FastScenario): Scenario {
  const plain = scenario(name, {
    finality: "fast",
    topology: { type: "uniform", delayMs: [4, 6] },
    // With duplicates the run does not count as calm, in which no view may be lost.
    workload: { clients: 4, perSecond: 30, mix: { transfer: 20, duplicate: 1 } },
    phases: { faultsMs: 2_500 },
    ...options,
  });
  return { ...plain.build(), faults, byzantine: byzantine.map((validator) => ({ validator, strategy: "silentLeader", chance: 0 })) };
}

/** The conditions of FF1 that vary in a run without faults. Each scenario checks the kind of the votes. */
function looksFast(header: BlockHeader, parent: BlockHeader): boolean {
  const intervalOf = ({ executedHeight }: BlockHeader): number => Math.floor(executedHeight / ORDINARY_HEIGHTS_APART);
  return header.transactionCount > 0 && header.view === parent.view + 1 && intervalOf(header) === intervalOf(parent);
}

function violationOf(expectations: Expectations, atUs: number): Violation | undefined {
  const unmet = Object.keys(expectations).filter((statement) => !expectations[statement]);
  if (unmet.length === 0) return undefined;
  return { invariant: "progress", kind: "liveness", atUs, validators: [], detail: `Expected, but not true: ${unmet.join("; ")}.` };
}
