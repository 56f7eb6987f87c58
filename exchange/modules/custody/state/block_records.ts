/** CU6: a record has the log as it is at the end of its block. A wind-down starts from the state before the block of the false entry,
 *  so the contract must pay no withdrawal of that block. */

import { withdrawalIdOf } from "../crypto/hashes.ts";
import type { LogHead } from "../wire/log.ts";
import type { Books, CustodyContext } from "./context.ts";
import { appliedAt } from "./journal.ts";

/** Hashing an id, and encoding its row. */
const RECORD_WORK = 16;

/** Gives `head` to the records of this block. It runs before the entries are applied, since a repair restores what they delete. */
export function updateBlockRecords(context: CustodyContext, books: Books, head: LogHead): void {
  const { tables, block, chainId, work } = context;
  const { hashes, deleted } = logOfBlock(context, books);
  // An id has the hash at its burn, so both the numbers and the hashes are searched from the newest down.
  let number = books.lastWithdrawal;
  for (const logHash of hashes) {
    for (; number > 0; number--) {
      if (deleted.has(number)) continue;
      work.charge(RECORD_WORK);
      const id = withdrawalIdOf(chainId, number, logHash);
      const record = tables.withdrawals.get({ id });
      if (record?.timeMs !== block.timeMs) break;
      tables.withdrawals.put({ id }, { ...record, ...head });
    }
  }
}

/** The hashes that the log has had in this block, newest first, and the numbers of the records that its entries have deleted. */
function logOfBlock(context: CustodyContext, { count, logHash }: Books) {
  const hashes = new Set([logHash]);
  const deleted = new Set<number>();
  for (let entry = count; ; entry--) {
    const applied = appliedAt(context, entry);
    if (applied !== undefined) hashes.add(applied.entryHash);
    if (applied?.height !== context.block.height) return { hashes, deleted };
    deleted.add(applied.number);
  }
}
