/** The replica's state for the encrypted mempool: the sealed pool, inclusion lists, lanes, decryption results and the DKG, and the rules
 *  that tie them to headers. A chain without sealing has no `Sealing`, and its blocks have no sealed lane.
 *
 *  SL1 A header names the key that was live at its executed height; from rules 2 on, only a key that is whole (KG7).
 *  SL2 A block carries n − f inclusion lists for its view exactly when it names a key and is at most UNOPENED_BLOCKS_MAX above its
 *  executed height. Its sealed lane follows from them (`engine/sealing/lane.ts`). Otherwise it has neither.
 *  SL3 Shares are sent once the block is final. SL4 They are not stored. SL5 A block is executed once it is opened. */

import type { ConsensusEffect } from "../../../consensus/interface.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import type { VerifyEd25519 } from "../../../types/backends.ts";
import type { BlockHeader } from "../../../types/blocks/block.ts";
import { fromHex } from "../../../types/bytes.ts";
import type { Sequence } from "../../../types/collections/sequence.ts";
import { type BlockHash, type Height, type TransactionHash, type ValidatorIndex, View, ZERO_HASH } from "../../../types/ids.ts";
import { UNOPENED_BLOCKS_MAX } from "../../../types/limits.ts";
import { needsWholeKey } from "../../../types/protocol_rules.ts";
import type { Changes } from "../../../types/revisions.ts";
import { entryOf, isSameEntry, type ListEntry } from "../../../types/sealing/envelope.ts";
import { type InclusionList, listSigningBytes } from "../../../types/sealing/inclusion_list.ts";
import type { KeyId, SealingBackend } from "../../../types/sealing/sealing.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { SigningDomain } from "../../../types/votes/signing.ts";
import type { ValidatorSetContext } from "../../../types/votes/validator_set.ts";
import { createListedStore, type ListedStore } from "../../mempool/listed_store.ts";
import type { OpenPoolLimits } from "../../mempool/open_pool.ts";
import { createSealedPool, type SealedPool } from "../../mempool/sealed_pool.ts";
import { createDecryptions } from "../../sealing/decryption/decryptions.ts";
import type { DecryptionConfig, Decryptions } from "../../sealing/decryption/interface.ts";
import { createInclusionKeeper, type InclusionKeeper, validateLists } from "../../sealing/inclusion_lists.ts";
import type { Keygen } from "../../sealing/keygen/interface.ts";
import type { Body } from "../blocks/bodies.ts";
import { createLanes, type LaneBlock, type Lanes } from "./lanes.ts";

export interface SealingConfig {
  readonly pool: OpenPoolLimits;
  readonly opening: DecryptionConfig;
  /** N5: a validator whose list has changed sends a newer one if no proposal comes for this long, in ms. */
  readonly listIntervalMs: number;
}

export interface SealingOptions {
  readonly suite: SealingBackend;
  /** Its state is at the final head, as `recoverReplica` leaves it. */
  readonly keygen: Keygen;
  /** Ed25519 by our validator key, 64 bytes, for inclusion lists; undefined for an observer, and with a remote signer. */
  readonly sign?: ((message: Uint8Array) => Uint8Array) | undefined;
  readonly config: SealingConfig;
}

export interface AskedEntries {
  readonly ids: ReadonlySet<TransactionHash>;
  readonly atMs: number;
  /** Consecutive attempts: the list's author first, then any peer. */
  readonly rounds: number;
}

/** The list that we sent last. */
export interface SentList {
  readonly view: View;
  readonly leader: ValidatorIndex;
  readonly changes: number;
  /** When we first saw that it is out of date. */
  outdatedAtMs?: number;
}

export interface Sealing extends SealingOptions {
  readonly verifyEd25519: VerifyEd25519;
  readonly domain: SigningDomain;
  readonly self: ValidatorIndex | undefined;
  readonly validatorCount: number;
  /** n − f: lists that count, and shares that open. */
  readonly quorumCount: number;
  readonly pool: SealedPool;
  readonly inclusion: InclusionKeeper;
  /** What lists name and our pool does not hold: fetched because of a list, or let go by our pool. */
  readonly listed: ListedStore;
  /** The last request to each list's author, until it is repeated. */
  readonly asked: Map<ValidatorIndex, AskedEntries>;
  readonly lanes: Lanes;
  readonly openings: Decryptions;
  /** Peers at the other end of direct links, as far as they have spoken. */
  readonly links: Map<ValidatorIndex, PeerKey>;
  readonly verifyList: (list: InclusionList) => boolean;
  /** What waits in the pool is sealed to this key; undefined before there was one. */
  pooledKeyId: KeyId | undefined;
  /** Numbers our lists; only the order within one view matters. */
  listSequence: number;
  sentList: SentList | undefined;
  /** LT7: what we have published with our lists for one view. */
  pushed: { readonly view: View; readonly ids: Set<string>; bytes: number } | undefined;
  /** The highest view of which a proposal was seen: lists for it come too late. */
  proposedView: View;
  /** Our own build, while too few lists are here. */
  waitingBuild: Extract<ConsensusEffect, { type: "build" }> | undefined;
  /** The change counter's value when the waiting build was last tried. */
  triedAt: number;
  /** Valid blocks for which the decryption results had no capacity. */
  readonly unheld: Set<BlockHash>;
  /** When the timer of the decryption results fires, if it is armed. */
  decryptionDueMs: number | undefined;
  /** A block was opened in this step: final ones may be executable now. */
  isNewDecryption: boolean;
  /** MK42: one request for our duties is with the ledger at a time. */
  readonly duties: { isAsked: boolean; isDueAgain: boolean };
  /** A view was entered in this step. */
  isNewEntry: boolean;
  /** Key generation messages that wait in the open pool, by validator. */
  readonly keygenWaiting: Map<ValidatorIndex, Set<TransactionHash>>;
  /** Messages of a handover from validators that have executed more than we have: the last of each, by its key. */
  readonly earlyMessages: Map<string, ParsedTransaction>;
}

export function createSealing(
  options: SealingOptions & {
    readonly domain: SigningDomain;
    readonly validators: ValidatorSetContext;
    readonly self: ValidatorIndex | undefined;
    readonly verifyEd25519: VerifyEd25519;
    /** See `createLanes`. */
    readonly executed: readonly LaneBlock[];
    readonly head: BlockHash;
  },
): Sealing {
  const { suite, keygen, sign, config, domain, verifyEd25519 } = options;
  const active = activePartOf(options, options);
  return {
    suite,
    keygen,
    sign,
    config,
    verifyEd25519,
    ...active,
    pool: createSealedPool({ limits: config.pool, chainId: domain.chainId, suite: suite.suite }),
    lanes: createLanes({ ...options, threshold: laneThresholdOf(active) }),
    pooledKeyId: keygen.live?.key.keyId,
    listSequence: 0,
    triedAt: 0,
    unheld: new Set(),
    decryptionDueMs: undefined,
    isNewDecryption: false,
    duties: { isAsked: false, isDueAgain: false },
    isNewEntry: false,
    keygenWaiting: new Map(),
    earlyMessages: new Map(),
  };
}

/** E17: the next epoch begins. What waits in the pool stays, and so does the memory of lanes; nothing is left to open (E3). */
export function setSealingEpoch(sealing: Sealing, epoch: SealingEpoch): void {
  Object.assign(sealing, activePartOf(sealing, epoch));
  sealing.lanes.setThreshold(laneThresholdOf(sealing));
}

type SealingEpoch = Pick<Sealing, "domain" | "self"> & { readonly validators: ValidatorSetContext };

/** E12: the state that is keyed by validator index or view. */
function activePartOf(
  { suite, config, verifyEd25519 }: Pick<Sealing, "suite" | "config" | "verifyEd25519">,
  { domain, validators, self }: SealingEpoch,
) {
  const { validators: members, epoch } = validators.set;
  const validatorCount = members.length;
  const createPartition = (limits: OpenPoolLimits): SealedPool => createSealedPool({ limits, chainId: domain.chainId, suite: suite.suite });
  return {
    domain,
    self,
    validatorCount,
    quorumCount: listQuorumOf(validatorCount),
    inclusion: createInclusionKeeper({ epoch, validatorCount, self, view: View.ZERO }),
    listed: createListedStore({ validatorCount, createPartition }),
    asked: new Map<ValidatorIndex, AskedEntries>(),
    openings: createDecryptions({ suite, self, validatorCount, config: config.opening }),
    links: new Map<ValidatorIndex, PeerKey>(),
    verifyList: (list: InclusionList) => {
      const key = members[list.validator]?.ed25519PublicKey;
      return key !== undefined && verifyEd25519(fromHex(key), listSigningBytes(domain, list), list.signature);
    },
    sentList: undefined,
    pushed: undefined,
    proposedView: View.ZERO,
    waitingBuild: undefined,
  } satisfies Partial<Sealing>;
}

/** f + 1. */
const laneThresholdOf = ({ validatorCount, quorumCount }: Pick<Sealing, "validatorCount" | "quorumCount">): number =>
  validatorCount - quorumCount + 1;

/** n − f by count: sealing asks for equal weights (E20). */
export function listQuorumOf(validatorCount: number): number {
  return validatorCount - Math.floor((validatorCount - 1) / 3);
}

/** The key that is live at this height; ZERO_HASH before there is one. Asked only of heights that we have executed. */
export function keyIdAt(sealing: Sealing | undefined, executedHeight: Height): KeyId {
  const live = sealing?.keygen.live;
  return live !== undefined && live.activationHeight <= executedHeight + 1 ? live.key.keyId : NO_KEY;
}

/** E3: true while the key is being handed over. Sealed transactions are still accepted and listed, but not ordered. */
export function isLanePaused(sealing: Sealing | undefined, executedHeight: Height): boolean {
  return sealing?.keygen.custody?.isPausedAt(executedHeight) === true;
}

/** SL1: the key id that a header must name. A key that may lack a share opens only what was sealed to it before rules 2. */
export function keyIdFor(sealing: Sealing | undefined, { executedHeight, rules }: Pick<BlockHeader, "executedHeight" | "rules">): KeyId {
  if (isLanePaused(sealing, executedHeight)) return NO_KEY;
  return !needsWholeKey(rules) || sealing?.keygen.live?.isWhole === true ? keyIdAt(sealing, executedHeight) : NO_KEY;
}

export const NO_KEY = ZERO_HASH as string as KeyId;

/** SL2: true if a block with this header must carry inclusion lists. */
export function needsLists(header: Pick<BlockHeader, "keyId" | "height" | "executedHeight">): boolean {
  return header.keyId !== NO_KEY && header.height - header.executedHeight <= UNOPENED_BLOCKS_MAX;
}

/** Checks SL1 and SL2 for a complete body whose executed height we have reached. */
export function isLaneRight(sealing: Sealing | undefined, body: Body, changes: Changes): boolean {
  const { header, lists, transactionHashes } = body.proposal;
  if (header.keyId !== keyIdFor(sealing, header)) return false;
  if (!needsLists(header)) return lists.length === 0 && header.sealedCount === 0;
  assert(sealing !== undefined, "a chain without sealing has no key");
  const { validatorCount, quorumCount, verifyList, lanes, domain } = sealing;
  const { view, height, rules, parentHash, keyId } = header;
  // What we built ourselves is made of lists that were verified when they came.
  const verify = body.from.type === "self" ? () => true : verifyList;
  if (validateLists({ lists, view, epoch: domain.epoch, quorumCount, validatorCount, verify }) !== undefined) return false;
  const { lane } = lanes.laneOver(parentHash, { height, rules, lists, changes });
  if (lane.length !== header.sealedCount) return false;
  return lane.every((entry, index) => transactionHashes.at(index) === entry.id && isEntryTrue(body, index, { entry, keyId }));
}

/** Does the held envelope say what its list entry says, and is it sealed to the live key? */
function isEntryTrue(body: Body, index: number, named: { readonly entry: ListEntry; readonly keyId: KeyId }): boolean {
  const envelope = body.transactions.objectAt(index)?.sealed;
  return envelope?.keyId === named.keyId && isSameEntry(named.entry, entryOf(named.entry.id, envelope));
}

/** Ids of the sealed lane that a proposal names. */
export function laneIdsOf(header: BlockHeader, transactionHashes: Sequence<TransactionHash>): readonly TransactionHash[] {
  return transactionHashes.slice(0, header.sealedCount);
}
