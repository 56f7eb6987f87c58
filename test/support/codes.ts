/** The result codes of the kernel together with those of builders and members, for tests that cover all of them. */

import { BUILDER_CODE_DESCRIPTIONS, BUILDER_CODES } from "../../modules/builders/codes.ts";
import { MODULES } from "../../modules/index.ts";
import { MEMBER_CODE_DESCRIPTIONS, MEMBER_CODES, REPORT_CODE_DESCRIPTIONS, REPORT_CODES } from "../../modules/members/codes.ts";
import * as kernel from "../../types/transactions/result_codes.ts";

export const OPERATION_CODES = { ...kernel.OPERATION_CODES, ...BUILDER_CODES, ...MEMBER_CODES };
export const TRANSACTION_CODES = { ...kernel.TRANSACTION_CODES, ...REPORT_CODES };
export type OperationCodeName = keyof typeof OPERATION_CODES;
export type TransactionCodeName = keyof typeof TRANSACTION_CODES;

export const OPERATION_CODE_DESCRIPTIONS = {
  ...kernel.OPERATION_CODE_DESCRIPTIONS,
  ...BUILDER_CODE_DESCRIPTIONS,
  ...MEMBER_CODE_DESCRIPTIONS,
};
export const TRANSACTION_CODE_DESCRIPTIONS = { ...kernel.TRANSACTION_CODE_DESCRIPTIONS, ...REPORT_CODE_DESCRIPTIONS };

/** Names the codes of the markets too. */
export const describeCode = kernel.createCodeNames(MODULES.map(({ api }) => api));
