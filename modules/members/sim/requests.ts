/** A member's request as the auditor sees it: a transaction with one operation that moves no money, and the usual fee and nonce.
 *  `member_model.ts` has its effect on the table of members. */

import type { StandIn } from "../../../chaos/modules/model_gas.ts";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import type { ModuleTransaction, ReceiptRules } from "../../../chaos/workload/module_model.ts";
import { operation } from "../../../chaos/workload/sending.ts";
import { TRANSACTION_KINDS } from "../../../types/application.ts";
import { memberRequestSigningBytes, signedMemberRequestCodec } from "../../../types/members/member_request.ts";

/** Stands for the request's operation. Kind 0 has no effect in the ledger model. */
const REQUEST: StandIn = { ...operation("transfer"), kind: 0, gas: 1_024 };

export function readMemberRequest(bytes: Uint8Array, scenario: Scenario): ModuleTransaction | undefined {
  if (scenario.members === undefined) return undefined;
  const decoded = bytes[0] === TRANSACTION_KINDS.member ? signedMemberRequestCodec.decode(bytes) : undefined;
  if (decoded?.ok !== true) return undefined;
  const { request, signature } = decoded.value;
  const { operation: _, ...terms } = request;
  const payload = { ...terms, operations: [REQUEST], isRequest: true };
  return { payload, signature, message: memberRequestSigningBytes(request) };
}

export const RECEIPT_RULES: ReceiptRules = { owns: (each) => each === REQUEST, apply: () => undefined };
