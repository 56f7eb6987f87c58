/** `npm run prove`: gives each obligation of consensus/proof to Z3, and fails on any other response than the expected one. */

import { parseArgs } from "node:util";
import { CommandFailure, EXIT_CODES, messageOf } from "../../command/failure.ts";
import type { Obligation } from "../../consensus/proof/obligations.ts";
import { loadSolver, STEPS_MAX } from "./solver.ts";

const USAGE = `Usage: npm run prove -- [--print NAME]

Checks the proof of consensus safety with Z3, which needs the optional package z3-solver.

  --print NAME  print the SMT-LIB script of one lemma or example, for any solver
  --help        show this text

Exit codes: 0 all is proved, 1 wrong usage, 2 z3-solver is missing, 129 a lemma or an example failed.`;

export async function prove(args: readonly string[], obligations: readonly Obligation[], say: (line: string) => void): Promise<number> {
  const { help, print } = optionsOf(args);
  if (help === true || print !== undefined) {
    say(print === undefined ? USAGE : scriptOf(print, obligations));
    return EXIT_CODES.ok;
  }
  const solve = await loadSolver();
  const counts = { unsat: 0, sat: 0, failed: 0 };
  for (const { name, says, script, expected } of obligations) {
    const { response, steps } = solve(script, STEPS_MAX);
    counts[response === expected ? expected : "failed"]++;
    if (response !== expected) say(`FAILED  ${name}: expected ${expected}, but after ${steps} steps Z3 says ${response}`);
    // A theorem may rest on a lemma that has failed.
    else if (says !== undefined && counts.failed === 0) say(`${expected === "sat" ? "found " : "proved"}  ${name}: ${says}`);
  }
  if (counts.failed > 0) say(`${counts.failed} of ${obligations.length} failed, so the proof does not hold. --print NAME shows a script.`);
  else say(`${counts.unsat} lemmas and theorems proved, ${counts.sat} examples found`);
  return counts.failed > 0 ? EXIT_CODES.safety : EXIT_CODES.ok;
}

function optionsOf(args: readonly string[]): { readonly help?: boolean; readonly print?: string } {
  try {
    return parseArgs({ args: [...args], options: { help: { type: "boolean", short: "h" }, print: { type: "string" } } }).values;
  } catch (cause) {
    throw new CommandFailure("usage", messageOf(cause), { cause });
  }
}

function scriptOf(wanted: string, obligations: readonly Obligation[]): string {
  const found = obligations.find(({ name }) => name === wanted);
  if (found === undefined) throw new CommandFailure("usage", `--print takes one of: ${obligations.map(({ name }) => name).join(", ")}`);
  return `; Expected: ${found.expected}\n${found.script}`;
}
