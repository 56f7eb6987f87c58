/** A member's request as the auditor sees it: a transaction of one operation that moves nothing. Fee and nonce are those of any other. What it does to the
 *  table of members `member_model.ts` says. */

import { operation } from "../../../simulator/workload/traffic.ts";
import { TRANSACTION_KINDS } from "../../../types/application.ts";
import { memberRequestSigningBytes, signedMemberRequestCodec } from "../../../types/members/member_request.ts";
import type { Operation, TransactionPayload } from "../../../types/transactions/transaction.ts";

/** Of no kind that the model knows. */
const REQUEST: Operation = { ...operation("transfer"), kind: 0 };

export function readMemberRequest(
  bytes: Uint8Array,
): { readonly payload: TransactionPayload; readonly signature: Uint8Array; readonly message: Uint8Array } | undefined {
  const decoded = bytes[0] === TRANSACTION_KINDS.member ? signedMemberRequestCodec.decode(bytes) : undefined;
  if (decoded?.ok !== true) return undefined;
  const { request, signature } = decoded.value;
  const { operation: _, ...terms } = request;
  return { payload: { ...terms, operations: [REQUEST] }, signature, message: memberRequestSigningBytes(request) };
}

export const isMemberRequest = (payload: TransactionPayload | undefined): boolean => payload?.operations[0] === REQUEST;
