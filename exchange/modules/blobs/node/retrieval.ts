/** DA9: fetches chunks from their holders. Whatever does not verify against the root counts as silence. */

import { type ChunkTree, isWithin, type Run } from "../crypto/chunk_tree.ts";
import { countOf, distinctRunsOf, provenRunsOf } from "../crypto/runs.ts";
import { DATA_CHUNKS } from "../wire/layout.ts";
import type { Blob } from "./chain.ts";
import type { Ask } from "./peers.ts";
import type { Rebuilder } from "./rebuilder.ts";

/** "busy" is no verdict: a holder or this node had no time. */
export type Retrieved = readonly Run[] | "unavailable" | "busy" | "void";

/** A holder that takes longer still counts, but others are asked beside it. */
const PATIENCE_MS = 500;

/** DATA_CHUNKS different chunks. It asks as many holders at once as should have the missing ones between them. */
export async function gather(blob: Blob, holders: readonly Ask[]): Promise<Exclude<Retrieved, "void">> {
  const trees: ChunkTree[] = [];
  const missing = (): number => DATA_CHUNKS - countOf(distinctRunsOf(trees));
  const pending = new Set<Promise<void>>();
  let isBusy = false;

  async function fetchFrom(ask: Ask): Promise<void> {
    const response = await ask({ type: "fetch", number: blob.number, indices: [] });
    isBusy ||= response === "busy";
    // A holder has one run, and a response with many would not fit the reader's limit.
    if (typeof response !== "string" && missing() > 0) trees.push(...(provenRunsOf(blob, response)?.slice(0, 1) ?? []));
  }

  for (let next = 0; missing() > 0 && (next < holders.length || pending.size > 0);) {
    const count = next === 0 ? 1 : Math.ceil((missing() * holders.length) / blob.pieces);
    const wave = holders.slice(next, next + count).map((ask) => {
      const fetched: Promise<void> = fetchFrom(ask).finally(() => pending.delete(fetched));
      pending.add(fetched);
      return fetched;
    });
    next += count;
    await (next < holders.length ? withPatience(Promise.all(wave)) : Promise.race(pending));
  }
  if (missing() === 0) return distinctRunsOf(trees);
  return isBusy ? "busy" : "unavailable";
}

/** One run for each index, from its holder or else from the rebuilt blob. */
export async function sample(
  blob: Blob,
  indices: readonly number[],
  { holders, rebuilder }: { readonly holders: readonly Ask[]; readonly rebuilder: Pick<Rebuilder, "known" | "rebuild"> },
): Promise<Retrieved> {
  const ranges = indices.map((start) => ({ start, count: 1 }));
  const known = rebuilder.known(blob);
  if (typeof known === "object") return ranges.map(known.slice);
  const trees: ChunkTree[] = [];
  const found = (): readonly Run[] => ranges.flatMap((range) => trees.find((tree) => isWithin(tree, range))?.slice(range) ?? []);
  const complete = Promise.withResolvers<void>();
  const asked = holders.map(async (ask) => {
    const response = await ask({ type: "fetch", number: blob.number, indices });
    if (typeof response !== "string") trees.push(...(provenRunsOf(blob, response) ?? []));
    if (found().length === ranges.length) complete.resolve();
  });
  await withPatience(Promise.race([complete.promise, Promise.all(asked)]));
  if (found().length === ranges.length) return found();
  const runs = known ?? (await gather(blob, holders));
  const whole = typeof runs === "string" ? runs : await rebuilder.rebuild(blob, runs);
  if (typeof whole !== "string") return ranges.map(whole.slice);
  // A slow holder may have responded meanwhile.
  return found().length === ranges.length ? found() : whole;
}

async function withPatience(work: Promise<unknown>): Promise<void> {
  const late = Promise.withResolvers<void>();
  const timer = setTimeout(late.resolve, PATIENCE_MS);
  await Promise.race([work, late.promise]).finally(() => clearTimeout(timer));
}
