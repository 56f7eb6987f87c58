/** Decides which modules share a file of the package. A bundler makes a chunk for each set of entries and lazy imports that need the same
 *  code, and most of those are tiny. Loading a file costs as much as some kilobytes of code, so this merges them where that is cheaper. */

import { countMissing, type GraphModule, type Roots, rootsOfModules, unionOf } from "./roots.ts";

interface Chunk {
  readonly modules: GraphModule[];
  /** The roots that load it. */
  roots: Roots;
  /** The roots that may load it, whatever is merged. */
  allowed: Roots;
  bytes: number;
  readonly imports: Set<Chunk>;
}

/** The code that takes as long to load as one more file. */
const FILE_BYTES = 15_000;
/** The needless code, summed over all roots, that one file less in the package is worth. */
const SAVED_FILE_BYTES = 200_000;
/** Only so many partners of a chunk are examined with all that they import. */
const PARTNERS_MAX = 12;
/** A smaller entry or program gets nothing that it does not import. Such a one checks the platform before it loads the rest. */
const EXACT_BYTES_MAX = 60_000;

/** Returns the ids in each chunk. Modules that are alone are left out. */
export function chunksOf(modules: readonly GraphModule[]): readonly (readonly string[])[] {
  const chunks = new Set(groupByRoots(modules));
  const shared = () => [...chunks].filter(({ modules: [first] }) => first?.isAlone === false);
  // A merge gives chunks more roots, which makes other merges cheaper.
  for (let count = Infinity; chunks.size < 0.98 * count;) {
    count = chunks.size;
    const candidates = new Set(shared().sort((left, right) => left.bytes - right.bytes));
    for (const chunk of candidates) {
      const best = bestMergeOf(chunk, candidates);
      if (best === undefined) continue;
      for (const each of best.spread) each.roots = unionOf([each.roots, chunk.roots, best.partner.roots]);
      merge({ from: chunk, into: best.partner }, chunks);
      candidates.delete(chunk);
    }
  }
  return shared().map((chunk) => chunk.modules.map(({ id }) => id));
}

function groupByRoots(modules: readonly GraphModule[]): readonly Chunk[] {
  const { rootsOf, inexact } = rootsOfModules(modules, EXACT_BYTES_MAX);
  const traitsOf = ({ id, isAlone, traits }: GraphModule) => (isAlone ? [id, ...traits] : traits);
  const rootsOfTrait = new Map<string, Roots>();
  for (const module of modules)
    for (const trait of traitsOf(module)) rootsOfTrait.set(trait, unionOf([rootsOf(module), rootsOfTrait.get(trait) ?? rootsOf(module)]));
  const groups = Map.groupBy(modules, (module) => (module.isAlone ? module.id : rootsOf(module).join()));
  const chunks = [...groups.values()].map((group): Chunk => {
    const roots = unionOf(group.map(rootsOf));
    const limits = group.flatMap(traitsOf).map((trait) => rootsOfTrait.get(trait) ?? roots);
    const bytes = group.reduce((sum, module) => sum + module.bytes, 0);
    return { modules: group, roots, allowed: limits.reduce(commonOf, unionOf([roots, inexact])), bytes, imports: new Set() };
  });
  const chunkOf = new Map(chunks.flatMap((chunk) => chunk.modules.map(({ id }) => [id, chunk])));
  for (const chunk of chunks)
    for (const other of chunk.modules.flatMap(({ imports }) => imports).map((id) => chunkOf.get(id)))
      if (other !== undefined && other !== chunk) chunk.imports.add(other);
  return chunks;
}

const commonOf = (left: Roots, right: Roots): Roots => left.map((word, at) => word & (right[at] ?? 0));

function bestMergeOf(chunk: Chunk, candidates: ReadonlySet<Chunk>): { partner: Chunk; spread: readonly Chunk[] } | undefined {
  const none = chunk.roots.map(() => 0);
  const count = countMissing(chunk.roots, none);
  const partners: { readonly partner: Chunk; readonly gain: number }[] = [];
  for (const partner of candidates) {
    const own = countMissing(chunk.roots, partner.roots);
    const saved = SAVED_FILE_BYTES + FILE_BYTES * (count - own) - partner.bytes * own;
    if (partner === chunk || saved <= 0 || countMissing(chunk.roots, partner.allowed) > 0) continue;
    const gain = saved - chunk.bytes * countMissing(partner.roots, chunk.roots);
    if (gain > 0 && countMissing(partner.roots, chunk.allowed) === 0) partners.push({ partner, gain });
  }
  const merges = partners
    .sort((left, right) => right.gain - left.gain)
    .slice(0, PARTNERS_MAX)
    .flatMap(({ partner, gain }) => {
      const roots = unionOf([chunk.roots, partner.roots]);
      const spread = spreadOf([chunk, partner], roots);
      const cost = spread?.reduce((sum, each) => sum + (each.bytes + FILE_BYTES) * countMissing(roots, each.roots), 0) ?? Infinity;
      return spread === undefined || cost >= gain ? [] : { partner, spread, gain: gain - cost };
    });
  return merges.sort((left, right) => right.gain - left.gain)[0];
}

/** The imported chunks that the merged one's `roots` might not have loaded before. Undefined if one is not allowed there, or if the merge
 *  would close a circle of imports. */
function spreadOf(pair: readonly Chunk[], roots: Roots): readonly Chunk[] | undefined {
  const found = new Set(pair.flatMap(({ imports }) => [...imports]).filter((each) => !pair.includes(each)));
  const spread: Chunk[] = [];
  // The loop also visits what it adds.
  for (const chunk of found) {
    if (pair.includes(chunk) || countMissing(roots, chunk.allowed) > 0) return undefined;
    // A chunk with all these roots and more imports only such chunks, and so neither of the pair.
    if (countMissing(roots, chunk.roots) === 0 && countMissing(chunk.roots, roots) > 0) continue;
    spread.push(chunk);
    for (const each of chunk.imports) found.add(each);
  }
  return spread;
}

function merge({ from, into }: Readonly<Record<"from" | "into", Chunk>>, chunks: Set<Chunk>): void {
  into.modules.push(...from.modules);
  into.roots = unionOf([into.roots, from.roots]);
  into.allowed = commonOf(into.allowed, from.allowed);
  into.bytes += from.bytes;
  for (const each of from.imports) into.imports.add(each);
  chunks.delete(from);
  for (const { imports } of chunks) if (imports.delete(from)) imports.add(into);
  into.imports.delete(into);
}
