/** The two transaction kinds of members: requests of owners (E13), which pay a fee, and reports of validators (E21, E23), which are free.
 *  Parsing never throws and never reads the state (L11). The caller verifies the signatures. */

import { hashTransaction } from "../../../crypto/hashes.ts";
import type { TransactionHandler } from "../../../ledger/modules/hooks.ts";
import type { KernelState } from "../../../ledger/modules/kernel_state.ts";
import { idText } from "../../../ledger/tables/record_layout.ts";
import { PAYLOAD } from "../../../ledger/transactions/transaction_bytes.ts";
import type { TransactionReader } from "../../../ledger/transactions/transaction_reader.ts";
import type { LegacyWork } from "../../../ledger/work/interface.ts";
import { type ParsedTransaction, type ParseResult, type Refusal, TRANSACTION_KINDS } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import { fromHex, plainBytes } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { type ChainId, Height } from "../../../types/ids.ts";
import { type Report, reportCodec, reportSigningBytes } from "../../../types/members/member_report.ts";
import { type MemberRequest, memberRequestSigningBytes, signedMemberRequestCodec } from "../../../types/members/member_request.ts";
import { MEMBERS_OFF } from "../../../types/members/members.ts";
import { MODULE_CODES } from "../../../types/modules/result_codes.ts";
import { refusalFrom } from "../../../types/transactions/code_description.ts";
import { OPERATION_CODES, TRANSACTION_CODES } from "../../../types/transactions/result_codes.ts";
import { REPORT_CODE_DESCRIPTIONS, REPORT_CODES } from "../codes.ts";
import type { MemberExecutor } from "./member_executor.ts";
import type { MemberSlashing } from "./member_slashing.ts";

export function requestHandler(
  { undo }: KernelState,
  executor: MemberExecutor,
  work: LegacyWork,
  reader: TransactionReader,
): TransactionHandler {
  return {
    envelopeOf: requestOf,
    spendingOf(transaction) {
      const { operation } = requestOf(transaction);
      return operation.type === "bond" ? operation.amount : 0n;
    },
    execute(transaction, { timeMs }) {
      // GW10: the block may have no work left.
      if (!work.charge(0)) return { code: TRANSACTION_CODES.operationsFailed, operationCodes: [MODULE_CODES.workExceeded] };
      // AK1: the request names a key, and the kernel has found its account.
      const request = { ...requestOf(transaction), sender: idText<AccountId>(reader.words, PAYLOAD.sender) };
      // L22: the member table is not under the undo log, so a dry run only takes the fee.
      const code = undo.isOpen ? OPERATION_CODES.ok : executor.execute(request, timeMs);
      return { code: code === OPERATION_CODES.ok ? TRANSACTION_CODES.ok : TRANSACTION_CODES.operationsFailed, operationCodes: [code] };
    },
  };
}

export function reportHandler({ undo, meta }: KernelState, slashing: MemberSlashing): TransactionHandler {
  return {
    check: (transaction) => (slashing.isNew(reportOf(transaction), meta.timeMs) ? { ok: true } : { ok: false, refusal: REPORT_VOID }),
    execute(transaction) {
      const isCounted = !undo.isOpen && slashing.execute(reportOf(transaction));
      return { code: isCounted ? TRANSACTION_CODES.ok : REPORT_CODES.reportVoid, operationCodes: [] };
    },
  };
}

/** E45: while the validator set is fixed both kinds still parse, because a peer that is further ahead may rightly send them. */
export const parsersOf = (chainId: ChainId): ReadonlyMap<number, (bytes: Uint8Array) => ParseResult> =>
  new Map([
    [TRANSACTION_KINDS.member, parseMemberRequest],
    [TRANSACTION_KINDS.report, (bytes) => parseReport(bytes, chainId)],
  ]);

export function inactiveHandlers(): ReadonlyMap<number, TransactionHandler> {
  const refusing: TransactionHandler = {
    check: () => ({ ok: false, refusal: MEMBERS_OFF }),
    execute() {
      assert(false, "E45: the engine executes no transaction about members before there are any");
    },
  };
  return new Map([
    [TRANSACTION_KINDS.member, refusing],
    [TRANSACTION_KINDS.report, refusing],
  ]);
}

function requestOf({ changesCandidates, decoded }: ParsedTransaction): MemberRequest {
  assert(changesCandidates === true, "the transaction was parsed as a request");
  return decoded as MemberRequest;
}

function reportOf({ evidence }: ParsedTransaction): Report {
  assert(evidence !== undefined, "the transaction was parsed as a report");
  return evidence;
}

export function parseMemberRequest(given: Uint8Array): ParseResult {
  const bytes = plainBytes(given).slice();
  const decoded = signedMemberRequestCodec.decode(bytes);
  if (!decoded.ok) return MALFORMED;
  const { request, signature } = decoded.value;
  const { sender, nonce, expiryHeight } = request;
  return {
    ok: true,
    transaction: {
      hash: hashTransaction(bytes),
      bytes,
      sender,
      nonce,
      expiryHeight,
      operationCount: 1,
      changesCandidates: true,
      decoded: request,
    },
    signature: { publicKey: fromHex(sender), message: memberRequestSigningBytes(request), signature },
  };
}

export function parseReport(given: Uint8Array, chainId: ChainId): ParseResult {
  const bytes = plainBytes(given).slice();
  const decoded = reportCodec.decode(bytes);
  if (!decoded.ok || decoded.value.chainId !== chainId) return NO_REPORT;
  const report = decoded.value;
  // A report has no expiry height: the member table decides whether it still counts.
  const expiryHeight = Height.of(Number.MAX_SAFE_INTEGER);
  return {
    ok: true,
    transaction: { hash: hashTransaction(bytes), bytes, sender: "", nonce: 0, expiryHeight, operationCount: 1, evidence: report },
    signature: { publicKey: fromHex(report.key), message: reportSigningBytes(report), signature: report.signature },
  };
}

const refuse = (code: string, advice: string): ParseResult => {
  const refusal: Refusal = { code, canRetry: false, advice };
  return { ok: false, refusal };
};

const REPORT_VOID = refusalFrom("reportVoid", REPORT_CODE_DESCRIPTIONS.reportVoid);
const MALFORMED = refuse("malformedMemberRequest", "The bytes are no request of a member. Encode with the codec of this version.");
const NO_REPORT = refuse("malformedReport", "The bytes are no report for this chain. Validators make reports by themselves.");
