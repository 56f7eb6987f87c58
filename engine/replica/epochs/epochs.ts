/** The replica's state for a chain whose validator set can change. Validator indices change with each epoch, but link ids do not: the
 *  driver identifies each validator key by a link id of its own (E12). */

import type { EpochStart } from "../../../consensus/epoch_start.ts";
import type { EvidenceContext } from "../../../crypto/evidence.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import { bytesEqual } from "../../../types/bytes.ts";
import { type BoundedMap, createBoundedMap } from "../../../types/collections/bounded_map.ts";
import { type ChainId, type Epoch, type StoreId, type TransactionHash, ValidatorIndex, View } from "../../../types/ids.ts";
import type { ViolationReport } from "../../../types/members/member_report.ts";
import { ANY_STORE } from "../../../types/members/members.ts";
import type { PeerKey } from "../../../types/sender.ts";
import { domainOf } from "../../../types/votes/signing.ts";
import type { Validator } from "../../../types/votes/validator_set.ts";
import type { EpochContext, EpochMembership } from "../epoch_context.ts";
import { memberBindingOf } from "./choose_set.ts";
import type { EpochMachine } from "./epoch_machine.ts";

export interface LinkNumbers {
  /** Ed25519 public key, hex, of the validator that the driver knows by this number. */
  keyOf(link: ValidatorIndex): string | undefined;
  numberOf(key: string): ValidatorIndex | undefined;
}

/** This node's validator keys, whether or not they are in the active set. */
export interface OwnKeys {
  readonly ed25519PublicKey: string;
  readonly blsPublicKey: Uint8Array;
  /** E24: of the store that this node writes to. */
  readonly store: StoreId;
  /** Ed25519, 64 bytes. Left out with a remote signer. */
  readonly sign?: ((message: Uint8Array) => Uint8Array) | undefined;
}

export interface EpochOptions {
  /** Its state is at the final head, as `recoverReplica` leaves it. */
  readonly machine: EpochMachine;
  readonly links: LinkNumbers;
  /** Undefined: the node has no validator's keys. */
  readonly own: OwnKeys | undefined;
  /** E21: the evidence in our store. */
  readonly violationReports?: readonly ViolationReport[] | undefined;
}

export interface Epochs extends EpochOptions {
  /** RS9: with a remote signer, undefined while we do not hold its lease. */
  own: OwnKeys | undefined;
  /** Creates an epoch's context; the current one was made with it. */
  readonly contextOf: (membership: EpochMembership, before: EpochContext) => EpochContext;
  readonly reports: Reports;
  /** Readiness proofs and reports that wait to be ordered. */
  readonly answers: Map<TransactionHash, ParsedTransaction>;
  /** E2: Ed25519 public keys of the validators with a working link. */
  linked: ReadonlySet<string>;
  /** SP11: whether transactions were taken on attestations in this epoch. */
  hasAttested: boolean;
  /** The epoch has ended in this step: its successor begins when the step has done everything else. */
  ended: BoundaryProof | undefined;
  /** E10: when each peer was last asked for a boundary proof, and last sent one. */
  readonly askedMs: BoundedMap<PeerKey, number>;
  readonly reportedMs: BoundedMap<PeerKey, number>;
}

const PEERS_MAX = 256;

export function createEpochs(options: EpochOptions, contextOf: Epochs["contextOf"], reports: Reports): Epochs {
  return {
    ...options,
    contextOf,
    reports,
    answers: new Map(),
    linked: new Set(),
    hasAttested: false,
    ended: undefined,
    askedMs: createBoundedMap(PEERS_MAX),
    reportedMs: createBoundedMap(PEERS_MAX),
  };
}

/** E24: true if this validator has both our keys and allows our store to sign for it. */
export function isOwnValidator(own: Omit<OwnKeys, "sign"> | undefined, validator: Validator): boolean {
  const { store } = memberBindingOf(validator);
  const hasKeys = validator.ed25519PublicKey === own?.ed25519PublicKey && bytesEqual(validator.blsPublicKey, own.blsPublicKey);
  return hasKeys && (store === ANY_STORE || store === own.store);
}

/** E9: our membership in the machine's current epoch. */
export function membershipOf({ machine, own }: Pick<EpochOptions, "machine" | "own">, chainId: ChainId): EpochMembership {
  const { validators, state } = machine;
  const self = validators.set.validators.findIndex((validator) => isOwnValidator(own, validator));
  const { startHeight: height, startView, newcomers } = state;
  const start: EpochStart | undefined = height === 0 ? undefined : { height, view: View.of(startView), newcomers };
  return {
    domain: domainOf(chainId, validators),
    validators,
    self: self < 0 ? undefined : ValidatorIndex.of(self),
    start,
  };
}

/** E24: true if this epoch names our store and the previous one did not. Earlier signatures by our key then do not matter in it. */
export function isNewlyNamed({ self, validators, start }: EpochMembership): boolean {
  if (self === undefined || start?.newcomers.includes(self) !== true) return false;
  return memberBindingOf(validators.set.validators[self] as Validator).store !== ANY_STORE;
}

export type CryptoBackends = Pick<EvidenceContext, "bls" | "verifyEd25519">;

export interface Reports extends CryptoBackends {
  /** Our own evidence, by the reported key, until the next block is executed. */
  readonly found: Map<string | undefined, ViolationReport>;
  /** The epoch in which each key last reported invalid evidence. */
  readonly liars: BoundedMap<string, Epoch>;
}
