/** What `createNetwork` needs. */

import type { AccountId, ChainId, ValidatorIndex } from "../types/ids.ts";
import type { Message } from "../types/message.ts";
import type { PeerKey } from "../types/sender.ts";
import type { VerifyEd25519 } from "../types/suites.ts";
import type { ValidatorSetContext } from "../types/votes/validator_set.ts";
import type { Inquiry, NetworkHandlers, PeerAddresses } from "./interface.ts";
import type { NetworkLimits } from "./limits.ts";

/** By which number each validator is known, where they change while the network runs (E12). Those of the set keep theirs; who came later proves its key as a
 *  builder's account does. */
export interface ValidatorNumbers {
  /** Of an Ed25519 public key, hex; undefined: no validator's. */
  numberOf(key: string): ValidatorIndex | undefined;
  /** All numbers are below. */
  readonly end: number;
}

export const nameByNumber = (validator: ValidatorIndex): string => `validator ${validator}`;

export interface NetworkOptions {
  readonly chainId: ChainId;
  readonly validators: ValidatorSetContext;
  /** Left out: the validators are those of the set for good. */
  readonly numbers?: ValidatorNumbers | undefined;
  /** What the log calls the validator of a number; left out: "validator 2". */
  readonly nameOf?: ((validator: ValidatorIndex) => string) | undefined;
  /** Our place in the set; undefined for a full node. */
  readonly self: ValidatorIndex | undefined;
  /** The builder's account that a full node proves; undefined for validators and for full nodes that build nothing. */
  readonly builder: AccountId | undefined;
  /** 32 bytes: seed of the libp2p identity (Ed25519). */
  readonly nodeSeed: Uint8Array;
  /** Signs with the validator's or the builder's Ed25519 key, 64 bytes; undefined for a node that proves neither. */
  readonly signHandshake: ((message: Uint8Array) => Uint8Array) | undefined;
  readonly verifyEd25519: VerifyEd25519;
  readonly listen: readonly string[];
  /** Addresses to tell others instead of those we listen on; empty: the latter. */
  readonly announce: readonly string[];
  readonly peers: readonly PeerAddresses[];
  /** Addresses at which anybody of the chain may answer, for a node that reaches no validator; left out: none. */
  readonly contacts?: readonly string[] | undefined;
  /** Asked and answered beside the time. Left out: none. */
  readonly inquiries?: readonly Inquiry[] | undefined;
  readonly handlers: NetworkHandlers;
  readonly limits: NetworkLimits;
  readonly randomBytes: (length: number) => Uint8Array;
  readonly nowMs: () => number;
  /** Frames of messages, for a testnet that sends what no codec makes; left out: as every node encodes them. */
  readonly encodeFrame?: (message: Message) => Uint8Array;
  /** For a testnet whose faults cut this peer off: what it sends is not passed on by gossip. Left out: no peer is cut off. */
  readonly isCutOff?: ((peer: PeerKey) => boolean) | undefined;
  /** The clock that blocks are dated by; the system's where it is left out. */
  readonly wallMs?: () => number;
  /** Many nodes share one address: bounds per address are lifted. */
  readonly isLocalCluster: boolean;
}
