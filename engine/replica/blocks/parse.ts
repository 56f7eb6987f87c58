/** Transactions by their kind: key generation messages are parsed here, everything else by the application. Never touches state. */

import { hashTransaction } from "../../../crypto/hashes.ts";
import { type Application, type ParseResult, type Refusal, type SignatureCheck, TRANSACTION_KINDS } from "../../../types/application.ts";
import { fromHex } from "../../../types/bytes.ts";
import { type ChainId, Height } from "../../../types/ids.ts";
import { type HandoverMessage, handoverMessageCodec, keygenSigningBytes, signedKeygenMessageCodec } from "../../../types/sealing/keygen.ts";
import type { Keygen } from "../../sealing/keygen/interface.ts";
import { parseReadinessProof } from "../epochs/readiness_flow.ts";
import type { ParseTransaction } from "./bodies.ts";

const FOREIGN_MESSAGE: Refusal = {
  code: "foreignKeygenMessage",
  canRetry: false,
  advice: "The message belongs to another chain, epoch or validator set.",
};

/** `keygen` undefined: a chain without sealed transactions, whose application sees all bytes. */
export function createParser(options: {
  readonly application: Pick<Application, "parse" | "takesCandidates" | "chainId">;
  readonly keygen: Pick<Keygen, "signatureCheckOf"> | undefined;
}): ParseTransaction {
  const { application, keygen } = options;
  const { chainId, takesCandidates } = application;
  return (bytes) => {
    const kind = bytes[0];
    if (takesCandidates && kind === TRANSACTION_KINDS.readinessProof) return parseReadinessProof(bytes, chainId);
    const isKeygen = kind === TRANSACTION_KINDS.keygen || (takesCandidates && kind === TRANSACTION_KINDS.handover);
    return isKeygen && keygen !== undefined ? parseKeygenMessage(bytes, keygen, chainId) : application.parse(bytes);
  };
}

/** E17: whether this key may take part is checked when the block is executed. */
function signatureOfHandover({ message, signature, author }: HandoverMessage, chainId: ChainId): SignatureCheck | undefined {
  if (message.chainId !== chainId) return undefined;
  const domain = { chainId, epoch: message.epoch, validatorSetHash: author.session };
  return { publicKey: fromHex(author.key), message: keygenSigningBytes(domain, message), signature };
}

function parseKeygenMessage(bytes: Uint8Array, keygen: Pick<Keygen, "signatureCheckOf">, chainId: ChainId): ParseResult {
  const decoded = (bytes[0] === TRANSACTION_KINDS.handover ? handoverMessageCodec : signedKeygenMessageCodec).decode(bytes);
  if (!decoded.ok) {
    const advice = `The bytes are no key generation message (${decoded.reason}).`;
    return { ok: false, refusal: { code: decoded.reason, canRetry: false, advice } };
  }
  const { author } = decoded.value;
  const signature =
    author === undefined ? keygen.signatureCheckOf(decoded.value) : signatureOfHandover({ ...decoded.value, author }, chainId);
  if (signature === undefined) return { ok: false, refusal: FOREIGN_MESSAGE };
  const transaction = {
    hash: hashTransaction(bytes),
    bytes: bytes.slice(),
    sender: "",
    nonce: 0,
    // Its validity depends on the state of the key generation, not on height.
    expiryHeight: NEVER,
    operationCount: 1,
    keygen: decoded.value,
  };
  return { ok: true, transaction, signature };
}

const NEVER = Height.of(Number.MAX_SAFE_INTEGER);
