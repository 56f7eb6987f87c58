/** DA15: a validator rebuilds its own run of each certified blob that it lacks, from the runs of the others. */

import { encodeRuns } from "../crypto/runs.ts";
import type { Range } from "../wire/layout.ts";
import type { Blob, BlobChain } from "./chain.ts";
import type { ChunkStore } from "./chunk_store.ts";
import type { Holder } from "./holder.ts";
import type { Ask } from "./peers.ts";
import type { Rebuilder } from "./rebuilder.ts";
import { gather } from "./retrieval.ts";

export interface RestorerParts {
  readonly chain: BlobChain;
  readonly store: Pick<ChunkStore, "has" | "remove">;
  readonly holder: Pick<Holder, "accept" | "rangeOf">;
  readonly rebuilder: Pick<Rebuilder, "rebuild">;
}

export interface Pass {
  readonly holdersOf: (blob: Blob) => readonly Ask[];
  /** Resolves after so long, to false if the pass should end. */
  readonly rest: (ms: number) => Promise<boolean>;
}

export const PASS_EVERY_MS = 10_000;
/** After each blob that was fetched. So a validator asks for at most 4 MiB a second. */
const FETCH_REST_MS = 250;
const LOOKS_AT_ONCE = 1_024;

/** Returns a function that makes one pass over the kept blobs. */
export function createRestorer(parts: RestorerParts): (pass: Pass) => Promise<void> {
  const { chain, store, holder } = parts;
  const [skipped, restored] = [new Set<number>(), new Set<number>()];
  let announced = 0;
  return async ({ holdersOf, rest }) => {
    // A blob that is newer than the last pass may still be on its way here.
    const [first, last] = [chain.oldest(), announced];
    announced = chain.announced();
    for (const number of skipped) if (number < first) skipped.delete(number);
    // The holder deletes in the order of arrival, which would keep these beyond their time.
    for (const number of restored) if (number < first && restored.delete(number)) store.remove(number);
    for (let number = first; number <= last; number++) {
      if (number % LOOKS_AT_ONCE === 0 && !(await rest(0))) return;
      const blob = store.has(number) || skipped.has(number) ? undefined : chain.blobOf(number);
      if (blob?.isCertified !== true) continue;
      const range = holder.rangeOf(blob);
      const result = range === undefined ? "notHolder" : await restore(parts, { blob, range, holders: holdersOf(blob) });
      if (result === "notHolder" || result === "void") skipped.add(number);
      if (result === "restored") restored.add(number);
      if (result === "cannotStore" || (range !== undefined && !(await rest(FETCH_REST_MS)))) return;
    }
  };
}

/** "cannotStore": this node lacks the time, the erasure code or the space, which holds for the next blob too. */
async function restore(
  { store, holder, rebuilder }: RestorerParts,
  { blob, range, holders }: { readonly blob: Blob; readonly range: Range; readonly holders: readonly Ask[] },
): Promise<"restored" | "notFetched" | "void" | "cannotStore"> {
  const runs = await gather(blob, holders);
  if (typeof runs === "string") return "notFetched";
  const tree = await rebuilder.rebuild(blob, runs, "once");
  if (typeof tree === "string") return tree === "void" ? "void" : "cannotStore";
  await new Promise((resolve) => holder.accept(blob.number, encodeRuns([tree.slice(range)]), resolve));
  return store.has(blob.number) ? "restored" : "cannotStore";
}
