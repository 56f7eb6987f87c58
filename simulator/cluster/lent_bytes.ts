/** SP3: a block's bytes are only lent to the driver, but simulated disks and trace events keep blocks for long. */

import type { Durable, Replica } from "../../engine/replica/interface.ts";

/** Call it when the write ends. The bytes are copied as late as a real disk may read them, so checkers see any that were overwritten. */
export function returnLentBytes({ blocks }: Durable, replica: Pick<Replica, "noteSaved">): void {
  for (const { block } of blocks) {
    const transactions = block.transactions as Uint8Array[];
    for (const [index, bytes] of transactions.entries()) if (bytes.length < bytes.buffer.byteLength) transactions[index] = bytes.slice();
  }
  replica.noteSaved();
}
