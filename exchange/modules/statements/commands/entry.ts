/** `sealstone/reconcile`: what `sealstone statement reconcile` does, for programs on Node and Deno. */

export { keepReconciling, type ReconcileOptions, type RepairOptions, reconcile } from "./agent/agent.ts";
export { writeReport } from "./books/report.ts";
export type { Report, ReportedBook, ReportedDifference, ReportedEntry } from "./books/report_data.ts";
export { reportText } from "./books/report_formats.ts";
