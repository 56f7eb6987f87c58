/** OR10: replays a rollup's batches, and gives the root at any step and the proof of any step. It has no clock, network or storage.
 *
 *  It keeps the trees of evenly spaced batches, and of all steps of the batches that were last asked about. A bisection narrows down, so
 *  each round replays at most what lies behind the nearest tree. */

import { assert } from "../../../../types/assert.ts";
import { concatBytes } from "../../../../types/bytes.ts";
import { createBoundedMap } from "../../../../types/collections/bounded_map.ts";
import { proveCall } from "../crypto/calls_root.ts";
import { rootOfTree, type Tree } from "../crypto/tree.ts";
import { encodeWitness } from "../crypto/witness.ts";
import { type BatchData, stepsOf } from "../wire/entries.ts";
import { type Checkpoint, FIRST_CHECKPOINT } from "./checkpoint.ts";
import { type Saved, SavedTrees } from "./saved_trees.ts";
import { entryAt, type Machine, type StepResult, step } from "./step.ts";

export interface ReplicaOptions {
  /** Left out: the rollup's beginning. */
  readonly from?: Checkpoint | undefined;
  /** Reads a batch again that `apply` has had. Left out: the replica keeps batches in memory until `forget`. */
  readonly load?: ((batch: number) => BatchData) | undefined;
  /** How many spaced trees it keeps. */
  readonly checkpointsMax?: number | undefined;
  /** OR34: how many nodes the spaced trees may keep beyond one whole tree. Left out: 2^22, about 1.1 GB. */
  readonly nodesMax?: number | undefined;
}

const CHECKPOINTS_MAX = 256;
const NODES_MAX = 2 ** 22;
const ROOTS_MAX = 16_384;

export class Replica {
  readonly machine: Machine;
  readonly #load: ReplicaOptions["load"];
  /** From `first` to `last`, by their number of batches. */
  #ends: Omit<Checkpoint, "tree">[];
  #first: Checkpoint;
  #last: Checkpoint;
  readonly #saved: SavedTrees;
  readonly #roots = createBoundedMap<number, string>(ROOTS_MAX);
  readonly #data = new Map<number, BatchData>();

  constructor(machine: Machine, options: ReplicaOptions = {}) {
    this.machine = machine;
    const { load, checkpointsMax = CHECKPOINTS_MAX, nodesMax = NODES_MAX } = options;
    this.#load = load;
    this.#first = options.from ?? FIRST_CHECKPOINT;
    this.#last = this.#first;
    this.#saved = new SavedTrees(this.#first, { checkpointsMax, nodesMax });
    const { tree: _, ...end } = this.#first;
    this.#ends = [end];
  }

  /** The oldest state that it can answer about. */
  get first(): Checkpoint {
    return this.#first;
  }

  /** The state after all batches that it has applied. */
  get last(): Checkpoint {
    return this.#last;
  }

  /** Runs the batch number `last.batches`. `known` are its results from the last tree, if the caller has run it already. */
  apply(data: BatchData, known?: readonly StepResult[]): readonly StepResult[] {
    const { batches, steps, taken, tree } = this.#last;
    const results = known ?? this.#run(tree, data);
    const end = { batches: batches + 1, steps: steps + results.length, taken: taken + data.inbox.length, timeMs: data.timeMs };
    if (this.#load === undefined) this.#data.set(batches, data);
    this.#ends.push(end);
    this.#last = { ...end, tree: results.at(-1)?.tree };
    this.#saved.offer(end.batches, this.#last.tree);
    return results;
  }

  has(batches: number): boolean {
    return batches >= this.#first.batches && batches <= this.#last.batches;
  }

  /** The state after so many batches. */
  checkpointAt(batches: number): Checkpoint {
    const end = this.endOf(batches);
    let from = batches;
    while (this.#keptAt(from) === undefined) from--;
    let tree = this.#keptAt(from)?.tree;
    for (let batch = from; batch < batches; batch++) tree = this.#run(tree, this.#dataOf(batch)).at(-1)?.tree;
    if (from < batches) this.#saved.remember(batches, { tree });
    return { ...end, tree };
  }

  /** The root after so many steps. */
  rootAt(steps: number): string {
    const root = this.#roots.get(steps) ?? rootOfTree(this.#treeAt(steps));
    this.#roots.set(steps, root);
    return root;
  }

  /** OR8: the arguments of `prove` for the step that begins at `steps`. */
  proveStep(steps: number): { readonly batch: number; readonly proof: Uint8Array } {
    const batch = this.#batchesBefore(steps);
    const [data, index, tree] = [this.#dataOf(batch), steps - this.endOf(batch).steps, this.#treeAt(steps)];
    const witness = encodeWitness(tree, step(this.machine, tree, entryAt(data, index), data.timeMs).touched);
    const call = index - data.inbox.length;
    return { batch, proof: call < 0 ? witness : concatBytes([proveCall(data.calls, call), witness]) };
  }

  /** Drops what lies before so many batches. No claim needs that once the chain's `freedBatches` has reached them. */
  forget(batches: number): void {
    if (batches <= this.#first.batches) return;
    const first = this.checkpointAt(Math.min(batches, this.#last.batches));
    for (let batch = this.#first.batches; batch < first.batches; batch++) this.#data.delete(batch);
    this.#ends = this.#ends.slice(first.batches - this.#first.batches);
    this.#first = first;
    this.#saved.forget(first);
  }

  #run(before: Tree, data: BatchData): StepResult[] {
    assert(stepsOf(data) > 0, "OR2: a batch has an entry");
    const results: StepResult[] = [];
    for (let index = 0; index < stepsOf(data); index++) {
      results.push(step(this.machine, index === 0 ? before : results[index - 1]?.tree, entryAt(data, index), data.timeMs));
    }
    return results;
  }

  #keptAt(batches: number): Saved | undefined {
    return batches === this.#last.batches ? { tree: this.#last.tree } : this.#saved.get(batches);
  }

  #treeAt(steps: number): Tree {
    const batch = this.#batchesBefore(steps);
    const index = steps - this.endOf(batch).steps;
    if (index === 0) return this.checkpointAt(batch).tree;
    let trees = this.#saved.get(batch)?.steps;
    if (trees === undefined) {
      const before = this.checkpointAt(batch).tree;
      trees = [before, ...this.#run(before, this.#dataOf(batch)).map(({ tree }) => tree)];
      this.#saved.remember(batch, { tree: before, steps: trees });
    }
    return trees[index];
  }

  /** How many batches have ended after so many steps. */
  #batchesBefore(steps: number): number {
    assert(steps >= this.#first.steps && steps <= this.#last.steps, "the replica has this step");
    let [low, high] = [this.#first.batches, this.#last.batches];
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (this.endOf(middle).steps <= steps) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** The counters after so many batches, without a replay. */
  endOf(batches: number): Omit<Checkpoint, "tree"> {
    const end = this.#ends[batches - this.#first.batches];
    assert(end !== undefined, "the replica has these batches");
    return end;
  }

  #dataOf(batch: number): BatchData {
    assert(batch < this.#last.batches, "the replica has applied this batch");
    return this.#load?.(batch) ?? (this.#data.get(batch) as BatchData);
  }
}
