/** fast-check arbitraries of the proofs about markets. Nothing in them is proven: these are forms only. */

import * as fc from "fast-check";
import { bytesOf, record } from "../../../test/support/arbitraries.ts";
import { Height } from "../../../types/ids.ts";
import { CONTAINER_DEPTH, EVENTS_DEPTH, HISTORY_DEPTH, MARKET_EVENT_BYTES, RECEIPTS_DEPTH } from "../../../types/markets/root_limits.ts";
import type { ReceiptProof } from "../../../types/transactions/receipt_proof.ts";
import {
  HOLDINGS_DEPTH,
  type MarketEventProof,
  ORDERS_DEPTH,
  type OrderProof,
  type ProvenLeaf,
  SUBACCOUNTS_DEPTH,
  type SubaccountProof,
} from "../../types/markets/market_proof.ts";

const counts = fc.nat({ max: 0xffff_ffff });
const siblings = (depth: number): fc.Arbitrary<readonly Uint8Array[]> => fc.array(bytesOf(32), { minLength: depth, maxLength: depth });
const leaf = (depth: number): fc.Arbitrary<ProvenLeaf> => record({ slot: counts, record: bytesOf(128), siblings: siblings(depth) });

export const marketEventProofs: fc.Arbitrary<MarketEventProof> = record({
  event: bytesOf(MARKET_EVENT_BYTES),
  eventSiblings: siblings(EVENTS_DEPTH),
  receiptsRoot: bytesOf(32),
  historySiblings: siblings(HISTORY_DEPTH),
  stateSiblings: siblings(CONTAINER_DEPTH),
  index: fc.nat({ max: 1_000 }),
  more: fc.integer({ min: 1, max: 1_000 }),
  height: fc.nat({ max: 2 ** 40 }),
}).map(({ more, height, ...proof }) => ({
  ...proof,
  height: Height.of(height),
  eventCount: proof.index + more,
  historyCount: height + more,
}));

export const subaccountProofs: fc.Arbitrary<SubaccountProof> = record({
  subaccount: leaf(SUBACCOUNTS_DEPTH),
  subaccountCount: counts,
  holdings: fc.array(leaf(HOLDINGS_DEPTH), { maxLength: 2 }),
  holdingCount: counts,
  subaccountsSiblings: siblings(2 * CONTAINER_DEPTH),
  holdingsSiblings: siblings(2 * CONTAINER_DEPTH),
});

export const receiptProofs: fc.Arbitrary<ReceiptProof> = fc
  .tuple(marketEventProofs, fc.nat({ max: 0xffff }), fc.uint8Array({ maxLength: 8 }))
  .map(([{ event: _, eventCount, eventSiblings, receiptsRoot, ...common }, code, operationCodes]) => ({
    ...common,
    code,
    operationCodes,
    receiptCount: eventCount,
    receiptSiblings: eventSiblings.slice(0, RECEIPTS_DEPTH),
    eventsRoot: receiptsRoot,
  }));

export const orderProofs: fc.Arbitrary<OrderProof> = record({
  subaccount: leaf(SUBACCOUNTS_DEPTH),
  subaccountCount: counts,
  order: leaf(ORDERS_DEPTH),
  orderCount: counts,
  subaccountsSiblings: siblings(2 * CONTAINER_DEPTH),
  ordersSiblings: siblings(2 * CONTAINER_DEPTH),
});
