/** The results of transactions that end before their operations (L4, L15, GW15). After `blockFull` the SDK sends again (GW18). */

import type { CheckResult } from "../../types/application.ts";
import { NOT_MEMBER } from "../../types/modules/consortium.ts";
import type { Outcome } from "../../types/transactions/receipt_column.ts";
import { TRANSACTION_CODES as CODES, type TransactionCodeName } from "../../types/transactions/result_codes.ts";
import type { NonceResult } from "./nonce_store.ts";

const NO_CODES: readonly number[] = [];
/** The outcomes of transactions of which no operation ran. */
export const NOT_RUN = Object.fromEntries(
  Object.entries(CODES).map(([name, code]): [string, Outcome] => [name, { code, operationCodes: NO_CODES }]),
) as Readonly<Record<TransactionCodeName, Outcome>>;

export const NONCE_CODES: Readonly<Record<NonceResult, TransactionCodeName>> = {
  fresh: "ok",
  tooOld: "nonceTooOld",
  replayed: "nonceReplayed",
  tooFar: "nonceTooFar",
};

/** AK1: what admission says in place of `unknownSender`, after which clients would keep trying. */
export const KEY_RETIRED: Extract<CheckResult, { ok: false }> = {
  ok: false,
  refusal: { code: "keyRetired", canRetry: false, advice: "The account has moved to a new key. Sign with that one." },
};

export const NO_MEMBER: Extract<CheckResult, { ok: false }> = { ok: false, refusal: NOT_MEMBER };
