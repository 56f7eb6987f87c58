/** E28: gives back the room of parts that nobody needs. A pack without a needed part goes. Of one that is less than half needed, or damaged, that rest is
 *  copied into a new pack first. So packs take at most twice the room of what is needed, and less is ever copied than was written. */

import { PIECE_BYTES } from "../../types/sync/pieces.ts";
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
  /** The files of those among them that are loose. */
  readonly isNamedFile: (file: string) => boolean;
  /** Asked again right before a file goes: the answer may change between two steps. */
  readonly isHeld: (name: string) => boolean;
  readonly syncDirectory: () => void;
}

/** To be run before the sweep is planned. A crash or a backup may leave a part in two packs, and the earlier one must not go for a copy that is damaged. */
export function checkSteps({ packs, packBytes, named, isHeld }: Sweep): readonly Step[] {
  const doubled = packs.doubled.filter(({ name }) => named.has(name) || isHeld(name));
  return inPacks(doubled, packBytes, ({ length }) => length).map((group) => ({
    bytes: packBytesOf(group),
    run: async () => void (await packs.read(group.map(({ name }) => name))),
  }));
}

/** The disk may be nearly full: what only gives room comes first, and the packs that a copy has emptied go before the next copy. */
export function sweepSteps(sweep: Sweep): readonly Step[] {
  const { packs, named, isHeld } = sweep;
  const neededOf = (pack: Pack): readonly PackEntry[] => packs.partsOf(pack).filter(({ name }) => named.has(name) || isHeld(name));
  const isNeeded = (pack: Pack): boolean => neededOf(pack).length > 0 || mayHideOnlyCopy(sweep, pack);
  const removal = (pack: Pack): Step => ({ bytes: pack.bytes, run: () => packs.discardUnless(pack, isNeeded) });
  const judged = packs.all.map((pack) => ({ pack, needed: neededOf(pack) }));
  const dead = judged.filter(({ needed }) => needed.length === 0);
  const sparse = judged.filter(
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

/** What the device could not read may be readable after a restart. Parts that are being loaded do not count: peers have them. */
function mayHideOnlyCopy({ packs, loose, named }: Sweep, pack: Pack): boolean {
  const suspected = pack.unreadable === "table" ? [...named] : pack.unreadable;
  return suspected.some((name) => named.has(name) && packs.lengthOf(name) === undefined && !loose.has(name));
}

/** Taking their names away holds up the event loop. */
const LOOSE_REMOVED_AT_ONCE = 8;

function looseRemovals({ loose, isNamedFile, isHeld }: Sweep): readonly Step[] {
  const unnamed = loose.all.filter((file) => !isNamedFile(file));
  return inPacks(unnamed, LOOSE_REMOVED_AT_ONCE * PIECE_BYTES, () => PIECE_BYTES).map((group) => ({
    bytes: group.length * PIECE_BYTES,
    run: () => allEnded(group.filter((file) => !isHeld(nameOfLoose(file))).map((file) => loose.discard(file))),
  }));
}
