/** What a plan does. CU5 the first one needs an asset without supply. CU12 a new list voids all votes and signatures. CU13 a repair takes
 *  the log back. An error that is thrown here drops the plan, and is its reason. */

import { rowsOf } from "../../../ledger/modules/funds.ts";
import { bytesEqual } from "../../../types/bytes.ts";
import { firstLogHashOf } from "../crypto/hashes.ts";
import { addressOf, ENTRIES_KEPT } from "../wire/terms.ts";
import { type Books, booksOf, type CustodyContext } from "./context.ts";
import { undoEntry } from "./entries.ts";

const NO_SUMS = { deposited: 0n, paid: 0n, issued: 0n, waiting: 0n, owed: 0n, unpaid: 0n, unmatched: 0n };

export function activate(context: CustodyContext): void {
  const { tables, parameters } = context;
  const before = tables.terms.get({});
  if (before === undefined) start(context);
  const { asset, decimals, evmChainId, contract, witnesses } = before ?? parameters;
  if (asset !== parameters.asset || decimals !== parameters.decimals) throw new TypeError("the asset and its decimals cannot change");
  if (evmChainId !== parameters.evmChainId || !bytesEqual(contract, parameters.contract))
    throw new TypeError("the contract and its chain cannot change, since that contract holds the money");
  const books = booksOf(context);
  if (parameters.repair > books.repairs + 1) throw new TypeError(`the next repair has the number ${books.repairs + 1}`);
  const isRepair = parameters.repair > books.repairs;
  if (isRepair) repair(context, books);
  if (isRepair || !bytesEqual(witnesses, parameters.witnesses)) {
    books.round++;
    for (const { witness } of rowsOf(tables.votes)) tables.votes.delete({ witness });
  }
  tables.log.put({}, books);
  tables.terms.put({}, parameters);
}

function start(context: CustodyContext): void {
  const { tables, bank, issuing, parameters } = context;
  const { asset, decimals } = parameters;
  issuing.issue({ asset, decimals });
  if (bank.issuerOf(asset) !== bank.account) throw new TypeError(`asset ${asset} has another issuer; name a number that is free`);
  if (bank.open({ asset }).decimals !== decimals) throw new TypeError(`asset ${asset} must have the token's ${decimals} decimals`);
  if (bank.supplyOf(asset) !== 0n) throw new TypeError(`nothing backs the balances of asset ${asset}; drop them, and deposit instead`);
  tables.log.put({}, { count: 0, logHash: emptyHashOf(context), round: 1, repairs: 0, lastWithdrawal: 0, ...NO_SUMS, alarms: 0 });
}

const emptyHashOf = ({ parameters: { evmChainId, contract } }: CustodyContext): string =>
  firstLogHashOf({ evmChainId, contract: addressOf(contract) });

function repair(context: CustodyContext, books: Books): void {
  const { tables, parameters, emit } = context;
  const head = { count: parameters.repairCount, logHash: parameters.repairHash };
  if (head.count > books.count) throw new TypeError(`a repair takes the log back, and it has only ${books.count} entries`);
  const known = head.count === 0 ? emptyHashOf(context) : tables.entries.get({ entry: head.count })?.logHash;
  if (known !== undefined && known !== head.logHash)
    throw new TypeError(`the log has another hash at ${head.count}; name the last count at which it agrees with the contract`);
  for (const { id, ...record } of rowsOf(tables.withdrawals)) {
    if (record.count > head.count) tables.withdrawals.put({ id }, { ...record, ...head });
  }
  for (let entry = books.count; entry > Math.max(head.count, books.count - ENTRIES_KEPT); entry--) undoEntry(context, books, entry, head);
  emit.repaired({ repair: parameters.repair, ...head, undone: books.count - head.count });
  Object.assign(books, head, { repairs: parameters.repair });
}
