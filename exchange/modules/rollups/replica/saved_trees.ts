/** OR34: the earlier trees that a replica keeps, by their number of batches, within a bound on the nodes that they do not share. */

import { newNodesOf, type Tree } from "../crypto/tree.ts";

export interface SavedLimits {
  /** How many spaced trees it keeps. */
  readonly checkpointsMax: number;
  /** For the spaced trees, and as many again for those that were asked for. */
  readonly nodesMax: number;
}

export interface Saved {
  readonly tree: Tree;
  /** The tree before each step of the next batch, and after the last. */
  readonly steps?: readonly Tree[] | undefined;
}

type Weighed = Saved & { readonly nodes: number };

const ASKED_MAX = 64;
/** A bisection needs the tree at its lower end beside the newest one. */
const ASKED_MIN = 2;

const nodesIn = (trees: ReadonlyMap<number, Weighed>): number => [...trees.values()].reduce((sum, { nodes }) => sum + nodes, 0);

export class SavedTrees {
  readonly #limits: SavedLimits;
  #spacing = 1;
  /** In the order of batches. Each counts the nodes that the one before lacks. */
  #spaced = new Map<number, Weighed>();
  /** The one that was used longest ago comes first. */
  readonly #asked = new Map<number, Weighed>();
  #first: { readonly batches: number; readonly tree: Tree };

  constructor(first: { readonly batches: number; readonly tree: Tree }, limits: SavedLimits) {
    this.#first = first;
    this.#limits = limits;
  }

  get(batches: number): Saved | undefined {
    const asked = this.#asked.get(batches);
    if (asked === undefined) return batches === this.#first.batches ? { tree: this.#first.tree } : this.#spaced.get(batches);
    this.#asked.delete(batches);
    this.#asked.set(batches, asked);
    return asked;
  }

  /** Call for each new batch. */
  offer(batches: number, tree: Tree): void {
    if (batches % this.#spacing !== 0) return;
    this.#addSpaced(batches, tree);
    while (this.#spaced.size > this.#limits.checkpointsMax || nodesIn(this.#spaced) > this.#limits.nodesMax) {
      this.#spacing *= 2;
      const kept = [...this.#spaced].filter(([at]) => at % this.#spacing === 0);
      this.#spaced = new Map();
      for (const [at, saved] of kept) this.#addSpaced(at, saved.tree);
      // They would keep the nodes of the dropped trees.
      this.#asked.clear();
    }
  }

  /** Keeps what a replay has led to. */
  remember(batches: number, { tree, steps }: Saved): void {
    const trees = [this.#spacedBelow(batches + 1), tree, ...(steps ?? [])];
    const nodes = trees.slice(1).reduce((sum, later, at) => sum + newNodesOf({ earlier: trees[at], later }), 0);
    this.#asked.delete(batches);
    this.#asked.set(batches, { tree, steps, nodes });
    for (const oldest of this.#asked.keys()) {
      if (this.#asked.size <= ASKED_MIN || (this.#asked.size <= ASKED_MAX && nodesIn(this.#asked) <= this.#limits.nodesMax)) break;
      this.#asked.delete(oldest);
    }
  }

  /** Drops all trees before this one. */
  forget(first: { readonly batches: number; readonly tree: Tree }): void {
    this.#first = first;
    for (const trees of [this.#spaced, this.#asked]) for (const at of trees.keys()) if (at <= first.batches) trees.delete(at);
    const { checkpointsMax, nodesMax } = this.#limits;
    if (this.#spacing > 1 && 4 * this.#spaced.size < checkpointsMax && 4 * nodesIn(this.#spaced) < nodesMax) this.#spacing /= 2;
  }

  #addSpaced(batches: number, tree: Tree): void {
    this.#spaced.set(batches, { tree, nodes: newNodesOf({ earlier: this.#spacedBelow(batches), later: tree }) });
  }

  #spacedBelow(batches: number): Tree {
    return ([...this.#spaced].findLast(([at]) => at < batches)?.[1] ?? this.#first).tree;
  }
}
