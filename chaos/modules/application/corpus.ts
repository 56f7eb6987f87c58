/** DM10 What the search keeps: for each point that it has reached, the cheapest chain that came nearest. */

import type { Stream } from "../../trace/streams.ts";
import type { Trial } from "./steering.ts";
import type { Step } from "./steps.ts";

/** Each kind is varied equally often, so that one with many points does not starve another. */
export const POINT_KINDS = ["branch", "nearness", "change", "shape", "history"] as const;

export type PointKind = (typeof POINT_KINDS)[number];

/** The beginning of a chain, up to a block that reached a point. */
export interface Entry {
  readonly steps: readonly Step[];
  readonly blocks: number;
  /** The last operation of that block. */
  readonly trial: Trial | undefined;
  /** How often it has been picked. */
  picks: number;
}

interface Point {
  entry: Entry;
  distance: number;
  /** How many chains have reached it, and the number of the last one. */
  chains: number;
  lastChain: number;
}

/** Of each kind. Further points are ignored. */
const POINTS_MAX = 20_000;
const COMPARED_POINTS = 6;

export class Corpus {
  /** How often a point was new, or came nearer. */
  finds = 0;
  #chain = 0;
  readonly #kinds = new Map(POINT_KINDS.map((kind) => [kind, { byName: new Map<string | number, Point>(), points: [] as Point[] }]));

  /** Changes of the copy leave this one as it is. */
  copy(): Corpus {
    const copy = new Corpus();
    copy.finds = this.finds;
    copy.#chain = this.#chain;
    const entries = new Map<Entry, Entry>();
    for (const [kind, own] of this.#kinds) {
      const byName = new Map<string | number, Point>();
      for (const [name, point] of own.byName) {
        const entry = entries.get(point.entry) ?? { ...point.entry };
        entries.set(point.entry, entry);
        byName.set(name, { ...point, entry });
      }
      copy.#kinds.set(kind, { byName, points: [...byName.values()] });
    }
    return copy;
  }

  beginChain(): void {
    this.#chain++;
  }

  /** `reach.entry` is called only if the chain is kept. */
  add(kind: PointKind, name: string | number, distance: number, reach: { readonly blocks: number; entry(): Entry }): void {
    const { byName, points } = this.#kinds.get(kind) as { byName: Map<string | number, Point>; points: Point[] };
    const known = byName.get(name);
    if (known === undefined ? points.length < POINTS_MAX : distance < known.distance) {
      const point = Object.assign(known ?? {}, { entry: reach.entry(), distance, chains: 1, lastChain: this.#chain });
      if (known === undefined) points.push(point);
      byName.set(name, point);
      this.finds++;
    } else if (known?.distance === distance) {
      if (reach.blocks < known.entry.blocks) known.entry = reach.entry();
      if (known.lastChain < this.#chain) known.chains++;
      known.lastChain = this.#chain;
    }
  }

  /** Takes the rarest of some points. Undefined while there is none. */
  pick(stream: Stream): Entry | undefined {
    const kinds = [...this.#kinds.values()].filter(({ points }) => points.length > 0);
    if (kinds.length === 0) return undefined;
    const { points } = stream.pick(kinds);
    const some = Array.from({ length: COMPARED_POINTS }, () => stream.pick(points));
    const rarest = some.reduce((best, point) => (point.chains < best.chains ? point : best));
    // A varied chain may miss the point, which must not stay the rarest for that.
    rarest.chains++;
    rarest.entry.picks++;
    return rarest.entry;
  }
}
