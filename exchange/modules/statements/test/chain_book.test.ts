/** Which of an account's movements are compared with an outside book. */

import t from "tap";
import { FEE_ACCOUNT } from "../../../../types/transactions/transaction.ts";
import { chainBookOf } from "../books/chain_book.ts";
import { EUR, partyOf, START_MS } from "./books.ts";

const movement = (kind, amount, counterparty, isCredit = false) => ({
  event: { kind, amount, counterparty, isCredit, reference: 0, timeMs: START_MS, sequence: 1, height: 1 },
});
const entries = [
  movement("fee", 1n, FEE_ACCOUNT),
  movement("other", 20n, FEE_ACCOUNT),
  movement("transfer", 300n, FEE_ACCOUNT),
  movement("other", 4_000n, partyOf(2)),
  movement("other", 50_000n, FEE_ACCOUNT, true),
];
const movements = { account: partyOf(1), fromMs: 0, cutOffMs: START_MS + 1, opening: 0n, closing: 45_679n, entries };
const bookWith = (comparesFees) => chainBookOf(movements, { asset: EUR, comparesFees });
const amountsOf = (book) => book.entries.map(({ amount }) => amount);

t.test("BR21: rent is left out with the fees, but a transfer to the fee account or a payment from it is not", async (t) => {
  const book = bookWith(false);
  t.same(amountsOf(book), [-300n, -4_000n, 50_000n]);
  t.equal(book.unlisted, -21n);
  t.same(book.notes, ["Fees left out: 2, together -0.21; --fees compares them."]);
  t.same(amountsOf(bookWith(true)), [-1n, -20n, -300n, -4_000n, 50_000n]);
});
