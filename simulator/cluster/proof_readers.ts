/** CL32: clients with an even number want the proofs of their sealed transactions. As on a node, the read of a state that no header names
 *  yet is a request for one. */

import type { ExecutedBlock, ReplicaInput } from "../../engine/replica/interface.ts";
import type { Application, ParsedTransaction } from "../../types/application.ts";
import type { TransactionHash } from "../../types/ids.ts";

export interface ProofReaders {
  noteSubmitted(transaction: ParsedTransaction, client: number): void;
  noteExecuted(blocks: readonly ExecutedBlock[]): void;
}

export function createProofReaders(parts: {
  readonly application: Pick<Application, "query"> | undefined;
  readonly input: (input: ReplicaInput) => void;
}): ProofReaders {
  const awaited = new Set<TransactionHash>();
  return {
    noteSubmitted({ hash, sealed }, client) {
      if (sealed !== undefined && client % 2 === 0) awaited.add(hash);
    },
    noteExecuted(blocks) {
      for (const { header, receipts } of blocks) {
        if (header.sealedCount === 0 || [...receipts].filter(({ hash }) => awaited.delete(hash)).length === 0) continue;
        if (parts.application?.query("changesAt", header.executedHeight).requestedHeaders !== true) continue;
        parts.input({ type: "headerRequest", from: { type: "self" }, height: header.height });
      }
    },
  };
}
