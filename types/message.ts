/** Frames: what validators push to each other on direct streams and publish on gossip topics.
 *  A frame is `type (1 byte) ‖ encoding of that type` (the encoding starts with its version). */

import { type OfferedBid, offeredBidCodec } from "./blocks/bid.ts";
import { type Proposal, proposalCodec } from "./blocks/block.ts";
import { type BoundaryProof, boundaryCodec } from "./blocks/boundary.ts";
import { type HeaderRequest, headerRequestCodec } from "./blocks/header_request.ts";
import type { DecodeFailure } from "./codec.ts";
import { FRAME_BYTES_MAX } from "./limits.ts";
import { decodeSealingMessage, encodeSealingMessage, isDecryptionKind, type SealingMessage } from "./sealing/decryption_message.ts";
import { type Attestation, attestationCodec } from "./transactions/attestation.ts";
import { transactionBatchCodec } from "./transactions/transaction_list.ts";
import { type BarrierMessage, barrierRequestCodec, barrierResponseCodec } from "./votes/barrier.ts";
import { type HeldSignatures, heldSignaturesCodec } from "./votes/held_signatures.ts";
import { type Certificate, certificateCodec, type SignedVote, signedVoteCodec } from "./votes/vote.ts";

export type Message =
  | { readonly type: "proposal"; readonly proposal: Proposal }
  | { readonly type: "vote"; readonly vote: SignedVote }
  | { readonly type: "certificate"; readonly certificate: Certificate }
  | { readonly type: "transactions"; readonly transactions: readonly Uint8Array[] }
  /** From a builder to a validator. */
  | ({ readonly type: "bid" } & OfferedBid)
  /** Between validators only (R16): a request for the sender's own signatures that the receiver holds, and its response. */
  | { readonly type: "signaturesRequest" }
  | { readonly type: "signatures"; readonly held: HeldSignatures }
  /** E10: an epoch has ended. */
  | { readonly type: "boundary"; readonly proof: BoundaryProof }
  /** Between validators only (SP11). */
  | ({ readonly type: "attestation" } & Attestation)
  /** From any node towards the validators (CL32). */
  | ({ readonly type: "headerRequest" } & HeaderRequest)
  /** Between validators only (CL75). */
  | BarrierMessage
  /** Between validators only: inclusion lists, shares, seeds, disputes. */
  | SealingMessage;

export type DecodedMessage =
  { readonly ok: true; readonly message: Message } | { readonly ok: false; readonly reason: DecodeFailure | "unknownType" };

export { transactionBatchCodec };

const FRAME_TYPES = {
  proposal: 1,
  vote: 2,
  certificate: 3,
  transactions: 4,
  sealing: 5,
  bid: 6,
  signatures: 7,
  signaturesRequest: 8,
  boundary: 9,
  attestation: 10,
  headerRequest: 11,
  barrierRequest: 12,
  barrierResponse: 13,
} as const;

const NOTHING = new Uint8Array(0);

function framed(type: number, encoded: Uint8Array): Uint8Array {
  const frame = new Uint8Array(encoded.length + 1);
  frame[0] = type;
  frame.set(encoded, 1);
  return frame;
}

export function encodeMessage(message: Message): Uint8Array {
  switch (message.type) {
    case "proposal":
      return framed(FRAME_TYPES.proposal, proposalCodec.encode(message.proposal));
    case "vote":
      return framed(FRAME_TYPES.vote, signedVoteCodec.encode(message.vote));
    case "certificate":
      return framed(FRAME_TYPES.certificate, certificateCodec.encode(message.certificate));
    case "transactions":
      return framed(FRAME_TYPES.transactions, transactionBatchCodec.encode(message.transactions));
    case "bid":
      return framed(FRAME_TYPES.bid, offeredBidCodec.encode(message));
    case "signatures":
      return framed(FRAME_TYPES.signatures, heldSignaturesCodec.encode(message.held));
    case "signaturesRequest":
      return framed(FRAME_TYPES.signaturesRequest, NOTHING);
    case "boundary":
      return framed(FRAME_TYPES.boundary, boundaryCodec.encode(message.proof));
    case "attestation":
      return framed(FRAME_TYPES.attestation, attestationCodec.encode(message));
    case "headerRequest":
      return framed(FRAME_TYPES.headerRequest, headerRequestCodec.encode(message));
    case "barrierRequest":
      return framed(FRAME_TYPES.barrierRequest, barrierRequestCodec.encode(message));
    case "barrierResponse":
      return framed(FRAME_TYPES.barrierResponse, barrierResponseCodec.encode(message));
    case "list":
    case "shares":
    case "seeds":
    case "openingRequest":
    case "proofRequest":
    case "proofs":
      return framed(FRAME_TYPES.sealing, encodeSealingMessage(message));
  }
}

export const isProposalFrame = ([type]: Uint8Array): boolean => type === FRAME_TYPES.proposal;

/** The kind byte of a frame that says it holds shares, seeds, proofs or a request for them; undefined for all others. */
export function decryptionKindOf([type, kind = 0]: Uint8Array): number | undefined {
  return type === FRAME_TYPES.sealing && isDecryptionKind(kind) ? kind : undefined;
}

/** Whether the frame claims to be a proposal, vote or certificate. */
export const isConsensusFrame = ([type]: Uint8Array): boolean =>
  type === FRAME_TYPES.proposal || type === FRAME_TYPES.vote || type === FRAME_TYPES.certificate;

/** Never throws, since peers control the bytes. */
export function decodeMessage(frame: Uint8Array): DecodedMessage {
  if (frame.length === 0) return { ok: false, reason: "empty" };
  if (frame.length > FRAME_BYTES_MAX) return { ok: false, reason: "oversize" };
  const inner = frame.subarray(1);
  switch (frame[0]) {
    case FRAME_TYPES.proposal: {
      const decoded = proposalCodec.decode(inner);
      return decoded.ok ? { ok: true, message: { type: "proposal", proposal: decoded.value } } : decoded;
    }
    case FRAME_TYPES.vote: {
      const decoded = signedVoteCodec.decode(inner);
      return decoded.ok ? { ok: true, message: { type: "vote", vote: decoded.value } } : decoded;
    }
    case FRAME_TYPES.certificate: {
      const decoded = certificateCodec.decode(inner);
      return decoded.ok ? { ok: true, message: { type: "certificate", certificate: decoded.value } } : decoded;
    }
    case FRAME_TYPES.transactions: {
      const decoded = transactionBatchCodec.decode(inner);
      return decoded.ok ? { ok: true, message: { type: "transactions", transactions: decoded.value } } : decoded;
    }
    case FRAME_TYPES.bid: {
      const decoded = offeredBidCodec.decode(inner);
      return decoded.ok ? { ok: true, message: { type: "bid", ...decoded.value } } : decoded;
    }
    case FRAME_TYPES.signatures: {
      const decoded = heldSignaturesCodec.decode(inner);
      return decoded.ok ? { ok: true, message: { type: "signatures", held: decoded.value } } : decoded;
    }
    case FRAME_TYPES.signaturesRequest:
      return inner.length === 0 ? { ok: true, message: { type: "signaturesRequest" } } : { ok: false, reason: "oversize" };
    case FRAME_TYPES.boundary: {
      const decoded = boundaryCodec.decode(inner);
      return decoded.ok ? { ok: true, message: { type: "boundary", proof: decoded.value } } : decoded;
    }
    case FRAME_TYPES.attestation: {
      const decoded = attestationCodec.decode(inner);
      return decoded.ok ? { ok: true, message: { type: "attestation", ...decoded.value } } : decoded;
    }
    case FRAME_TYPES.headerRequest: {
      const decoded = headerRequestCodec.decode(inner);
      return decoded.ok ? { ok: true, message: { type: "headerRequest", ...decoded.value } } : decoded;
    }
    case FRAME_TYPES.barrierRequest: {
      const decoded = barrierRequestCodec.decode(inner);
      return decoded.ok ? { ok: true, message: { type: "barrierRequest", ...decoded.value } } : decoded;
    }
    case FRAME_TYPES.barrierResponse: {
      const decoded = barrierResponseCodec.decode(inner);
      return decoded.ok ? { ok: true, message: { type: "barrierResponse", ...decoded.value } } : decoded;
    }
    case FRAME_TYPES.sealing:
      return decodeSealingMessage(inner);
    default:
      return { ok: false, reason: "unknownType" };
  }
}
