/** The types and the error of `replicate`. */

import type { Client } from "../client/modules/client.ts";
import type { AccountId } from "../types/ids.ts";

type Awaitable<Value> = Value | Promise<Value>;

/** What one `submit` has appended. Every replica gets the same fields. */
export interface ReplicatedEntry {
  /** From 0, without gaps. */
  readonly index: number;
  readonly data: Uint8Array;
  readonly sender: AccountId;
  readonly height: number;
  /** The time of its block. Use it in place of a clock. */
  readonly timeMs: number;
}

/** Your state machine. No two of its methods run at once, and a throw in any of them stops the replica. */
export interface StateMachine<Result = unknown> {
  /** The cursor that `apply` has stored last, or undefined for an empty state. It is read once. */
  cursor(): Awaitable<string | undefined>;
  /** Applies the entries in order and stores `cursor`, all in one transaction. Returns one result for each entry, also for an invalid
   *  one. Replicas get the same entries in different batches, and a batch may be empty. */
  apply(entries: readonly ReplicatedEntry[], cursor: string): Awaitable<readonly Result[]>;
  /** A hash of the present state, by which replicas notice that they diverge. It is called at each checkpoint, also during a replay, so keep it cheap. */
  digest?(): Awaitable<string | Uint8Array>;
}

/** All replicas need the same values. */
export interface DigestOptions {
  /** The accounts of the replicas that publish their digests. A replica stops once at least half of them have reported another one. */
  readonly replicas: readonly string[];
  /** The first write in each such period of block time is followed by a checkpoint. Default: 60,000. */
  readonly everyMs?: number | undefined;
}

export interface ReplicateOptions<Result = unknown> {
  /** Its nodes serve the entries. `submit` needs its account, and so does `barrier` unless the node is an embedded validator. */
  readonly client: Client;
  /** The namespace. */
  readonly name: string;
  readonly machine: StateMachine<Result>;
  /** The accounts whose entries are applied; all others are skipped. It must be the same at every replica. One that starts with
   *  another list than before ends as unreadable. To change writers, give "anybody" and let the machine check `sender`. */
  readonly writers: readonly string[] | "anybody";
  /** Opens the namespace if the chain lacks it, for the chain's deposit. Without that the replica ends as unreadable, as it does if
   *  somebody has opened the namespace for a single account and so locks other writers out. Default: false. */
  readonly create?: boolean | undefined;
  /** False compares no digests. Default: the `writers` are the replicas, if they are at least three and the machine has `digest()`. */
  readonly digests?: DigestOptions | false | undefined;
  /** How long a call may wait. Default: 30,000. */
  readonly deadlineMs?: number | undefined;
}

export interface SubmitOptions {
  readonly signal?: AbortSignal | undefined;
  /** Is awaited before the entry leaves this process. Store the ticket, and give it to `outcomeOf` after a crash. It is called again if
   *  the entry is signed anew, and only the last ticket counts. A throw fails only this call. */
  readonly onTicket?: ((ticket: string) => unknown) | undefined;
}

/** notAppended: the entry never will be, so it may be submitted again. resultLost: the machine applied it earlier, as before a restart. */
export type EntryOutcome<Result> = { readonly type: "applied"; readonly result: Result } | { readonly type: "resultLost" | "notAppended" };

/** The methods throw `ReplicaError`, or `ClientError` "badInput". */
export interface Replica<Result = unknown> {
  /** Appends an entry of at most 49,130 bytes, and resolves with what the local machine has returned for it. Text is sent as UTF-8. */
  submit(data: Uint8Array | string, options?: SubmitOptions): Promise<Result>;
  /** Resolves once the local machine has every entry that was final when it was called. A read of the machine is then linearizable. */
  barrier(options?: Pick<SubmitOptions, "signal">): Promise<void>;
  /** Finds out what became of a submission, and appends nothing. */
  outcomeOf(ticket: string, options?: Pick<SubmitOptions, "signal">): Promise<EntryOutcome<Result>>;
  /** Resolves after `stop`, and rejects if the replica stops by itself. Like any promise, it then ends the process unless it is handled. */
  readonly ended: Promise<void>;
  /** Resolves when the machine is no longer called. */
  stop(): Promise<void>;
}

/** Of a call:
 *  - notAppended: the entry is not in the log, and never will be. busy: the same, because the machine could not apply it in time.
 *  - outcomeUnknown: it may be applied, now or later. Do not submit it again; use `retry` or `ticket`.
 *  - resultLost: a retry found it applied, but its result is gone.
 *  - unavailable: a barrier did not complete.
 *
 *  Of a replica that has ended: stopped, machineFailed, diverged, pruned, and unreadable for a wrong cursor, chain, namespace or `writers`. */
export type ReplicaErrorReason =
  | "notAppended"
  | "busy"
  | "outcomeUnknown"
  | "resultLost"
  | "unavailable"
  | "stopped"
  | "machineFailed"
  | "diverged"
  | "pruned"
  | "unreadable";

type Retry = (options?: Pick<SubmitOptions, "signal">) => Promise<unknown>;

interface Details extends Partial<Pick<ReplicaError, "ticket" | "index">> {
  readonly cause?: unknown;
  readonly retry?: Retry;
}

/** What a replica throws. Its reason says whether an entry may still be applied, or why the replica has stopped. */
export class ReplicaError extends Error {
  override readonly name = "ReplicaError";
  readonly reason: ReplicaErrorReason;
  /** With outcomeUnknown: for `outcomeOf`, in any process. Use either this or `retry`. */
  readonly ticket: string | undefined;
  /** With diverged: the first entry in doubt. With machineFailed and pruned: the first entry that is not known to be applied. */
  readonly index: number | undefined;
  readonly #retry: Retry | undefined;

  constructor(reason: ReplicaErrorReason, message: string, { cause, ticket, index, retry }: Details = {}) {
    super(cause instanceof Error ? `${message} Cause: ${cause.message}` : message, cause === undefined ? {} : { cause });
    this.reason = reason;
    this.ticket = ticket;
    this.index = index;
    this.#retry = retry;
  }

  /** Continues the `submit` that threw this error. However often it is called, the entry is appended at most once (SM5). */
  retry(options?: Pick<SubmitOptions, "signal">): Promise<unknown> {
    return this.#retry?.(options) ?? Promise.reject(this);
  }
}
