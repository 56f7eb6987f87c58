/** Sealed takers for the margin fixture. */

import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import { encodeMarketOperation } from "../../../types/markets/market_operation.ts";
import { encodeContent } from "../../../types/sealing/envelope.ts";
import type { MarginFixture, Plan } from "../sim/fixture.ts";

/** Runs a block whose lane has one sealed transaction for each plan, and returns the takers of its fills. */
export function runSealed(fixture: MarginFixture, plans: readonly Plan[]): string[] {
  const block = fixture.block(plans);
  const transactions = block.transactions.map((transaction) => {
    const { sender, nonce, expiryHeight, operationCount } = transaction;
    const terms = { chainId: fixture.ledger.chainId, sender, nonce, expiryHeight, gasLimit: operationCount, fee: 0 };
    return { ...transaction, sealed: { ...terms, suite: 1, keyId: "5a".repeat(32), sizeClass: 1, sealed: new Uint8Array() } };
  });
  const opened = plans.map(([, ...orders]) => ({ ok: true, message: encodeContent({ operations: orders.map(encodeMarketOperation) }) }));
  const { events } = fixture.ledger.execute({ ...block, transactions, opened });
  return decodeMarketEvents(events.bytes).flatMap((event) => (event.type === "fill" ? [event.taker] : []));
}
