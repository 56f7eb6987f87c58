/** Bytes that only the network itself speaks: handshake messages and control frames of direct streams.
 *
 *  A frame of a direct stream is `length (4 bytes, little-endian) ‖ type (1 byte) ‖ encoding`, the length counting from the type
 *  on. Types below 128 are those of `types/message.ts`; from 128 on they are control frames, which never reach a handler. */

import { unreachable } from "../types/assert.ts";
import { offeredBidCodec } from "../types/blocks/bid.ts";
import { proposalCodec } from "../types/blocks/block.ts";
import { boundaryCodec } from "../types/blocks/boundary.ts";
import { headerRequestCodec } from "../types/blocks/header_request.ts";
import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../types/codec.ts";
import {
  type AccountId,
  type BlockHash,
  type ChainId,
  Epoch,
  Height,
  ValidatorIndex,
  type ValidatorSetHash,
  View,
  ZERO_HASH,
} from "../types/ids.ts";
import { FRAME_BYTES_MAX, SIGNERS_BYTES, VALIDATORS_MAX } from "../types/limits.ts";
import type { Message } from "../types/message.ts";
import type { PeerStatus } from "../types/sync/sync.ts";
import { attestationCodec } from "../types/transactions/attestation.ts";
import { batchCodec, encodeBatch } from "../types/transactions/batch.ts";
import { barrierRequestCodec, barrierResponseCodec } from "../types/votes/barrier.ts";
import { isFastKind } from "../types/votes/fast_finality.ts";
import { heldSignaturesCodec } from "../types/votes/held_signatures.ts";
import { certificateCodec, signedVoteCodec } from "../types/votes/vote.ts";

export const HANDSHAKE_PROTOCOL = "/sealstone/handshake/1";
/** The link between a builder and a validator. */
export const BUILDER_PROTOCOL = "/sealstone/consensus/1";
/** The link between two validators. */
export const CONSENSUS_PROTOCOL = "/sealstone/consensus/3";
/** Between validators: length-prefixed batches of transactions from the sender's clients (types/transactions/batch.ts). */
export const BATCH_PROTOCOL = "/sealstone/batches/1";
/** The protocols of all streams that make up a direct link. */
export const LINK_PROTOCOLS: readonly string[] = [CONSENSUS_PROTOCOL, BUILDER_PROTOCOL, BATCH_PROTOCOL];
/** Peer exchange between validators (peers/address_exchange.ts). */
export const ADDRESSES_PROTOCOL = "/sealstone/addresses/1";
/** A full node's bitfield of the validators that it is connected with (peers/sources.ts). */
export const SOURCES_PROTOCOL = "/sealstone/sources/1";
/** SB2: an empty stream that asks a validator to keep a connection without a handshake. */
export const STANDBY_PROTOCOL = "/sealstone/standby/1";
export const SYNC_PROTOCOL = "/sealstone/sync/1";
/** Carries the `CHAIN_REQUESTS`, and SYNC_PROTOCOL all others. */
export const CHAIN_PROTOCOL = "/sealstone/chain/1";
export const REQUEST_PROTOCOLS: readonly string[] = [SYNC_PROTOCOL, CHAIN_PROTOCOL];

/** Topics carry the chain in their name, so that two chains on one network never meet. */
export const transactionsTopic = (chainId: ChainId): string => `/sealstone/${chainId.slice(0, 16)}/transactions/1`;
export const consensusTopic = (chainId: ChainId): string => `/sealstone/${chainId.slice(0, 16)}/consensus/1`;

/** The topic that a message may be published on. Messages of the sealed lane (lists, shares, seeds, disputes) use direct links only,
 *  since gossip does not authenticate the sender of a share. So do bids, which are for one proposer. */
export function topicOf(message: Message): "transactions" | "consensus" | undefined {
  switch (message.type) {
    case "transactions":
    case "headerRequest":
      return "transactions";
    case "proposal":
    case "vote":
    case "certificate":
      return "consensus";
    case "signaturesRequest":
    case "signatures":
    case "boundary":
    case "attestation":
    case "barrierRequest":
    case "barrierResponse":
    case "bid":
    case "list":
    case "shares":
    case "seeds":
    case "openingRequest":
    case "proofRequest":
    case "proofs":
      return undefined;
    default:
      return unreachable(message);
  }
}

/** FN5: would a release without fast finality take this message of the consensus topic for malformed? */
export function hasFastPayload(message: Message): boolean {
  if (message.type === "proposal") return isFastKind(message.proposal.parentCertificate?.ballot.kind);
  if (message.type === "vote") return isFastKind(message.vote.ballot.kind);
  return message.type === "certificate" && isFastKind(message.certificate.ballot.kind);
}

export const FRAME_HEADER_BYTES = 4;
export const CONTROL_STATUS = 128;
export const CONTROL_PING = 129;
export const CONTROL_PONG = 130;
/** Another process proved the receiver's key. The frame carries that process's address. */
export const CONTROL_DUPLICATE = 131;
/** SP6: a proposal as runs of batches, and the request for it whole (links/runs_frame.ts). */
export const CONTROL_RUNS = 132;
export const CONTROL_WHOLE_REQUEST = 133;
const TOKEN_BYTES = 4;
export const ADDRESS_BYTES_MAX = 128;

/** What a validator reports to its linked peers: its chain status and its links. */
export interface LinkStatus {
  readonly status: PeerStatus;
  /** Bitfield of the validators that this one has a working direct link with. */
  readonly links: Uint8Array;
}

const linkStatusType = ssz.container(
  {
    epoch: ssz.uint64,
    view: ssz.uint64,
    finalHeight: ssz.uint64,
    finalHash: ssz.bytes(32),
    oldestHeight: ssz.uint64,
    links: ssz.bytes(SIGNERS_BYTES),
  },
  "LinkStatus",
);

export const linkStatusCodec: Codec<LinkStatus> = defineCodec({
  name: "LinkStatus",
  version: 1,
  type: linkStatusType,
  bytesMax: 1 + 64 + SIGNERS_BYTES,
  toSsz: ({ status, links }: LinkStatus) => ({ ...status, finalHash: hashToBytes(status.finalHash), links }),
  fromSsz: (value) => ({
    status: {
      epoch: Epoch.of(value.epoch),
      view: View.of(value.view),
      finalHeight: Height.of(value.finalHeight),
      finalHash: hashFromBytes<BlockHash>(value.finalHash),
      oldestHeight: Height.of(value.oldestHeight),
    },
    links: value.links,
  }),
});

/** Largest frame of each type, counted from the type byte on; a type that is not here does not exist. */
const FRAME_BOUNDS: ReadonlyMap<number, number> = new Map([
  [1, 1 + proposalCodec.bytesMax],
  [2, 1 + signedVoteCodec.bytesMax],
  [3, 1 + certificateCodec.bytesMax],
  [4, FRAME_BYTES_MAX],
  [5, FRAME_BYTES_MAX],
  [6, 1 + offeredBidCodec.bytesMax],
  [7, 1 + heldSignaturesCodec.bytesMax],
  [8, 1],
  [9, 1 + boundaryCodec.bytesMax],
  [10, 1 + attestationCodec.bytesMax],
  [11, 1 + headerRequestCodec.bytesMax],
  [12, 1 + barrierRequestCodec.bytesMax],
  [13, 1 + barrierResponseCodec.bytesMax],
  [CONTROL_STATUS, 1 + linkStatusCodec.bytesMax],
  [CONTROL_PING, 1 + TOKEN_BYTES],
  [CONTROL_PONG, 1 + TOKEN_BYTES],
  [CONTROL_DUPLICATE, 1 + ADDRESS_BYTES_MAX],
  [CONTROL_RUNS, FRAME_BYTES_MAX],
  [CONTROL_WHOLE_REQUEST, 1 + TOKEN_BYTES],
]);

/** The bound of a frame type in bytes; undefined for a type that does not exist. */
export function frameBytesMax(type: number): number | undefined {
  return FRAME_BOUNDS.get(type);
}

/** The same for a stream of batches, whose frames begin with the version of the encoding. */
export const batchBytesMax = (version: number): number | undefined => (version === batchCodec.version ? batchCodec.bytesMax : undefined);

/** Encodes a length-prefixed batch, once for all peers (D4). */
export function batchFrame(transactions: readonly Uint8Array[]): Uint8Array {
  const frame = encodeBatch(transactions, FRAME_HEADER_BYTES);
  new DataView(frame.buffer).setUint32(0, frame.length - FRAME_HEADER_BYTES, true);
  return frame;
}

/** Puts the length before a frame's body (type byte and encoding). */
export function lengthPrefixed(body: Uint8Array): Uint8Array {
  const frame = new Uint8Array(FRAME_HEADER_BYTES + body.length);
  new DataView(frame.buffer).setUint32(0, body.length, true);
  frame.set(body, FRAME_HEADER_BYTES);
  return frame;
}

export function controlFrame(type: number, payload: Uint8Array): Uint8Array {
  const body = new Uint8Array(1 + payload.length);
  body[0] = type;
  body.set(payload, 1);
  return lengthPrefixed(body);
}

/** A ping carries a token that its pong repeats; the token is the sender's clock in ms, modulo 2^32. */
export function tokenBytes(token: number): Uint8Array {
  const bytes = new Uint8Array(TOKEN_BYTES);
  new DataView(bytes.buffer).setUint32(0, token >>> 0, true);
  return bytes;
}

export function tokenOf(body: Uint8Array): number | undefined {
  if (body.length !== 1 + TOKEN_BYTES) return undefined;
  return new DataView(body.buffer, body.byteOffset, body.byteLength).getUint32(1, true);
}

/** Encodes an address for peers, within the length limit. */
export const addressBytes = (address: string): Uint8Array => new TextEncoder().encode(address).subarray(0, ADDRESS_BYTES_MAX);

/** Returns undefined for anything that is not safe to print in a log line. */
export function addressOf(bytes: Uint8Array): string | undefined {
  const text = new TextDecoder().decode(bytes);
  return bytes.length <= ADDRESS_BYTES_MAX && /^\/[\x21-\x7e]+$/.test(text) ? text : undefined;
}

/** Why a handshake was refused; `accepted` is the absence of a refusal. The positions are the wire format. */
const VERDICTS = [
  "accepted",
  "wrongChain",
  "wrongValidatorSet",
  "wrongProof",
  "unexpectedValidator",
  "duplicate",
  "twoNodesOneKey",
  "banned",
  "full",
  "malformed",
] as const;
export type ValidationResult = (typeof VERDICTS)[number];
export type HandshakeRefusal = Exclude<ValidationResult, "accepted">;

export interface Hello {
  readonly chainId: ChainId;
  readonly epoch: Epoch;
  readonly validatorSetHash: ValidatorSetHash;
  /** Undefined for a full node. */
  readonly validator: ValidatorIndex | undefined;
  /** The builder's account that a full node claims; undefined for the others. */
  readonly builder: AccountId | undefined;
  /** 32 fresh random bytes that the other side must sign. */
  readonly challenge: Uint8Array;
  /** 16 random bytes that name this run of the process: tells a restart from a second node with the same key. */
  readonly session: Uint8Array;
}

/** All messages of the handshake have one shape; which parts are present depends on the step (see `handshake.ts`). */
export interface HandshakeMessage {
  readonly verdict: ValidationResult;
  readonly hello: Hello | undefined;
  readonly signature: Uint8Array | undefined;
}

const NO_VALIDATOR = 0xffff;
/** No key of the curve's prime-order group is all zero. */
const NO_BUILDER = ZERO_HASH as string as AccountId;
export const CHALLENGE_BYTES = 32;
export const SESSION_BYTES = 16;

const helloType = ssz.container(
  {
    chainId: ssz.bytes(32),
    epoch: ssz.uint64,
    validatorSetHash: ssz.bytes(32),
    validator: ssz.uint16,
    builder: ssz.bytes(32),
    challenge: ssz.bytes(CHALLENGE_BYTES),
    session: ssz.bytes(SESSION_BYTES),
  },
  "Hello",
);

const handshakeType = ssz.container(
  { verdict: ssz.uint8, hello: ssz.list(helloType, 1), signature: ssz.list(ssz.bytes(64), 1) },
  "HandshakeMessage",
);

type HelloSsz = ReturnType<typeof helloType.defaultValue>;

function helloToSsz(hello: Hello): HelloSsz {
  return {
    ...hello,
    chainId: hashToBytes(hello.chainId),
    validatorSetHash: hashToBytes(hello.validatorSetHash),
    validator: hello.validator ?? NO_VALIDATOR,
    builder: hashToBytes(hello.builder ?? NO_BUILDER),
  };
}

/** A node is a validator, a builder or neither. */
function helloFromSsz(value: HelloSsz): Hello | undefined {
  const account = hashFromBytes<AccountId>(value.builder);
  const builder = account === NO_BUILDER ? undefined : account;
  if (value.validator >= VALIDATORS_MAX && value.validator !== NO_VALIDATOR) return undefined;
  if (value.validator !== NO_VALIDATOR && builder !== undefined) return undefined;
  return {
    chainId: hashFromBytes(value.chainId),
    epoch: Epoch.of(value.epoch),
    validatorSetHash: hashFromBytes(value.validatorSetHash),
    validator: value.validator === NO_VALIDATOR ? undefined : ValidatorIndex.of(value.validator),
    builder,
    challenge: value.challenge,
    session: value.session,
  };
}

export const handshakeCodec: Codec<HandshakeMessage> = defineCodec({
  name: "HandshakeMessage",
  version: 2,
  type: handshakeType,
  bytesMax: 1 + 9 + 154 + 64,
  toSsz: (message: HandshakeMessage) => ({
    verdict: VERDICTS.indexOf(message.verdict),
    hello: message.hello === undefined ? [] : [helloToSsz(message.hello)],
    signature: message.signature === undefined ? [] : [message.signature],
  }),
  fromSsz: (value) => {
    const verdict = VERDICTS[value.verdict];
    const [first] = value.hello;
    const hello = first === undefined ? undefined : helloFromSsz(first);
    if (verdict === undefined || (first !== undefined && hello === undefined)) return undefined;
    return { verdict, hello, signature: value.signature[0] };
  },
});
