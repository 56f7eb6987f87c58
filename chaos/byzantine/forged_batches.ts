/** Appends a forged transaction to each batch of its clients' transactions: another nonce under the same signature, which would spend
 *  money without authorization (D6). */

import { TRANSACTION_KINDS } from "../../types/application.ts";
import type { Strategy } from "./strategy.ts";
import { unchanged } from "./vote_payloads.ts";

/** The offset of the nonce in an unencrypted transaction (types/transactions/transaction.ts). */
const NONCE_AT = 1 + 68 + 64;
/** Far enough from the nonces in use, and within the window. */
const NONCE_STEP = 64;

export function createForgedBatches(): Strategy {
  return {
    onSend(message, { to }, context) {
      if (message.type !== "transactions") return unchanged(message);
      const model = message.transactions.find(isForgeable);
      if (model === undefined || !context.acts(context.status.view)) return unchanged(message);
      context.note(context.status.view, `puts a forged transaction into a batch for ${to}`);
      return unchanged({ ...message, transactions: [...message.transactions, forgeryOf(model)] });
    },
  };
}

export const isForgeable = (bytes: Uint8Array): boolean => bytes[0] === TRANSACTION_KINDS.open && bytes.length > NONCE_AT;

export function forgeryOf(model: Uint8Array): Uint8Array {
  const forged = model.slice();
  forged[NONCE_AT] = (forged[NONCE_AT] as number) ^ NONCE_STEP;
  return forged;
}
