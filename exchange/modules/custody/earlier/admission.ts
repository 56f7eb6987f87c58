/** Version 2, frozen. CU24: which operations of the chain run while false money is on it. */

import { compareAmounts } from "../../../../ledger/bank/amounts.ts";
import type { PendingOperation } from "../../../../ledger/modules/interface.ts";
import { MARKET_OPERATION_KINDS } from "../../../../types/markets/market_operation.ts";
import { OPERATION_KINDS } from "../../../../types/transactions/transaction.ts";
import { venue } from "../../../types/venue/venue.ts";
import { type CustodyControls, type CustodyLog, custody } from "../api.ts";
import type { CustodyContext } from "../state/context.ts";
import { deficitOf, isReserved } from "../wire/books.ts";

const NO_KEY = new Uint32Array(0);
const LOG = custody.tables.log.value;
const CONTROLS = custody.tables.controls.value;
const CREDIT = custody.tables.credits.value;
/** They bring a debtor's money to its balance, from which it can repay. */
const WITHDRAWALS = ["margin.withdraw", "lending.redeem"];
/** CU106: any operation of a module may be somebody's defence, and these are none. */
const PAYMENTS: readonly number[] = [OPERATION_KINDS.transfer, OPERATION_KINDS.pend, OPERATION_KINDS.reserve, OPERATION_KINDS.closeAccount];

/** Every operation of the chain runs this hook, and a debt may stay for ever. So it reads words: decoding the rows takes longer than
 *  an operation's gas pays for. */
export function admissionOf(context: CustodyContext): (operation: PendingOperation) => boolean {
  const { issuing, sender } = context;
  const hasDeficit = deficitTestOf(context);
  const isDebtor = debtorTestOf(context);
  return (operation) => {
    const { kind, module } = operation;
    if (context.changes.repairsSpareModules && !PAYMENTS.includes(kind)) return true;
    if (!isFlagSet(context, CONTROLS.offsets.isRestricted) || issuing.isRunningAs) return true;
    if (module === custody.id || module === venue.id || kind === OPERATION_KINDS.openAccount) return true;
    const { name, isUrgent } = issuing.describe(operation);
    // A takeover can have priority, but opens a position. Only the venue can settle a contract, which closes those of debtors.
    if (name === "margin.takeOver" && isDebtor(sender.words, 0)) return false;
    // A debtor could lose a dispute on purpose, and half of its stake would go to the winner.
    if (name === "rollups.dispute" && isDebtor(sender.words, 0)) return false;
    // The second key sends it, and its payload begins with the owner whose money leaves.
    if (name === "guards.rescue" && isDebtor(operation.words, operation.at)) return false;
    if (isUrgent || name === "margin.settleContract") return true;
    if (isFlagSet(context, CONTROLS.offsets.isUnderRepair) && hasDeficit()) return issuing.isGuardian() || isReserved(sender.id);
    return !isDebtor(sender.words, 0) || kind === MARKET_OPERATION_KINDS.withdraw || WITHDRAWALS.includes(name) || isReserved(sender.id);
  };
}

const isFlagSet = ({ tables: { controls } }: CustodyContext, offset: number): boolean =>
  ((controls.word(controls.find(NO_KEY, 0), offset >> 2) >>> (8 * (offset & 3))) & 1) === 1;

function debtorTestOf({ tables: { credits } }: CustodyContext): (ids: Uint32Array, at: number) => boolean {
  const row = new Uint32Array(CREDIT.words);
  return (ids, at) => {
    const slot = credits.find(ids, at);
    if (slot === 0) return false;
    credits.readValue(slot, row, 0);
    return compareAmounts(row, CREDIT.offsets.owed >> 2, row, CREDIT.offsets.waiting >> 2) > 0;
  };
}

/** The test decodes only rows that have changed. It reads them each time, so a rollback or a restart changes neither result nor work. */
function deficitTestOf({ tables: { log, controls } }: CustodyContext): () => boolean {
  const rows = new Uint32Array(LOG.words + CONTROLS.words);
  const bytes = new Uint8Array(rows.buffer);
  const decodedRows = rows.slice();
  let deficit = 0n;
  return () => {
    log.readValue(log.find(NO_KEY, 0), rows, 0);
    controls.readValue(controls.find(NO_KEY, 0), rows, LOG.words);
    if (rows.some((word, at) => word !== decodedRows[at])) {
      deficit = deficitOf({ ...(LOG.decode(bytes, 0) as CustodyLog), ...(CONTROLS.decode(bytes, 4 * LOG.words) as CustodyControls) });
      decodedRows.set(rows);
    }
    return deficit > 0n;
  };
}
