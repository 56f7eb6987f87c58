/** Requests and reports of members from their bytes (L11): never throws, and never looks at the state. The owner's signature is checked by whoever calls. */

import { hashTransaction } from "../../../crypto/hashes.ts";
import type { ParseResult, Refusal } from "../../../types/application.ts";
import { fromHex, plainBytes } from "../../../types/bytes.ts";
import { type ChainId, Height } from "../../../types/ids.ts";
import { reportCodec, reportSigningBytes } from "../../../types/members/member_report.ts";
import { memberRequestSigningBytes, signedMemberRequestCodec } from "../../../types/members/member_request.ts";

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

export function parseReport(given: Uint8Array, chainId: ChainId): ParseResult {
  const bytes = plainBytes(given).slice();
  const decoded = reportCodec.decode(bytes);
  if (!decoded.ok || decoded.value.chainId !== chainId) return NO_REPORT;
  const report = decoded.value;
  // It counts or not by the table of members, never by height.
  const expiryHeight = Height.of(Number.MAX_SAFE_INTEGER);
  return {
    ok: true,
    transaction: { hash: hashTransaction(bytes), bytes, sender: "", nonce: 0, expiryHeight, operationCount: 1, report },
    signature: { publicKey: fromHex(report.key), message: reportSigningBytes(report), signature: report.signature },
  };
}

const refuse = (code: string, advice: string): ParseResult => {
  const refusal: Refusal = { code, canRetry: false, advice };
  return { ok: false, refusal };
};

const MALFORMED = refuse("malformedMemberRequest", "The bytes are no request of a member. Encode with the codec of this version.");
const NO_REPORT = refuse("malformedReport", "The bytes are no report for this chain. Validators make reports by themselves.");
export const MEMBERS_OFF = refuse("membersOff", "This chain has one validator set for good; its members cannot change.");
