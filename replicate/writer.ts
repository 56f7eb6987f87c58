/** Submits entries. SM4 calls that are due together share a frame, and get the local machine's results. SM5 an entry is signed anew only
 *  after the proof that its last frame is never appended, and only while its caller waits. SM7 it appends no more than the
 *  machine can apply in time, and refuses the rest. */

import { pause } from "../client/events.ts";
import { envelopeOf } from "../client/follow.ts";
import { createJoiner } from "../client/joiner.ts";
import { ClientError } from "../client/modules/errors.ts";
import type { PreparedTransaction } from "../client/open.ts";
import { hasRun } from "../client/taken_nonce.ts";
import { isPassing } from "../modules/namespaces/client/follow.ts";
import { encodeFrame, FRAME_ID_BYTES, FRAME_SPACE_BYTES, spaceOf } from "../modules/namespaces/wire/frames.ts";
import { assert } from "../types/assert.ts";
import { toHex } from "../types/bytes.ts";
import { createBoundedMap } from "../types/collections/bounded_map.ts";
import type { AccountId } from "../types/ids.ts";
import type { Context } from "./context.ts";
import { type EntryOutcome, ReplicaError, type SubmitOptions } from "./interface.ts";
import { createPace, type Pace } from "./pace.ts";
import type { OnApplied, Reader } from "./reader.ts";
import { createSharedSearch } from "./shared_search.ts";
import { createSpacing } from "./spacing.ts";
import { closeFrame, locateFrame, type Signed, ticketOf } from "./tickets.ts";

/** One `submit`, with all its retries. */
interface Call extends Pick<SubmitOptions, "onTicket"> {
  readonly data: Uint8Array;
  /** The frame that may append it, or has. */
  attempt?: Attempt | undefined;
  /** Set while it waits in the joiner. */
  admission?: Admission | undefined;
  waiter?: (PromiseWithResolvers<unknown> & { readonly sinceMs: number; release(): void }) | undefined;
}

/** A call that the pace has let through to the joiner. The joiner keeps it even if its caller leaves. */
interface Admission {
  readonly call: Call;
  readonly size: number;
}

interface Attempt {
  readonly id: string;
  readonly sender: AccountId;
  readonly calls: readonly Call[];
  signed?: Signed;
  /** What the `onTicket` of a call has thrown. The other calls get a new frame. */
  ticketErrors?: Map<Call, unknown>;
  results?: readonly unknown[];
  /** Set while the frame is sent or searched for. */
  driver?: AbortController | undefined;
  /** Set while the frame is closed to free its place, after all its callers have left. */
  closer?: AbortController;
  obstacle?: unknown;
}

const IN_FLIGHT_MAX = 16;
const QUEUED_MAX = { calls: 65_536, bytes: 16 * 1024 * 1024 } as const;
/** The frames whose results are kept for a retry. */
const WATCHED_MAX = 1_024;
const RETRY_MS = 250;
/** Once a call has waited for this share of its deadline, the backlog is no mere burst. */
const STANDING_SHARE = 0.1;

export class Writer {
  readonly #context: Context;
  readonly #reader: Reader;
  /** The calls that the pace or the spacing holds back. */
  readonly #queue = new Set<Call>();
  readonly #join = createJoiner<Admission, void>({
    sizeMax: FRAME_SPACE_BYTES,
    underWayMax: IN_FLIGHT_MAX,
    send: (admissions) => this.#sendFrame(admissions),
  });
  readonly #waiting = new Set<Call>();
  /** A signed frame stays until the machine has applied it, or never will. `leave` frees its place in the joiner. */
  readonly #inFlight = new Map<Attempt, { readonly sentMs: number; leave(): void }>();
  readonly #drivers = new Set<AbortController>();
  readonly #watched = createBoundedMap<string, Attempt>(WATCHED_MAX);
  readonly #search = createSharedSearch(WATCHED_MAX);
  readonly #pace: Pace;
  readonly #spacing = createSpacing();
  #queuedBytes = 0;
  #admittedBytes = 0;
  #admittedEntries = 0;
  #sentEntries = 0;
  #isScheduled = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(context: Context, reader: Reader) {
    this.#context = context;
    this.#reader = reader;
    this.#pace = createPace(context.deadlineMs);
    const { signal } = context.ending;
    signal.addEventListener("abort", () => {
      for (const call of this.#waiting) this.#giveUp(call, signal.reason);
      for (const driver of this.#drivers) driver.abort();
      clearTimeout(this.#timer);
    });
  }

  submit(data: Uint8Array, { onTicket, signal }: SubmitOptions): Promise<unknown> {
    return this.#wait({ data, onTicket }, signal);
  }

  readonly onApplied: OnApplied = ({ id, sender }, results) => {
    const attempt = this.#watched.get(id);
    // Anybody can copy an id into a frame of their own.
    if (attempt?.sender !== sender) return;
    attempt.results ??= results;
    const { sentMs } = this.#inFlight.get(attempt) ?? {};
    if (sentMs !== undefined) {
      const nowMs = performance.now();
      this.#pace.noteApplied({ entries: results.length, machineMs: this.#reader.machineMs, nowMs });
      this.#spacing.noteApplied({ calls: results.length, sentMs, nowMs });
    }
    if (attempt.calls.length > 0 && attempt.calls.every(({ waiter }) => waiter !== undefined)) this.#watched.delete(id);
    for (const [at, call] of attempt.calls.entries()) this.#release(call)?.resolve(attempt.results[at]);
    // A search for the frame is needless now. A send ends by itself, and aborting it would make the client fetch its keys again.
    if (attempt.obstacle !== undefined) attempt.driver?.abort();
    this.#leaveFlight(attempt);
  };

  async outcomeOf(signed: Signed, offset: number, signal: AbortSignal): Promise<EntryOutcome<unknown>> {
    const attempt = this.#watched.get(signed.id) ?? { id: signed.id, sender: signed.sender, calls: [] };
    this.#watched.set(signed.id, attempt);
    const find = (shared: AbortSignal): Promise<boolean> => this.#settle(attempt, signed, { signal: shared });
    const isAppended = await this.#search(ticketOf(this.#context.name, signed, 0), find, signal).catch((error: unknown) => {
      const cause = this.#context.ending.signal.aborted ? error : (attempt.obstacle ?? this.#reader.obstacle ?? error);
      const ticket = ticketOf(this.#context.name, signed, offset);
      throw new ReplicaError("outcomeUnknown", "It is not known yet whether the entry is appended. Ask again.", { cause, ticket });
    });
    if (attempt.results !== undefined) return { type: "applied", result: attempt.results[offset] };
    return { type: isAppended ? "resultLost" : "notAppended" };
  }

  #wait(call: Call, signal: AbortSignal | undefined): Promise<unknown> {
    const { attempt } = call;
    if (attempt?.results !== undefined) return Promise.resolve(attempt.results[attempt.calls.indexOf(call)]);
    if (call.waiter !== undefined) return call.waiter.promise;
    const { ending, deadlineMs } = this.#context;
    const abort = (): void => this.#giveUp(call, signal?.reason);
    const timer = setTimeout(() => this.#giveUp(call, call.attempt?.obstacle ?? this.#reader.obstacle), deadlineMs);
    signal?.addEventListener("abort", abort, { once: true });
    function release(): void {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
    }
    const waiter = { ...Promise.withResolvers<unknown>(), sinceMs: performance.now(), release };
    call.waiter = waiter;
    this.#waiting.add(call);
    if (ending.signal.aborted || signal?.aborted === true) this.#giveUp(call, ending.signal.reason ?? signal?.reason);
    else if (attempt !== undefined) void this.#drive(attempt);
    else if (this.#isOverloaded(waiter.sinceMs)) this.#refuse(call);
    else this.#enqueue(call);
    return waiter.promise;
  }

  /** A burst is let in whole, since the measured rate may be that of small batches, which cost more for each entry. */
  #isOverloaded(nowMs: number): boolean {
    const unsent = this.#queue.size + this.#admittedEntries;
    if (unsent >= QUEUED_MAX.calls || this.#queuedBytes + this.#admittedBytes >= QUEUED_MAX.bytes) return true;
    if (unsent + this.#sentEntries < this.#pace.backlogMax) return false;
    const [oldest] = this.#waiting;
    return nowMs - (oldest?.waiter?.sinceMs ?? nowMs) > STANDING_SHARE * this.#context.deadlineMs;
  }

  #refuse(call: Call): void {
    this.#reject(call, "busy", "Too many entries wait for the chain or the machine, and this one was not appended. Slow down.");
  }

  #release(call: Call): Call["waiter"] {
    const { waiter } = call;
    waiter?.release();
    call.waiter = undefined;
    call.admission = undefined;
    this.#waiting.delete(call);
    if (this.#queue.delete(call)) this.#queuedBytes -= spaceOf(call.data);
    return waiter;
  }

  #reject(call: Call, reason: ReplicaError["reason"], message: string, details?: { cause?: unknown; ticket?: string }): void {
    this.#release(call)?.reject(new ReplicaError(reason, message, { ...details, retry: (how) => this.#wait(call, how?.signal) }));
  }

  #giveUp(call: Call, cause: unknown): void {
    const { attempt } = call;
    if (attempt?.signed === undefined) {
      call.attempt = undefined;
      this.#reject(call, "notAppended", "The entry was not appended, and never will be. It may be submitted again.", { cause });
    } else {
      const ticket = ticketOf(this.#context.name, attempt.signed, attempt.calls.indexOf(call));
      const message = "It is not known whether the entry is appended. Do not submit it again: call retry() on this error.";
      this.#reject(call, "outcomeUnknown", message, { cause, ticket });
    }
    if (attempt?.calls.some((each) => isWaitingFor(attempt, each)) !== false) return;
    attempt.driver?.abort();
    attempt.driver = undefined;
    if (attempt.signed === undefined) this.#leaveFlight(attempt);
    else this.#schedule();
  }

  #enqueue(call: Call): void {
    this.#queue.add(call);
    this.#spacing.noteCall();
    this.#queuedBytes += spaceOf(call.data);
    this.#schedule();
  }

  #leaveFlight(attempt: Attempt): void {
    this.#inFlight.get(attempt)?.leave();
    if (!this.#inFlight.delete(attempt)) return;
    this.#sentEntries -= attempt.calls.length;
    attempt.closer?.abort();
    this.#schedule();
  }

  /** Nothing is sent before the reader has caught up once: the namespace may not exist yet. */
  #schedule(): void {
    if (this.#isScheduled || this.#queue.size + this.#admittedEntries === 0) return;
    this.#isScheduled = true;
    const admit = (): void => this.#admit();
    void this.#reader.reach(0, this.#context.ending.signal).then(admit, admit);
  }

  /** Passes as many calls to the joiner as the pace allows. While the spacing holds them back, only those go that fill a frame. */
  #admit(): void {
    this.#isScheduled = false;
    clearTimeout(this.#timer);
    const nowMs = performance.now();
    const entriesMax = this.#pace.inFlightMax(nowMs);
    const waitMs = this.#spacing.waitMs({ framesInFlight: this.#inFlight.size, nowMs });
    let freeBytes = 0;
    for (const call of this.#queue) {
      const entriesAhead = this.#sentEntries + this.#admittedEntries;
      const size = spaceOf(call.data);
      if (entriesAhead >= entriesMax || (size > freeBytes && waitMs > 0 && this.#queuedBytes < FRAME_SPACE_BYTES)) break;
      if (this.#refuseIfLate(call, entriesAhead)) continue;
      freeBytes = (size > freeBytes ? FRAME_SPACE_BYTES : freeBytes) - size;
      this.#queue.delete(call);
      this.#queuedBytes -= size;
      this.#admittedBytes += size;
      this.#admittedEntries += 1;
      call.admission = { call, size };
      void this.#join(call.admission);
    }
    if (this.#queue.size === 0 && this.#inFlight.size < IN_FLIGHT_MAX) return;
    if (waitMs > 0 && Number.isFinite(waitMs)) this.#timer = setTimeout(() => this.#schedule(), waitMs);
    else for (const attempt of this.#inFlight.keys()) void this.#close(attempt);
  }

  /** A call whose result would come too late is refused, while that is still safe. The first entry always goes, or a machine that was
   *  slow once would never be measured again. */
  #refuseIfLate(call: Call, entriesAhead: number): boolean {
    const nowMs = performance.now();
    const isLate = entriesAhead > 0 && this.#pace.isTooLate({ waitedMs: nowMs - (call.waiter?.sinceMs ?? nowMs), entriesAhead });
    if (isLate) this.#refuse(call);
    return isLate;
  }

  /** Resolves when the frame is no longer in flight. */
  #sendFrame(admissions: readonly Admission[]): Promise<void> {
    const calls: Call[] = [];
    for (const admission of admissions) {
      const { call, size } = admission;
      this.#admittedEntries -= 1;
      this.#admittedBytes -= size;
      if (call.admission !== admission) continue;
      call.admission = undefined;
      // It may have waited long for a free place.
      if (!this.#refuseIfLate(call, this.#sentEntries + calls.length)) calls.push(call);
    }
    this.#schedule();
    if (calls.length === 0) return Promise.resolve();
    const sender = this.#context.client.account as AccountId;
    const attempt = { id: toHex(crypto.getRandomValues(new Uint8Array(FRAME_ID_BYTES))), sender, calls };
    for (const call of calls) call.attempt = attempt;
    if (this.#inFlight.size === 0) this.#pace.begin(this.#reader.machineMs);
    const { promise, resolve } = Promise.withResolvers<void>();
    const sentMs = performance.now();
    this.#inFlight.set(attempt, { sentMs, leave: resolve });
    this.#spacing.noteSent(sentMs);
    this.#sentEntries += calls.length;
    void this.#drive(attempt);
    return promise;
  }

  /** Frees the place of a frame whose callers have left, once the machine has passed the last block that can have it. Never rejects. */
  async #close(attempt: Attempt): Promise<void> {
    if (attempt.signed === undefined || attempt.driver !== undefined || attempt.closer !== undefined) return;
    const closer = new AbortController();
    const { signal } = closer;
    attempt.closer = closer;
    this.#drivers.add(closer);
    try {
      await this.#reader.reach(await closeFrame(this.#context, attempt.signed, { signal, onObstacle: noteIn(attempt) }), signal);
    } catch (error) {
      if (!signal.aborted) attempt.obstacle ??= error;
    } finally {
      this.#drivers.delete(closer);
      this.#leaveFlight(attempt);
    }
  }

  /** Takes a frame to its outcome, for as long as one of its callers waits. Never rejects. */
  async #drive(attempt: Attempt): Promise<void> {
    if (attempt.driver !== undefined) return;
    const driver = new AbortController();
    const { signal } = driver;
    attempt.driver = driver;
    this.#drivers.add(driver);
    this.#watched.set(attempt.id, attempt);
    try {
      const sent = attempt.signed === undefined ? await this.#send(attempt, signal) : {};
      const isAppended = attempt.signed !== undefined && (await this.#settle(attempt, attempt.signed, { ...sent, signal }));
      if (attempt.results === undefined && !signal.aborted) this.#conclude(attempt, { isAppended, failure: sent.failure });
    } catch (error) {
      if (!signal.aborted) for (const call of attempt.calls) if (isWaitingFor(attempt, call)) this.#giveUp(call, error);
    } finally {
      this.#drivers.delete(driver);
      if (attempt.driver === driver) attempt.driver = undefined;
    }
  }

  /** `failure` is set if another attempt would fail too. */
  async #send(attempt: Attempt, signal: AbortSignal): Promise<{ readonly closedHeight?: number; readonly failure?: unknown }> {
    const { client, name, log } = this.#context;
    const frame = encodeFrame({ type: "entries", id: attempt.id, entries: attempt.calls.map(({ data }) => data) });
    try {
      const onSigned = (signed: PreparedTransaction) => this.#noteSigned(attempt, signed, signal);
      const { height } = await client.namespace.send(name, frame, { signal, onSigned, prove: !log.isOwn });
      await this.#reader.reach(height, signal);
      return { closedHeight: height };
    } catch (error) {
      if (error === CALLER_LEFT) return {};
      attempt.obstacle = error;
      if (!(error instanceof ClientError)) return { failure: error };
      if (error.type === "notSent") return isPassing(error) ? pause(RETRY_MS, signal).then(() => ({})) : { failure: error };
      const { receipt } = error;
      // L4: other receipts may leave the nonce unused, and the transaction could then run in a later block.
      if (receipt !== undefined && hasRun(receipt.status.code)) return { closedHeight: receipt.height, failure: error };
      return receipt !== undefined && error.reason === "blockFull" ? { closedHeight: receipt.height } : {};
    }
  }

  /** A throw keeps the transaction from being sent. A caller that has left, or whose `onTicket` throws, would lack its ticket. */
  async #noteSigned(attempt: Attempt, { bytes }: PreparedTransaction, signal: AbortSignal): Promise<void> {
    if (signal.aborted || !attempt.calls.every((call) => isWaitingFor(attempt, call))) throw CALLER_LEFT;
    const envelope = envelopeOf(bytes);
    assert(envelope !== undefined, "the client has signed this transaction");
    const { id, sender, calls } = attempt;
    const signed = { id, sender, nonce: envelope.nonce, expiryHeight: envelope.expiryHeight, from: this.#reader.position.frames };
    attempt.signed = signed;
    const stored = await Promise.allSettled(calls.map(async ({ onTicket }, at) => onTicket?.(ticketOf(this.#context.name, signed, at))));
    for (const [at, result] of stored.entries()) {
      if (result.status === "fulfilled") continue;
      attempt.obstacle = result.reason;
      attempt.ticketErrors ??= new Map();
      attempt.ticketErrors.set(calls[at] as Call, result.reason);
    }
    if (attempt.ticketErrors !== undefined) throw CALLER_LEFT;
  }

  /** Whether the frame is appended. If so, the machine has applied it. */
  async #settle(attempt: Attempt, signed: Signed, how: { readonly closedHeight?: number; readonly signal: AbortSignal }): Promise<boolean> {
    if (attempt.results !== undefined) return true;
    const height = await locateFrame(this.#context, signed, { ...how, onObstacle: noteIn(attempt) });
    if (height !== undefined) await this.#reader.reach(height, how.signal);
    return height !== undefined;
  }

  #conclude(attempt: Attempt, { isAppended, failure }: { readonly isAppended: boolean; readonly failure: unknown }): void {
    this.#watched.delete(attempt.id);
    this.#leaveFlight(attempt);
    for (const call of attempt.calls.filter((each) => each.attempt === attempt)) {
      if (isAppended) {
        this.#reject(call, "resultLost", "The entry is applied, but its result is gone. Read the state.");
        continue;
      }
      call.attempt = undefined;
      if (attempt.ticketErrors?.has(call) === true) this.#giveUp(call, attempt.ticketErrors.get(call));
      else if (failure !== undefined) this.#giveUp(call, failure);
      else if (call.waiter !== undefined) this.#enqueue(call);
    }
  }
}

const CALLER_LEFT = new Error("A caller has left before its entry was sent.");

const isWaitingFor = (attempt: Attempt, call: Call): boolean => call.attempt === attempt && call.waiter !== undefined;

const noteIn =
  (attempt: Attempt) =>
  (error: ClientError): void => {
    attempt.obstacle ??= error;
  };
