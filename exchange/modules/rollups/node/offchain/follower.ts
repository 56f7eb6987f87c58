/** OR22: keeps a replica at the chain's batches. It believes no node and no checkpoint: a batch must match its proven record, and whatever
 *  has no record any more must lead to the proven final root. */

import { CommandFailure } from "../../../../../command/failure.ts";
import { assert } from "../../../../../types/assert.ts";
import { bytesEqual } from "../../../../../types/bytes.ts";
import type { RollupRecord } from "../../api.ts";
import { callsRootOf } from "../../crypto/calls_root.ts";
import { isInboxOf } from "../../crypto/inbox_hash.ts";
import { rootOfTree } from "../../crypto/tree.ts";
import { type Checkpoint, FIRST_CHECKPOINT } from "../../replica/checkpoint.ts";
import { Replica } from "../../replica/replica.ts";
import type { Machine, StepResult } from "../../replica/step.ts";
import { encodeBatch } from "../../wire/batch_bytes.ts";
import type { BatchData } from "../../wire/entries.ts";
import { PAGE_BATCHES_MAX } from "../../wire/routes.ts";
import { ChainError, type ChainView, type Report, type RollupChain } from "./chain.ts";
import type { Folder } from "./record_file.ts";
import { type ExportedReplica, ReplicaStore } from "./replica_store.ts";

export interface FollowerParts {
  readonly machine: Machine;
  readonly chain: RollupChain;
  readonly folder: Folder;
  readonly report: Report;
  /** Used if it reaches further than the folder does. */
  readonly imported?: ExportedReplica | undefined;
  /** OR34: as in `ReplicaOptions`. */
  readonly nodesMax?: number | undefined;
}

/** A batch that somebody expects next. `results` are its steps from the replica's last tree. */
export interface ExpectedBatch {
  readonly data: BatchData;
  readonly results?: readonly StepResult[];
}

export interface BatchListener {
  expected?(batch: number): ExpectedBatch | undefined;
  /** `before` is the state that the batch began with. */
  onApplied(before: Checkpoint, data: BatchData, results: readonly StepResult[]): void;
  /** OR32: a replay has led to another state, which is now the replica's last. */
  onCorrected?(): void;
}

/** OR32: of one round. */
const REPLAYED_BATCHES_MAX = 16;

export class Follower {
  #replica: Replica;
  /** OR32: the replay that is under way. */
  #replay: Replica | undefined;
  listener: BatchListener | undefined;
  readonly #parts: FollowerParts;
  readonly #store: ReplicaStore;
  /** Unverified batches by their numbers. */
  readonly #fetched = new Map<number, BatchData>();
  #record: RollupRecord | undefined;
  #final: Checkpoint | undefined;
  /** The replica rests on something that no record has proven, and no final root yet. */
  #isUnproven: boolean;
  #isOfThisChain = false;

  /** Replays the folder's batches. Throws CommandFailure. */
  constructor(parts: FollowerParts) {
    const { machine, folder, imported } = parts;
    this.#parts = parts;
    const store = new ReplicaStore(folder, machine);
    this.#store = store;
    const own = store.readCheckpoint();
    if (own === undefined) store.writeCheckpoint(FIRST_CHECKPOINT);
    this.#isUnproven = (imported?.checkpoint.batches ?? 0) > (own?.batches ?? 0);
    const replica = this.#replicaFrom(this.#isUnproven ? imported?.checkpoint : own);
    this.#replica = replica;
    for (let data = store.read(replica.last.batches); data !== undefined; data = store.read(replica.last.batches)) replica.apply(data);
    for (const [at, data] of imported?.batches.entries() ?? []) {
      const batch = (imported?.checkpoint.batches ?? 0) + at;
      if (batch >= replica.last.batches) this.#fetched.set(batch, data);
    }
  }

  /** A replay may replace it (OR32). */
  get replica(): Replica {
    return this.#replica;
  }

  /** The newest record that it has had proven. */
  get record(): RollupRecord | undefined {
    return this.#record;
  }

  /** The state of the newest final root that has been compared with the replica. Until there is one, nothing may rest on the replica. */
  get final(): Checkpoint | undefined {
    return this.#isUnproven ? undefined : this.#final;
  }

  /** Applies a page of batches, if the view has any updates. Returns true if proven batches are left. Throws ChainError, and CommandFailure
   *  "safety" if the final root is not the replica's. */
  async advance(view: Pick<ChainView, "batches" | "finalBatches" | "freedBatches">): Promise<boolean> {
    const [{ chain }, { replica }, known] = [this.#parts, this, this.#record];
    const hasUpdate = known === undefined || view.finalBatches !== this.final?.batches || view.freedBatches > known.freedBatches;
    if (!hasUpdate && view.batches <= replica.last.batches) return false;
    const record = await chain.provenRecord();
    // A node may prove an old state.
    if (record.finalBatches < (known?.finalBatches ?? 0)) return false;
    if (!this.#isOfThisChain) await this.#checkFolder(record);
    this.#record = record;
    const from = replica.last.batches;
    const numbersUpTo = (end: number) => Array.from({ length: Math.min(end - from, PAGE_BATCHES_MAX) }, (_, at) => from + at);
    if (from < record.freedBatches) for (const batch of numbersUpTo(record.freedBatches)) this.#applyFreed(await this.#fetch(batch));
    else
      for (const proven of await Promise.all(numbersUpTo(record.batches).map((batch) => chain.provenBatch(batch))))
        await this.#applyProven(proven);
    this.#compare(record);
    return replica.last.batches < record.batches;
  }

  /** OR32: begins to run the stored batches again from the final state before them, without any result of the listener. */
  startReplay(): void {
    this.#replay ??= this.#replicaFrom(this.#replica.first);
  }

  /** Runs a few more batches of the replay, so that the moves of other disputes go on. Undefined: none is under way. */
  continueReplay(): "replaying" | "same" | "corrected" | undefined {
    if (this.#replay === undefined) return undefined;
    const [replay, { last }] = [this.#replay, this.#replica];
    for (let left = REPLAYED_BATCHES_MAX; left > 0 && replay.last.batches < last.batches; left--)
      replay.apply(this.#load(replay.last.batches));
    if (replay.last.batches < last.batches) return "replaying";
    this.#replay = undefined;
    if (rootOfTree(replay.last.tree) === rootOfTree(last.tree)) return "same";
    this.#replica = replay;
    this.listener?.onCorrected?.();
    return "corrected";
  }

  close(): void {
    this.#store.close();
  }

  #replicaFrom(from: Checkpoint | undefined): Replica {
    return new Replica(this.#parts.machine, { from, load: (batch) => this.#load(batch), nodesMax: this.#parts.nodesMax });
  }

  #load(batch: number): BatchData {
    const data = this.#store.read(batch);
    assert(data !== undefined, "the store has the batches that the replica needs");
    return data;
  }

  /** Testnets share one chain id, so a folder may be of an earlier one. Its batches then have other times. */
  async #checkFolder(record: RollupRecord): Promise<void> {
    const [{ chain, folder }, { replica }] = [this.#parts, this];
    const batches = Math.min(replica.last.batches, record.batches);
    const isComparable = batches > record.freedBatches && replica.has(batches);
    if (isComparable && (await chain.provenBatch(batches - 1)).record.timeMs !== replica.endOf(batches).timeMs)
      throw new CommandFailure(
        "usage",
        `${folder.directory} or the imported checkpoint has other batches than this chain; choose a new folder`,
      );
    this.#isOfThisChain = true;
  }

  async #fetch(batch: number): Promise<BatchData> {
    if (!this.#fetched.has(batch))
      for (const [at, data] of (await this.#parts.chain.batches(batch)).entries()) this.#fetched.set(batch + at, data);
    const data = this.#fetched.get(batch);
    if (data === undefined) throw new ChainError("wrongBatch", `A node has withheld batch ${batch}.`);
    return data;
  }

  #applyFreed(data: BatchData): void {
    // The store lacks these batches. A later final root decides about the replica.
    this.#replay = undefined;
    this.#isUnproven = true;
    this.#apply({ data });
    this.replica.forget(this.replica.last.batches);
  }

  async #applyProven({ record, inbox }: Awaited<ReturnType<RollupChain["provenBatch"]>>): Promise<void> {
    const { batches: batch, steps, taken } = this.replica.last;
    if (record.firstStep !== steps || record.firstInbox !== taken) throw this.#diverged(`batch ${batch} begins at another step`);
    if (inbox.length !== record.inbox || !isInboxOf(record, inbox))
      throw new ChainError("wrongBatch", `The inbox entries that were sent for batch ${batch} do not have its proven hash.`);
    const isProven = ({ calls }: BatchData): boolean => callsRootOf(calls) === record.callsRoot;
    const planned = this.listener?.expected?.(batch)?.data;
    const isPlanned = planned !== undefined && isProven(planned);
    const { calls } = isPlanned ? planned : record.calls === 0 ? { calls: new Uint8Array() } : await this.#fetch(batch);
    const data = { timeMs: record.timeMs, inbox, calls };
    if (!isPlanned && !isProven(data)) {
      this.#fetched.clear();
      throw new ChainError("wrongBatch", `The calls that were sent for batch ${batch} do not have its proven root.`);
    }
    this.#store.append(batch, data);
    // Asked again, since the plans may have changed during a fetch.
    const expected = this.listener?.expected?.(batch);
    this.#apply(expected !== undefined && bytesEqual(encodeBatch(expected.data), encodeBatch(data)) ? expected : { data });
  }

  #apply({ data, results }: ExpectedBatch): void {
    const before = this.replica.last;
    this.#fetched.delete(before.batches);
    const applied = this.replica.apply(data, results);
    this.listener?.onApplied(before, data, applied);
  }

  #compare(record: RollupRecord): void {
    const [{ replica }, { finalBatches, finalSteps, finalRoot }] = [this, record];
    if (finalBatches > replica.last.batches) return;
    if (finalBatches < replica.first.batches) {
      if (!this.#isUnproven) return;
      const message = `The checkpoint is at batch ${replica.first.batches}, and cannot be checked until the final root is there.`;
      throw new ChainError("checkpointAhead", message);
    }
    if (finalBatches !== this.final?.batches) {
      const final = replica.checkpointAt(finalBatches);
      if (final.steps !== finalSteps || rootOfTree(final.tree) !== finalRoot)
        throw this.#diverged(`the final root ${finalRoot} is another`);
      this.#final = final;
      if (finalBatches > 0) this.#parts.report({ type: "final", batches: finalBatches, steps: finalSteps, root: finalRoot });
    }
    const { batches, steps, taken, timeMs } = replica.last;
    if (batches === record.batches && (steps !== record.steps || taken !== record.taken || timeMs !== record.timeMs))
      throw this.#diverged("the rollup's counters are others");
    if (!this.#isUnproven && record.freedBatches <= replica.first.batches) return;
    // A replay needs the stored batches, and nothing may be stored that rests on a replica in doubt.
    if (this.#replay !== undefined) return;
    replica.forget(record.freedBatches);
    this.#store.writeCheckpoint(replica.first);
    this.#isUnproven = false;
  }

  #diverged(what: string): CommandFailure {
    const cause = this.#isUnproven
      ? "The imported checkpoint or a node's old batches are wrong, and were not kept. Start again with another checkpoint or node"
      : "Unless the folder is of an earlier testnet, a false claim was not disputed in time, and the rollup's escrow is no longer safe";
    return new CommandFailure("safety", `the replica differs from the chain: ${what}. ${cause}`);
  }
}
