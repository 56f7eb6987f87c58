/** MK20: what a ledger says about a transaction with these slots, under a nonce that is still free. Undefined: it has no priority. */

import { buildTransaction } from "../../types/transactions/transaction.ts";

export function priorityClaimsOf(ledger, sender, operations, nonce = 30) {
  const payload = { chainId: ledger.chainId, sender, nonce, expiryHeight: ledger.height + 100, feeMax: 1_000_000n, operations };
  const bytes = buildTransaction({ payload, sign: () => new Uint8Array(64) });
  return ledger.plain.priorityClaims(bytes, 0, bytes.length);
}
