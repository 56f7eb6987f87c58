/** Defines a planted bug (mutant) and applies it to source text, without reading files or loading code. PB1 A mutant breaks one rule, as
 *  a developer could have. PB4 Where the product guards a rule twice, `also` removes the second guard, so that the rule is really
 *  missing. */

/** The parts of the engine, the ledger and the simulator that a mutant can break. A test checks that each has planted bugs. */
export const MUTANT_CLASSES = [
  "safetyRules",
  "persistence",
  "quorum",
  "certificates",
  "proposals",
  "views",
  "evidence",
  "bounds",
  "bodies",
  "finality",
  "catchUp",
  "conservation",
  "replay",
  "operations",
  "pool",
  "sealing",
  "builders",
  "epochs",
  "fastBlocks",
  "signers",
  "injection",
] as const;

/** The ten failures at the end of consensus/SPEC.md. */
export type FailureNumber = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9 | 10;

export interface Edit {
  /** Relative to the project. */
  readonly file: string;
  /** Occurs exactly once in the file. */
  readonly find: string;
  readonly replace: string;
}

export interface Mutant extends Edit {
  /** kebab-case, unique. */
  readonly name: string;
  /** Id of the rule in its SPEC.md; ids are unique in the project. */
  readonly rule: string;
  /** One of MUTANT_CLASSES, or the name of a module. `cases.ts` says how a module's bugs are searched for. */
  readonly class: string;
  /** The bug in one sentence. */
  readonly what: string;
  /** What a run needs to expose the bug, where that is not obvious. */
  readonly needs?: string;
  /** The corpus scenario, or the case of `named_cases.ts`, written for this bug. It runs first. */
  readonly scenario?: string;
  /** The test file that has to fail, where no simulated cluster runs the code or only rare timing exposes the bug. Nothing else is run. */
  readonly test?: string;
  readonly failure?: FailureNumber;
  readonly also?: readonly Edit[];
}

/** Thrown when an edit no longer matches the sources and must be updated. */
export class MutantDoesNotFit extends Error {
  override readonly name = "MutantDoesNotFit";
}

export function editsOf(mutant: Mutant): readonly Edit[] {
  const { file, find, replace } = mutant;
  return [{ file, find, replace }, ...(mutant.also ?? [])];
}

/** The files that a mutant touches, each once. */
export function filesOf(mutant: Mutant): readonly string[] {
  return [...new Set(editsOf(mutant).map(({ file }) => file))];
}

/** The text of `file` with the mutant's edits. Throws MutantDoesNotFit unless each edit fits exactly once and changes something. */
export function mutate(text: string, mutant: Mutant, file: string): string {
  let mutated = text;
  for (const edit of editsOf(mutant)) if (edit.file === file) mutated = replaceOnce(mutated, edit, mutant.name);
  return mutated;
}

/** PB2: how often `find` occurs; overlapping occurrences count. */
export function occurrencesOf(text: string, find: string): number {
  let count = 0;
  for (let at = text.indexOf(find); at >= 0; at = text.indexOf(find, at + 1)) count++;
  return count;
}

function replaceOnce(text: string, { file, find, replace }: Edit, name: string): string {
  const count = find === "" ? 0 : occurrencesOf(text, find);
  if (count !== 1) {
    throw new MutantDoesNotFit(`the mutant ${name} does not fit ${file}: its text occurs ${count} times, not once:\n${find}`);
  }
  if (find === replace) throw new MutantDoesNotFit(`the mutant ${name} changes nothing in ${file}`);
  const at = text.indexOf(find);
  return text.slice(0, at) + replace + text.slice(at + find.length);
}
