/** Which roots load each module. A root is where loading begins: an entry, a program, or the target of a lazy import. */

export interface GraphModule {
  readonly id: string;
  readonly bytes: number;
  readonly imports: readonly string[];
  readonly lazyImports: readonly string[];
  /** An entry or a program. It gets a file of its own, which only those load that import it. */
  readonly isAlone: boolean;
  /** What no merge may bring to a root that does not load it anyway, such as a native addon or the exchange. */
  readonly traits: readonly string[];
}

/** A set, with one bit for each root. All sets of a graph have the same length. */
export type Roots = Int32Array;

export interface ModuleRoots {
  readonly rootsOf: (module: GraphModule) => Roots;
  /** All roots but those that are alone and import at most `exactBytesMax`. */
  readonly inexact: Roots;
}

export function rootsOfModules(modules: readonly GraphModule[], exactBytesMax: number): ModuleRoots {
  const byId = new Map(modules.map((module) => [module.id, module]));
  const lazy = modules.flatMap((caller) => caller.lazyImports.map((id) => ({ id, caller })));
  const callers = Map.groupBy(lazy, ({ id }) => id);
  const roots = modules.filter(({ id, isAlone }) => isAlone || callers.has(id));
  const inexact = new Int32Array(Math.ceil(roots.length / 32));
  const sets = new Map(modules.map(({ id }) => [id, inexact.slice()]));
  const rootsOf = ({ id }: GraphModule): Roots => sets.get(id) ?? inexact.map(() => 0);
  for (const [at, root] of roots.entries()) {
    const reached = new Set([root]);
    let bytes = 0;
    // The loop also visits what it adds.
    for (const module of reached) {
      add(rootsOf(module), at);
      bytes += module.bytes;
      for (const id of module.imports) reached.add(byId.get(id) ?? module);
    }
    if (!root.isAlone || bytes > exactBytesMax) add(inexact, at);
  }
  const calls = roots.flatMap(({ id, isAlone }, at) =>
    isAlone ? [] : { at, before: unionOf((callers.get(id) ?? []).map(({ caller }) => rootsOf(caller))).slice() },
  );
  // A lazy import also has what each of its callers has loaded. The second round covers one that is called from another.
  for (const set of sets.values()) for (const { at, before } of [...calls, ...calls]) if (isSubset(before, set)) add(set, at);
  return { rootsOf, inexact };
}

export const unionOf = (sets: readonly Roots[]): Roots => sets.reduce((left, right) => left.map((word, at) => word | (right[at] ?? 0)));

/** How many of the `wanted` roots are not among the `present` ones. */
export function countMissing(wanted: Roots, present: Roots): number {
  let count = 0;
  for (let at = 0; at < wanted.length; at++) for (let word = (wanted[at] ?? 0) & ~(present[at] ?? 0); word !== 0; word &= word - 1) count++;
  return count;
}

function isSubset(part: Roots, whole: Roots): boolean {
  for (let at = 0; at < part.length; at++) if (((part[at] ?? 0) & ~(whole[at] ?? 0)) !== 0) return false;
  return true;
}

function add(set: Roots, root: number): void {
  set[root >> 5] = (set[root >> 5] ?? 0) | (1 << root);
}
