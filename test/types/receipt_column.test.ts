/** SP7: whoever reads receipts as columns gets what it gets from objects. */

import { deepStrictEqual } from "node:assert";
import t from "tap";
import { hashTransaction } from "../../crypto/hashes.ts";
import { receiptPairs } from "../../ledger/tables/merkle_list.ts";
import { createMeters } from "../../node/machine/meters.ts";
import { decodeOperation, encodeOperation } from "../../storage/logs/operation_codec.ts";
import { columnOf } from "../../types/collections/hash_column.ts";
import { ZERO_HASH } from "../../types/ids.ts";
import { ReceiptColumn } from "../../types/transactions/receipt_column.ts";
import { holds } from "../support/property.ts";
import { fc } from "../support/seeded.ts";

const COUNT_AT = 1 + 8 + 32 + 32;
const OUTCOMES = [
  { code: 0, operationCodes: [0] },
  { code: 0, operationCodes: new Array(64).fill(0) },
  { code: 110, operationCodes: [0, 7, 0, 0, 31] },
  { code: 110, operationCodes: [0, 7, 0, 0, 300] },
  { code: 103, operationCodes: [] },
];

function countsOf(receipts) {
  const meters = createMeters(() => 0);
  meters.execution.onExecuted(undefined, { receipts });
  return [meters.results("transactions"), meters.results("operations")];
}

t.test("SP7: runs of shared outcomes give the receipts, log entry, history pairs and counts of separate objects", async (t) => {
  const runs = fc.array(fc.tuple(fc.constantFrom(...OUTCOMES), fc.integer({ min: 1, max: 6 })));
  const property = fc.property(runs, (drawn) => {
    const outcomes = drawn.flatMap(([outcome, count]) => new Array(count).fill(outcome));
    const objects = outcomes.map((outcome, index) => ({ hash: hashTransaction(Uint8Array.of(index)), ...structuredClone(outcome) }));
    const column = new ReceiptColumn(columnOf(objects.map(({ hash }) => hash)), outcomes);
    const entry = { height: 1, blockHash: ZERO_HASH, stateRoot: ZERO_HASH, receipts: column, bundleReceipts: [], openings: [] };
    deepStrictEqual(column.slice(), objects);
    deepStrictEqual(encodeOperation(entry), encodeOperation({ ...entry, receipts: objects }));
    deepStrictEqual(decodeOperation(encodeOperation(entry)).receipts.slice(), objects);
    const bytes = encodeOperation(entry);
    deepStrictEqual(decodeOperation(bytes.subarray(0, bytes.length >> 1)), undefined);
    deepStrictEqual(decodeOperation(bytes.fill(0xff, COUNT_AT, COUNT_AT + 4)), undefined);
    deepStrictEqual(receiptPairs(column), receiptPairs(objects));
    deepStrictEqual(countsOf(column), countsOf(objects));
  });
  await holds(t, property, 60);
});
