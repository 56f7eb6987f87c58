/** Feeds the machine. SM2 each entry once and in order. SM3 a throw stops the replica. SM7 it holds one batch, and reads no further until
 *  the machine has applied it. SM8 it publishes and compares digests. */

import { pause } from "../client/events.ts";
import { ClientError, show } from "../client/modules/errors.ts";
import { hasRun } from "../client/taken_nonce.ts";
import { isPassing } from "../modules/namespaces/client/follow.ts";
import { bytesOf } from "../modules/namespaces/client/input.ts";
import { dataHashOf } from "../modules/namespaces/crypto/namespace_log.ts";
import { decodeFrame, encodeFrame } from "../modules/namespaces/wire/frames.ts";
import type { Context } from "./context.ts";
import { ReplicaError, type ReplicatedEntry } from "./interface.ts";
import { advance, type Checkpoint, cursorOf, findContradiction, type Position, positionOf, START } from "./position.ts";

/** Gets the machine's results for the entries of a frame. */
export type OnApplied = (frame: { readonly id: string; readonly sender: string }, results: readonly unknown[]) => void;

interface Batch {
  readonly entries: ReplicatedEntry[];
  readonly frames: { readonly id: string; readonly sender: string; readonly from: number; readonly to: number }[];
  bytes: number;
}

const BATCH_BYTES_MAX = 1024 * 1024;
/** What a frame and an entry count beside their data, so that empty ones fill a batch too. */
const OVERHEAD_BYTES = 128;
const RETRY_MS = 250;

const emptyBatch = (): Batch => ({ entries: [], frames: [], bytes: 0 });

/** The transaction has failed and has cost its fee. Repeating it would use up the account (SM10). */
const isPaidFailure = (error: unknown): error is ClientError => error instanceof ClientError && hasRun(error.receipt?.status.code);

export class Reader {
  /** What the machine has stored. */
  position = START;
  /** Why the last attempt to read has failed, for the errors of calls that wait. */
  obstacle: unknown;
  /** How long the machine has taken to apply entries, in all. */
  machineMs = 0;
  readonly #context: Context;
  readonly #onApplied: OnApplied;
  readonly #waiters = new Set<{ readonly height: number; resolve(): void }>();
  /** The machine has every entry up to this block. It is -1 until the log has been read to its end once. */
  #reached = -1;
  #wanted = 0;
  #chainId: string | undefined;
  #isNamespaceChecked = false;
  /** The block of the last entry that was read since the start. A stored cursor's height may be of the chain before a successor (SQ7). */
  #readHeight = 0;
  #idle: AbortController | undefined;
  /** The report that is published, or on its way. Its height is 0 if it has failed. */
  #report: { readonly checkpoint: number; readonly height: Promise<number> } | undefined;

  constructor(context: Context, onApplied: OnApplied) {
    this.#context = context;
    this.#onApplied = onApplied;
  }

  get hasBegun(): boolean {
    return this.#reached >= 0;
  }

  /** Resolves when the machine has every entry up to this block, which must be proven to exist. Rejects with the signal's reason. */
  reach(height: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      if (height <= this.#reached) return resolve();
      const leave = (): void => {
        this.#waiters.delete(waiter);
        reject(signal.reason);
      };
      const waiter = { height, resolve: () => resolve(signal.removeEventListener("abort", leave)) };
      signal.addEventListener("abort", leave, { once: true });
      this.#waiters.add(waiter);
      this.#wanted = Math.max(this.#wanted, height);
      this.#idle?.abort();
    });
  }

  /** Runs until the replica is stopped. Throws ReplicaError. */
  async run(): Promise<void> {
    const { signal } = this.#context.ending;
    signal.addEventListener("abort", () => this.#idle?.abort(), { once: true });
    await this.#restore();
    while (!signal.aborted) {
      const height = Math.max(this.#wanted, this.#readHeight);
      try {
        if (!this.#isNamespaceChecked) this.#isNamespaceChecked = await this.#checkNamespace();
        await this.#catchUp(height);
      } catch (error) {
        await this.#recover(error);
        continue;
      }
      // A follower that is aborted ends like one that has read everything.
      if (signal.aborted) return;
      if (!this.#isNamespaceChecked) continue;
      const divergence = this.#compareDigests();
      if (divergence !== undefined) {
        // The others need this replica's report to notice a tie, and it may replace one from before a repair. So it is read first.
        const reported = (await this.#report?.height) ?? 0;
        if (reported <= this.#readHeight) throw divergence;
        this.#wanted = Math.max(this.#wanted, reported);
        continue;
      }
      this.obstacle = undefined;
      this.#reached = Math.max(height, this.#readHeight);
      for (const waiter of this.#waiters) if (waiter.height <= this.#reached && this.#waiters.delete(waiter)) waiter.resolve();
      if (this.#wanted <= this.#reached) await this.#awaitMore();
    }
  }

  async #restore(): Promise<void> {
    const { machine, digests, writersHash } = this.#context;
    const cursor = await this.#call("cursor()", () => machine.cursor());
    const position = cursor === undefined ? START : positionOf(cursor);
    if (position === undefined)
      throw new ReplicaError(
        "unreadable",
        `The machine's cursor() must return what apply() has stored, or undefined, not ${show(cursor)}.`,
      );
    if ((position.writersHash ?? writersHash) !== writersHash) {
      const message =
        "`writers` differs from the list with which the machine's state was built, so this replica would diverge from the others. " +
        "Give that list again. Another list needs an empty database at every replica.";
      throw new ReplicaError("unreadable", message);
    }
    this.position = digests === undefined ? { ...position, checkpoint: undefined } : position;
    await this.#takeDigest();
  }

  /** SM9: refuses a namespace for which waiting cannot help. False if it is still to be opened. */
  async #checkNamespace(): Promise<boolean> {
    const { client, name, log, create, writers, ending } = this.#context;
    const how = { minHeight: 0, signal: ending.signal };
    const { after, frames, chainId } = this.position;
    this.#chainId = (await client.read((rpc) => rpc.genesis(), how)).chainId;
    if (chainId !== undefined && chainId !== this.#chainId) {
      // A successor chain has the entries of its predecessor from its first block on.
      if (((await log.show(ending.signal))?.count ?? 0) >= frames) return true;
      const message =
        `The machine's state is from the chain ${chainId}, and "${name}" on the chain ${this.#chainId} lacks its entries. ` +
        "Connect to the right chain, or start from an empty database.";
      throw new ReplicaError("unreadable", message);
    }
    if (!create || after !== undefined) return true;
    const record = await log.show(ending.signal);
    if (record?.writer === undefined || [...(writers ?? [client.account])].every((each) => each === record.writer))
      return record !== undefined;
    const message = `${record.owner} has opened "${name}" for ${record.writer} alone, so the other writers can never append. Choose another name.`;
    throw new ReplicaError("unreadable", message);
  }

  async #catchUp(minHeight: number): Promise<void> {
    const { log, isWriter, writersHash, digests, ending } = this.#context;
    let next = this.position;
    let batch = emptyBatch();
    for await (const entry of log.read({ after: next.after, minHeight, signal: ending.signal })) {
      const { sender, height, timeMs } = entry;
      const decoded = decodeFrame(entry.data);
      const frame = decoded?.type === "entries" && !isWriter(sender) ? undefined : decoded;
      if (frame?.type === "entries") {
        const from = batch.entries.length;
        for (const [at, data] of frame.entries.entries()) batch.entries.push({ index: next.entries + at, data, sender, height, timeMs });
        batch.frames.push({ id: frame.id, sender, from, to: batch.entries.length });
        batch.bytes += OVERHEAD_BYTES * frame.entries.length;
      }
      batch.bytes += OVERHEAD_BYTES + entry.data.length;
      next = { ...advance(next, entry, frame, digests), chainId: this.#chainId, writersHash };
      if (batch.bytes < BATCH_BYTES_MAX && next.checkpoint?.own !== null) continue;
      await this.#apply(batch, next);
      next = this.position;
      batch = emptyBatch();
    }
    if (batch.bytes > 0 && !ending.signal.aborted) await this.#apply(batch, next);
  }

  async #apply({ entries, frames }: Batch, next: Position): Promise<void> {
    const count = entries.length;
    const startMs = performance.now();
    const results = await this.#call(`apply() of ${count} entries`, async () => {
      const returned = await this.#context.machine.apply(entries, cursorOf(next));
      if (Array.isArray(returned) && returned.length === count) return returned;
      throw new Error("It must return a list with one result for each entry.");
    });
    this.machineMs += performance.now() - startMs;
    this.position = next;
    this.#readHeight = next.height;
    for (const frame of frames) this.#onApplied(frame, results.slice(frame.from, frame.to));
    await this.#takeDigest();
  }

  /** The next cursor stores the digest. After a crash before that, the state is still that of the checkpoint. */
  async #takeDigest(): Promise<void> {
    const { checkpoint } = this.position;
    if (checkpoint?.own !== null) return;
    const own = await this.#call("digest()", async () => dataHashOf(bytesOf(await this.#context.machine.digest?.())));
    this.position = { ...this.position, checkpoint: { ...checkpoint, own } };
  }

  /** Only the latest checkpoint counts, so a dispute that is over does not stop a replica that replays the log. */
  #compareDigests(): ReplicaError | undefined {
    const { name, digests } = this.#context;
    const { checkpoint } = this.position;
    if (digests === undefined || checkpoint === undefined) return undefined;
    this.#publish(checkpoint);
    const others = findContradiction(checkpoint, digests);
    if (others === undefined) return undefined;
    const message =
      `The state of "${name}" differs from that of ${others.length} of ${digests.replicas.size} replicas (${others.join(", ")}). ` +
      `The entries ${checkpoint.agreed} to ${checkpoint.entries - 1} are in doubt. Make the machine deterministic, and then start ` +
      "from an empty database, or from a copy of a correct one. If those replicas are wrong too, start this one again after them.";
    return new ReplicaError("diverged", message, { index: checkpoint.agreed });
  }

  /** A replica that has just started replaces its account's report of another digest, since its database may be a new one. */
  #publish({ frame, own, same, other }: Checkpoint): void {
    const { client, name, log, digests, ending } = this.#context;
    const { account = "" } = client;
    const hasReported = same.includes(account) || (this.hasBegun && other.includes(account));
    if (own === null || digests?.replicas.has(account) !== true || hasReported || this.#report?.checkpoint === frame) return;
    const report = encodeFrame({ type: "digest", checkpoint: frame, digest: own });
    const height = client.namespace.send(name, report, { sealed: false, prove: !log.isOwn, signal: ending.signal }).then(
      (receipt) => receipt.height,
      (error: unknown) => {
        // A report that is appended twice counts once, so the next pass may repeat it.
        if (this.#report?.checkpoint === frame && !isPaidFailure(error)) this.#report = undefined;
        return 0;
      },
    );
    this.#report = { checkpoint: frame, height };
  }

  async #awaitMore(): Promise<void> {
    this.#idle = new AbortController();
    await this.#context.log.awaitMore(this.position.frames, this.#idle.signal);
    this.#idle = undefined;
  }

  /** Throws if reading again cannot help. After the first read, a node that lies is waited out like one that is down (SM9). */
  async #recover(error: unknown): Promise<void> {
    if (!(error instanceof ClientError)) throw error;
    const { client, name, log, create, ending } = this.#context;
    if (ending.signal.aborted) return;
    const index = this.position.entries;
    this.obstacle = error;
    if (error.reason === "pruned" && !isPassing(error)) {
      const message =
        `No node of this replica's client still has entry ${index} of "${name}". Add an archive to the client's \`url\`, or start from ` +
        "a copy of another replica's database. Never skip entries.";
      throw new ReplicaError("pruned", message, { index, cause: new Error(error.advice.replace(/ Or begin at .*/, ""), { cause: error }) });
    }
    if (error.reason === "namespaceNotFound" && create && this.position.after === undefined) {
      try {
        return void (await client.namespace.open({ name }, { prove: !log.isOwn, signal: ending.signal }));
      } catch (failure) {
        if (isPaidFailure(failure) && failure.reason !== "nameTaken")
          throw new ReplicaError("unreadable", `The replica cannot open "${name}".`, { cause: failure });
        this.obstacle = failure;
      }
    } else if (error.reason === "wrongCursor" || !(this.hasBegun || isPassing(error))) {
      throw new ReplicaError("unreadable", `The replica cannot read "${name}".`, { cause: error });
    }
    await pause(RETRY_MS, ending.signal);
  }

  async #call<Value>(what: string, method: () => Value | Promise<Value>): Promise<Value> {
    const index = this.position.entries;
    try {
      return await method();
    } catch (cause) {
      const message = `The machine's ${what} failed at entry ${index}. Repair it and start again; the replica resumes at the stored cursor.`;
      throw new ReplicaError("machineFailed", message, { index, cause });
    }
  }
}
