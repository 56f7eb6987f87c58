/** Sealed takers for the margin fixture. */

import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { encodeContent } from "../../../../types/sealing/envelope.ts";
import { decodeMarketEvents, type FillEvent } from "../../../types/markets/market_event.ts";
import type { MarginFixture, Plan } from "../sim/fixture.ts";

/** Runs a block whose lane has one sealed transaction for each plan, and returns its fills. */
export function sealedFills(fixture: MarginFixture, plans: readonly Plan[]): FillEvent[] {
  const block = fixture.block(plans);
  const transactions = block.transactions.map((transaction) => {
    const { sender, nonce, expiryHeight, operationCount } = transaction;
    const terms = { chainId: fixture.ledger.chainId, sender, nonce, expiryHeight, gasLimit: operationCount, fee: 0 };
    return { ...transaction, sealed: { ...terms, suite: 1, keyId: "5a".repeat(32), sizeClass: 1, sealed: new Uint8Array() } };
  });
  const opened = plans.map(([, ...orders]) => ({ ok: true, message: encodeContent({ operations: orders.map(encodeMarketOperation) }) }));
  const { events } = fixture.ledger.execute({ ...block, transactions, opened });
  return decodeMarketEvents(events.bytes).filter((event) => event.type === "fill");
}

/** The takers of those fills. */
export const runSealed = (fixture: MarginFixture, plans: readonly Plan[]): string[] =>
  sealedFills(fixture, plans).map(({ taker }) => taker);
