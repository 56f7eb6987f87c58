/** `sealstone/reconcile`: what `sealstone statement reconcile` does, for programs on Node and Deno. */

export { keepReconciling, type ReconcileOptions, type RepairOptions, reconcile } from "../../modules/statements/commands/agent/agent.ts";
export { writeReport } from "../../modules/statements/commands/books/report.ts";
export type { Report, ReportedBook, ReportedDifference, ReportedEntry } from "../../modules/statements/commands/books/report_data.ts";
export { reportText } from "../../modules/statements/commands/books/report_formats.ts";
