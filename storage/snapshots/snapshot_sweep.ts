/** E28: garbage collection of snapshot parts. A pack without a needed part is deleted. If a pack is less than half needed, or damaged,
 *  its needed parts are first copied into a new one. So packs take at most twice the space of the needed parts, and less is ever copied
 *  than was written. */

import { CHUNK_BYTES } from "../../types/sync/chunks.ts";
import { type LooseParts, nameOfLoose } from "./loose_parts.ts";
import { isMarkedDamaged, type PackEntry } from "./pack_file.ts";
import { allEnded, type Step } from "./snapshot_pace.ts";
import { inPacks, type Pack, type Packs, packBytesOf } from "./snapshot_packs.ts";

export interface Sweep {
  readonly packs: Packs;
  readonly loose: LooseParts;
  readonly packBytes: number;
  /** Parts that kept snapshots name. */
  readonly named: ReadonlySet<string>;
  /** Whether a loose file holds one of the named parts. */
  readonly isNamedFile: (file: string) => boolean;
  /** Called again right before a file is deleted, since the result may change between steps. */
  readonly isHeld: (name: string) => boolean;
  readonly syncDirectory: () => void;
}

/** Run these before planning the sweep. A crash or a backup may leave a part in two packs, and the earlier copy must not be deleted if
 *  the later one is damaged. */
export function checkSteps({ packs, packBytes, named, isHeld }: Sweep): readonly Step[] {
  const doubled = packs.doubled.filter(({ name }) => named.has(name) || isHeld(name));
  return inPacks(doubled, packBytes, ({ length }) => length).map((group) => ({
    bytes: packBytesOf(group),
    run: async () => void (await packs.read(group.map(({ name }) => name))),
  }));
}

/** The disk may be nearly full, so steps that only free space come first, and packs emptied by a copy are deleted before the next copy. */
export function sweepSteps(sweep: Sweep): readonly Step[] {
  const { packs, named, isHeld } = sweep;
  const neededOf = (pack: Pack): readonly PackEntry[] => packs.partsOf(pack).filter(({ name }) => named.has(name) || isHeld(name));
  const isNeeded = (pack: Pack): boolean => neededOf(pack).length > 0 || mayHideOnlyCopy(sweep, pack);
  const removal = (pack: Pack): Step => ({ bytes: pack.bytes, run: () => packs.discardUnless(pack, isNeeded) });
  const usage = packs.all.map((pack) => ({ pack, needed: neededOf(pack) }));
  const dead = usage.filter(({ needed }) => needed.length === 0);
  const sparse = usage.filter(
    ({ pack, needed }) => needed.length > 0 && (2 * packBytesOf(needed) < pack.bytes || isMarkedDamaged(pack.file)),
  );
  const byLastPart = new Map(sparse.map(({ pack, needed }) => [needed.at(-1), pack]));
  const moved = sparse.flatMap(({ needed }) => needed);
  const moves = inPacks(moved, sweep.packBytes, ({ length }) => length).flatMap((group) => [
    copyOf(sweep, group),
    ...group.flatMap((part) => byLastPart.get(part) ?? []).map(removal),
  ]);
  return [...looseRemovals(sweep), ...dead.map(({ pack }) => removal(pack)), ...moves];
}

/** The new pack is durable under its name when this step ends. */
function copyOf({ packs, syncDirectory }: Sweep, parts: readonly PackEntry[]): Step {
  return {
    bytes: packBytesOf(parts),
    async run() {
      const whole = await packs.read(parts.map(({ name }) => name));
      if (whole.size > 0) await packs.write(Array.from(whole, ([name, bytes]) => ({ name, bytes })));
      syncDirectory();
    },
  };
}

/** Unreadable data may be readable after a restart, so a pack that may hold the only copy of a part is kept. Parts being loaded do not
 *  count, since peers have them. */
function mayHideOnlyCopy({ packs, loose, named }: Sweep, pack: Pack): boolean {
  const suspected = pack.unreadable === "table" ? [...named] : pack.unreadable;
  return suspected.some((name) => named.has(name) && packs.lengthOf(name) === undefined && !loose.has(name));
}

/** Unlinking files blocks the event loop, so it is done in small batches. */
const LOOSE_REMOVED_AT_ONCE = 8;

function looseRemovals({ loose, isNamedFile, isHeld }: Sweep): readonly Step[] {
  const unnamed = loose.all.filter((file) => !isNamedFile(file));
  return inPacks(unnamed, LOOSE_REMOVED_AT_ONCE * CHUNK_BYTES, () => CHUNK_BYTES).map((group) => ({
    bytes: group.length * CHUNK_BYTES,
    run: () => allEnded(group.filter((file) => !isHeld(nameOfLoose(file))).map((file) => loose.discard(file))),
  }));
}
