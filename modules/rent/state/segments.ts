/** CS3: the records of segments, with their roots and spent bits. CS10: a page of the archive is cleared when no record needs it. */

import type { ModuleContext } from "../../../ledger/modules/context.ts";
import type { KernelAccess } from "../../../ledger/modules/kernel_access.ts";
import { PAGE_LEAVES } from "../../../ledger/tables/archive.ts";
import { ZERO_ROOTS } from "../../../ledger/tables/pair_hasher.ts";
import { concatBytes, toHex } from "../../../types/bytes.ts";
import { isSpent, LEAF, type ProvenLeaf, rootOfProof, SEGMENT_DEPTH } from "../../../types/rent/leaf.ts";
import type { rent } from "../api.ts";

export type RentContext = ModuleContext<typeof rent> & { readonly kernel: KernelAccess };

const CLEARS_PER_BLOCK_MAX = 64;

/** Stores leaves that name the archive's length as their segment. */
export function addSegment(context: RentContext, leaves: Uint8Array): void {
  const { tables, kernel, emit } = context;
  const [segment, count] = [kernel.archive.length, leaves.length / LEAF.bytes];
  const root = toHex(levelsOf(leaves, kernel).at(-1) as Uint8Array);
  tables.segments.put({ segment }, { root, count, unspent: count, spent: new Uint8Array(0) });
  for (const page of pagesOf(segment, count)) tables.pages.put({ page }, { segments: (tables.pages.get({ page })?.segments ?? 0) + 1 });
  kernel.archive.append(leaves);
  addToTotals(context, { evicted: count, revived: 0 });
  emit.evicted({ segment, count });
}

/** CS4: checks the proof and sets the leaf's bit. */
export function spend(context: RentContext, leaf: ProvenLeaf): "ok" | "badProof" | "alreadyRevived" {
  const { tables, kernel } = context;
  const { segment, index } = leaf;
  const record = tables.segments.get({ segment });
  // A record is freed with its last leaf, and then nothing can check a proof.
  if (record === undefined) return segment > 0 && segment < kernel.archive.length ? "alreadyRevived" : "badProof";
  const root = rootOfProof(leaf, kernel.state.hashPair);
  if (root === undefined || toHex(root) !== record.root) return "badProof";
  if (isSpent(record.spent, index)) return "alreadyRevived";
  const spent = new Uint8Array(Math.max(record.spent.length, (index >>> 3) + 1));
  spent.set(record.spent);
  spent[index >>> 3] = (spent[index >>> 3] as number) | (1 << (index & 7));
  if (record.unspent > 1) tables.segments.put({ segment }, { ...record, unspent: record.unspent - 1, spent });
  else free(context, segment, record.count);
  addToTotals(context, { evicted: 0, revived: 1 });
  return "ok";
}

/** Runs in `beginBlock`, which no dry run or failed group takes back. */
export function clearEmptiedPages({ tables, kernel }: RentContext): void {
  if (tables.emptied.count === 0) return;
  for (const { key } of tables.emptied.list({ limit: CLEARS_PER_BLOCK_MAX }).entries) {
    tables.emptied.delete(key);
    if (!tables.pages.has(key)) kernel.archive.clear(key.page);
  }
}

/** The leaf at this position of the archive with its proof; undefined if it is spent or belongs to another id. */
export function unspentLeafAt({ tables, kernel }: RentContext, position: number, account: string): ProvenLeaf | undefined {
  const leaf = LEAF.decode(kernel.archive.read(position, 1), 0);
  const record = leaf?.account === account ? tables.segments.get({ segment: leaf.segment }) : undefined;
  if (leaf === undefined || record === undefined) return undefined;
  const index = position - leaf.segment;
  if (isSpent(record.spent, index)) return undefined;
  const levels = levelsOf(kernel.archive.read(leaf.segment, record.count), kernel).slice(0, -1);
  const siblings = levels.map((nodes, level) => nodes.subarray(32 * ((index >>> level) ^ 1)).subarray(0, 32));
  return { ...leaf, index, proof: concatBytes(siblings) };
}

function free({ tables, block }: RentContext, segment: number, count: number): void {
  tables.segments.delete({ segment });
  for (const page of pagesOf(segment, count)) {
    const segments = (tables.pages.get({ page })?.segments ?? 0) - 1;
    if (segments > 0) tables.pages.put({ page }, { segments });
    else {
      tables.pages.delete({ page });
      tables.emptied.put({ page }, { height: block.height });
    }
  }
}

function addToTotals({ tables }: RentContext, added: { readonly evicted: number; readonly revived: number }): void {
  const { evicted = 0, revived = 0 } = tables.totals.get({}) ?? {};
  tables.totals.put({}, { evicted: evicted + added.evicted, revived: revived + added.revived });
}

const pagesOf = (segment: number, count: number): ReadonlySet<number> =>
  new Set([segment, segment + count - 1].map((position) => Math.floor(position / PAGE_LEAVES)));

/** The nodes of each level, from the hashes of the leaves up to the root. An empty subtree makes each level below the root even. */
function levelsOf(leaves: Uint8Array, { hasher }: KernelAccess): readonly Uint8Array[] {
  const levels: Uint8Array[] = [];
  for (let level = 0, below = leaves; level <= SEGMENT_DEPTH; level++) {
    const bytes = below.length / 2;
    const isOdd = level < SEGMENT_DEPTH && bytes % 64 !== 0;
    const nodes = new Uint8Array(bytes + (isOdd ? 32 : 0));
    hasher.hashPairs(below, nodes.subarray(0, bytes));
    if (isOdd) nodes.set(ZERO_ROOTS[level] as Uint8Array, bytes);
    levels.push(nodes);
    below = nodes;
  }
  return levels;
}
