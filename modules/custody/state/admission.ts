/** CU24: which operations of the chain run while false money is on it. A thief that could move money would outrun every list. */

import type { PendingOperation } from "../../../ledger/modules/interface.ts";
import { idText } from "../../../ledger/tables/record_layout.ts";
import { MARKET_OPERATION_KINDS } from "../../../types/markets/market_operation.ts";
import { OPERATION_KINDS } from "../../../types/transactions/transaction.ts";
import { venue } from "../../../types/venue/venue.ts";
import { custody } from "../api.ts";
import { deficitOf, isReserved } from "../wire/books.ts";
import { booksOf, type CustodyContext } from "./context.ts";
import { dueTo } from "./credits.ts";

const NO_KEY = new Uint32Array(0);
const FLAG_AT = custody.tables.controls.value.offsets.isRestricted;
/** They bring a debtor's money to its balance, from which it can repay. */
const WITHDRAWALS = ["margin.withdraw", "lending.redeem"];

export function admissionOf(context: CustodyContext): (operation: PendingOperation) => boolean {
  const { tables, issuing, sender } = context;
  // Every operation of the chain asks this, so it decodes no row.
  const isRestricted = (): boolean =>
    ((tables.controls.word(tables.controls.find(NO_KEY, 0), FLAG_AT >> 2) >>> (8 * (FLAG_AT & 3))) & 1) === 1;
  return (operation) => {
    const { kind, module } = operation;
    if (!isRestricted() || issuing.isRunningAs) return true;
    if (module === custody.id || module === venue.id || kind === OPERATION_KINDS.openAccount) return true;
    const { name, isUrgent } = issuing.describe(operation);
    // A takeover can have priority, but opens a position. Only the venue can settle a contract, which closes those of debtors.
    if (name === "margin.takeOver" && dueTo(context, sender.id) < 0n) return false;
    // The second key sends it, and its payload begins with the owner whose money leaves.
    if (name === "guards.rescue" && dueTo(context, idText(operation.words, operation.at)) < 0n) return false;
    if (isUrgent || name === "margin.settleContract" || isReserved(sender.id)) return true;
    const books = booksOf(context);
    if (books.isUnderRepair && deficitOf(books) > 0n) return issuing.isGuardian();
    return dueTo(context, sender.id) >= 0n || kind === MARKET_OPERATION_KINDS.withdraw || WITHDRAWALS.includes(name);
  };
}
