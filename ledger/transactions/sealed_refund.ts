/** GW15: the fee of a sealed transaction is taken before any content runs (L14), so it has to go back if the block has no work for it. */

import { assert } from "../../types/assert.ts";
import { FEE_ACCOUNT } from "../../types/transactions/transaction.ts";
import { AMOUNT_WORDS, copyWords, writeInteger } from "../bank/amounts.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import { ACCOUNT, ID_WORDS } from "../tables/record_layout.ts";
import { PAYLOAD } from "./transaction_bytes.ts";
import type { TransactionReader } from "./transaction_reader.ts";

/** For the transaction in the reader, whose sender's account is open. If that would overflow, the fee stays where it is. */
export function returnSealedFee({ accounts }: LedgerState, reader: TransactionReader, feeAsset: number): void {
  const key = accountKey(FEE_ACCOUNT, feeAsset);
  const fees = accounts.find(key);
  copyWords(key, ACCOUNT.id, reader.words, PAYLOAD.sender, ID_WORDS);
  const sender = accounts.find(key);
  const fee = new Uint32Array(AMOUNT_WORDS);
  writeInteger(fee, 0, reader.feeMax);
  if (!accounts.hasFunds(fees, fee, 0) || !accounts.canDebit(fees, fee, 0) || !accounts.canCredit(sender, fee, 0)) return;
  accounts.journal?.label("fee", reader, 0);
  const isExact = accounts.move(fees, sender, fee, 0);
  assert(isExact, "L7: a fee in range does not carry");
}
