/** The independent model of the ledger; it lives with the simulator's auditor, which predicts outcomes with it. */

export { LedgerModel } from "../../chaos/workload/ledger_model.ts";
export type { ModelSealed } from "../../chaos/workload/ledger_model_records.ts";
