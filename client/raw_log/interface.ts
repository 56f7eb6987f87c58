/** The types and the error of `createRawLog`. */

import type { Height } from "../../types/ids.ts";
import type { Fetch } from "../http.ts";

export interface RawLogOptions {
  /** One node, or several in the order in which they are tried. Default: the local testnet. */
  readonly url?: string | readonly string[] | undefined;
  /** The only thing that the client trusts. Without it, the first node that answers chooses the chain. */
  readonly chainId?: string | undefined;
  /** How long `append` waits for its proof, and `follow` for a usable node. Default: 30 s. */
  readonly deadlineMs?: number | undefined;
  /** For each request; also how long a node may hold a payload before the next node gets it too. Default: 5 s. */
  readonly requestDeadlineMs?: number | undefined;
  /** Default: the runtime's `fetch`. */
  readonly fetch?: Fetch | undefined;
}

export interface Appended {
  /** A follower has yielded the payload once it is past this block. */
  readonly height: Height;
}

export interface RawLogEntry {
  readonly data: Uint8Array;
  readonly height: Height;
  /** The time of its block. */
  readonly timeMs: number;
  /** Store it with the effects of this entry, and resume with `after`. It is valid at every node of the chain. */
  readonly cursor: string;
}

export interface RawLogFollowOptions {
  /** The cursor of the last entry that was handled. */
  readonly after?: string | undefined;
  /** Where to begin if there is no cursor. Default: 1. */
  readonly fromHeight?: number | undefined;
  /** Ends the iteration without an error. */
  readonly signal?: AbortSignal | undefined;
}

/** The methods throw `RawLogError`, or `ClientError` "badInput". */
export interface RawLog {
  /** Appends a payload of at most 131,028 bytes, and resolves once that is proven. Text is sent as UTF-8. Calls that wait together share a
   *  transaction. Concurrent calls have no promised order. */
  append(data: Uint8Array | string): Promise<Appended>;
  /** Yields the verified payloads in the chain's order, and waits for new ones. Each call of `append` is yielded once. */
  follow(options?: RawLogFollowOptions): AsyncGenerator<RawLogEntry, void>;
}

/** - busy: too many payloads wait. This one was not appended.
 *  - outcomeUnknown: it may be appended, now or later. Do not append it again; call `retry`.
 *  - unavailable: no node gave a valid response in time. otherChain: all nodes have another chain, or one with a ledger. pruned: no node
 *    has the blocks. From `append`, these three mean that the payload is not in the log, and never will be. */
export type RawLogErrorReason = "busy" | "outcomeUnknown" | "unavailable" | "otherChain" | "pruned";

/** What a log of raw bytes throws. Its reason says whether a payload may still be appended. */
export class RawLogError extends Error {
  override readonly name = "RawLogError";
  readonly reason: RawLogErrorReason;
  readonly #retry: (() => Promise<Appended>) | undefined;

  constructor(reason: RawLogErrorReason, message: string, retry?: () => Promise<Appended>) {
    super(message);
    this.reason = reason;
    this.#retry = retry;
  }

  /** Continues the `append` that threw "outcomeUnknown". However often it is called, the payload is appended at most once (CL87). For
   *  any other reason it rejects with this error. */
  retry(): Promise<Appended> {
    return this.#retry?.() ?? Promise.reject(this);
  }
}
