/** Messages of the distributed key generation (DKG), by which validators generate a sealing key on chain.
 *
 *  A message is a transaction of kind 3 (the codec's version byte). Dealt shares are encrypted to their recipients; only a reveal
 *  publishes some, on purpose. A message names its session (chain, epoch, previous key) and round, and its Ed25519 signature also binds
 *  the validator set (R13), so it cannot be replayed in another session or round. */

import { bytesEqual, concatBytes } from "../bytes.ts";
import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import { type ChainId, Epoch, ValidatorIndex, type ValidatorSetHash } from "../ids.ts";
import { TRANSACTION_BYTES_MAX, VALIDATORS_MAX } from "../limits.ts";
import { bytesOfDomain, type SigningDomain, TAGS } from "../votes/signing.ts";
import { type KeyDeal, type KeyId, SEALING_SIZES, type ShareDisclosure } from "./sealing.ts";

/** Proves that `dealer` dealt us a share that does not match its commitments. */
export interface KeyComplaint {
  readonly dealer: ValidatorIndex;
  readonly disclosure: ShareDisclosure;
}

/** The share dealt to a validator that did not answer, published in the clear. */
export interface RevealedShare {
  readonly recipient: ValidatorIndex;
  /** F(recipient + 1), 32 bytes. */
  readonly share: Uint8Array;
}

/** deal: one per dealer and round. ack or complaint: one of the two per recipient and round, after the deals are in; an ack says
 *  that every deal gave us our share, a complaint names all deals that did not, by dealer ascending. reveal: one per dealer, after the
 *  responses; a share for each validator that gave none, ascending. */
export type KeygenBody =
  | { readonly kind: "deal"; readonly deal: KeyDeal }
  | { readonly kind: "ack" }
  | { readonly kind: "complaint"; readonly complaints: readonly KeyComplaint[] }
  | { readonly kind: "reveal"; readonly shares: readonly RevealedShare[] };

export interface KeygenMessage {
  readonly chainId: ChainId;
  readonly epoch: Epoch;
  /** The key being reshared; ZERO_HASH for a fresh key. */
  readonly previousKeyId: KeyId;
  /** Rounds of a session count from 0. */
  readonly round: number;
  /** Who signs. In a deal of a resharing: index among the holders of the previous key; else index among the validators. */
  readonly validator: ValidatorIndex;
  readonly body: KeygenBody;
}

export interface SignedKeygenMessage {
  readonly message: KeygenMessage;
  /** Ed25519 over `keygenSigningBytes`, 64 bytes. */
  readonly signature: Uint8Array;
  /** Present only in the messages of a handover (E17). */
  readonly author?: HandoverAuthor;
}

/** Handover messages are transaction kind 9, and carry what is needed to verify their signature. So every node parses a block the same
 *  way, however far it has executed. */
export interface HandoverAuthor {
  /** Ed25519 public key, hex. */
  readonly key: string;
  /** Identifies the next set and the attempt. It replaces the validator set hash in the signed bytes. */
  readonly session: ValidatorSetHash;
}

export type HandoverMessage = Required<SignedKeygenMessage>;

const { point, scalar, dealProof } = SEALING_SIZES;

export const keyDealType = ssz.container(
  {
    commitments: ssz.list(ssz.bytes(point), VALIDATORS_MAX),
    ephemeral: ssz.bytes(point),
    sealedShares: ssz.list(ssz.bytes(scalar), VALIDATORS_MAX),
    proof: ssz.bytes(dealProof),
  },
  "KeyDeal",
);

/** Upper bound of an encoded deal, without its version byte. */
export const KEY_DEAL_BYTES_MAX = 8 + point + dealProof + VALIDATORS_MAX * (point + scalar);

const complaintType = ssz.container(
  { dealer: ssz.uint16, sharedPoint: ssz.bytes(point), proof: ssz.bytes(SEALING_SIZES.proof) },
  "KeyComplaint",
);

/** The content determines the kind: a deal, complaints, or neither (an ack). A reveal is encoded as complaints without proofs. A release
 *  that has no reveals reads it as a groundless complaint, and so parses the same blocks. */
const keygenMessageType = ssz.container(
  {
    chainId: ssz.bytes(32),
    epoch: ssz.uint64,
    previousKeyId: ssz.bytes(32),
    round: ssz.uint16,
    validator: ssz.uint16,
    deals: ssz.list(keyDealType, 1),
    complaints: ssz.list(complaintType, VALIDATORS_MAX),
  },
  "KeygenMessage",
);

type MessageSsz = ReturnType<typeof keygenMessageType.defaultValue>;

export const dealToSsz = (deal: KeyDeal): ReturnType<typeof keyDealType.defaultValue> => ({
  ...deal,
  commitments: [...deal.commitments],
  sealedShares: [...deal.sealedShares],
});

function messageToSsz({ body, ...message }: KeygenMessage): MessageSsz {
  return {
    ...message,
    chainId: hashToBytes(message.chainId),
    previousKeyId: hashToBytes(message.previousKeyId),
    deals: body.kind === "deal" ? [dealToSsz(body.deal)] : [],
    complaints: complaintsOf(body).map(({ dealer, disclosure }) => ({ dealer, ...disclosure })),
  };
}

const NO_PROOF = new Uint8Array(SEALING_SIZES.proof);

/** A body's complaints, as a release without reveals reads them. */
export function complaintsOf(body: KeygenBody): readonly KeyComplaint[] {
  if (body.kind === "complaint") return body.complaints;
  if (body.kind !== "reveal") return [];
  return body.shares.map(({ recipient, share }) => ({ dealer: recipient, disclosure: { sharedPoint: share, proof: NO_PROOF } }));
}

function messageFromSsz(value: MessageSsz): KeygenMessage | undefined {
  const body = bodyFromSsz(value);
  if (body === undefined || value.validator >= VALIDATORS_MAX) return undefined;
  return {
    chainId: hashFromBytes(value.chainId),
    epoch: Epoch.of(value.epoch),
    previousKeyId: hashFromBytes(value.previousKeyId),
    round: value.round,
    validator: ValidatorIndex.of(value.validator),
    body,
  };
}

function bodyFromSsz({ deals: [deal], complaints }: MessageSsz): KeygenBody | undefined {
  if (deal !== undefined) return complaints.length === 0 ? { kind: "deal", deal } : undefined;
  if (complaints.length === 0) return { kind: "ack" };
  const isAscending = complaints.every(({ dealer }, at) => dealer > (complaints[at - 1]?.dealer ?? -1) && dealer < VALIDATORS_MAX);
  if (!isAscending) return undefined;
  if (complaints.every(({ proof }) => bytesEqual(proof, NO_PROOF))) {
    return {
      kind: "reveal",
      shares: complaints.map(({ dealer, sharedPoint }) => ({ recipient: ValidatorIndex.of(dealer), share: sharedPoint })),
    };
  }
  return {
    kind: "complaint",
    complaints: complaints.map(({ dealer, sharedPoint, proof }) => ({
      dealer: ValidatorIndex.of(dealer),
      disclosure: { sharedPoint, proof },
    })),
  };
}

export const keygenMessageCodec: Codec<KeygenMessage> = defineCodec({
  name: "KeygenMessage",
  version: 3,
  type: keygenMessageType,
  bytesMax: TRANSACTION_BYTES_MAX - 68,
  toSsz: messageToSsz,
  fromSsz: messageFromSsz,
});

export const signedKeygenMessageCodec: Codec<SignedKeygenMessage> = defineCodec({
  name: "SignedKeygenMessage",
  version: 3,
  type: ssz.container({ message: keygenMessageType, signature: ssz.bytes(64) }, "SignedKeygenMessage"),
  bytesMax: TRANSACTION_BYTES_MAX,
  toSsz: (signed: SignedKeygenMessage) => ({ message: messageToSsz(signed.message), signature: signed.signature }),
  fromSsz: (value) => {
    const message = messageFromSsz(value.message);
    return message === undefined ? undefined : { message, signature: value.signature };
  },
});

export const handoverMessageCodec: Codec<HandoverMessage> = defineCodec({
  name: "HandoverMessage",
  version: 9,
  type: ssz.container(
    { message: keygenMessageType, signature: ssz.bytes(64), key: ssz.bytes(32), session: ssz.bytes(32) },
    "HandoverMessage",
  ),
  bytesMax: TRANSACTION_BYTES_MAX,
  toSsz: ({ message, signature, author }: HandoverMessage) => ({
    message: messageToSsz(message),
    signature,
    key: hashToBytes(author.key),
    session: hashToBytes(author.session),
  }),
  fromSsz: (value) => {
    const message = messageFromSsz(value.message);
    const author: HandoverAuthor = { key: hashFromBytes(value.key), session: hashFromBytes(value.session) };
    return message === undefined ? undefined : { message, signature: value.signature, author };
  },
});

/** The message under the validator's Ed25519 signature: tag ‖ domain ‖ encoding of the message with its version byte. */
export function keygenSigningBytes(domain: SigningDomain, message: KeygenMessage): Uint8Array {
  return concatBytes([TAGS.keygen, bytesOfDomain(domain), keygenMessageCodec.encode(message)]);
}
