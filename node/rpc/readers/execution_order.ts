/** X59: the receipts of a stored block as the ledger hashed them. The store keeps them in block order. The ledger ran the sealed lane in
 *  the order of LN8, then the bundle, then the unencrypted part, and never saw the protocol's own messages. */

import type { OperationEntry } from "../../../engine/replica/interface.ts";
import { listQuorumOf } from "../../../engine/replica/sealing/sealing.ts";
import { orderOfExecution } from "../../../engine/sealing/lane_draw.ts";
import { TRANSACTION_KINDS, type TransactionReceipt } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import type { Block } from "../../../types/blocks/block.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { ordersLaneByLists } from "../../../types/protocol_rules.ts";
import { entryOf, sealedEnvelopeCodec } from "../../../types/sealing/envelope.ts";
import { SEALING_SUITES } from "../../../types/sealing/sealing.ts";

/** One or two possible orders, of which the root over receipts tells the right one. LN8 depends on f, and a block shows only n − f: three
 *  inclusion lists may come from three validators or from four. */
export function executionOrdersOf(
  block: Block,
  operation: OperationEntry,
  { parameters }: Pick<Genesis, "parameters">,
): readonly (readonly TransactionReceipt[])[] {
  const { sealedCount } = block.header;
  const { keygen, handover, readinessProof } = TRANSACTION_KINDS;
  const messageKinds: readonly unknown[] =
    parameters.sealingSuite === SEALING_SUITES.none ? [readinessProof] : [keygen, handover, readinessProof];
  const tail = operation.receipts.filter((_, at) => at >= sealedCount && !messageKinds.includes(block.transactions[at]?.[0]));
  return laneOrdersOf(block, operation).map((lane) => [...lane, ...operation.bundleReceipts, ...tail]);
}

function laneOrdersOf({ header, transactions, lists }: Block, operation: OperationEntry): readonly (readonly TransactionReceipt[])[] {
  const { sealedCount, rules } = header;
  const receipts = operation.receipts.slice(0, sealedCount);
  if (!ordersLaneByLists(rules) || sealedCount < 2) return [receipts];
  const lane = receipts.map(({ hash }, position) => {
    const envelope = sealedEnvelopeCodec.decode(transactions[position] as Uint8Array);
    assert(envelope.ok, "a sealed lane holds sealed transactions");
    return entryOf(hash, envelope.value);
  });
  const openings = operation.openings.slice(0, sealedCount);
  const faultCounts = [...lists.keys()].filter((faults) => listQuorumOf(lists.length + faults) === lists.length);
  return faultCounts.map((faults) =>
    orderOfExecution({ lane, lists, openings, threshold: faults + 1 }).map((position) => receipts[position] as TransactionReceipt),
  );
}
