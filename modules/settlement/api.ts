/** The declaration of the settlement module: delivery versus payment, and dividends (SPEC.md). */

export { settlement } from "../../types/settlement/settlement.ts";
