/** RV1: the module has no handlers. The kernel derives `changes` from its version (RV2), answers the engine from its height (RV3), and
 *  checks each raise (RV4). It also keeps the deposits of rows in the module's tables (RW4). */

import { rowsOf } from "../../../ledger/modules/funds.ts";
import { implement, type ModuleState } from "../../../ledger/modules/interface.ts";
import { REVISION_MODULES, revision, revisionModuleOf } from "../api.ts";
import { RECORD_DEPOSIT_MAX, RECORDS_MAX } from "../limits.ts";

/** The state of each revision, from 1. A ledger that is given them all can run a chain of any revision. */
export const REVISION_STATES: readonly ModuleState[] = REVISION_MODULES.map(({ version }) =>
  implement(revisionModuleOf(version), ({ parameters, tables }) => {
    if (parameters.recordDeposit > RECORD_DEPOSIT_MAX) throw new TypeError('the parameter "recordDeposit" must be below 2^64');
    if (parameters.recordsMax > RECORDS_MAX) throw new TypeError(`the parameter "recordsMax" must be at most ${RECORDS_MAX}`);
    // The module owes each depositor its deposits (MK50).
    return { funds: { liabilities: () => rowsOf(tables.depositors).map(({ amount, account }) => ({ amount, owner: account })) } };
  }),
);

/** For 1 to the latest revision. */
export const revisionStateOf = (version: number): ModuleState => REVISION_STATES[version - 1] as ModuleState;

/** The latest revision alone. */
export const state = revisionStateOf(revision.version);
