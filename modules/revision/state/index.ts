/** RV1: the module has no handlers. The kernel derives `changes` from its version (RV2), answers the engine from its height (RV3), and
 *  checks each raise (RV4). It also keeps the deposits of rows in the module's tables (RW4). */

import { rowsOf } from "../../../ledger/modules/funds.ts";
import { implement } from "../../../ledger/modules/interface.ts";
import { revision } from "../api.ts";
import { RECORD_DEPOSIT_MAX, RECORDS_MAX } from "../limits.ts";

export const state = implement(revision, ({ parameters, tables }) => {
  if (parameters.recordDeposit > RECORD_DEPOSIT_MAX) throw new TypeError('the parameter "recordDeposit" must be below 2^64');
  if (parameters.recordsMax > RECORDS_MAX) throw new TypeError(`the parameter "recordsMax" must be at most ${RECORDS_MAX}`);
  // MK50.
  return { funds: { liabilities: () => rowsOf(tables.depositors).map(({ amount }) => ({ amount })) } };
});
