/** M11: reads what the checks of L4 need of a sender, for the engine's table of senders. It changes nothing. */

import type { Refusal } from "../../types/application.ts";
import { writeHex } from "../../types/bytes.ts";
import { type Amount, amountOf, NONCE_WORDS, type SenderState } from "../../types/transactions/prechecks.ts";
import { refusalOf } from "../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT } from "../../types/transactions/transaction.ts";
import { readAmount, readInteger } from "../bank/amounts.ts";
import { accountKey } from "../genesis_state.ts";
import { ACCOUNT, ACCOUNT_FLAG_ISSUER, SENDER } from "../tables/record_layout.ts";
import { type RecordTable, recordOffset } from "../tables/record_table.ts";
import { KEY_RETIRED, NO_MEMBER } from "./not_run.ts";
import type { CostTerms } from "./transaction_cost.ts";

const AMOUNT_MAX = 2n ** 128n - 1n;

export function createSenderReader({ state, dispatch, runtime, parameters }: CostTerms): (sender: string) => SenderState | Refusal {
  const { accounts, nonces } = state;
  const key = new Uint32Array(ACCOUNT.keyWords);
  const keyBytes = new Uint8Array(key.buffer);
  const usedNonces = new Int32Array(NONCE_WORDS);
  const payee = accounts.find(accountKey(FEE_ACCOUNT, parameters.feeAsset));
  key[ACCOUNT.asset] = parameters.feeAsset;
  return (sender) => {
    writeHex(sender, keyBytes, 0);
    if (dispatch.reader.resolveKey?.(key, ACCOUNT.id) !== undefined) return KEY_RETIRED.refusal;
    if (runtime.environment.membership.refuses(key, ACCOUNT.id, "any")) return NO_MEMBER.refusal;
    const payer = accounts.find(key);
    if (payer === 0) return refusalOf("unknownSender");
    const window = accounts.senderOf(payer);
    const words = nonces.table.words(window);
    const at = recordOffset(window);
    for (let word = 0; word < NONCE_WORDS; word++) usedNonces[word] = words[at + SENDER.bitmap + word] as number;
    return {
      funds: fundsOf(accounts.table, { payer, payee }),
      nonceBase: readInteger(words, at + SENDER.base),
      usedNonces,
    };
  };
}

/** L7: beside the balance, the payer's debits and the credits of FEE_ACCOUNT must stay below 2^128. */
function fundsOf(table: RecordTable, { payer, payee }: { readonly payer: number; readonly payee: number }): Amount {
  const word = (slot: number, field: number): number => table.words(slot)[recordOffset(slot) + field] as number;
  const half = (slot: number, field: number): number => readInteger(table.words(slot), recordOffset(slot) + field);
  const whole = (slot: number, field: number): bigint => readAmount(table.words(slot), recordOffset(slot) + field);
  const isIssuer = (word(payer, ACCOUNT.flags) & ACCOUNT_FLAG_ISSUER) !== 0;
  const credits = half(payer, ACCOUNT.creditsPosted);
  const upperHalves =
    half(payer, ACCOUNT.creditsPosted + 2) + half(payee, ACCOUNT.creditsPosted + 2) + half(payee, ACCOUNT.creditsPending + 2);
  // Only an issuer's debits exceed its credits.
  if (!isIssuer && upperHalves === 0 && credits <= Number.MAX_SAFE_INTEGER)
    return credits - half(payer, ACCOUNT.debitsPosted) - half(payer, ACCOUNT.debitsPending);
  const own =
    (isIssuer ? AMOUNT_MAX : whole(payer, ACCOUNT.creditsPosted)) -
    whole(payer, ACCOUNT.debitsPosted) -
    whole(payer, ACCOUNT.debitsPending);
  const room = AMOUNT_MAX - whole(payee, ACCOUNT.creditsPosted) - whole(payee, ACCOUNT.creditsPending);
  return amountOf(own < room ? own : room);
}
