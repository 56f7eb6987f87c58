/** Requests of members from their bytes (L11): never throws, and never looks at the state. The owner's signature is checked by whoever calls. */

import { hashTransaction } from "../crypto/hashes.ts";
import type { ParseResult, Refusal } from "../types/application.ts";
import { fromHex, plainBytes } from "../types/bytes.ts";
import { memberRequestSigningBytes, signedMemberRequestCodec } from "../types/member_request.ts";

export function parseMemberRequest(given: Uint8Array): ParseResult {
  const bytes = plainBytes(given).slice();
  const decoded = signedMemberRequestCodec.decode(bytes);
  if (!decoded.ok) return MALFORMED;
  const { request, signature } = decoded.value;
  const { sender, nonce, expiryHeight } = request;
  return {
    ok: true,
    transaction: { hash: hashTransaction(bytes), bytes, sender, nonce, expiryHeight, operationCount: 1, member: request },
    signature: { publicKey: fromHex(sender), message: memberRequestSigningBytes(request), signature },
  };
}

const refuse = (code: string, advice: string): ParseResult => {
  const refusal: Refusal = { code, canRetry: false, advice };
  return { ok: false, refusal };
};

const MALFORMED = refuse("malformedMemberRequest", "The bytes are no request of a member. Encode with the codec of this version.");
export const MEMBERS_OFF = refuse("membersOff", "This chain has one validator set for good; its members cannot change.");
