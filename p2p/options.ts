/** What `createNetwork` needs. */

import type { LookupFunction, Server } from "node:net";
import type { VerifyEd25519 } from "../types/backends.ts";
import type { AccountId, ChainId, ValidatorIndex } from "../types/ids.ts";
import type { Message } from "../types/message.ts";
import type { PeerKey } from "../types/sender.ts";
import type { LinkRequest } from "../types/signer/messages.ts";
import type { ValidatorSetContext } from "../types/votes/validator_set.ts";
import type { Exchange, Inquiry, NetworkHandlers, PeerAddresses } from "./interface.ts";
import type { NetworkLimits } from "./limits.ts";

/** Connection numbers of validators, for chains whose set changes at run time (E12). Validators of the initial set keep their indices;
 *  later ones prove their key the way a builder's account does. */
export interface ValidatorNumbers {
  /** The number for an Ed25519 public key (hex); undefined if the key is no validator's. */
  numberOf(key: string): ValidatorIndex | undefined;
  /** Exclusive upper bound of all numbers. */
  readonly end: number;
}

/** A closed node connects only with validators, builders and its own nodes (CN1, CN2). */
export interface ClosedOptions {
  /** Multiaddrs. */
  readonly ownNodes: readonly string[];
  /** Whether to admit the validator with this Ed25519 public key (hex), which has a number. Called on every tick. Default: yes. */
  readonly isValidatorKey?: ((key: string) => boolean) | undefined;
  /** OG9: whether to admit a further peer, by its id or by the key that it has proven. Called on every tick. Default: no. */
  readonly isMember?: ((peer: { readonly id: string; readonly key: string | undefined }) => boolean) | undefined;
}

export const nameByNumber = (validator: ValidatorIndex): string => `validator ${validator}`;

export interface NetworkOptions {
  readonly chainId: ChainId;
  readonly validators: ValidatorSetContext;
  /** If omitted, the validator set never changes. */
  readonly numbers?: ValidatorNumbers | undefined;
  /** A validator's name in the log. The default is of the form "validator 2". */
  readonly nameOf?: ((validator: ValidatorIndex) => string) | undefined;
  /** Our validator index; undefined for a full node. */
  readonly self: ValidatorIndex | undefined;
  /** The builder's account that a full node proves; undefined for validators and for full nodes that build nothing. */
  readonly builder: AccountId | undefined;
  /** 32 bytes: seed of the libp2p identity (Ed25519). */
  readonly nodeSeed: Uint8Array;
  /** Signs with the validator's or the builder's Ed25519 key, 64 bytes; undefined for a node that proves neither. */
  readonly signHandshake: ((message: Uint8Array) => Uint8Array) | undefined;
  /** RS8: in place of `signHandshake`. Resolves with undefined after a refusal, which ends that connection without a penalty. */
  readonly signRemotely?: ((request: LinkRequest) => Promise<Uint8Array | undefined>) | undefined;
  /** RS10: for so long after the start, every validator is dialed at once, and a failed dial is repeated without back-off. */
  readonly hurriesForMs?: number | undefined;
  /** `stop` aborts the connections that have not closed after this time. Default: it waits for libp2p's deadline. */
  readonly stopMsMax?: number | undefined;
  readonly verifyEd25519: VerifyEd25519;
  readonly listen: readonly string[];
  /** Addresses to announce to peers. If empty, the listen addresses are announced. */
  readonly announce: readonly string[];
  readonly peers: readonly PeerAddresses[];
  /** Bootstrap addresses of any nodes of the chain, dialed when no validator is reachable. Default: none. */
  readonly contacts?: readonly string[] | undefined;
  /** Whether a validator publishes its addresses and dials those that others publish (PX1). Default: no. */
  readonly exchangesAddresses?: boolean | undefined;
  /** Default: everybody is admitted. */
  readonly closed?: ClosedOptions | undefined;
  /** Inquiries to send and serve besides the clock inquiry. Default: none. */
  readonly inquiries?: readonly Inquiry[] | undefined;
  /** Default: none. */
  readonly exchanges?: readonly Exchange[] | undefined;
  readonly handlers: NetworkHandlers;
  readonly limits: NetworkLimits;
  /** Resolves the host names that are dialed (NR7). Default: the runtime, where one dead name delays all others. */
  readonly lookup?: LookupFunction | undefined;
  /** LI3: gets the server of each address that was bound. */
  readonly keepAccepting?: ((server: Server) => void) | undefined;
  readonly randomBytes: (length: number) => Uint8Array;
  readonly nowMs: () => number;
  /** Overrides frame encoding, so that a testnet can send frames that no codec produces. */
  readonly encodeFrame?: (message: Message) => Uint8Array;
  /** For testnet partitions: messages from such a peer are not forwarded by gossip. By default no peer is cut off. */
  readonly isCutOff?: ((peer: PeerKey) => boolean) | undefined;
  /** FN5: whether fast finality is on at our executed height. Default: no. */
  readonly hasFastFinality?: (() => boolean) | undefined;
  /** The clock used for block timestamps. Default: the system clock. */
  readonly wallMs?: () => number;
  /** Many nodes share one address: bounds per address are lifted. */
  readonly isLocalCluster: boolean;
}
