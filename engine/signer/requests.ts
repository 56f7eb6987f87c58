/** RS1: answers a request. The signer builds the signed bytes itself, with its own chain id and the tag of the request's kind, so no
 *  answer is the signature of a transfer, a bid, a plan or a member's request. */

import { hashHeader } from "../../crypto/hashes.ts";
import { unreachable } from "../../types/assert.ts";
import type { AccountId } from "../../types/ids.ts";
import { reportSigningBytes } from "../../types/members/member_report.ts";
import { readinessProofSigningBytes } from "../../types/members/member_request.ts";
import { decodeLongOperation } from "../../types/modules/long_operation.ts";
import { listSigningBytes } from "../../types/sealing/inclusion_list.ts";
import { DUTY_OPERATIONS, FREE_NONCE_MIN } from "../../types/sealing/key_holder.ts";
import { keygenSigningBytes } from "../../types/sealing/keygen.ts";
import { addressSigningBytes, builderHandshakeSigningBytes, handshakeSigningBytes } from "../../types/signer/link_proofs.ts";
import type { BallotRequest, LinkRequest, MessageRequest, SignRefusal, SignRequest, SignResult } from "../../types/signer/messages.ts";
import { signingMessageOf, type TransactionPayload, transactionPayloadCodec } from "../../types/transactions/transaction.ts";
import { domainOf, proposalSigningBytes, voteSigningBytes } from "../../types/votes/signing.ts";
import { isListTooEarly, isSequenceTooHigh, refusalOfNewBallot } from "./bounds.ts";
import { entryOf, ownIndexOf } from "./chain.ts";
import type { SignerChange, SignerOptions, SignerState } from "./interface.ts";
import { isWellFormed, recordToSignIn, recordWithProposal, recordWithVote } from "./rules.ts";
import { epochOf } from "./state.ts";

export interface Answer {
  readonly result: SignResult;
  /** RS3: to be synced before the result leaves. */
  readonly change: SignerChange | undefined;
}

export function answerRequest(request: SignRequest, state: SignerState, options: SignerOptions): Answer {
  switch (request.kind) {
    case "vote":
    case "proposal":
      return answerBallot(request, state, options);
    case "blob":
      return signed(options.blobBytesOf?.(request.announcement) ?? "malformed", options.signBls);
    case "handshake":
    case "addresses":
      return signed(linkBytesOf(request, options), options.signEd25519);
    default:
      return signed(messageBytesOf(request, state, options), options.signEd25519);
  }
}

export const refused = (refusal: SignRefusal): Answer => ({ result: { ok: false, refusal }, change: undefined });

function signed(bytes: Uint8Array | SignRefusal, sign: (message: Uint8Array) => Uint8Array): Answer {
  return typeof bytes === "string" ? refused(bytes) : { result: { ok: true, signature: sign(bytes) }, change: undefined };
}

function answerBallot(request: BallotRequest, state: SignerState, options: SignerOptions): Answer {
  if (request.kind === "vote" && !isWellFormed(request.ballot)) return refused("malformed");
  const before = recordToSignIn(state, request.kind === "vote" ? request.ballot : request.header);
  if (typeof before === "string") return refused(before);
  const self = ownIndexOf(state.position, options.own);
  if (self === undefined || (request.kind === "proposal" && request.header.proposer !== self)) return refused("notInSet");
  const after = request.kind === "vote" ? recordWithVote(before, request.ballot) : recordWithProposal(before, hashHeader(request.header));
  if (after === undefined) return refused("conflict");
  const refusal = after === before ? undefined : refusalOfNewBallot(request, state.position, options);
  if (refusal !== undefined) return refused(refusal);
  const domain = domainOf(options.chainId, state.position.validators);
  const signature =
    request.kind === "vote"
      ? options.signBls(voteSigningBytes(domain, request.ballot))
      : options.signEd25519(proposalSigningBytes(domain, after.view, after.proposedHash));
  const record = { ...after, admittedBy: before.admittedBy ?? request.admittedBy };
  return { result: { ok: true, signature }, change: after === before ? undefined : { type: "record", record } };
}

function messageBytesOf(request: MessageRequest, state: SignerState, options: SignerOptions): Uint8Array | SignRefusal {
  const { chainId, own } = options;
  switch (request.kind) {
    case "list":
      if (request.list.epoch !== epochOf(state)) return "wrongEpoch";
      if (request.list.validator !== ownIndexOf(state.position, own)) return "notInSet";
      if (isListTooEarly(request.list.view, state.position, options)) return "beyondWindow";
      return listSigningBytes(domainOf(chainId, state.position.validators), request.list);
    case "keygen":
      if (request.message.chainId !== chainId) return "malformed";
      return keygenSigningBytes({ chainId, epoch: request.message.epoch, validatorSetHash: request.session }, request.message);
    case "free": {
      const decoded = transactionPayloadCodec.decode(request.payload);
      const payload = decoded.ok ? decoded.value : undefined;
      const isOwn = payload?.chainId === chainId && payload.sender === own.ed25519PublicKey;
      return isOwn && isDuty(payload) ? signingMessageOf(payload) : "malformed";
    }
    case "readiness":
      if (request.proof.chainId !== chainId || request.proof.key !== own.ed25519PublicKey) return "malformed";
      return readinessProofSigningBytes(request.proof);
    case "report":
      if (request.report.chainId !== chainId || request.report.key !== own.ed25519PublicKey) return "malformed";
      return reportSigningBytes(request.report);
    default:
      return unreachable(request);
  }
}

/** MK41: with such a nonce, a transaction is free or does not run. Not every free operation is a duty (MK42): a witness's report mints
 *  money. */
function isDuty({ nonce, feeMax, operations }: TransactionPayload): boolean {
  const long = nonce >= FREE_NONCE_MIN && feeMax === 0n ? decodeLongOperation(operations) : undefined;
  return long?.module === DUTY_OPERATIONS.module && DUTY_OPERATIONS.operations.includes(long.operation);
}

function linkBytesOf(request: LinkRequest, options: SignerOptions): Uint8Array | SignRefusal {
  const { chainId, genesis, own } = options;
  if (request.kind === "addresses" && isSequenceTooHigh(request.sequence, options)) return "beyondWindow";
  const domain = domainOf(chainId, genesis);
  if (request.kind === "handshake" && request.form === "account") {
    return builderHandshakeSigningBytes({ ...request, ...domain, builder: own.ed25519PublicKey as AccountId });
  }
  const validator = entryOf(genesis, own)?.index;
  if (validator === undefined) return "notInSet";
  return request.kind === "handshake"
    ? handshakeSigningBytes({ ...request, ...domain, validator })
    : addressSigningBytes(chainId, { ...request, validator });
}
