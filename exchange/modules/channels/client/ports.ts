/** What the protocol of a channel needs from outside. Client, provider and tower use nothing else, so a test can stop each at any write. */

import type { VerifyEd25519 } from "../../../../types/backends.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { ChannelInput, ChannelRecord, channels } from "../api.ts";

/** Keeps session keys and signed states. Whoever loses it can lose money, and so can whoever restores a backup and has no tower. */
export interface ChannelStore {
  get(key: string): Promise<string | undefined>;
  /** CH3: sets or deletes the value only if it is still `previous`, and returns whether it did. Resolves once that survives a power cut. */
  swap(key: string, change: { readonly previous: string | undefined; readonly next: string | undefined }): Promise<boolean>;
  keys(prefix: string): Promise<readonly string[]>;
}

export interface ChannelClock {
  /** Since 1970. */
  nowMs(): number;
  /** Resolves early if the signal aborts. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

/** To a provider or a tower. It connects when it is used. */
export interface ChannelLink {
  /** Takes and returns JSON values. Undefined: no response came in time. Never rejects. */
  request(message: unknown, deadlineMs: number): Promise<unknown>;
  close(): void;
}

/** Ed25519 for session keys. */
export interface ChannelSuite {
  readonly verify: VerifyEd25519;
  signerOf(seed: Uint8Array): (message: Uint8Array) => Uint8Array;
  publicKeyOf(seed: Uint8Array): Uint8Array;
}

/** A channel's record under a certified state root. */
export interface ProvenChannel {
  /** Undefined: it is proven absent. */
  readonly record: ChannelRecord | undefined;
  readonly height: number;
  /** Of the header that certifies the state. */
  readonly timeMs: number;
}

type OperationName = keyof typeof channels.operations;
export type ChannelMove = { readonly [Name in OperationName]: { readonly name: Name; readonly input: ChannelInput<Name> } }[OperationName];

/** The methods throw ClientError. */
export interface ChannelChain {
  readonly chainId: string;
  /** Sends the moves and pays their fees. */
  readonly account: AccountId;
  /** Includes the block `minHeight` and the last transaction. */
  prove(channel: number, minHeight: number): Promise<ProvenChannel>;
  /** Proven, so it may be behind but never ahead: nobody sends a move for which it is too late. */
  disputeMs(): Promise<number>;
  /** CH16: whether the module's version has `channelSubmitContent`, by a node's word. */
  takesContent(): Promise<boolean>;
  /** CH16: the encrypted content that the chain holds, at the block `minHeight` or later. */
  contentOf(channel: number, minHeight: number): Promise<Uint8Array | undefined>;
  /** Runs each move alone, in one transaction, and returns "ok" or an error's name for each. It first opens the sender's accounts in `opens`.
   *  CH13: `isUrgent` marks a move against a deadline. */
  send(
    moves: readonly ChannelMove[],
    options?: { readonly opens?: readonly number[]; readonly debits?: readonly number[]; readonly isUrgent?: boolean },
  ): Promise<readonly string[]>;
}

export interface ChannelPorts {
  readonly store: ChannelStore;
  readonly clock: ChannelClock;
  readonly chain: ChannelChain;
  readonly suite: ChannelSuite;
}
