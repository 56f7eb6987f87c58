/** E28: gives back the room of parts that nobody needs. A pack without a needed part goes. Of one that is less than half needed, or damaged, that rest is
 *  copied into a new pack first. So packs take at most twice the room of what is needed, and less is ever copied than was written. */

import { PIECE_BYTES } from "../types/pieces.ts";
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

/** What only gives room comes first: the disk may be nearly full. */
export function sweepSteps(sweep: Sweep): readonly Step[] {
  const { packs, named, isHeld } = sweep;
  const isNeeded = ({ name }: PackEntry): boolean => named.has(name) || isHeld(name);
  const removal = (pack: Pack): Step => ({ bytes: pack.bytes, run: () => packs.discardUnless(pack, isNeeded) });
  const judged = packs.all.map((pack) => ({ pack, needed: packs.partsOf(pack).filter(isNeeded) }));
  const dead = judged.filter(({ needed }) => needed.length === 0);
  const sparse = judged.filter(
    ({ pack, needed }) => needed.length > 0 && (2 * packBytesOf(needed) < pack.bytes || isMarkedDamaged(pack.file)),
  );
  const moved = sparse.flatMap(({ needed }) => needed);
  const copies = inPacks(moved, sweep.packBytes, ({ length }) => length).map(
    (group): Step => ({
      bytes: packBytesOf(group),
      async run() {
        const whole = await packs.read(group.map(({ name }) => name));
        if (whole.size > 0) await packs.write(Array.from(whole, ([name, bytes]) => ({ name, bytes })));
      },
    }),
  );
  return [
    ...looseRemovals(sweep),
    ...dead.map(({ pack }) => removal(pack)),
    ...copies,
    ...(copies.length > 0 ? [{ bytes: 0, run: sweep.syncDirectory }] : []),
    ...sparse.map(({ pack }) => removal(pack)),
  ];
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
