/** Runs seeds of combined modules for a caller that wants their operations as inputs, such as a benchmark. Models and twins are left out. */

import { type ExecutedOperation, operationsOf } from "../../chaos/combined/operations.ts";
import { restoreFrom } from "../../chaos/combined/twins.ts";
import type { SimulatedModule } from "../../chaos/module_sim.ts";
import { type LoadedChoice, withChosen } from "../../chaos/modules/choice.ts";
import type { TestOracle, TestOracleContext } from "../../chaos/workload/module_model.ts";
import { createLedger, type Ledger, type LedgerOptions } from "../../ledger/ledger.ts";
import type { ExecutableBlock, ExecutionResult } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { type RunResult, runScenario } from "../run.ts";
import { expandCombinedSeed } from "./seeds.ts";

export { COVERING_SEEDS } from "./seeds.ts";

export interface ObservedBlock {
  /** In the state before the block. It takes queries and dry runs, and only during the call. */
  readonly ledger: Ledger;
  /** Opens another ledger in that state, which the caller may keep and change. Only during the call. */
  copyLedger(): Ledger;
  /** What both were created with. The peer of a bridge has its own. */
  readonly options: LedgerOptions;
  readonly block: ExecutableBlock;
  readonly result: ExecutionResult;
  /** In the order of execution. */
  readonly operations: readonly ExecutedOperation[];
}

export interface ObserveOptions extends Pick<LoadedChoice, "modules"> {
  /** Seed 1 has all modules. Every operation succeeds in one of COVERING_SEEDS. */
  readonly seed: number;
  /** Of the whole run. */
  readonly revision: number;
  /** Further modules that the chain gets, such as an application. */
  readonly chosen?: LoadedChoice["chosen"];
  onBlock(observed: ObservedBlock): void;
}

export function observeCombinedSeed({ modules, seed, revision, chosen = [], onBlock }: ObserveOptions): RunResult {
  function createTestOracle({ ledger: ahead, options }: TestOracleContext): TestOracle {
    const ledger = createLedger(options);
    function copyLedger(): Ledger {
      const copy = createLedger(options);
      assert(restoreFrom(ledger, copy), "a ledger's own snapshot restores");
      return copy;
    }
    return {
      follow(block, result) {
        onBlock({ ledger, copyLedger, options, block, result, operations: operationsOf({ ledger: ahead, block, result }, modules) });
        return ledger.execute(block).stateRoot === result.stateRoot ? undefined : "the observer has changed its ledger";
      },
    };
  }
  const unchecked = modules.map(({ createTestOracle: _, ...module }): SimulatedModule => module);
  const scenario = withChosen(expandCombinedSeed(seed, { modules, revision, hasConsensus: false }), { modules, chosen });
  return runScenario(scenario, { modules: [...unchecked, { name: "observer", createTestOracle }], hasConsensus: false });
}
