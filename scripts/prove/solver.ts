/** Z3, from the optional package z3-solver. Its limit counts steps and not seconds, so a script has the same result on every machine. */

import { createRequire } from "node:module";
import { CommandFailure } from "../../command/failure.ts";
import { findPeer, installHintOf } from "../../command/peers.ts";

/** Runs an SMT-LIB script in a new context. `response` is all that it prints, including errors. */
export type Solve = (script: string, stepsMax: number) => { readonly response: string; readonly steps: number };

/** The part of the package that is used. Numbers are pointers. */
interface Z3Package {
  init(): Promise<{
    readonly em: { ccall(name: string, result: "string", types: readonly string[], args: readonly unknown[]): string };
    readonly Z3: { mk_config(): number; mk_context(config: number): number; del_context(context: number): void };
  }>;
}

export const SOLVER_PACKAGE = "z3-solver";
/** Several times what the hardest obligation needs. */
export const STEPS_MAX = 10_000_000;

export async function loadSolver(): Promise<Solve> {
  const path = findPeer(SOLVER_PACKAGE);
  if (path === undefined)
    throw new CommandFailure("environment", `${SOLVER_PACKAGE} is not installed; run ${installHintOf([{ name: SOLVER_PACKAGE }])}`);
  const { Z3, em } = await (createRequire(import.meta.url)(path) as Z3Package).init();
  const config = Z3.mk_config();
  return (script, stepsMax) => {
    const context = Z3.mk_context(config);
    // The package's own wrapper hands another thread a string on the stack, which can be overwritten before that thread has read it.
    const evaluate = (text: string): string => em.ccall("Z3_eval_smtlib2_string", "string", ["number", "string"], [context, text]);
    try {
      const response = evaluate(`(set-option :rlimit ${stepsMax})\n${script}`).trim();
      return { response, steps: Number(/\d+/.exec(evaluate("(get-info :rlimit)"))?.[0]) };
    } finally {
      Z3.del_context(context);
    }
  };
}
