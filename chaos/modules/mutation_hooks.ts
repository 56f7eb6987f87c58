/** The cases in which a module looks for its planted bugs. */

export interface MutationHooks<Module> {
  /** Case 0, 1, 2 and so on for planted bugs whose class is the module's name. Where it gives none, a seed with the module runs. */
  mutationCase?(index: number, modules: readonly Module[]): MutationCase | undefined;
}

export interface MutationCase {
  readonly name: CaseName;
  /** Returns what exposed a bug, or undefined if the case passes. */
  run(): Finding | undefined | Promise<Finding | undefined>;
}

export interface CaseName {
  readonly index: number;
  /** "seed 7", or the name of a corpus scenario. */
  readonly name: string;
  /** The script and arguments that replay the case. */
  readonly replay: readonly string[];
}

/** The violation that exposed the bug. */
export interface Finding {
  readonly invariant: string;
  readonly kind: string;
  readonly detail: string;
}
