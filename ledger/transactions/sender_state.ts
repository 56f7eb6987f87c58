/** M11: reads what the checks of L4 need of a sender, for the engine's table of senders. It changes nothing. */

import type { Refusal } from "../../types/application.ts";
import { writeHex } from "../../types/bytes.ts";
import { type Amount, amountOf, NONCE_WORDS, type SenderState } from "../../types/transactions/quotes.ts";
import { refusalOf } from "../../types/transactions/result_codes.ts";
import { readAmount, readInteger } from "../bank/amounts.ts";
import { ACCOUNT, ACCOUNT_FLAG_ISSUER, SENDER } from "../tables/record_layout.ts";
import { recordOffset } from "../tables/record_table.ts";
import { KEY_RETIRED } from "./not_run.ts";
import type { CostTerms } from "./transaction_cost.ts";

export function createSenderReader({ state, dispatch, parameters }: CostTerms): (sender: string) => SenderState | Refusal {
  const { accounts, nonces } = state;
  const key = new Uint32Array(ACCOUNT.keyWords);
  const keyBytes = new Uint8Array(key.buffer);
  const usedNonces = new Int32Array(NONCE_WORDS);
  key[ACCOUNT.asset] = parameters.feeAsset;
  return (sender) => {
    writeHex(sender, keyBytes, 0);
    if (dispatch.reader.resolveKey?.(key, ACCOUNT.id) !== undefined) return KEY_RETIRED.refusal;
    const payer = accounts.find(key);
    if (payer === 0) return refusalOf("unknownSender");
    const window = accounts.senderOf(payer);
    const words = nonces.table.words(window);
    const at = recordOffset(window);
    for (let word = 0; word < NONCE_WORDS; word++) usedNonces[word] = words[at + SENDER.bitmap + word] as number;
    return {
      funds: fundsOf(accounts.table.words(payer), recordOffset(payer)),
      nonceBase: readInteger(words, at + SENDER.base),
      usedNonces,
    };
  };
}

function fundsOf(words: Uint32Array, at: number): Amount {
  if (((words[at + ACCOUNT.flags] as number) & ACCOUNT_FLAG_ISSUER) !== 0) return Number.POSITIVE_INFINITY;
  const credits = at + ACCOUNT.creditsPosted;
  const debits = at + ACCOUNT.debitsPosted;
  const pending = at + ACCOUNT.debitsPending;
  // The debits are no larger than the credits.
  if (readInteger(words, credits + 2) === 0 && readInteger(words, credits) <= Number.MAX_SAFE_INTEGER)
    return readInteger(words, credits) - readInteger(words, debits) - readInteger(words, pending);
  return amountOf(readAmount(words, credits) - readAmount(words, debits) - readAmount(words, pending));
}
